package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.BindKey;
import io.dunlin.cluster.state.Command.Certified;
import io.dunlin.cluster.state.Command.HoldsRoot;
import io.dunlin.cluster.state.Command.ProposeRoot;
import io.dunlin.cluster.state.Command.RotateRoot;
import io.dunlin.cluster.state.Command.SealSecretsKey;
import io.dunlin.ipam.IpamConfig;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the steps of a root CA rotation at format level 6. Every command and state is serialized and read back. */
class RootRotationStateTest {
    private static final RotateRoot ROTATE = new RotateRoot("next", "", new SealSecretsKey("", new TreeMap<>()));

    private final Swarm swarm = new Swarm(IpamConfig.defaults());

    @BeforeEach
    void threeManagers() {
        commit(new Command.AddNode(Swarm.node("m2", Role.MANAGER), ""));
        commit(new Command.AddNode(Swarm.node("m3", Role.MANAGER), ""));
        commit(new Command.RaiseLevel(ClusterState.SECRETS_LEVEL));
        refused(new ProposeRoot("next"), "needs format level 6");
        commit(new Command.RaiseLevel(ClusterState.NODE_KEYS_LEVEL));
    }

    private Outcome apply(Command command) {
        Outcome outcome = swarm.state.apply(Request.read(swarm.request(command).toBytes()));
        swarm.state = ClusterState.read(swarm.state.toBytes());
        return outcome;
    }

    private void commit(Command command) {
        assertThat(apply(command)).isEqualTo(Outcome.DONE);
    }

    private void refused(Command command, String text) {
        assertThat(apply(command))
                .isInstanceOf(Outcome.Rejected.class)
                .asString()
                .contains(text);
    }

    private void proposeToAMajority() {
        commit(new ProposeRoot("next"));
        commit(new HoldsRoot("m1", "next", false));
        commit(new HoldsRoot("m2", "next", false));
    }

    private static SealSecretsKey key(String id, String root) {
        return new SealSecretsKey(id, new TreeMap<>(Map.of(root, "sealed")));
    }

    @Test
    void aRotationStartsOnlyWhenAMajorityHasTheNewKey() {
        commit(new ProposeRoot("abandoned"));
        commit(new HoldsRoot("m2", "abandoned", false));
        refused(ROTATE, "try again");
        commit(new ProposeRoot("next"));
        commit(new HoldsRoot("m1", "next", false));
        commit(new HoldsRoot("m3", "abandoned", false));
        refused(ROTATE, "these have not: m2, m3");
        commit(new HoldsRoot("m2", "next", false));
        commit(ROTATE);
        assertThat(swarm.state.roots()).containsExactly(Swarm.ROOT, "next");
        refused(new ProposeRoot("another"), "rotation is already in progress");
    }

    @Test
    void aRotationCompletesWhenEveryManagerTrustsTheNewRootOrIsDemoted() {
        proposeToAMajority();
        commit(ROTATE);
        for (String node : List.of("m1", "m2", "m3")) {
            commit(new Certified(node));
        }
        commit(new HoldsRoot("m1", "next", true));
        commit(new HoldsRoot("m2", "next", true));
        commit(new HoldsRoot("m3", "next", false));
        assertThat(swarm.state.uncertified()).containsExactly("m3");
        assertThat(swarm.state.keysDueMillis()).isEqualTo(Long.MAX_VALUE);

        commit(new Command.SetRole("m3", Role.WORKER));
        assertThat(swarm.state.roots()).containsExactly("next");
        assertThat(swarm.state.keysDueMillis()).isEqualTo(swarm.state.nowMillis());
    }

    @Test
    void aRotationNeverDropsASecretsKeyThatItHasNotSeen() {
        proposeToAMajority();
        commit(key("first", Swarm.ROOT));
        refused(ROTATE, "try again");
        commit(new RotateRoot("next", "first", key("second", "next")));
        assertThat(swarm.state.secrets().key()).contains(key("second", "next"));
    }

    @Test
    void afterAProposalOnlyANodesOwnKeyCanAddAnother() {
        commit(new BindKey("m2", "legacy", "legacy"));
        commit(new ProposeRoot("next"));
        refused(new BindKey("m2", "forged", "forged"), "does not belong to node");
        refused(new BindKey("m3", "forged", "forged"), "does not belong to node");
        for (int i = 0; i < 10; i++) { // renewals whose responses are lost
            commit(new BindKey("m2", "legacy", "key" + i));
        }
        assertThat(swarm.state.nodeKeys().owns("m2", "legacy")).isTrue();
        assertThat(swarm.state.nodeKeys().size()).isEqualTo(4);
    }

    @Test
    void aStoredEntryThatTrustedAnOldWorkersFirstKeyStillReplays() {
        commit(new Command.AddNode(NodeEntry.of("w1", "old", Role.WORKER, ClusterState.SECRETS_LEVEL, 0), ""));
        commit(new ProposeRoot("next"));
        commit(new BindKey("w1", "first", "first"));
        refused(new BindKey("w1", "second", "second"), "does not belong to node");
    }
}
