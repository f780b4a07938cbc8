package io.dunlin.agent.patch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dunlin.agent.firewall.HostPolicy;
import io.dunlin.nio.routing.HostFirewall;
import io.dunlin.tcp.sockets.internal.Names;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OverlayNamesTest {
    private static final InetAddress IPV4 = IpAddress.parse("10.0.0.2").toInetAddress();
    private static final InetAddress IPV6 = IpAddress.parse("fd00::2").toInetAddress();

    private final OverlayNames names = new OverlayNames(new ClaimsEveryName());

    @AfterEach
    void clearProperties() {
        System.clearProperty("java.net.preferIPv4Stack");
        System.clearProperty("java.net.preferIPv6Addresses");
    }

    @Test
    void literalsAndLocalhostAreNeverOverlayNames() {
        assertThat(List.of("", "localhost", "LocalHost.", "a.localhost", "10.0.0.2", "1234", "::1", "[::1]", "web\0"))
                .allSatisfy(name -> assertThat(names.lookup(name)).isEmpty());
        assertThat(List.of("web", "4web", "notlocalhost", "localhost.backend"))
                .allSatisfy(name -> assertThat(names.lookup(name)).isPresent());
    }

    @Test
    void addressesCarryTheNameThatWasAskedFor() {
        assertThat(names.lookup("Db.backend").orElseThrow())
                .extracting(InetAddress::getHostName)
                .containsOnly("Db.backend");
    }

    @Test
    void ipv4ComesFirstByDefault() throws UnknownHostException {
        assertThat(OverlayNames.inPreferredOrder("web", List.of(IPV6, IPV4))).containsExactly(IPV4, IPV6);
        assertThat(names.localHost()).hasToString("web/10.0.0.2");
    }

    @Test
    void ipv6ComesFirstIfPreferred() throws UnknownHostException {
        System.setProperty("java.net.preferIPv6Addresses", "true");

        assertThat(OverlayNames.inPreferredOrder("web", List.of(IPV4, IPV6))).containsExactly(IPV6, IPV4);
        assertThat(names.localHost()).isEqualTo(IPV6);
    }

    @Test
    void anIpv4StackHasNoIpv6Addresses() throws UnknownHostException {
        System.setProperty("java.net.preferIPv4Stack", "true");

        assertThat(OverlayNames.inPreferredOrder("web", List.of(IPV6, IPV4))).containsExactly(IPV4);
        assertThatExceptionOfType(UnknownHostException.class)
                .isThrownBy(() -> OverlayNames.inPreferredOrder("web", List.of(IPV6)))
                .withMessageContaining("preferIPv4Stack");
    }

    @Test
    void aNameWithoutAddressesIsUnknown() {
        var zone = new Names() {
            @Override
            public List<IpAddress> find(String host) {
                return List.of();
            }

            @Override
            public Optional<String> causeOfMissing(String host) {
                return Optional.of("service web has no backends");
            }
        };
        var device = new MemoryDevice("web", 1450);
        try (var sockets =
                new SocketStack("web", device, List.of(IpAddress.of(IPV4)), zone, System::nanoTime, new Random(1))) {
            var withSockets = new OverlayNames(new ClaimsEveryName() {
                @Override
                public SocketStack sockets() {
                    return sockets;
                }
            });

            assertThatExceptionOfType(UnknownHostException.class)
                    .isThrownBy(() -> withSockets.resolved("web", List.of()))
                    .withMessage("web: the name has no address on the overlay network: service web has no backends");
        }
    }

    @Test
    void anAddressWithoutANameIsItsLiteral() {
        assertThat(names.nameOf(IPV6)).isEqualTo("web");
        assertThat(names.nameOf(IpAddress.parse("10.0.0.9").toInetAddress())).isEqualTo("10.0.0.9");
    }

    private static class ClaimsEveryName implements Overlay {
        @Override
        public SocketStack sockets() {
            throw new UnsupportedOperationException();
        }

        @Override
        public String name() {
            return "web";
        }

        @Override
        public List<Address> addresses() {
            return List.of(new Address(IPV6, 64), new Address(IPV4, 24));
        }

        @Override
        public int mtu() {
            return 1450;
        }

        @Override
        public HostPolicy hostPolicy() {
            throw new UnsupportedOperationException();
        }

        @Override
        public HostFirewall firewall() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean contains(InetAddress address) {
            return true;
        }

        @Override
        public Optional<List<InetAddress>> lookup(String name) {
            return Optional.of(List.of(IPV6, IPV4));
        }

        @Override
        public Optional<String> nameOf(InetAddress address) {
            return Optional.empty();
        }
    }
}
