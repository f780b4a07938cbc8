package io.dunlin.cluster.manager;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.identity.Keys;
import io.dunlin.cluster.identity.Tls;
import io.dunlin.cluster.identity.UntrustedPeerException;
import io.dunlin.cluster.manager.JoinClient.Member;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RpcServer;
import io.dunlin.cluster.rpc.Tunnels;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Command.CreateNetwork;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Role;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.ipam.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests running managers with real TLS, files and threads. */
@Tag("slow")
class ManagerTest {
    @TempDir
    private Path directory;

    private LiveSwarm swarm;

    @BeforeEach
    void initSwarm() throws IOException {
        swarm = new LiveSwarm(directory);
    }

    @AfterEach
    void tearDown() throws IOException {
        swarm.close();
    }

    private static int voting(Manager manager) {
        return manager.quorum().voting().size();
    }

    private static boolean has(Manager manager, String network) {
        try {
            return manager.read(state -> state.network(network).isPresent());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void threeManagersCommitAWorkersCommandsAndSurviveLosingTheFirst() throws Exception {
        Manager first = swarm.managers.getFirst();
        JoinToken token = first.token(Role.MANAGER);
        for (String name : List.of("m1", "m2")) {
            Member member = swarm.join(token, name);
            assertThat(member.isManager()).isTrue();
            swarm.manage(member, name);
        }
        await(() -> voting(first) == 3);
        Member worker = swarm.join(first.token(Role.WORKER), "w1");
        assertThat(worker.isManager()).isFalse();
        Manager third = swarm.managers.get(2);
        assertThat(third.change(new CreateNetwork(NetworkEntry.of("a", "backend"))))
                .isEqualTo(Outcome.DONE);

        swarm.stop(first);
        Worker session = swarm.worker(worker, "w1");
        String node = session.node();
        assertThat(session.change(new Command.Attach("a", node, "web", List.of())))
                .isEqualTo(Outcome.DONE);
        assertThat(third.change(new CreateNetwork(NetworkEntry.of("b", "other"))))
                .isEqualTo(Outcome.DONE);

        Manager again = swarm.resume("m0");
        await(() -> has(again, "other"));
        List<Address> granted = again.read(state -> state.addresses("a", node, "web"));
        assertThat(granted).hasSize(1);
    }

    @Test
    void observersLearnThatTheLeaderIsGoneAlthoughTheStateDoesNotChange() throws Exception {
        Manager first = swarm.managers.getFirst();
        Manager second = swarm.manage(swarm.join(first.token(Role.MANAGER), "m1"), "m1");
        await(() -> voting(first) == 2 && voting(second) == 2 && second.leader().isPresent());
        var isLeaderless = new AtomicBoolean();
        second.stateListeners()
                .addObserver(() -> isLeaderless.set(second.leader().isEmpty()));
        swarm.stop(first);
        await(isLeaderless::get);
    }

    /** A worker receives its assignments and still has them when it restarts without any manager. */
    @Test
    void aWorkerStoresItsAssignmentsAndCanBePromoted() throws Exception {
        Manager manager = swarm.managers.getFirst();
        Worker worker = swarm.worker(swarm.join(manager.token(Role.WORKER), "w1"), "w1");
        assertThat(manager.change(new CreateNetwork(NetworkEntry.of("a", "backend"))))
                .isEqualTo(Outcome.DONE);
        assertThat(worker.change(new Command.Attach("a", worker.node(), "web", List.of())))
                .isEqualTo(Outcome.DONE);
        await(() -> worker.view().filter(view -> view.endpoints().size() == 1).isPresent());
        assertThat(manager.change(new Command.CreateService(ServiceEntry.of("s", "a", "api"))))
                .isEqualTo(Outcome.DONE);
        await(() -> worker.view().filter(view -> view.services().size() == 1).isPresent());

        assertThat(manager.change(new Command.SetRole(worker.node(), Role.MANAGER)))
                .isEqualTo(Outcome.DONE);
        await(() -> worker.view().filter(view -> view.raftId() > 0).isPresent());
        swarm.manage(worker.renew(), "w1");
        await(() -> voting(manager) == 2);

        worker.close();
        NodeView known = worker.view().orElseThrow();
        swarm.managers.clear();
        manager.close();
        assertThat(swarm.resumeWorker("w1").view()).contains(known);
    }

    @Test
    void anyManagerCanProbeAndQueryANode() throws Exception {
        Manager first = swarm.managers.getFirst();
        Manager second = swarm.manage(swarm.join(first.token(Role.MANAGER), "m1"), "m1");
        await(() -> voting(first) == 2);
        Worker worker = swarm.worker(swarm.join(first.token(Role.WORKER), "w1"), "w1");
        await(() -> worker.view().isPresent());
        for (Manager manager : List.of(first, second)) {
            assertThat(manager.probe(Set.of(worker.node(), "nobody"))).containsExactly(worker.node());
        }
        worker.queries().setHandler(question -> new byte[] {(byte) (question[0] + 1)});
        for (Manager manager : List.of(first, second)) {
            assertThat(manager.queryNode(worker.node(), new byte[] {6}, Duration.ofSeconds(20)))
                    .containsExactly(7);
        }
        worker.close();
        var _ = first.probe(Set.of(worker.node())); // the worker may have polled just before it closed
        assertThat(first.probe(Set.of(worker.node()))).isEmpty();
    }

    /** The manager's port is exposed to port scanners and denial-of-service attempts. */
    @Test
    void idleAndGarbageConnectionsDoNotBlockOthers() throws Exception {
        Manager manager = swarm.managers.getFirst();
        var idle = new ArrayList<Socket>();
        try {
            for (int i = 0; i < 200; i++) {
                var socket = new Socket();
                socket.connect(manager.address());
                if (i % 2 == 0) {
                    socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                }
                idle.add(socket);
            }
            assertThat(swarm.join(manager.token(Role.WORKER), "w1").isManager()).isFalse();
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    /** Certificates are valid for 90 days. */
    @Test
    void aNodeThatWasOffForHalfAYearGetsAnotherCertificate() throws Exception {
        Manager manager = swarm.managers.getFirst();
        swarm.worker(swarm.join(manager.token(Role.WORKER), "w1"), "w1").close();
        swarm.clockOffset = Duration.ofDays(180);
        Worker worker = swarm.resumeWorker("w1");
        await(() -> worker.view().isPresent());
        assertThat(worker.change(new Command.SetLevel(worker.node(), ClusterState.NEWEST_LEVEL)))
                .isEqualTo(Outcome.DONE);
    }

    /** Otherwise a worker whose clock is 5 hours ahead would delay key rotation and address quarantine by 5 hours. */
    @Test
    void aWorkersClockDoesNotSetTheSwarmTime() throws Exception {
        Manager manager = swarm.managers.getFirst();
        try (Worker worker = Worker.start(
                new Worker.Setup(
                        directory.resolve("ahead"),
                        new AddressBook(),
                        Host.of(Clock.offset(Clock.systemUTC(), Duration.ofHours(5)), new SecureRandom()),
                        Duration.ofMinutes(1),
                        _ -> {}),
                swarm.join(manager.token(Role.WORKER), "w1"))) {
            assertThat(worker.change(new Command.SetLevel(worker.node(), ClusterState.NEWEST_LEVEL)))
                    .isEqualTo(Outcome.DONE);
            assertThat(manager.change(new Command.RemoveNode(worker.node(), false)))
                    .isEqualTo(Outcome.DONE);
        }
        long due = manager.read(ClusterState::keysDueMillis);
        assertThat(due)
                .isLessThan(System.currentTimeMillis() + Duration.ofHours(1).toMillis());
    }

    /** A worker has a valid swarm certificate, so it could otherwise collect join tokens. */
    @Test
    void aWorkerImpersonatingAManagerIsDetected() throws Exception {
        JoinToken token = swarm.managers.getFirst().token(Role.MANAGER);
        Member worker = swarm.join(swarm.managers.getFirst().token(Role.WORKER), "w1");
        SSLContext tls = Tls.of(worker.credentials(), Clock.systemUTC());
        try (RpcServer gate = RpcServer.open(
                new Supervisor(System::nanoTime, (_, _) -> {}),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                () -> tls,
                () -> {
                    throw new AssertionError("somebody trusts it");
                },
                Tunnels.NONE)) {
            assertThatThrownBy(() -> JoinClient.join(
                            token, gate.address(), "w2", Keys.generate(new SecureRandom()), Clock.systemUTC()))
                    .isInstanceOf(UntrustedPeerException.class)
                    .hasMessageContaining("is not a manager of this swarm");
        }
    }

    @Test
    void nonMembersAreRejectedWithAReason(@TempDir Path elsewhere) throws Exception {
        Manager manager = swarm.managers.getFirst();
        Member worker = swarm.join(manager.token(Role.WORKER), "w1");
        Worker session = swarm.worker(worker, "w1");
        assertThat(session.change(new CreateNetwork(NetworkEntry.of("a", "a"))))
                .asString()
                .contains("this node is not a swarm manager");

        JoinToken old = manager.token(Role.WORKER);
        assertThatThrownBy(() -> swarm.join(old, "w\n2")).hasMessageContaining("no control characters");
        assertThat(manager.change(new Command.RotateToken(Role.WORKER))).isEqualTo(Outcome.DONE);
        assertThatThrownBy(() -> swarm.join(old, "w2"))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("a valid join token is necessary");

        try (var other = new LiveSwarm(elsewhere)) {
            Manager another = other.managers.getFirst();
            JoinToken foreign = another.token(Role.WORKER);
            assertThatThrownBy(() -> swarm.join(foreign, "w3"))
                    .isInstanceOf(UntrustedPeerException.class)
                    .hasMessageContaining("was not issued by this swarm");
            assertThatThrownBy(() -> JoinClient.renew(
                            worker.credentials(), another.address(), new SecureRandom(), Clock.systemUTC()))
                    .isInstanceOf(UntrustedPeerException.class);
        }

        String node = worker.credentials().subject().node();
        assertThat(manager.change(new Command.RemoveNode(node, false))).isEqualTo(Outcome.DONE);
        assertThatThrownBy(() -> session.change(new Command.SetLevel(node, 1)))
                .isInstanceOf(RejectedException.class)
                .hasMessage("node " + node + " was removed from this swarm");
        await(() -> session.problem().contains("was removed"));
    }
}
