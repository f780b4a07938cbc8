package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command.AddScopedNode;
import io.dunlin.cluster.state.Command.AddStatefulScopedNode;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Command.CreateToken;
import io.dunlin.cluster.state.Command.MoveToToken;
import io.dunlin.cluster.state.Command.RevokeToken;
import io.dunlin.cluster.state.Outcome.Reason;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the features of format level 11 in the state machine: reserved names, moves, and scoped nodes with state. */
class NamesLevelTest {
    private final ExtendedSwarm swarm = new ExtendedSwarm(ClusterState.HEARTBEAT_LEVEL);
    private final ClusterState state = swarm.state;

    @BeforeEach
    void upgrade() {
        swarm.commit(new Command.SetLevel("old", ClusterState.NAMES_LEVEL));
        swarm.commit(new Command.RaiseLevel(state.levelToRaise().orElseThrow()));
        swarm.commit(new Command.CreateNetwork(NetworkEntry.of("open-id", "open")));
        swarm.commit(new Command.CreateNetwork(NetworkEntry.of("other-id", "other")));
    }

    private static CreateToken token(String id, List<String> services, String... names) {
        return token(id, new Scope(List.of("open"), services, new TreeMap<>()), names);
    }

    private static CreateToken token(String id, Scope scope, String... names) {
        return new CreateToken(new TokenEntry(id, id, "hash-" + id, scope, 1, 2, new NamePatterns(List.of(names))));
    }

    /** Creates a token, and a node whose ID is that of the token. */
    private void join(CreateToken create) {
        swarm.commit(create);
        swarm.commit(new AddScopedNode(
                Swarm.node(create.token().id(), Role.WORKER), create.token().id()));
    }

    private static Attach attach(String node, String name) {
        return new Attach("open-id", node, name, List.of());
    }

    @Test
    void aReservedNameIsRefusedToEveryOtherNodeUntilItsTokenIsRevoked() {
        join(token("server", List.of("kv"), "KV-*", "db"));
        join(token("client", List.of()));

        swarm.commit(attach("server", "kv-0"));
        swarm.assertRejected(attach("server", "web"), Reason.NOT_ALLOWED, "which allows db, kv-*");
        for (String node : List.of("client", "w1")) {
            for (String name : List.of("kv-0", "Kv-9", "db", "db.open")) {
                swarm.assertRejected(attach(node, name), Reason.NOT_ALLOWED, "is reserved");
            }
            swarm.commit(attach(node, "db2"));
        }
        swarm.commit(new Attach("other-id", "w1", "kv-0", List.of()));
        assertThat(ClusterState.read(state.toBytes()).tokens().all())
                .containsExactlyElementsOf(state.tokens().all());

        swarm.commit(new RevokeToken("server"));
        swarm.commit(attach("client", "kv-0"));
    }

    @Test
    void namesOverlapOnlyBetweenTokensOfOneService() {
        swarm.commit(token("first", List.of("kv"), "kv-*"));
        swarm.commit(token("successor", List.of("kv", "admin"), "kv-*"));
        swarm.commit(token("elsewhere", new Scope(List.of("other"), List.of(), new TreeMap<>()), "kv-*"));

        for (String pattern : List.of("kv-0", "kv-a*", "k*", "kv-*")) {
            swarm.assertRejected(token("rival", List.of("shop"), pattern), Reason.EXISTS, "reserves the name kv-*");
        }
        swarm.commit(token("rival", List.of("shop"), "kv", "kw*"));
    }

    @Test
    void aRunningServerKeepsItsNameWhileItMovesToATokenThatReservesIt() {
        join(token("before", List.of("kv")));
        swarm.commit(token("after", List.of("kv"), "kv-*"));
        swarm.commit(attach("before", "kv-0"));
        var addresses = state.addresses("open-id", "before", "kv-0");

        swarm.commit(new MoveToToken("before", "after"));
        swarm.commit(new RevokeToken("before"));

        assertThat(state.tokens().nodesOf("after")).containsExactly("before");
        assertThat(state.addresses("open-id", "before", "kv-0")).isNotEmpty().isEqualTo(addresses);
    }

