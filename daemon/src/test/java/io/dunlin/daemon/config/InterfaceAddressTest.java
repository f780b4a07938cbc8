package io.dunlin.daemon.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.InterfaceAddress;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InterfaceAddressTest {
    private static NodePlan file(String address) {
        return NodeFile.parse("node.yaml", "node: host1\ndataPath: {address: " + address + ", mtu: 1500}\n");
    }

    @Test
    void aFileMayNameAnInterfaceInPlaceOfItsAddress() throws SocketException {
        String loopback = NetworkInterface.networkInterfaces()
                .filter(InterfaceAddressTest::isLoopback)
                .findFirst()
                .orElseThrow()
                .getName();
        assertThat(file(loopback).node().dataPath()).isEqualTo(IpAddress.parse("127.0.0.1"));
        assertThat(InterfaceAddress.has(loopback, IpAddress.parse("127.0.0.1"))).isTrue();
        assertThat(InterfaceAddress.has(loopback, IpAddress.parse("192.0.2.1"))).isFalse();
    }

    private static boolean isLoopback(NetworkInterface each) {
        try {
            return each.isLoopback();
        } catch (SocketException e) {
            return false;
        }
    }

    @Test
    void anInterfaceWithoutAnAddressIsRejectedWithItsLocation() {
        assertThatThrownBy(() -> file("eth77"))
                .isInstanceOf(BadInput.class)
                .hasMessageStartingWith("node.yaml:2: ")
                .hasMessageContaining(
                        "interface \"eth77\" has no address on this host: 'ip address' lists the available interfaces");
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.1.0", "\"fd00:::1\"", "192.168.39.1/24", "\"\""})
    void aMistypedAddressIsNotTreatedAsAnInterface(String address) {
        assertThatThrownBy(() -> file(address)).hasMessageContaining("not an IP address");
    }
}
