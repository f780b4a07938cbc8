package io.dunlin.node.platform;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class KernelRouteTest {
    private static final String ANY = "0".repeat(32);

    private static KernelRoute route(String destination, String nextHop, long metric, String device) {
        return new KernelRoute(Cidr.parse(destination), IpAddress.parse(nextHop), metric, device);
    }

    @Test
    void readsIpv4RoutesButNeitherTheHeadingNorUnreachableOnes() {
        String text = """
                Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask
                eth0\t00000000\t0101A8C0\t0003\t0\t0\t100\t00000000\t0\t0\t0\s\s
                eth0\t0001A8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
                dunlin0\t00000000\t00000000\t0001\t0\t0\t-1\t00000080\t0\t0\t0
                *\t00000000\t00000000\t0201\t0\t0\t0\t00000000\t0\t0\t0
                """;

        List<KernelRoute> routes = KernelRoute.parse(text, "");

        assertThat(routes)
                .containsExactly(
                        route("0.0.0.0/0", "192.168.1.1", 100, "eth0"),
                        route("192.168.1.0/24", "0.0.0.0", 0, "eth0"),
                        route("0.0.0.0/1", "0.0.0.0", 0xffff_ffffL, "dunlin0"));
        assertThat(routes).extracting(route -> route.isDefault(true)).containsExactly(true, false, false);
        assertThat(routes).noneMatch(route -> route.isDefault(false));
    }

    @Test
    void readsIpv6RoutesButNotTheUnreachableDefaultOfEveryNamespace() {
        String text = ANY + " 00 " + ANY
                + " 00 fe800000000000000000000000000001 00000400 00000001 00000000 00000003     eth0\n"
                + "fd000000000000000000000000000000 40 " + ANY + " 00 " + ANY
                + " 00000100 00000001 00000000 00000001  dunlin0\n"
                + ANY + " 00 " + ANY + " 00 " + ANY + " ffffffff 00000001 00000000 00200200       lo\n";

        assertThat(KernelRoute.parse("", text))
                .containsExactly(route("::/0", "fe80::1", 1024, "eth0"), route("fd00::/64", "::", 256, "dunlin0"));
    }
}
