package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublishedPortTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "8080:80                                       | 8080:80/tcp",
                "80                                            | 80/tcp",
                "53:5353/udp                                   | 53:5353/udp",
                "5000:5001/sctp                                | 5000:5001/sctp",
                "published=1,target=1,protocol=sctp,mode=host  | published=1,target=1,protocol=sctp,mode=host",
                "192.0.2.1:8080:80                             | 192.0.2.1:8080:80/tcp",
                "192.0.2.1::80                                 | 192.0.2.1::80/tcp",
                "[2001:db8::1]:8080:80                         | [2001:db8::1]:8080:80/tcp",
                "8000-8002:80-82                               | 8000:80/tcp 8001:81/tcp 8002:82/tcp",
                "80-81/udp                                     | 80/udp 81/udp",
                "target=80                                     | 80/tcp",
                "published=8080,target=80                      | 8080:80/tcp",
                "mode=ingress,protocol=udp,target=8,published=9 | 9:8/udp",
                "published=192.0.2.1:8080,target=80            | 192.0.2.1:8080:80/tcp",
                "published=8080,target=80,mode=host            | published=8080,target=80,protocol=tcp,mode=host",
                "target=80,mode=host                           | target=80,protocol=tcp,mode=host",
                "published=80,target=80,proxy=v1               | published=80,target=80,protocol=tcp,mode=ingress,proxy=v1",
                "target=80-81,snat=true,proxy=v2               | target=80,protocol=tcp,mode=ingress,proxy=v2,snat=true"
                        + " target=81,protocol=tcp,mode=ingress,proxy=v2,snat=true",
                "balancer=192.0.2.0/24,target=8,balancer=fd00::1,mode=host"
                        + "| target=8,protocol=tcp,mode=host,balancer=192.0.2.0/24,balancer=fd00::1/128",
                "published=8080,target=80,snat=false           | 8080:80/tcp",
            })
    void bothFormsAreRead(String text, String expected) {
        List<PublishedPort> ports = PublishedPort.parse(text);
        assertThat(ports).extracting(PublishedPort::toString).containsExactly(expected.split(" "));
        assertThat(ports)
                .allSatisfy(
                        port -> assertThat(PublishedPort.parse(port.toString())).containsExactly(port));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''                              | expected a form such as 8080:80",
                "web                             | expected a form such as 8080:80",
                "0:80                            | invalid port 0: expected 1 to 65535",
                "8080:0                          | invalid port 0: expected 1 to 65535",
                "70000:80                        | invalid port 70000: expected 1 to 65535",
                "9-8:80                          | port 9-8",
                "8000-8009:80                    | 10 published ports for 1 target ports",
                "1-60000                         | too many ports (60000): expected at most 1000",
                "8080:80/icmp                    | invalid protocol icmp: expected tcp, udp or sctp",
                "target=80,mode=host,protocol=sctp | SCTP ports are not allocated automatically, so specify one with published=",
                "published=5000,target=80,protocol=sctp,snat=true | apply only to TCP",
                "7946:80                         | 7946/tcp is reserved for traffic between nodes",
                "4789:80/udp                     | 4789/udp is reserved for traffic between nodes",
                "300.0.0.1:8080:80               | 300.0.0.1",
                "published=8080                  | missing mandatory field \"target\"",
                "published=8080,target=x         | invalid target x: expected",
                "published=x,target=80           | invalid published value x: expected",
                "published=8080,target=80,mode=x | invalid publish mode value x",
                "published=8080,target=80,port=1 | invalid field \"port=1\"",
                "target=80,target=81             | field target is specified twice",
                "target=80,proxy=v3              | invalid proxy v3: expected v1 or v2",
                "target=80,proxy=v1,proxy=v2     | field proxy is specified twice",
                "target=80,snat=yes              | invalid snat yes: expected true or false",
                "target=80,balancer=web          | not an IP address: \"web\"",
                "target=80,balancer=10.0.0.1/24  | did you mean 10.0.0.0/24?",
                "target=53,protocol=udp,snat=true | 53/udp with snat=true: proxy=, snat= and balancer= apply only to TCP",
            })
    void invalidPortsAreRejectedWithTheExpectedForm(String text, String message) {
        assertThatThrownBy(() -> PublishedPort.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aServicePublishesWhatItOffersAndNothingTwice() {
        ServiceSpec web = ServiceSpec.named("web").port(80);
        PublishedPort.check(web, ports("8080:80", "8081:80", "target=80"));
        PublishedPort.check(ServiceSpec.named("all"), ports("8080:80", "8081:81"));
        PublishedPort.check(web, ports("8080:80", "8080:5001/sctp"));
        refused(web, "cannot publish target port 81/tcp: the service exposes only [80/tcp]", "8080:81");
        refused(web, "port 8080/tcp is published twice", "8080:80", "192.0.2.1:8080:80");
        refused(web.dnsRoundRobin(), "port published with ingress mode can't be used with dnsrr mode", "8080:80");
        PublishedPort.check(web.dnsRoundRobin(), ports("target=80,mode=host"));
    }

    private static List<PublishedPort> ports(String... texts) {
        return Stream.of(texts)
                .flatMap(text -> PublishedPort.parse(text).stream())
                .toList();
    }

    private static void refused(ServiceSpec service, String message, String... texts) {
        assertThatThrownBy(() -> PublishedPort.check(service, ports(texts)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aPortTrustsABoundedNumberOfBalancers() {
        String most = "target=80" + ",balancer=192.0.2.1".repeat(PortOptions.MAX_BALANCERS);
        assertThat(PublishedPort.parse(most)).hasSize(1);
        assertThatThrownBy(() -> PublishedPort.parse(most + ",balancer=192.0.2.1"))
                .hasMessageContaining("too many balancer ranges (33): expected at most 32");
    }

    @Test
    void factoryMethodsMatchTheParsedForms() {
        assertThat(PublishedPort.parse("192.0.2.1:8080:80"))
                .containsExactly(new PublishedPort(
                        IpProtocol.TCP, IpAddress.parse("192.0.2.1"), 8080, 80, false, PortOptions.DEFAULT));
        assertThat(PublishedPort.parse("8080:80")).containsExactly(PublishedPort.tcp(8080, 80));
    }
}
