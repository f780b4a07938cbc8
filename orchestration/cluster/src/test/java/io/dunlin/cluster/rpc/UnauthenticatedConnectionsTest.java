package io.dunlin.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipam.Address;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UnauthenticatedConnectionsTest {
    private final UnauthenticatedConnections<String> connections = new UnauthenticatedConnections<>(2);

    private Optional<String> add(String address) {
        return connections.add(address, Address.parse(address).toInetAddress());
    }

    @Test
    void theAddressesOfOneIpv6SubnetAreOneSource() {
        assertThat(add("2001:db8:0:1::1")).isEmpty();
        assertThat(add("2001:db8:0:2::1")).isEmpty();
        assertThat(add("2001:db8:0:2::2")).contains("2001:db8:0:2::1");
    }

    @Test
    void amongEqualSourcesTheOldestConnectionGoesAndARemovedOneMakesRoom() {
        assertThat(add("192.0.2.1")).isEmpty();
        assertThat(add("192.0.2.2")).isEmpty();
        assertThat(add("192.0.2.3")).contains("192.0.2.1");
        connections.remove("192.0.2.3");
        assertThat(add("192.0.2.4")).isEmpty();
    }
}
