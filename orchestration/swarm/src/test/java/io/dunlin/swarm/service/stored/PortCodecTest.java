package io.dunlin.swarm.service.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.node.PublishedPort;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PortCodecTest {
    private static final ServiceEntry SERVICE = ServiceEntry.of("1", "2", "web");

    private static List<PublishedPort> ports(String... texts) {
        return Stream.of(texts)
                .flatMap(text -> PublishedPort.parse(text).stream())
                .toList();
    }

    @Test
    void addressesAndOptionsStayWithTheirPorts() {
        List<PublishedPort> ports = ports(
                "8080:80",
                "published=192.0.2.1:8081,target=80,proxy=v2,balancer=192.0.2.0/24,balancer=fd00::/64",
                "[2001:db8::1]:8082:80",
                "published=8083,target=80,snat=true");
        ServiceEntry kept = PortCodec.set(SERVICE, ports);
        assertThat(PortCodec.of(kept)).isEqualTo(ports);
        assertThat(PortCodec.set(kept, ports("8080:80")).settings()).isEmpty();
    }
}
