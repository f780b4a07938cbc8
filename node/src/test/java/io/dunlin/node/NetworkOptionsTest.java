package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests how a network's options are created, stored and inherited. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class NetworkOptionsTest {
    private static final NetworkOptions MULTICAST = NetworkOptions.DEFAULT.multicast();
    private static final NetworkSpec GROUPS = NetworkSpec.named("groups");
    private static final NetworkSpec PLAIN = NetworkSpec.named("plain");

    private final LoopbackNodes loopback = new LoopbackNodes();

    private OverlayNode start(String name, String address) throws IOException {
        return loopback.start(loopback.config(name, address).gossip(loopback.gossip(name)));
    }

    @Test
    void aJoinerInheritsMulticastButCannotEnableIt() throws IOException {
        try (var first = start("n1", "127.0.208.1")) {
            assertThat(first.networks(List.of(GROUPS, PLAIN), Map.of("groups", MULTICAST)))
                    .extracting(OverlayNetwork::options)
                    .containsExactly(MULTICAST, NetworkOptions.DEFAULT);
            try (var second = start("n2", "127.0.208.2")) {
                assertThat(second.network(GROUPS).options()).isEqualTo(MULTICAST);
                assertThatThrownBy(() -> second.network(PLAIN, MULTICAST))
                        .isInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("already exists")
                        .hasMessageEndingWith("not encrypted, multicast");
                assertThat(second.network(PLAIN).options()).isEqualTo(NetworkOptions.DEFAULT);
            }
        }
    }

    @Test
    void theOptionSurvivesARestart(@TempDir Path directory) throws IOException {
        NodeConfig config =
                loopback.config("n1", "127.0.208.1").pools(PoolsConfig.DEFAULT.stateFile(directory.resolve("pools")));
        try (var node = OverlayNode.start(config)) {
            node.network(GROUPS, MULTICAST);
        }
        try (var node = OverlayNode.start(config)) {
            assertThat(node.network(GROUPS).options()).isEqualTo(MULTICAST);
        }
    }

    @Test
    void aNetworkThatIsCreatedAgainDoesNotKeepTheOption() throws IOException {
        try (var node = OverlayNode.start(loopback.config("n1", "127.0.208.1"))) {
            node.network(GROUPS, MULTICAST).close();

            assertThat(node.network(GROUPS).options()).isEqualTo(NetworkOptions.DEFAULT);
        }
    }

    @Test
    void theCopyThatAnOlderNodeAnnouncesWithoutTheFlagLoses() {
        List<Cidr> subnets = List.of(Cidr.parse("10.0.0.0/24"));
        var original = new NetworkRecord(new Vni(7), subnets, false, false, true, "n1", 1_000);
        var copy = new NetworkRecord(new Vni(7), subnets, false, false, false, "n1", 1_000);

        assertThat(original.encode().array()).startsWith(1, 4);
        assertThat(NetworkRecord.decode(original.encode())).contains(original);
        assertThat(original.isOlderThan(copy)).isTrue();
        assertThat(copy.isOlderThan(original)).isFalse();
    }
}
