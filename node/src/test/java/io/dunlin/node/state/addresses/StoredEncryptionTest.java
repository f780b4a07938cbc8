package io.dunlin.node.state.addresses;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.NetworkSpec;
import io.dunlin.node.state.addresses.SimulatedAddresses.SimulatedNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a stored network changes between plaintext and encryption. */
class StoredEncryptionTest {
    private static final NetworkSpec ALLOCATED = NetworkSpec.named(SimulatedAddresses.NETWORK);
    private static final Duration STEP = Duration.ofSeconds(10);

    private final SimulatedAddresses cluster =
            new SimulatedAddresses(1, SimulatedAddresses.pools("10.0.0.0/16", 24, Duration.ofDays(1)), true);

    private SimulatedNode start(String name, NetworkSpec network, String... endpoints) throws IOException {
        SimulatedNode node = cluster.start(name);
        node.open(network);
        cluster.run(STEP);
        for (String endpoint : endpoints) {
            node.attach(endpoint);
            cluster.run(STEP);
        }
        return node;
    }

    private void crash(String name) {
        cluster.node(name).crash();
        cluster.run(STEP);
    }

    @ParameterizedTest
    @CsvSource({"false, owner, peer", "false, peer, owner", "true, owner, peer", "true, peer, owner"})
    void aPlaintextNetworkBecomesEncryptedNodeByNodeAndKeepsItsAddresses(boolean isWhole, String first, String second)
            throws IOException {
        NetworkSpec spec = isWhole ? ALLOCATED.vni(7).subnet("10.7.0.0/24") : ALLOCATED;
        var before = Map.of(
                "owner", Map.copyOf(start("owner", spec.plaintext(), "owner.1", "owner.2").endpoints),
                "peer", Map.copyOf(start("peer", spec.plaintext(), "peer.1", "peer.2").endpoints));
        var stored = cluster.node("owner").opened().orElseThrow();

        for (String name : List.of(first, second)) {
            crash(name);
            SimulatedNode node = start(name, spec, name + ".2", name + ".1");
            NetworkSpec opened = node.opened().orElseThrow();
            assertThat(opened.isEncrypted()).isTrue();
            assertThat(opened.plaintext()).isEqualTo(stored);
        }
        cluster.run(STEP);

        before.forEach(
                (name, endpoints) -> assertThat(cluster.node(name).endpoints).isEqualTo(endpoints));
        assertThat(start("newcomer", ALLOCATED, "late").endpoints).containsKey("late");
        assertThat(cluster.conflicts).isEmpty();
    }

    @Test
    void aNewcomerDoesNotInheritPlaintext() throws IOException {
        start("owner", ALLOCATED.plaintext());
        SimulatedNode newcomer = start("newcomer", ALLOCATED);

        assertThat(newcomer.opened()).isEmpty();
        assertThat(newcomer.lastReason).contains("Mark plaintext networks");
    }

    @Test
    void theMarkTakesEffectOnlyWhenNoMemberEncrypts() throws IOException {
        var before = Map.copyOf(start("owner", ALLOCATED, "a", "b").endpoints);
        start("peer", ALLOCATED);
        crash("owner");
        assertThat(start("owner", ALLOCATED.plaintext(), "a", "b")
                        .opened()
                        .orElseThrow()
                        .isEncrypted())
                .isTrue();

        crash("peer");
        crash("owner");
        SimulatedNode owner = start("owner", ALLOCATED.plaintext(), "b", "a");
        assertThat(owner.opened().orElseThrow().isEncrypted()).isFalse();
        assertThat(owner.endpoints).isEqualTo(before);
    }
}
