package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.Command.AddNode;
import io.dunlin.cluster.state.Command.AddScopedNode;
import io.dunlin.cluster.state.Command.CreateToken;
import io.dunlin.cluster.state.Command.RequireVerified;
import io.dunlin.cluster.state.Command.RevokeToken;
import io.dunlin.cluster.state.Outcome.Reason;
import io.dunlin.ipam.IpamConfig;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the features of format level 8 in the state machine: scoped tokens, and require-verified. */
class ScopedTokensTest {
    private static final Scope SCOPE = new Scope(List.of("Open"), List.of("api"), new TreeMap<>(Map.of("team", "ci")));
    private static final NodeEntry RELEASED =
            NodeEntry.of("r", "released", Role.WORKER, ClusterState.EXTENDED_LEVEL, 0);

    private final ExtendedSwarm swarm = new ExtendedSwarm(ClusterState.VERIFIED_LEVEL);
    private final ClusterState state = swarm.state;
    private long number;

    @BeforeEach
    void createNetworks() {
        swarm.commit(new Command.SetLevel("old", ClusterState.VERIFIED_LEVEL));
        swarm.commit(new Command.CreateNetwork(NetworkEntry.of("open-id", "open")));
        swarm.commit(new Command.CreateNetwork(NetworkEntry.of("other-id", "other")));
    }

    private static CreateToken create(String id) {
        return new CreateToken(new TokenEntry(id, "name-" + id, "hash-" + id, SCOPE, 1, 2));
    }

    private static AddScopedNode add(String node, String token) {
        return new AddScopedNode(Swarm.node(node, Role.WORKER), token);
    }

    private Outcome send(String node, Command command) {
        number++;
        return state.apply(new Request(node, number, number, 0, command));
    }

    @Test
    void aScopedNodeIsATemporaryWorkerAndOnlyItHasAScope() {
        swarm.commit(create("ci"));
        swarm.commit(new AddScopedNode(Swarm.node("t", Role.MANAGER), "ci"));
        swarm.assertRejected(add("w1", "ci"), Reason.EXISTS, "already a member");

        assertThat(state.isManager("t")).isFalse();
        assertThat(state.temporaryNodes().ids()).containsExactly("t");
        assertThat(state.scope("t")).contains(SCOPE);
        assertThat(swarm.view("t").scope()).contains(SCOPE);
        assertThat(state.scope("w1")).isEmpty();

        assertThat(send("t", new Command.RemoveTemporaryNode("t"))).isEqualTo(Outcome.DONE);
        assertThat(state.tokens().nodesOf("ci")).isEmpty();
    }

    @Test
    void aScopedNodeGetsNeitherAnAddressNorAViewOutsideItsNetworks() {
        swarm.commit(create("ci"));
        swarm.commit(add("t", "ci"));
        swarm.commit(new Command.CreateService(ServiceEntry.of("s", "other-id", "web")
                .publish(List.of(new PublishedPort(PublishedPort.Protocol.TCP, 8080, 80, false)))));

        assertThat(send("t", new Command.Attach("open-id", "t", "client", List.of())))
                .isEqualTo(Outcome.DONE);
        assertThat(send("t", new Command.Attach("other-id", "t", "client", List.of())))
                .asString()
                .contains("network other is outside the scope");
        assertThat(swarm.view("w1").networks()).map(NetworkEntry::name).containsExactly("other");
        assertThat(swarm.view("t").networks()).map(NetworkEntry::name).containsExactly("open");
        assertThat(swarm.view("t").services()).isEmpty();
    }

    @Test
    void aScopedNodeCanNeitherForceAKeyRotationNorManageTokens() {
        swarm.commit(create("ci"));
        swarm.commit(add("t", "ci"));
        for (Command command : List.of(
                new Command.RemoveNode("t", false),
                create("own"),
                add("second", "ci"),
                new RevokeToken("ci"),
                new RequireVerified(),
                new Command.SetLevel("t", ClusterState.EXTENDED_LEVEL))) {
            assertThat(send("t", command)).as("%s", command).isInstanceOf(Outcome.Rejected.class);
        }
    }

