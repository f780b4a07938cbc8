package io.dunlin.lb.dns.upstream.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ResolvConfTest {
    private final List<String> leftOut = new ArrayList<>();

    @Test
    void readsServersInTheirOrder() {
        ResolvConf read = ResolvConf.parse("""
                # by hand
                ; the old way
                nameserver 192.0.2.1
                \tnameserver\t 2001:db8::53   trailing
                nameserver 192.0.2.1
                options edns0 timeout:1
                """, leftOut::add);
        assertThat(read.nameservers()).map(IpAddress::toString).containsExactly("192.0.2.1", "2001:db8::53");
        assertThat(read.search()).isEmpty();
        assertThat(leftOut).isEmpty();
    }

    @Test
    void theLastSearchOrDomainLineWins() {
        assertThat(ResolvConf.parse("domain a.example\nsearch b.example c.example\n", leftOut::add)
                        .search())
                .containsExactly("b.example", "c.example");
        assertThat(ResolvConf.parse("search b.example\ndomain a.example", leftOut::add)
                        .search())
                .containsExactly("a.example");
    }

    @Test
    void skipsAndReportsInvalidAddresses() {
        ResolvConf read = ResolvConf.parse(
                "nameserver fe80::1%eth0\nnameserver\nnameserver dns.example\nnameserver 192.0.2.9\n", leftOut::add);
        assertThat(read.nameservers()).map(IpAddress::toString).containsExactly("192.0.2.9");
        assertThat(leftOut).containsExactly("nameserver fe80::1%eth0", "nameserver", "nameserver dns.example");
    }

    @Test
    void limitsTheNumberOfServers() {
        var text = new StringBuilder();
        for (int i = 0; i < 100; i++) {
            text.append("nameserver 192.0.2.").append(i).append('\n');
        }
        assertThat(ResolvConf.parse(text.toString(), leftOut::add).nameservers())
                .hasSize(ResolvConf.MAX_NAMESERVERS);
        assertThat(leftOut).hasSize(100 - ResolvConf.MAX_NAMESERVERS);
    }

    @Test
    void anEmptyFileHasNoServers() {
        assertThat(ResolvConf.parse("", leftOut::add)).isEqualTo(new ResolvConf(List.of(), List.of()));
    }

    @Test
    void hugeFileIsReadToALimit() {
        assertThat(ResolvConf.parse("nameserver 192.0.2.1\n".repeat(100_000), leftOut::add)
                        .nameservers())
                .hasSize(1);
    }

    private UpstreamConfig upstream(String text) {
        return ResolvConf.upstream(text, name -> name.equals("eth0") ? 7 : 0, leftOut::add);
    }

    private static UpstreamConfig of(String... servers) {
        return UpstreamConfig.of(Stream.of(servers).map(IpAddress::parse).toList());
    }

    /** resolv.conf(5): "If no nameserver entries are present, the default is to use the name server on the local machine". */
    @Test
    void defaultsToTheLocalHostLikeTheCLibrary() {
        for (String text : List.of("", "search example.com\n", "# nameserver 192.0.2.1\n")) {
            assertThat(upstream(text))
                    .isEqualTo(of("127.0.0.1").timeout(Duration.ofSeconds(5)).rounds(2));
        }
        assertThat(upstream("nameserver dns.example\n").servers()).isEmpty();
        assertThat(leftOut).containsExactly("nameserver dns.example");
    }

    @Test
    void linkLocalServersHaveTheirInterface() {
        List<InetSocketAddress> servers = upstream(
                        "nameserver fe80::1%eth0\nnameserver fe80::1%3\nnameserver fe80::1%eth1\nnameserver 10.0.0.1%eth0\n")
                .servers();
        assertThat(servers)
                .map(server -> ((Inet6Address) server.getAddress()).getScopeId())
                .containsExactly(7, 3);
        assertThat(leftOut).containsExactly("nameserver fe80::1%eth1", "nameserver 10.0.0.1%eth0");
    }

    @Test
    void optionsSetTheTimeoutAndAttempts() {
        assertThat(upstream("nameserver 192.0.2.1\noptions edns0 timeout:1 attempts:3\n"))
                .isEqualTo(of("192.0.2.1").timeout(Duration.ofSeconds(1)).rounds(3));
        assertThat(upstream("nameserver 192.0.2.1\noptions timeout:0 attempts:99999999999 timeout:\n"))
                .as("as far as the C library takes them")
                .isEqualTo(of("192.0.2.1").timeout(Duration.ofSeconds(1)).rounds(5));
    }
}
