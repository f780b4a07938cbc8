package io.dunlin.daemon.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    @Test
    void settingsOfAnEarlierVersionAreNotAutomatic(@TempDir Path directory) throws IOException {
        var automatic = new SwarmAddresses(1, "192.0.2.1", "eth0", "0.0.0.0:2377", null, 0);
        automatic.write(directory);
        assertThat(SwarmAddresses.read(directory)).isEqualTo(automatic);

        SwarmAddresses.remove(directory);
        Files.writeString(directory.resolve(SwarmAddresses.FILE), """
                {"version":1,"advertise":"192.0.2.1","device":"eth0","listen":"0.0.0.0:2377","dataPath":null}""");

        SwarmAddresses earlier = SwarmAddresses.read(directory);
        assertThat(earlier.isAutomatic()).isFalse();
        assertThat(earlier.dataPathSetting()).isEqualTo("eth0");
    }
}