    @Test
    void aScopeAllowsOnlyTheListedServicesAndLabelValues() {
        assertThat(SCOPE.refusal(List.of("api"), Map.of("team", "ci"))).isEmpty();
        assertThat(SCOPE.refusal(List.of(), Map.of())).isEmpty();
        assertThat(SCOPE.refusal(List.of("api", "db"), Map.of()))
                .contains("service db is outside the scope of this node's token, which allows api:"
                        + " use a token that was created with --service db");
        assertThat(SCOPE.refusal(List.of(), Map.of("team", "ops")).orElseThrow())
                .startsWith("label team=ops is outside the scope of this node's token, which allows team=ci");
    }

    @Test
    void revocationRemovesTheTokensNodesWithOneImmediateKeyRotation() {
        swarm.commit(create("ci"));
        swarm.commit(create("laptop"));
        swarm.commit(add("t1", "ci"));
        swarm.commit(add("t2", "ci"));
        swarm.commit(add("t3", "laptop"));
        swarm.commit(new Command.Attach("open-id", "t1", "client", List.of()));

        swarm.commit(new RevokeToken("ci"));
        assertThat(List.of("t1", "t2")).allMatch(state::wasRemoved);
        assertThat(state.temporaryNodes().ids()).containsExactly("t3");
        assertThat(state.attached("open-id")).isEmpty();
        assertThat(state.removals()).isOne();
        assertThat(state.keysDueMillis()).isEqualTo(state.nowMillis());
        assertThat(swarm.view("w1").removed()).containsExactly("host-of-t1", "host-of-t2");
        assertThat(state.tokens().withHash("hash-ci")).isEmpty();
        swarm.assertRejected(add("t4", "ci"), Reason.NOT_ALLOWED, "revoked");
        swarm.assertRejected(add("t1", "laptop"), Reason.NOT_ALLOWED, "has departed");
    }

    @Test
    void revocationRotatesTheKeysThatADepartedNodeKnows() {
        swarm.commit(create("unused"));
        swarm.commit(new RevokeToken("unused"));
        assertThat(state.removals()).isZero();

        swarm.commit(create("ci"));
        swarm.commit(add("t", "ci"));
        swarm.commit(new Command.RemoveTemporaryNode("t"));
        swarm.commit(new RevokeToken("ci"));
        assertThat(state.removals()).isOne();
    }

    @Test
    void aNewRootSupersedesTheTokensButKeepsTheirNodesRevocable() {
        swarm.commit(create("ci"));
        swarm.commit(add("t", "ci"));
        swarm.commit(new Command.AddRoot("next root"));

        assertThat(state.tokens().withHash("hash-ci")).isEmpty();
        assertThat(state.tokens().withHash("")).isEmpty();
        swarm.assertRejected(add("late", "ci"), Reason.NOT_ALLOWED, "revoked");
        swarm.assertRejected(create("new"), Reason.NOT_ALLOWED, "root CA is being rotated");
        assertThat(state.scope("t")).contains(SCOPE);
        swarm.commit(new RevokeToken("ci"));
        assertThat(state.wasRemoved("t")).isTrue();
    }

    @Test
    void aRestoreDoesNotReviveATokenOrItsNodes() {
        swarm.commit(create("ci"));
        swarm.commit(add("t", "ci"));
        swarm.commit(new RequireVerified());

        ClusterState restored = ClusterState.read(state.toBytes());
        assertThat(restored.scope("t")).contains(SCOPE);
        assertThat(restored.restore(Swarm.node("m2", Role.MANAGER))).isEqualTo(Outcome.DONE);
        assertThat(restored.tokens().all()).isEmpty();
        assertThat(restored.wasRemoved("t")).isTrue();
        assertThat(restored.requiresVerified()).isTrue();
    }

