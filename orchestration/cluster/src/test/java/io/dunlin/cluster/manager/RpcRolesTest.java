package io.dunlin.cluster.manager;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.cluster.manager.JoinClient.Member;
import io.dunlin.cluster.rpc.Link;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the authorization of each manager RPC by the caller's role. */
@Tag("slow")
class RpcRolesTest {
    /** One row for each RPC, with the callers that it serves. */
    private static final String TABLE = """
            JOIN anonymous worker manager demoted removed removed-manager
            RENEW worker manager demoted
            DECIDE worker manager demoted
            AGREE manager
            WATCH worker manager demoted
            FIND worker manager demoted
            MEET manager
            NEED worker manager demoted
            PING anonymous worker manager demoted removed removed-manager
            HEAR manager
            CARRY manager
            RETURN worker manager demoted
            SECRET worker manager demoted
            ROOT_KEY manager
            JOIN_TEMPORARY anonymous worker manager demoted removed removed-manager
            DIAL_BACK anonymous worker manager demoted removed removed-manager
            RELAY_REPLY manager
            LIST_ATTACHABLE worker manager demoted
            MOVE_TO_TOKEN worker manager demoted
            """;

    /** The errors that an authorized caller gets, because this swarm has no secret, no scoped token and no rotation in progress. */
    private static final List<String> SERVED =
            List.of("no task on this node", "does not have the key", "invalid join token");

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final SecureRandom random = new SecureRandom();

    @TempDir
    private Path directory;

    private LiveSwarm swarm;
    private Manager manager;

    @BeforeEach
    void initSwarm() throws IOException {
        swarm = new LiveSwarm(directory);
        manager = swarm.managers.getFirst();
    }

    @AfterEach
    void close() throws IOException {
        swarm.close();
    }

    private Member join(Role role, String name) throws IOException, GeneralSecurityException {
        return swarm.join(manager.token(role), name);
    }

    private static String id(Member member) {
        return member.credentials().subject().node();
    }

    private void commit(Command command) throws IOException {
        assertThat(manager.change(command)).isEqualTo(Outcome.DONE);
    }

    private Link connect(Optional<Credentials> caller) throws IOException, GeneralSecurityException {
        SSLContext tls = caller.isPresent()
                ? Tls.of(caller.get(), Clock.systemUTC())
                : Tls.of(manager.token(Role.WORKER), Clock.systemUTC());
        return Link.connect(manager.address(), tls, TIMEOUT);
    }

    private byte[] joinRequest(JoinToken token, KeyPair keys) throws GeneralSecurityException {
        return joinRequest(RpcMethod.JOIN, token, keys);
    }

    private byte[] joinRequest(RpcMethod call, JoinToken token, KeyPair keys) throws GeneralSecurityException {
        return joinRequest(call, token, keys, ClusterState.NEWEST_LEVEL);
    }

    private byte[] joinRequest(RpcMethod call, JoinToken token, KeyPair keys, int level)
            throws GeneralSecurityException {
        return new ByteWriter()
                .constant(call)
                .string(token.format())
                .byteArray(Keys.signingRequest(keys))
                .string("new")
                .int32(level)
                .toBytes();
    }

    /** Returns a well-formed request, so that only authorization can stop it. */
    private byte[] request(RpcMethod call, Optional<Credentials> caller) throws IOException, GeneralSecurityException {
        String node = caller.map(own -> own.subject().node()).orElse("nobody");
        KeyPair keys = caller.isPresent() ? caller.get().keys() : Keys.generate(random);
        var out = new ByteWriter().constant(call);
        ByteWriter request = switch (call) {
            case JOIN, JOIN_TEMPORARY ->
                new ByteWriter().bytes(joinRequest(call, manager.token(Role.WORKER), Keys.generate(random)));
            case RENEW -> out.byteArray(Keys.signingRequest(keys));
            case DECIDE ->
                out.byteArray(new Request(node, Long.MAX_VALUE, 0, 0, new Command.Detach("a", node, "web")).toBytes());
            case AGREE, MEET, HEAR, NEED -> out.int32(0);
            case WATCH ->
                out.int64(0)
                        .byteArray(new byte[0])
                        .int64(1)
                        .bool(true)
                        .int64(0)
                        .bool(true)
                        .int64(0);
            case FIND -> out.string("backend").int64(0);
            case ROOT_KEY, MOVE_TO_TOKEN -> out.string("backend");
            case PING, LIST_ATTACHABLE -> out;
            case DIAL_BACK ->
                out.string(manager.token(Role.WORKER).format())
                        .string("")
                        .int32(0)
                        .byteArray(new byte[0]);
            case RELAY_REPLY -> out.string(node).int64(0).byteArray(new byte[0]);
            case CARRY -> out.string(node).byteArray(new byte[0]);
            case RETURN -> out.int64(0).byteArray(new byte[0]);
            case SECRET -> out.int64(0).string("password");
        };
        return request.toBytes();
    }

