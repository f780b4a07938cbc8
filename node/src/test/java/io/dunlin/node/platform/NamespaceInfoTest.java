package io.dunlin.node.platform;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the parsing of lines from /proc/net/route and /proc/net/ipv6_route. */
class NamespaceInfoTest {
    @Test
    void findsDefaultRoutesOfIpv4() {
        assertThat(NamespaceInfo.isIpv4Default("eth0\t00000000\t0101A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0  "))
                .isTrue();
        assertThat(NamespaceInfo.isIpv4Default("eth0\t0001A8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0"))
                .isFalse();
        assertThat(NamespaceInfo.isIpv4Default("dunlin0\t00000000\t00000000\t0001\t0\t0\t0\t00000080\t0\t0\t0"))
                .as("0.0.0.0/1")
                .isFalse();
        assertThat(NamespaceInfo.isIpv4Default("Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask"))
                .isFalse();
    }

    @Test
    void findsDefaultRoutesOfIpv6() {
        String any = "0".repeat(32);
        String hop = "fe800000000000000000000000000001";
        assertThat(NamespaceInfo.isIpv6Default(
                        any + " 00 " + any + " 00 " + hop + " 00000400 00000001 00000000 00000003     eth0"))
                .isTrue();
        assertThat(NamespaceInfo.isIpv6Default(
                        any + " 00 " + any + " 00 " + any + " ffffffff 00000001 00000000 00200200       lo"))
                .as("the kernel's own, which says that there is none")
                .isFalse();
        assertThat(NamespaceInfo.isIpv6Default("fd000000000000000000000000000000 40 " + any + " 00 " + any
                        + " 00000100 00000001 00000000 00000001 dunlin0"))
                .isFalse();
    }
}