    @Test
    void theSizeAndNumberOfTokensAndOfTheirNodesAreBounded() {
        var large = new Scope(List.of("open"), List.of(), new TreeMap<>(Map.of("key", "x".repeat(2048))));
        swarm.assertRejected(
                new CreateToken(new TokenEntry("id", "large", "hash", large, 1, 2)), Reason.INVALID, "limit is 2048");
        swarm.commit(create("0"));
        swarm.assertRejected(
                new CreateToken(new TokenEntry("id", "NAME-0", "hash", SCOPE, 1, 2)), Reason.EXISTS, "already exists");

        number = 1000;
        for (int i = 1; i < ScopedTokens.MAX_TOKENS; i++) {
            assertThat(send(Swarm.MANAGER, create("" + i))).isEqualTo(Outcome.DONE);
        }
        assertThat(send(Swarm.MANAGER, create("more"))).asString().contains("already has 256 tokens");
        for (int i = 0; i < ScopedTokens.MAX_NODES; i++) {
            assertThat(send(Swarm.MANAGER, add("t" + i, "0"))).isEqualTo(Outcome.DONE);
        }
        assertThat(send(Swarm.MANAGER, add("more", "0"))).asString().contains("already has 1024 nodes");
        assertThat(send(Swarm.MANAGER, new RevokeToken("0"))).isEqualTo(Outcome.DONE);
        assertThat(state.wasRemoved("t0")).isTrue();
    }

    @Test
    void releasedNodesAndTokensExcludeEachOther() {
        swarm.commit(new AddNode(RELEASED, ""));
        swarm.assertRejected(create("ci"), Reason.TOO_NEW, "upgrade or remove \"released\" (r)");
        swarm.commit(new Command.RemoveNode("r", false));
        swarm.commit(create("ci"));

        var late = NodeEntry.of("late", "late", Role.WORKER, ClusterState.EXTENDED_LEVEL, 0);
        swarm.assertRejected(new AddNode(late, ""), Reason.TOO_NEW, "scoped tokens");
        swarm.assertRejected(new AddScopedNode(late, "ci"), Reason.TOO_NEW, "scoped tokens");
        swarm.commit(new RevokeToken("ci"));
        swarm.commit(new AddNode(late, ""));
    }

    @Test
    void requireVerifiedWaitsForReleasedNodesAndThenKeepsThemOut() {
        swarm.commit(new AddNode(RELEASED, ""));
        swarm.assertRejected(new RequireVerified(), Reason.TOO_NEW, "upgrade or remove \"released\" (r)");
        assertThat(swarm.view("w1").requiresVerified()).isFalse();

        swarm.commit(new Command.SetLevel("r", ClusterState.VERIFIED_LEVEL));
        swarm.commit(new RequireVerified());
        assertThat(swarm.view("w1").requiresVerified()).isTrue();

        var late = NodeEntry.of("late", "late", Role.WORKER, ClusterState.EXTENDED_LEVEL, 0);
        swarm.assertRejected(new AddNode(late, ""), Reason.TOO_NEW, "verified identities");
        swarm.assertRejected(new Command.AddTemporaryNode(late), Reason.TOO_NEW, "verified identities");
        swarm.assertRejected(new Command.SetLevel("r", ClusterState.EXTENDED_LEVEL), Reason.TOO_NEW, "verified");
    }

    @Test
    void level8NeedsAllManagersToSupportIt() {
        var before = new Swarm(IpamConfig.defaults());
        before.ask(new Command.SetLevel(Swarm.MANAGER, ClusterState.HEARTBEAT_LEVEL));
        before.ask(new Command.RaiseLevel(ClusterState.EXTENDED_LEVEL));

        before.ask(new AddNode(NodeEntry.of("r", "released", Role.MANAGER, ClusterState.EXTENDED_LEVEL, 0), ""));
        assertThat(before.ask(new Command.RaiseLevel(ClusterState.VERIFIED_LEVEL)))
                .asString()
                .contains("upgrade \"released\"");
    }

    @Test
    void aTruncatedStateNeverLosesItsTokensSilently() {
        swarm.commit(create("ci"));
        swarm.commit(add("t", "ci"));
        byte[] bytes = state.toBytes();
        for (int length = 0; length < bytes.length; length++) {
            byte[] truncated = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> ClusterState.read(truncated)).isInstanceOf(MalformedBytesException.class);
        }
    }
}
