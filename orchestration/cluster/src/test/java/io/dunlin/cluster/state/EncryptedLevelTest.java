package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.Command.RaiseLevel;
import io.dunlin.cluster.state.Command.SetLevel;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamConfig;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The migration to format 10, in a swarm whose worker still runs version 0.7.0. */
class EncryptedLevelTest {
    private static final int RELEASED = ClusterState.HEARTBEAT_LEVEL;
    private static final Command MIGRATE = new RaiseLevel(ClusterState.ENCRYPTED_LEVEL);
    private static final Command CREATE_PLAINTEXT =
            new CreateNetwork(NetworkEntry.of("p", "open").plaintext());

    private final Swarm swarm = new Swarm(IpamConfig.defaults());
    private final ClusterState state = swarm.state;
    private NetworkEntry old;

    @BeforeEach
    void addAReleasedWorker() {
        commit(new AddNode(NodeEntry.of("w", "released", Role.WORKER, RELEASED, 0), ""));
        old = swarm.network("old");
    }

    private void commit(Command command) {
        assertThat(swarm.ask(command)).isEqualTo(Outcome.DONE);
    }

    private void migrate() {
        commit(new SetLevel("w", ClusterState.ENCRYPTED_LEVEL));
        assertThat(state.levelToRaise()).hasValue(ClusterState.NEWEST_LEVEL);
        commit(MIGRATE);
    }

    @Test
    void oneReleasedWorkerHoldsTheMigrationBackAndIsNamed() {
        assertThat(state.levelToRaise()).hasValue(RELEASED);
        commit(new RaiseLevel(RELEASED));
        assertThat(state.levelToRaise()).isEmpty();
        assertThat(swarm.ask(MIGRATE)).asString().contains("upgrade or remove \"released\"");
        assertThat(FeatureGate.refusal(state.nodes(), CREATE_PLAINTEXT)).isPresent();
        assertThat(state.network("old").orElseThrow().awaitsEncryption()).isTrue();
    }

    @Test
    void theMigrationEncryptsANetworkAndKeepsEverythingElse() {
        List<Address> addresses = swarm.attach(old, "w", "db");

        migrate();

        ClusterState stored = ClusterState.read(state.toBytes());
        assertThat(stored.networks()).containsExactly(old.encryptedByDefault());
        assertThat(stored.addresses(old.id(), "w", "db")).isNotEmpty().isEqualTo(addresses);
        assertThat(Views.of(stored, "w").networks()).containsExactly(old.encryptedByDefault());
    }

    @Test
    void nothingTurnsTheMigrationBack() {
        migrate();

        commit(new SetLevel("w", RELEASED));
        commit(new RaiseLevel(RELEASED));
        swarm.network("unmarked");

        assertThat(state.level()).isEqualTo(ClusterState.ENCRYPTED_LEVEL);
        assertThat(state.networks()).hasSize(2).allMatch(NetworkEntry::isEncrypted);
    }

    @Test
    void aPlaintextNetworkStaysSoAndKeepsReleasedNodesOut() {
        migrate();
        commit(CREATE_PLAINTEXT);
        commit(MIGRATE);

        assertThat(ClusterState.read(state.toBytes())
                        .network("open")
                        .orElseThrow()
                        .isPlaintext())
                .isTrue();
        assertThat(swarm.ask(new AddNode(NodeEntry.of("x", "late", Role.WORKER, RELEASED, 0), "")))
                .asString()
                .contains("the option plaintext of network open");
    }
}