    private boolean isServed(RpcMethod call, Optional<Credentials> caller)
            throws IOException, GeneralSecurityException {
        byte[] request = request(call, caller);
        Link link = connect(caller);
        try (link) {
            var _ = link.call(request, TIMEOUT);
            return true;
        } catch (IOException e) {
            return SERVED.stream().anyMatch(String.valueOf(e.getMessage())::contains);
        }
    }

    @Test
    void aManagerThatIsBehindItsCallerDoesNotDenyThatANetworkExists() throws Exception {
        byte[] request = new ByteWriter()
                .constant(RpcMethod.FIND)
                .string("new")
                .int64(Long.MAX_VALUE)
                .toBytes();
        try (Link link = connect(Optional.of(join(Role.WORKER, "worker").credentials()))) {
            assertThatThrownBy(() -> link.call(request, TIMEOUT))
                    .isInstanceOf(IOException.class)
                    .isNotInstanceOf(RejectedException.class);
        }
    }

    @Test
    void everyRpcServesOnlyTheRolesInItsRow() throws Exception {
        commit(new Command.CreateNetwork(NetworkEntry.of("a", "backend")));
        Member demoted = join(Role.MANAGER, "demoted");
        commit(new Command.SetRole(id(demoted), Role.WORKER));
        Member removedManager = join(Role.MANAGER, "removed-manager");
        commit(new Command.RemoveNode(id(removedManager), true));
        Member removed = join(Role.WORKER, "removed");
        commit(new Command.RemoveNode(id(removed), false));

        var callers = new LinkedHashMap<String, Optional<Credentials>>();
        callers.put("anonymous", Optional.empty());
        callers.put("worker", Optional.of(join(Role.WORKER, "worker").credentials()));
        callers.put("manager", Optional.of(join(Role.MANAGER, "manager").credentials()));
        callers.put("demoted", Optional.of(demoted.credentials())); // still a manager's certificate
        callers.put("removed", Optional.of(removed.credentials()));
        callers.put("removed-manager", Optional.of(removedManager.credentials()));
        for (Member former : List.of(demoted, removedManager)) {
            await(() -> !isServed(former, RpcMethod.AGREE)); // until the Raft membership has caught up
        }

        var table = new StringBuilder();
        for (RpcMethod call : RpcMethod.values()) {
            table.append(call);
            for (Map.Entry<String, Optional<Credentials>> caller : callers.entrySet()) {
                if (isServed(call, caller.getValue())) {
                    table.append(' ').append(caller.getKey());
                }
            }
            table.append('\n');
        }
        assertThat(table).hasToString(TABLE);
    }

