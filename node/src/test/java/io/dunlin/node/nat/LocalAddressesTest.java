package io.dunlin.node.nat;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests which local addresses paths use while the addresses and routes of a simulated host change. */
class LocalAddressesTest implements LocalAddresses.Host {
    private static final InetSocketAddress HOME =
            new InetSocketAddress(IpAddress.parse("192.0.2.1").toInetAddress(), 7946);
    private static final IpAddress WIFI = IpAddress.parse("172.16.1.2");
    private static final IpAddress WIFI6 = IpAddress.parse("2001:db8::2");
    private static final IpAddress CABLE = IpAddress.parse("172.16.2.2");
    private static final IpAddress OVERLAY = IpAddress.parse("10.0.0.2");
    private static final IpAddress OVERLAY6 = IpAddress.parse("fd00::2");

    private final LocalAddresses addresses = new LocalAddresses(WIFI, this, List.of(OVERLAY, OVERLAY6)::contains);
    private List<List<IpAddress>> interfaces = List.of(List.of(OVERLAY6, WIFI6, WIFI), List.of(CABLE));
    private Optional<IpAddress> source = Optional.of(WIFI);

    @Override
    public Optional<IpAddress> sourceFor(InetSocketAddress destination) {
        return source;
    }

    @Override
    public List<IpAddress> onInterfaceOf(IpAddress address) {
        return interfaces.stream()
                .filter(each -> each.contains(address))
                .findFirst()
                .orElse(List.of());
    }

    @Test
    void followsANewDefaultRouteButNotAMissingOneOrOneIntoTheOverlay() {
        addresses.watch(Map.of(HOME, WIFI));
        assertThat(addresses.hasRoamed()).isFalse();
        assertThat(addresses.list()).containsExactly(WIFI, WIFI6);

        addresses.watch(Map.of());
        source = Optional.empty();
        assertThat(addresses.hasRoamed()).isFalse();
        source = Optional.of(OVERLAY);
        assertThat(addresses.hasRoamed()).isFalse();

        source = Optional.of(CABLE);
        assertThat(addresses.hasRoamed()).isTrue();
        assertThat(addresses.hasRoamed()).isFalse();
        assertThat(addresses.list()).containsExactly(CABLE);
    }

    @Test
    void keepsTheConfiguredAddressOfAMultihomedHostUntilItIsRemoved() {
        source = Optional.of(CABLE);
        addresses.watch(Map.of(HOME, CABLE));
        assertThat(addresses.hasRoamed()).isFalse();
        assertThat(addresses.list()).startsWith(WIFI);

        interfaces = List.of(List.of(CABLE));
        assertThat(addresses.list()).containsExactly(CABLE);
    }
}