    @Test
    void aNodeCannotMoveToATokenThatAllowsLess() {
        var labels = new TreeMap<>(Map.of("zone", "a"));
        join(token("node", new Scope(List.of("open"), List.of("kv"), labels)));
        swarm.commit(attach("node", "kv-0"));

        assertLacks("--network open", token("a", new Scope(List.of("other"), List.of("kv"), labels)));
        assertLacks("--service kv", token("b", new Scope(List.of("open"), List.of(), labels)));
        assertLacks("--label zone=a", token("c", List.of("kv")));
        assertLacks("--name kv-0", token("d", new Scope(List.of("open"), List.of("kv"), labels), "kv-1"));
        swarm.assertRejected(new MoveToToken("node", "missing"), Reason.NOT_ALLOWED, "revoked");
        swarm.assertRejected(new MoveToToken("w1", "a"), Reason.NOT_ALLOWED, "has not joined with a scoped token");
        assertThat(state.apply(new Request("node", 1, 1, 0, new MoveToToken("node", "node"))))
                .as("a move that no manager has checked the token of")
                .isEqualTo(Permissions.notAManager());
    }

    @Test
    void aMoveMayNarrowTheNamesButNotDropThem() {
        join(token("node", List.of("kv"), "kv-*"));
        swarm.commit(attach("node", "kv-0"));

        assertLacks("--name kv-*", token("without", List.of("kv")));
        swarm.commit(token("narrow", List.of("kv"), "kv-0"));
        swarm.commit(new MoveToToken("node", "narrow"));
    }

    private void assertLacks(String option, CreateToken create) {
        swarm.commit(create);
        swarm.assertRejected(new MoveToToken("node", create.token().id()), Reason.NOT_ALLOWED, "without " + option);
    }

    @Test
    void aScopedNodeWithStateOnlyAttachesEndpointsAndEndsWithItsToken() {
        swarm.commit(token("server", List.of("kv")));
        swarm.commit(new AddStatefulScopedNode(Swarm.node("s", Role.MANAGER), "server"));
        swarm.commit(attach("s", "kv-0"));
        swarm.commit(new Command.ReportCapacity(
                "s", new NodeCapacity(List.of("program"), new Resources(1000, 1 << 30), NodeDescription.NONE)));

        assertThat(state.temporaryNodes().ids()).isEmpty();
        assertThat(state.isManager("s")).isFalse();
        assertThat(state.capacities().values()).flatMap(NodeCapacity::kinds).isEmpty();
        swarm.assertRejected(new Command.SetRole("s", Role.MANAGER), Reason.NOT_ALLOWED, "scoped token");

        int generation = state.removals();
        swarm.commit(new RevokeToken("server"));
        assertThat(state.wasRemoved("s")).isTrue();
        assertThat(state.attached("open-id")).isEmpty();
        assertThat(state.removals()).as("the gossip key's generation").isGreaterThan(generation);
    }

    @Test
    void namesNeedAllNodesAndKeepOlderOnesOut() {
        swarm.commit(new Command.SetLevel("old", ClusterState.ENCRYPTED_LEVEL));
        swarm.assertRejected(token("server", List.of(), "kv-*"), Reason.TOO_NEW, "upgrade or remove \"old\"");
        swarm.commit(token("client", List.of()));

        swarm.commit(new Command.SetLevel("old", ClusterState.NAMES_LEVEL));
        swarm.commit(token("server", List.of(), "kv-*"));
        NodeEntry late = NodeEntry.of("late", "late", Role.WORKER, ClusterState.ENCRYPTED_LEVEL, 0);
        swarm.assertRejected(new AddScopedNode(late, "client"), Reason.TOO_NEW, "the names that a token");
    }

    @Test
    void theLevelWaitsForTheLastManagerButNotForWorkers() {
        var older = new ExtendedSwarm(ClusterState.HEARTBEAT_LEVEL);
        older.commit(new Command.SetLevel("old", ClusterState.ENCRYPTED_LEVEL));
        assertThat(older.state.levelToRaise()).hasValue(ClusterState.NAMES_LEVEL);

        older.commit(new Command.SetRole("old", Role.MANAGER));
        assertThat(older.state.levelToRaise()).hasValue(ClusterState.ENCRYPTED_LEVEL);
    }
}
