package io.dunlin.node.edge.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.GatewayRules;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EgressPolicyTest {
    private final EgressPolicy policy =
            new EgressPolicy(GatewayRules.DEFAULT.closePort(4789).closePort(7946), () -> 0);

    @Test
    void portsCanBeClosedAfterConstruction() {
        policy.closePorts(port -> port == 46_001);

        assertThat(allows(policy, "203.0.113.10", 46_001)).isFalse();
        assertThat(allows(policy, "203.0.113.10", 46_003)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"203.0.113.10", "192.168.39.1", "2001:db8::1", "fd00::1"})
    void everythingElseIsAllowed(String address) {
        assertThat(allows(policy, address, 443)).isTrue();
        assertThat(allows(policy, address, 4789)).isFalse();
        assertThat(allows(policy, address, 7946)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "127.0.0.1",
                "127.9.9.9",
                "::1",
                "0.0.0.0",
                "::",
                "239.255.255.255",
                "169.254.169.254",
                "fe80::1",
                "224.0.0.1",
                "ff02::1"
            })
    void hostLocalAndLinkLocalAddressesAreDenied(String address) {
        assertThat(allows(policy, address, 443)).isFalse();
    }

    @Test
    void rulesDetermineTheAllowedDestinations() {
        var some = new EgressPolicy(
                GatewayRules.DEFAULT
                        .allow(List.of(Cidr.parse("0.0.0.0/0")))
                        .deny(List.of(Cidr.parse("192.168.0.0/16"))),
                () -> 0);
        assertThat(allows(some, "169.254.169.254", 443))
                .as("a deny adds to the defaults")
                .isFalse();
        assertThat(allows(some, "203.0.113.10", 443)).isTrue();
        assertThat(allows(some, "192.168.39.9", 443)).isFalse();
        assertThat(allows(some, "2001:db8::1", 443)).isFalse();
        assertThat(allows(some, "127.0.0.1", 443)).as("whatever they say").isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "169.254.169.254",
                "100.100.100.200",
                "168.63.129.16",
                "192.0.0.192",
                "fd00:ec2::254",
                "fd00:ec2::23",
                "fd20:ce::254",
                "fd00:c1::a9fe:a9fe",
                "fd00:a9fe:a9fe::1",
                "fd00:42::42"
            })
    void aMetadataAddressIsDeniedUnlessItIsAllowedExplicitly(String address) {
        List<Cidr> exactly = List.of(Cidr.parse(address + (address.contains(":") ? "/128" : "/32")));
        List<Cidr> broadly = Stream.of("0.0.0.0/0", "100.64.0.0/10", "169.254.0.0/15", "fd00::/8")
                .map(Cidr::parse)
                .toList();
        GatewayRules rules = GatewayRules.DEFAULT;

        assertThat(allows(new EgressPolicy(rules, () -> 0), address, 80)).isFalse();
        assertThat(allows(new EgressPolicy(rules.deny(List.of()), () -> 0), address, 80))
                .isFalse();
        assertThat(allows(new EgressPolicy(rules.allow(broadly), () -> 0), address, 80))
                .isFalse();
        assertThat(allows(new EgressPolicy(rules.allow(exactly), () -> 0), address, 80))
                .isTrue();
        assertThat(allows(new EgressPolicy(rules.allow(exactly).deny(exactly), () -> 0), address, 80))
                .isFalse();
    }

    @Test
    void aHostPortIsClosedOnlyOnTheCurrentAddressesOfTheHost() {
        var now = new AtomicLong();
        var own = new ArrayList<>(List.of(IpAddress.parse("192.0.2.1"), IpAddress.parse("2001:db8::1")));
        var closed = new EgressPolicy(GatewayRules.DEFAULT.closeHostPort(8080), now::get, () -> List.copyOf(own));

        assertThat(allows(closed, "192.0.2.1", 8080)).isFalse();
        assertThat(allows(closed, "2001:db8::1", 8080)).isFalse();
        assertThat(allows(closed, "192.0.2.1", 8081)).isTrue();
        assertThat(allows(closed, "192.0.2.2", 8080)).isTrue();

        own.add(IpAddress.parse("192.0.2.2"));
        now.addAndGet(Duration.ofSeconds(1).toNanos());
        assertThat(allows(closed, "192.0.2.2", 8080)).isFalse();
    }

    @Test
    void aHostPortIsClosedEverywhereIfTheAddressesCannotBeListed() {
        var closed = new EgressPolicy(GatewayRules.DEFAULT.closeHostPort(8080), () -> 0, () -> {
            throw new SocketException("Too many open files");
        });
        assertThat(allows(closed, "192.0.2.2", 8080)).isFalse();
        assertThat(allows(closed, "192.0.2.2", 443)).isTrue();
    }

    @Test
    void overlayAddressesAreNotExternal() {
        policy.opened(new Vni(4096), List.of(Cidr.parse("10.0.0.0/24")));
        assertThat(isOverlay("10.0.0.77")).isTrue();
        assertThat(isOverlay("10.0.1.1")).isFalse();
        assertThat(allows(policy, "10.0.0.77", 80))
                .as("an outside host with that address")
                .isTrue();
        policy.setRoutedOnHost(new Vni(4096), true);
        assertThat(allows(policy, "10.0.0.77", 80)).isFalse();
        policy.closed(new Vni(4096));
        assertThat(isOverlay("10.0.0.77")).isFalse();
    }

    private static boolean allows(EgressPolicy policy, String address, int port) {
        IpAddress host = IpAddress.parse(address);
        return policy.allows(host.high(), host.low(), port);
    }

    private boolean isOverlay(String address) {
        IpAddress host = IpAddress.parse(address);
        return policy.isOverlay(host.high(), host.low());
    }
}
