package io.dunlin.kubernetes.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.internal.EspTable;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.kubernetes.pairs.Answer.Obstacle;
import io.dunlin.testkit.Await;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs real sessions on loopback, with a virtual clock and without a node. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class PairingsTest {
    private static final int PORT = 17_948;
    private static final IpAddress CLIENT = IpAddress.parse("127.0.222.1");
    private static final IpAddress SERVER = IpAddress.parse("127.0.222.2");

    private final FakeKernel kernel = new FakeKernel();
    private final AtomicLong clock = new AtomicLong();
    private final Supervisor supervisor = Supervisor.standalone();
    private final List<Closeable> open = new ArrayList<>();
    private final RecordingDataPath clientPath = new RecordingDataPath();
    private final RecordingDataPath serverPath = new RecordingDataPath();
    private final KeyRing clientKeys = KeyRing.of(secret(1));
    private final KeyRing serverKeys = KeyRing.of(secret(1));
    private final Pairings client = start(CLIENT, "client", clientKeys, clientPath);
    private volatile boolean isUnlisted;

    PairingsTest() throws IOException {}

    private Pairings start(IpAddress address, String name, int key, DataPath path) throws IOException {
        return start(address, name, KeyRing.of(secret(key)), path);
    }

    private static byte[] secret(int key) {
        var secret = new byte[32];
        Arrays.fill(secret, (byte) key);
        return secret;
    }

    private Pairings start(IpAddress address, String name, KeyRing keys, DataPath path) throws IOException {
        var pairings = new Pairings(
                Pairings.listen(new InetSocketAddress(address.toInetAddress(), PORT)),
                path,
                kernel,
                new Workload(name + "-id", name, "shop", Map.of("tier", "back")),
                keys,
                _ -> isUnlisted,
                clock::get,
                supervisor);
        open.add(pairings);
        pairings.start(() -> {});
        return pairings;
    }

    private Pairings startServer() throws IOException {
        serverPath.ports = Set.of(80);
        return start(SERVER, "server", serverKeys, serverPath);
    }

    private Answer ask(int port) {
        return Answers.await(client, new InetSocketAddress(SERVER.toInetAddress(), port), "server-id", clock);
    }

    private void assertUnserved(int port, Obstacle obstacle, boolean isTransient) {
        assertThat(ask(port)).isInstanceOfSatisfying(Answer.Unserved.class, answer -> {
            assertThat(answer.obstacle()).isEqualTo(obstacle);
            assertThat(answer.isTransient()).isEqualTo(isTransient);
        });
    }

    private void advance(Duration time) {
        clock.addAndGet(time.toNanos() + 1);
    }

    @AfterEach
    void close() throws IOException {
        for (Closeable each : open) {
            each.close();
        }
    }

    @Test
    void pairingWorksAfterTheLoopsOfBothEndsHaveFailed() throws IOException {
        var _ = startServer();
        assertThat(supervisor.loops()).hasSize(2).allSatisfy(loop -> loop.inject(new AssertionError("injected")));

        assertThat(ask(80)).isEqualTo(new Answer.Served("server-id", false));
    }

    @Test
    void eachEndCanDecryptWhatTheOtherSendsAndOnlyTheDialerMayCall() throws IOException {
        Pairings server = startServer();

        assertThat(ask(80)).isEqualTo(new Answer.Served("server-id", false));

        assertThat(server.callerAt(CLIENT))
                .contains(new Workload("client-id", "client", "shop", Map.of("tier", "back")));
        assertThat(client.callerAt(SERVER)).isEmpty();
        assertThat(sendingKey(clientPath)).isIn(receivingKeys(serverPath)).isNotEqualTo(sendingKey(serverPath));
        assertThat(sendingKey(serverPath)).isIn(receivingKeys(clientPath));
    }

    /** Returns the SPI and the key, which follow the addresses in Wireshark's table. */
    private static String sendingKey(RecordingDataPath path) {
        return keys(new SecurityAssociations(path.associations.outbound(), List.of()))
                .getFirst();
    }

    private static List<String> receivingKeys(RecordingDataPath path) {
        return keys(new SecurityAssociations(List.of(), path.associations.inbound()));
    }

    private static List<String> keys(SecurityAssociations associations) {
        return EspTable.lines(CLIENT, associations).stream()
                .map(line -> line.split(",", 4)[3])
                .toList();
    }

    @Test
    void aPeerThatStartsLaterIsFoundByTheNextConnection() throws IOException {
        assertUnserved(80, Obstacle.NO_AGENT, false);
        var _ = startServer();
        assertUnserved(81, Obstacle.OTHER_PORT, false);

        serverPath.ports = Set.of(81);

        assertThat(ask(81)).isInstanceOf(Answer.Served.class);
    }

    @ParameterizedTest
    @CsvSource({"DROP, PORT_BLOCKED", "REJECT, PORT_REFUSED", "PROXY, FAILED"})
    void aCallerIsAdmittedOnlyToThePortsThatTheKernelLetsItReach(FakeKernel.Rule rule, Obstacle obstacle)
            throws IOException {
        Pairings server = startServer();
        serverPath.ports = Set.of(80, 81);
        kernel.rules.put(81, rule);

        assertThat(ask(80)).isInstanceOf(Answer.Served.class);
        assertUnserved(81, obstacle, false);

        assertThat(server.admittedAt(CLIENT, 80)).isPresent();
        assertThat(server.admittedAt(CLIENT, 81)).isEmpty();
        kernel.rules.clear();
        advance(PortProof.RENEWAL);
        Await.await(() -> ask(81) instanceof Answer.Served);
        assertThat(server.admittedAt(CLIENT, 81)).isPresent();
    }

    @Test
    void aProofIsRenewedInTheBackgroundUntilALaterPolicyDeniesThePort() throws IOException {
        var _ = startServer();
        var _ = ask(80);
        var _ = ask(80);
        assertThat(kernel.queued).hasSize(1);

        advance(PortProof.RENEWAL);
        assertThat(client.ask(new InetSocketAddress(SERVER.toInetAddress(), 80), "server-id", clock.get()))
                .isInstanceOf(Answer.Served.class);
        Await.await(() -> kernel.queued.size() == 2);

        kernel.rules.put(80, FakeKernel.Rule.DROP);
        advance(PortProof.LIFETIME);
        assertUnserved(80, Obstacle.PORT_BLOCKED, false);
    }

    @Test
    void aRestartedPeerGetsANewProof() throws Exception {
        Pairings first = startServer();
        var _ = ask(80);
        first.close();
        assertThat(clientPath.removed.take()).isEqualTo(SERVER);
        assertUnserved(80, Obstacle.NO_AGENT, true);
        Pairings second = startServer();

        assertThat(ask(80)).isInstanceOf(Answer.Served.class);

        assertThat(second.admittedAt(CLIENT, 80)).isPresent();
    }

    @Test
    void anotherKeyGetsNoSession() throws IOException {
        Pairings server = start(SERVER, "server", 2, serverPath);

        assertUnserved(80, Obstacle.WRONG_KEY, false);

        assertThat(server.peers()).isEmpty();
        assertThat(clientPath.peers).isEmpty();
    }

    @Test
    void aBlockedDataPathKeepsConnectionsOffTheOverlay() throws IOException {
        var _ = startServer();
        clientPath.passesPackets = false;

        assertUnserved(80, Obstacle.UDP_BLOCKED, false);
    }

    @Test
    void aRenewalRotatesTheKeysAndKeepsTheConnections() throws Exception {
        var _ = startServer();
        var _ = ask(80);
        String first = sendingKey(clientPath);
        OutboundSa ofClient = clientPath.associations.outbound().getFirst().sa();
        OutboundSa ofServer = serverPath.associations.outbound().getFirst().sa();

        advance(Destination.RENEWAL);
        client.tick();
        clientPath.await(all -> !all.outbound().getFirst().sa().equals(ofClient));
        serverPath.await(all -> !all.outbound().getFirst().sa().equals(ofServer));
        // The old session is closed only after the new one has passed its probe.
        Await.await(() -> client.sessionsWith(SERVER) == 1);

        assertThat(receivingKeys(serverPath)).containsExactlyInAnyOrder(first, sendingKey(clientPath));
        assertThat(clientPath.removed).isEmpty();
        assertThat(serverPath.removed).isEmpty();
        advance(Duration.ofSeconds(5));
        client.tick();
        assertThat(receivingKeys(clientPath)).containsExactly(sendingKey(serverPath));
    }

    @Test
    void theEndOfAPeerResetsItsConnectionsAndItsSuccessorIsFound() throws Exception {
        Pairings server = startServer();
        var _ = ask(80);

        server.close();

        assertThat(clientPath.removed.take()).isEqualTo(SERVER);
        assertUnserved(80, Obstacle.NO_AGENT, true);
        var _ = startServer();
        assertThat(ask(80)).isInstanceOf(Answer.Served.class);
    }

    @Test
    void aCallerKnowsOfADrainWhenItReturns() throws IOException {
        Pairings server = startServer();
        var _ = ask(80);

        assertThat(server.drain(Duration.ofSeconds(30))).isTrue();

        assertThat(ask(80)).isEqualTo(new Answer.Served("server-id", true));
    }

    @Test
    void aCallerThatDoesNotRenewLosesItsAdmissionButOnlyAnUnlistedOneItsConnections() throws IOException {
        Pairings server = startServer();
        var _ = ask(80);

        advance(SessionTable.ADMISSION);
        server.tick();
        assertThat(server.callerAt(CLIENT)).isEmpty();
        assertThat(serverPath.removed).isEmpty();

        isUnlisted = true;
        server.tick();
        assertThat(serverPath.removed).containsExactly(CLIENT);
    }

    @Test
    void aCallerWhoseKeyWasRemovedLosesItsConnectionsWithItsAdmission() throws IOException {
        Pairings server = startServer();
        var _ = ask(80);

        replaceKey(serverKeys);
        advance(SessionTable.ADMISSION.minusSeconds(1));
        server.tick();
        assertThat(serverPath.removed).isEmpty();

        advance(Duration.ofSeconds(1));
        server.tick();
        assertThat(serverPath.removed).containsExactly(CLIENT);
    }

    @Test
    void aCallerLeavesAServerWhoseKeyWasRemoved() throws IOException {
        var _ = startServer();
        var _ = ask(80);
        clientPath.isCalling = true;

        replaceKey(clientKeys);
        advance(SessionTable.ADMISSION);
        client.tick();

        assertThat(clientPath.removed).containsExactly(SERVER);
    }

    @Test
    void aRenewalWithTheNewKeyKeepsTheConnections() throws Exception {
        Pairings server = startServer();
        var _ = ask(80);
        String first = sendingKey(serverPath);
        replaceKey(clientKeys);
        replaceKey(serverKeys);
        advance(Destination.RENEWAL);
        client.tick();
        Await.await(() -> server.sessionsWith(CLIENT) == 1 && !first.equals(sendingKey(serverPath)));

        advance(SessionTable.ADMISSION);
        server.tick();

        assertThat(server.peers()).containsOnlyKeys(CLIENT);
        assertThat(serverPath.removed).isEmpty();
    }

    private static void replaceKey(KeyRing keys) {
        var _ = keys.install(secret(2));
        var _ = keys.use(secret(2));
        var _ = keys.remove(secret(1));
        assertThat(keys.keys()).hasSize(1);
    }

    @Test
    void anUnusedSessionEnds() throws Exception {
        var _ = startServer();
        var _ = ask(80);

        advance(Destination.IDLE);
        client.tick();

        assertThat(serverPath.removed.take()).isEqualTo(CLIENT);
        assertThat(client.peers()).isEmpty();
    }

    @Test
    void aSessionWithAConnectionIsRenewedInstead() throws Exception {
        var _ = startServer();
        var _ = ask(80);
        clientPath.isCalling = true;

        advance(Destination.IDLE);
        client.tick();

        clientPath.await(all -> all.inbound().size() == 2);
        assertThat(clientPath.removed).isEmpty();
    }

    @Test
    void idleClientsDoNotKeepAPeerOut() throws IOException {
        var _ = startServer();
        for (int i = 0; i < 100; i++) {
            open.add(new Socket(SERVER.toInetAddress(), PORT));
        }

        assertThat(ask(80)).isInstanceOf(Answer.Served.class);
    }

    @Test
    void aPeerBehindAProxyIsRefused() throws Exception {
        IpAddress hidden = IpAddress.parse("127.0.222.3");
        Pairings server = start(hidden, "server", 1, serverPath);
        var proxy = new ServerSocket(PORT, 1, SERVER.toInetAddress());
        open.add(proxy);
        var relay = new FutureTask<>(() -> {
            try (Socket near = proxy.accept();
                    var far = new Socket(hidden.toInetAddress(), PORT, SERVER.toInetAddress(), 0)) {
                new Thread(new FutureTask<>(() -> near.getInputStream().transferTo(far.getOutputStream()))).start();
                return far.getInputStream().transferTo(near.getOutputStream());
            }
        });
        new Thread(relay).start();

        assertUnserved(80, Obstacle.FAILED, false);
        assertThat(ask(80).toString()).contains("127.0.222.1 appears as 127.0.222.2", "sidecar");

        assertThat(relay.get()).isPositive();
        assertThat(server.peers()).isEmpty();
    }
}
