package io.dunlin.cluster.manager;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.Scope;
import io.dunlin.cluster.state.TokenEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which temporary nodes join a real manager again. A removed node is paused until the test resumes it. */
@Tag("slow")
class ReadmissionTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Duration LIFETIME = Duration.ofDays(7);
    private static final Scope SCOPE = new Scope(List.of("open"), List.of(), new TreeMap<>());

    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();

    @TempDir
    private Path directory;

    private LiveSwarm swarm;
    private Manager manager;
    private Host host;
    private JoinToken scoped;

    @BeforeEach
    void initSwarm() throws IOException {
        swarm = new LiveSwarm(directory);
        manager = swarm.managers.getFirst();
        InstantSource clock = () -> Instant.now().plus(swarm.clockOffset);
        host = Host.of(clock.withZone(ZoneOffset.UTC), new SecureRandom());
        commit(new Command.CreateNetwork(NetworkEntry.of("open-id", "open")));
        commit(new Command.RaiseLevel(ClusterState.VERIFIED_LEVEL));
        scoped = JoinToken.scoped(manager.read(ClusterState::roots).getFirst(), host.random());
        long now = clock.millis();
        commit(new Command.CreateToken(
                new TokenEntry("ci", "ci", scoped.hash(), SCOPE, now, now + LIFETIME.toMillis())));
    }

    @AfterEach
    void close() throws IOException {
        resumed.complete(true);
        swarm.close();
    }

    private void commit(Command command) throws IOException {
        assertThat(manager.change(command)).isEqualTo(Outcome.DONE);
    }

    private Membership join(JoinToken token) throws IOException {
        return join(() -> token);
    }

    private Membership join(Supplier<JoinToken> token) throws IOException {
        // The node backs off after each rejection, and thus before it tries to join again.
        Host.Sleeper pause = time -> {
            var _ = resumed.join();
            Thread.sleep(time);
        };
        var paused = new Host(host.clock(), host.nanoClock(), pause, host.random());
        Membership node = Memberships.joinTemporarily(
                new Membership.Setup("app", directory, manager.address(), paused, TIMEOUT),
                "127.0.0.1",
                token,
                List.of(manager.address()),
                Memberships.generateKeys(host));
        var _ = node.await(_ -> true, TIMEOUT);
        return node;
    }

    /** Removes a node as the leader does after it has lost contact. */
    private void drop(Membership node) throws IOException {
        commit(new Command.RemoveTemporaryNode(node.node()));
    }

    private List<String> names() throws IOException {
        return manager.read(state -> state.nodes().stream().map(NodeEntry::name).toList());
    }

    private NodeView awaitReturn(Membership node, String oldId) {
        resumed.complete(true);
        await(node::problem, () -> !node.node().equals(oldId) && node.problem().isEmpty());
        return node.assignments().orElseThrow().view();
    }

    private void assertStaysOut(Membership node, String cause) throws IOException {
        resumed.complete(true);
        await(node::problem, node::isRemoved);
        assertThat(node.problem()).contains("stays out", cause);
        assertThat(names()).containsExactly("m0");
    }

    @Test
    void aDroppedNodeReturnsWithItsNameAndScopeUntilAnOperatorRemovesIt() throws IOException {
        try (Membership node = join(scoped)) {
            for (int i = 0; i < 2; i++) {
                String id = node.node();
                drop(node);
                assertThat(awaitReturn(node, id).scope()).contains(SCOPE);
                assertThat(names()).containsExactlyInAnyOrder("m0", "app");
                assertThat(node.change(new Command.Attach("open-id", node.node(), "web", List.of())))
                        .isEqualTo(Outcome.DONE);
            }
            commit(new Command.RemoveNode(node.node(), true));
            assertStaysOut(node, "an operator has removed it");
        }
    }

    @Test
    void aNodeReturnsAfterItsCertificateHasExpired() throws IOException {
        try (Membership node = join(scoped)) {
            String id = node.node();
            drop(node);
            swarm.clockOffset = Duration.ofDays(3);
            assertThat(awaitReturn(node, id).name()).isEqualTo("app");
        }
    }

    @Test
    void aRevokedTokenKeepsItOut() throws IOException {
        try (Membership node = join(scoped)) {
            commit(new Command.RevokeToken("ci"));
            assertStaysOut(node, "has been revoked");
        }
    }

    @Test
    void aNodeReturnsWithTheSuccessorOfARevokedToken() throws IOException {
        var token = new AtomicReference<>(scoped);
        try (Membership node = join(token::get)) {
            String id = node.node();
            JoinToken next = JoinToken.scoped(manager.read(ClusterState::roots).getFirst(), host.random());
            long now = host.clock().millis();
            commit(new Command.CreateToken(
                    new TokenEntry("next", "next", next.hash(), SCOPE, now, now + LIFETIME.toMillis())));
            token.set(next);
            commit(new Command.RevokeToken("ci"));
            assertThat(awaitReturn(node, id).name()).isEqualTo("app");
        }
    }

    @Test
    void aNodeReturnsWithTheSuccessorOfARotatedToken() throws IOException {
        var token = new AtomicReference<>(manager.token(Role.WORKER));
        try (Membership node = join(token::get)) {
            String id = node.node();
            drop(node);
            commit(new Command.RotateToken(Role.WORKER));
            token.set(manager.token(Role.WORKER));
            assertThat(awaitReturn(node, id).name()).isEqualTo("app");
        }
    }

    @Test
    void anExpiredTokenKeepsItOut() throws IOException {
        try (Membership node = join(scoped)) {
            drop(node);
            swarm.clockOffset = LIFETIME;
            assertStaysOut(node, "has expired");
        }
    }

    @Test
    void aRotatedTokenKeepsItOut() throws IOException {
        try (Membership node = join(manager.token(Role.WORKER))) {
            drop(node);
            commit(new Command.RotateToken(Role.WORKER));
            assertStaysOut(node, "has been rotated");
        }
    }

    @Test
    void aNodeLeavesItsNameToItsSuccessor() throws IOException {
        try (Membership node = join(scoped)) {
            drop(node);
            try (Membership successor = join(scoped)) {
                resumed.complete(true);
                await(node::problem, node::isRemoved);
                assertThat(node.problem()).contains("another node has taken its name \"app\"");
                var _ = successor.await(
                        next -> next.view().removed().stream().anyMatch(name -> name.startsWith("app-")), TIMEOUT);
                assertThat(names()).containsExactlyInAnyOrder("m0", "app");
            }
        }
    }
}