    private boolean isServed(Member caller, RpcMethod call) {
        try {
            return isServed(call, Optional.of(caller.credentials()));
        } catch (IOException | GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void anOpenConnectionLosesItsRightsWithItsNode() throws Exception {
        Member other = join(Role.MANAGER, "other");
        Optional<Credentials> caller = Optional.of(other.credentials());
        try (Link first = connect(caller);
                Link second = connect(caller)) {
            first.call(request(RpcMethod.CARRY, caller), TIMEOUT).requireEnd();
            var _ = second.call(request(RpcMethod.NEED, caller), TIMEOUT);

            commit(new Command.SetRole(id(other), Role.WORKER));
            assertThatThrownBy(() -> first.call(request(RpcMethod.CARRY, caller), TIMEOUT))
                    .isInstanceOf(IOException.class);
            commit(new Command.RemoveNode(id(other), false));
            assertThatThrownBy(() -> second.call(request(RpcMethod.NEED, caller), TIMEOUT))
                    .hasMessageContaining("was removed");
        }
    }

    @Test
    void aWorkerCannotSendARequestInAManagersName() throws Exception {
        Member worker = join(Role.WORKER, "worker");
        var forged = new Request(manager.node(), Long.MAX_VALUE, 0, 0, new Command.SetRole(id(worker), Role.MANAGER));
        try (Link link = connect(Optional.of(worker.credentials()))) {
            byte[] request = new ByteWriter()
                    .constant(RpcMethod.DECIDE)
                    .byteArray(forged.toBytes())
                    .toBytes();
            assertThatThrownBy(() -> link.call(request, TIMEOUT)).isInstanceOf(IOException.class);
        }
        assertThat(manager.<Boolean>read(state -> state.isManager(id(worker)))).isFalse();
    }

    @Test
    void aWorkerTokenWithAManagersSigningRequestGetsNoRootKey() throws Exception {
        Member other = join(Role.MANAGER, "other");
        byte[] request =
                joinRequest(manager.token(Role.WORKER), other.credentials().keys());
        try (Link link = connect(Optional.empty())) {
            assertThatThrownBy(() -> link.call(request, TIMEOUT))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("it cannot join with a worker token");
        }
    }

    @Test
    void aDemotedManagerRenewsAsAWorker() throws Exception {
        Member other = join(Role.MANAGER, "other");
        commit(new Command.SetRole(id(other), Role.WORKER));
        Member renewed = JoinClient.renew(other.credentials(), manager.address(), random, Clock.systemUTC());
        assertThat(renewed.isManager()).isFalse();
        assertThat(renewed.credentials().subject().role()).isEqualTo(Role.WORKER);
    }

    /** The manager that returns has the leader in neither its state nor its Raft membership. */
    @Test
    void aManagerThatIsBehindFollowsALeaderItHasNotHeardOf() throws Exception {
        Manager second = swarm.manage(join(Role.MANAGER, "m1"), "m1");
        Manager behind = swarm.manage(join(Role.MANAGER, "m2"), "m2");
        await(() -> manager.quorum().voting().size() == 3);
        swarm.stop(behind);
        Manager newest = swarm.manage(join(Role.MANAGER, "m3"), "m3");
        Manager newer = swarm.manage(join(Role.MANAGER, "m4"), "m4");
        await(() -> manager.quorum().voting().size() == 5);
        for (Manager old : List.of(second, manager)) {
            assertThat(newest.change(new Command.SetRole(old.node(), Role.WORKER)))
                    .isEqualTo(Outcome.DONE);
            await(() -> newest.quorum().voting().stream()
                    .noneMatch(peer -> peer.node().equals(old.node())));
            swarm.stop(old);
        }
        assertThat(newer.change(new Command.CreateNetwork(NetworkEntry.of("a", "backend"))))
                .isEqualTo(Outcome.DONE);

        Manager back = swarm.resume("m2");
        var moved = new AddressBook(); // it listens on a new port and knows no manager to announce it to
        moved.put(back.node(), back.address().getHostString(), back.address().getPort(), System.currentTimeMillis());
        for (Manager other : List.of(newest, newer)) {
            try (Link link = Link.connect(other.address(), Tls.of(back.credentials(), Clock.systemUTC()), TIMEOUT)) {
                var _ = link.call(
                        new ByteWriter()
                                .constant(RpcMethod.MEET)
                                .bytes(moved.toBytes())
                                .toBytes(),
                        TIMEOUT);
            }
        }
        await(() -> back.leader().isPresent());
        assertThat(back.find(state -> state.network("backend")).id()).isEqualTo("a");
    }

    @Test
    void aNodeBelowTheFormatOfTheLastReleaseIsRefusedBeforeTheLog() throws Exception {
        String remedy = "run version 0.8.0 or later on it";
        Worker worker = swarm.worker(join(Role.WORKER, "worker"), "worker");
        long before = manager.backup().index();

        assertThat(worker.change(new Command.SetLevel(worker.node(), 9)))
                .asString()
                .contains("swarm format 9", remedy);
        for (RpcMethod call : List.of(RpcMethod.JOIN, RpcMethod.JOIN_TEMPORARY)) {
            byte[] request = joinRequest(call, manager.token(Role.WORKER), Keys.generate(random), 9);
            try (Link link = connect(Optional.empty())) {
                assertThatThrownBy(() -> link.call(request, TIMEOUT))
                        .isInstanceOf(RejectedException.class)
                        .hasMessageEndingWith(remedy);
            }
        }

        assertThat(manager.backup().index()).isEqualTo(before);
    }

    @Test
    void aWorkersCommandsAreAuthorizedAndBoundedBeforeTheLog() throws Exception {
        commit(new Command.CreateNetwork(NetworkEntry.of("a", "backend")));
        Worker worker = swarm.worker(join(Role.WORKER, "worker"), "worker");
        String node = worker.node();
        long before = manager.backup().index();
        for (Command command : List.of(
                new Command.SetRole(node, Role.MANAGER),
                new Command.AddNode(NodeEntry.of("x", "x", Role.MANAGER, ClusterState.NEWEST_LEVEL, 0), ""),
                new Command.BindKey(node, node, "key"),
                new Command.Certified(node),
                new Command.RemoveNode(manager.node(), true),
                new Command.Attach("a", manager.node(), "web", List.of()),
                new Command.Attach("a", node, "x".repeat(900_000), List.of()),
                new Command.Detach("x".repeat(900_000), node, "web"))) {
            assertThat(worker.change(command)).isInstanceOf(Outcome.Rejected.class);
        }
        assertThat(manager.backup().index()).isEqualTo(before);

        // The state would accept this one, as it does in old logs.
        commit(new Command.RaiseLevel(ClusterState.TASKS_LEVEL));
        commit(new Command.CreateNetwork(NetworkEntry.of("b", "private").ingress()));
        assertThat(worker.change(new Command.Attach("b", node, "ingress-other", List.of())))
                .asString()
                .contains("is not attachable");
    }
}
