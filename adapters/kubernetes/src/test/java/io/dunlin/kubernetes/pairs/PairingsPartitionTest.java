package io.dunlin.kubernetes.pairs;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.Spi;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Ends a session at only one of its ends, as a partition in either direction does, and checks that the two still find
 * keys in common. The sessions are real, and the clock is virtual.
 */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class PairingsPartitionTest {
    private final FakeKernel kernel = new FakeKernel();
    private final AtomicLong clock = new AtomicLong();
    private final List<Closeable> open = new ArrayList<>();
    private final End client = new End("127.0.222.11", 17_949);
    private final End server = new End("127.0.222.12", 17_950);
    private final LossyRelay toServer = client.connectTo(server);
    private final LossyRelay toClient = server.connectTo(client);

    PairingsPartitionTest() throws IOException {}

    private final class End {
        final IpAddress address;
        final int port;
        final RecordingDataPath path = new RecordingDataPath();
        final Pairings pairings;
        volatile boolean seesPeerUnlisted;

        End(String name, int port) throws IOException {
            this.address = IpAddress.parse(name);
            this.port = port;
            path.ports = Set.of(80);
            pairings = new Pairings(
                    Pairings.listen(new InetSocketAddress(address.toInetAddress(), port)),
                    path,
                    kernel,
                    workload(),
                    key(),
                    _ -> seesPeerUnlisted,
                    clock::get,
                    Supervisor.standalone());
            open.add(pairings);
            pairings.start(() -> {});
        }

        Workload workload() {
            return new Workload(address.toString(), "web", "shop", Map.of());
        }

        LossyRelay connectTo(End peer) throws IOException {
            var relay = new LossyRelay(address, port, peer.address, peer.port);
            open.add(relay);
            return relay;
        }

        /** Returns when the peer has answered on the current session, and has therefore confirmed it. */
        void call(End peer) {
            assertThat(ask(peer)).isInstanceOf(Answer.Served.class);
        }

        Answer ask(End peer) {
            return Answers.await(
                    pairings,
                    new InetSocketAddress(peer.address.toInetAddress(), 80),
                    peer.workload().id(),
                    clock);
        }

        /** Waits until only one session's keys are left. */
        void awaitSoleSession() {
            await(() -> {
                wipe();
                return receiving().size() == 1;
            });
        }

        OutboundSa sending() {
            return path.associations.outbound().getFirst().sa();
        }

        List<Spi> receiving() {
            return path.associations.inbound().stream()
                    .map(inbound -> inbound.sa().spi())
                    .toList();
        }

        /** Lets the keys of the closed sessions expire. */
        void wipe() {
            advance(Duration.ofSeconds(5));
            pairings.tick();
        }
    }

    private static KeyRing key() {
        var secret = new byte[32];
        Arrays.fill(secret, (byte) 1);
        return KeyRing.of(secret);
    }

    private void advance(Duration time) {
        clock.addAndGet(time.toNanos() + 1);
    }

    private void assertEachDecryptsTheOther() {
        assertThat(server.sending().spi()).as("the server's key").isIn(client.receiving());
        assertThat(client.sending().spi()).as("the client's key").isIn(server.receiving());
    }

    private void expireClientUnnoticed() {
        client.call(server);
        toServer.loseCloses();
        advance(Destination.IDLE);
        client.pairings.tick();
        client.wipe();
        assertThat(client.receiving()).isEmpty();
    }

    @AfterEach
    void close() throws IOException {
        for (Closeable each : open) {
            each.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT0S", "PT160S", "P30D"})
    void aCallerWhoseSessionHasExpiredInAPartitionCanCallAgain(Duration rest) {
        expireClientUnnoticed();
        advance(rest);
        server.pairings.tick();

        client.call(server);

        assertEachDecryptsTheOther();
    }

    @Test
    void theEndThatHasKeptTheSessionCanCallToo() {
        expireClientUnnoticed();

        server.call(client);

        assertEachDecryptsTheOther();
    }

    @Test
    void aCallerThatItsPeerHasGivenUpCanCallAgain() {
        client.call(server);
        toServer.loseCloses();
        server.seesPeerUnlisted = true;
        advance(Destination.MAX_AGE);
        server.pairings.tick();
        server.wipe();
        server.seesPeerUnlisted = false;
        assertThat(server.receiving()).isEmpty();

        client.call(server);

        assertEachDecryptsTheOther();
    }

    @Test
    void aRenewalWhoseOldSessionEndsUnnoticedKeepsTheConnections() {
        client.call(server);
        toServer.loseCloses();
        advance(Destination.MAX_AGE);

        client.call(server);
        client.awaitSoleSession();

        assertEachDecryptsTheOther();
        assertThat(client.path.removed).isEmpty();
        assertThat(server.path.removed).isEmpty();
    }

    @Test
    void aCallInTheOtherDirectionReplacesTheKeyOfAnExpiredSession() {
        client.call(server);
        server.call(client);
        client.path.isCalling = true;
        toClient.loseCloses();
        advance(Destination.IDLE);
        server.pairings.tick();
        server.wipe();

        client.call(server);

        assertEachDecryptsTheOther();
        assertThat(client.path.removed).isEmpty();
    }

    @Test
    void aSessionThatThePeerNoLongerHasIsClosedAfterTheNextPairing() {
        expireClientUnnoticed();

        client.call(server);
        server.awaitSoleSession();

        assertEachDecryptsTheOther();
        assertThat(server.path.removed).isEmpty();
    }

    @Test
    void aCallerThatPausesInARenewalReceivesUnderThePreviousKey() throws IOException {
        var handshake = new SessionHandshake(client.workload(), client.address, 1400, key(), clock::get, () -> 0);
        dial(handshake).send(new Message.Ask(0));
        OutboundSa previous = server.sending();

        Session paused = dial(handshake);
        assertThat(server.receiving()).hasSize(2);
        assertThat(server.sending()).isSameAs(previous);

        paused.send(new Message.Ask(0));
        await(() -> server.sending().spi().equals(paused.inbound().sa().spi()));

        paused.close();
        // The association is the same object, so its sequence numbers continue.
        await(() -> server.sending().equals(previous));
    }

    private Session dial(SessionHandshake handshake) throws IOException {
        var channel = SocketChannel.open();
        open.add(channel);
        channel.bind(new InetSocketAddress(client.address.toInetAddress(), 0));
        channel.connect(new InetSocketAddress(server.address.toInetAddress(), server.port));
        return handshake.dial(channel, _ -> {});
    }

    @Test
    void aRenewalThatFailsReturnsToThePreviousKeyAtOnce() {
        client.call(server);
        OutboundSa previous = client.sending();
        client.path.passesPackets = false;
        advance(Destination.MAX_AGE);

        assertThat(client.ask(server)).isInstanceOf(Answer.Unserved.class);

        assertThat(client.sending()).isSameAs(previous);
    }
}
