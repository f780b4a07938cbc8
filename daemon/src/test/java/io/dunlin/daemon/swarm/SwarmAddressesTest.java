package io.dunlin.daemon.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.NetworkInterface;
import org.junit.jupiter.api.Test;

class SwarmAddressesTest {
    @Test
    void theListenAddressMayBeAnInterfaceWithAPort() throws IOException {
        String loopback = NetworkInterface.getByInetAddress(
                        IpAddress.parse("127.0.0.1").toInetAddress())
                .getName();

        assertThat(SwarmAddresses.choose(null, loopback + ":2378", null, null).listen())
                .isEqualTo("127.0.0.1:2378");
    }

    @Test
    void anAdvertisedAddressThatTheUserHasChosenIsNotAutomatic() {
        assertThat(SwarmAddresses.choose("127.0.0.1", null, null, null).isAutomatic())
                .isFalse();
        assertThat(new SwarmAddresses(1, "192.0.2.1", "eth0", "0.0.0.0:2377", null, 0).isAutomatic())
                .isTrue();
    }
}
