package io.dunlin.links;

import static io.dunlin.links.LinkedMember.LIMITS;
import static io.dunlin.links.LinkedMember.TIMEOUT;
import static io.dunlin.links.LinkedMember.await;
import static io.dunlin.links.LinkedMember.failureOf;
import static io.dunlin.links.LinkedMember.key;
import static io.dunlin.links.LinkedMember.next;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.links.LinkException.Reason;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class LinksTest {
    @RegisterExtension
    final Resources resources = new Resources();

    private LinkedMember member(String name) throws IOException {
        return resources.add(new LinkedMember(name));
    }

    private LinkedMember member(String name, String label, @Nullable KeyRing keys) throws IOException {
        return resources.add(new LinkedMember(new Links.Identity(name, label, keys), null, LIMITS));
    }

    private static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private static boolean offer(Link link, byte[] packet) {
        boolean isQueued = link.offerPacket(MemorySegment.ofArray(packet), 0, packet.length);
        link.flushPackets();
        return isQueued;
    }

    @ParameterizedTest
    @EnumSource(names = {"TCP", "TLS"})
    void carriesMessagesAndPacketsInBothDirections(Link.Kind kind) throws Exception {
        LinkedMember a = member("a");
        LinkedMember b = member("b");
        Link dialed = a.dial(kind == Link.Kind.TLS ? b.tlsPort : b.plainPort).get();
        Link accepted = next(b.opened);

        assertThat(a.opened).containsExactly(dialed);
        assertThat(List.of(dialed.peer(), accepted.peer())).containsExactly("b", "a");
        assertThat(List.of(dialed.kind(), accepted.kind())).containsOnly(kind);
        assertThat(List.of(dialed.isDialed(), accepted.isDialed())).containsExactly(true, false);
        assertThat(accepted.dialedAddress()).isEmpty();
        assertThat(accepted.remoteAddress()).isEqualTo(dialed.localAddress());
        for (int length : new int[] {0, 1, 16_384, 16_385, 400_000}) {
            assertThat(dialed.send(randomBytes(length))).isTrue();
            assertThat(accepted.send(next(b.messages))).isTrue();
            assertThat(next(a.messages)).isEqualTo(randomBytes(length));
        }
        for (int length : new int[] {1, 1400, 65_535}) {
            assertThat(offer(dialed, randomBytes(length))).isTrue();
            assertThat(offer(accepted, next(b.packets))).isTrue();
            assertThat(next(a.packets)).isEqualTo(randomBytes(length));
        }
        assertThat(offer(dialed, new byte[65_536])).isFalse();
        await(() -> a.batches.get() == 3);

        dialed.send(randomBytes(300_000));
        dialed.close();
        assertThat(dialed.send(new byte[1])).isFalse();
        assertThat(next(b.messages)).as("queued before close").isEqualTo(randomBytes(300_000));
        assertThat(next(a.closed)).isEqualTo("closed by this node");
        assertThat(next(b.closed)).isEqualTo("the peer closed the connection");
        a.close();
        assertThat(a.closed).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"TCP", "TLS"})
    void deliversEveryAcceptedPacketOfConcurrentSendersInOrder(Link.Kind kind) throws Exception {
        LinkedMember b = member("b");
        Link link = member("a")
                .dial(kind == Link.Kind.TLS ? b.tlsPort : b.plainPort)
                .get();
        int count = 1500;
        var senders = new ArrayList<Thread>();
        for (int i = 0; i < 3; i++) {
            int sender = i;
            senders.add(Thread.ofPlatform().daemon().start(() -> {
                for (int n = 0; n < count && link.isOpen(); ) {
                    byte[] packet =
                            ByteBuffer.allocate(8 + n).putInt(sender).putInt(n).array();
                    if (offer(link, packet) && ++n % 100 == 0) {
                        link.send(packet);
                    }
                }
            }));
        }
        int[] expected = new int[senders.size()];
        for (int i = 0; i < senders.size() * count; i++) {
            ByteBuffer packet = ByteBuffer.wrap(next(b.packets));
            int n = expected[packet.getInt()]++;
            assertThat(List.of(packet.getInt(), packet.remaining())).containsOnly(n);
        }
        await(() -> b.messages.size() == senders.size() * count / 100);
    }

    @Test
    void offeringPacketsAllocatesNothing() throws Exception {
        LinkedMember b = member("b");
        Link link = member("a").dial(b.plainPort).get();
        MemorySegment packet = MemorySegment.ofArray(new byte[20]);
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long least = Long.MAX_VALUE;
        for (int round = 0; round < 5; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 2000; i++) {
                link.offerPacket(packet, 0, 20);
                link.flushPackets();
            }
            least = Math.min(least, threads.getCurrentThreadAllocatedBytes() - before);
        }
        assertThat(least).isLessThan(2000);
        assertThat(next(b.packets)).hasSize(20);
    }

    @Test
    void refusesAnotherKeyOrLabelOrName() throws Exception {
        LinkedMember b = member("b");
        for (LinkedMember stranger : List.of(
                member("a", "", KeyRing.of(key(2))), member("a", "x", KeyRing.of(key(1))), member("a", "", null))) {
            LinkException failure = failureOf(stranger.dial(b.plainPort));
            assertThat(failure.reason()).isEqualTo(Reason.WRONG_KEY);
            assertThat(failure).hasMessage(b.plainPort + ": the member has a different gossip key or label");
        }
        LinkException failure = failureOf(member("a").links.dial(List.of(b.plainPort), "c", TIMEOUT));
        assertThat(failure.reason()).isEqualTo(Reason.WRONG_PEER);
        await(() -> b.count(LinkCounter.REFUSED_WRONG_KEY) == 3 && b.count(LinkCounter.REFUSED_BROKEN) == 1);
        assertThat(b.opened).isEmpty();
    }

    @Test
    void aLinkWithoutAKeyCarriesOnlySmallMessagesAndExpires() throws Exception {
        LinkedMember b = member("b", "", null);
        Link link = member("a", "", null).dial(b.plainPort).get();

        assertThat(link.isAuthenticated()).isFalse();
        assertThat(offer(link, new byte[100])).isFalse();
        assertThat(link.send(new byte[100_000])).isFalse();
        assertThat(link.send(new byte[100])).isTrue();
        assertThat(next(b.messages)).hasSize(100);
        b.skip(Duration.ofSeconds(31));
        assertThat(next(b.closed)).contains("expired");
    }

    @Test
    void aKeyRotationClosesOnlyTheLinksOfMembersThatWereLeftOut() throws Exception {
        KeyRing homeKeys = KeyRing.of(key(1));
        KeyRing keptKeys = KeyRing.of(key(3), key(1));
        LinkedMember home = member("home", "", homeKeys);
        Link kept = member("kept", "", keptKeys).dial(home.plainPort).get();
        resources.deafPeer(home.plainPort); // Unlike a real member, it does not close the link itself.
        await(() -> home.opened.size() == 2);

        for (KeyRing ring : List.of(keptKeys, homeKeys)) {
            ring.install(key(2));
            ring.use(key(2));
            ring.remove(key(1));
        }

        assertThat(next(home.closed)).isEqualTo("the peer has none of the current gossip keys");

        kept.send(new byte[7]);
        assertThat(next(home.messages)).hasSize(7);
        assertThat(home.closed).isEmpty();
    }

    @Test
    void noticesAConnectionThatDiesSilentlyWhileItCarriesPackets() throws Exception {
        LinkedMember a = member("a");
        LinkedMember b = member("b");
        var isCut = new AtomicBoolean();
        HostPort router = resources.server(client -> {
            Socket server = resources.connect(b.plainPort);
            Resources.inBackground(() -> forwardUntil(isCut, server, client));
            forwardUntil(isCut, client, server);
        });
        Link link = a.dial(router).get();
        isCut.set(true);

        await(() -> {
            offer(link, new byte[100]);
            a.skip(Duration.ofMillis(20));
            return !link.isOpen();
        });
        assertThat(next(a.closed)).isEqualTo("the peer does not answer keepalives");
    }

    private static void forwardUntil(AtomicBoolean isCut, Socket from, Socket to) throws IOException {
        byte[] buffer = new byte[4096];
        for (int n = from.getInputStream().read(buffer);
                n > 0 && !isCut.get();
                n = from.getInputStream().read(buffer)) {
            to.getOutputStream().write(Arrays.copyOf(buffer, n));
        }
    }

    @Test
    void aListenerThatThrowsLosesOnlyThatLink() throws Exception {
        LinkedMember a = member("a");
        LinkedMember b = member("b");
        Link first = a.dial(b.plainPort).get();
        Link second = a.dial(b.plainPort).get();
        b.onMessage = () -> {
            throw new IllegalStateException("thrown by the test");
        };
        first.send(new byte[1]);
        assertThat(next(b.closed)).contains("thrown by the test");
        offer(second, new byte[5]);
        assertThat(next(b.packets)).hasSize(5);
    }

    @Test
    void worksWhileEveryCarrierOfVirtualThreadsIsBusy() throws Exception {
        LinkedMember a = member("a");
        LinkedMember b = member("b");
        int carriers = Runtime.getRuntime().availableProcessors();
        var running = new CountDownLatch(carriers);
        var isDone = new AtomicBoolean();
        try {
            for (int i = 0; i < carriers; i++) {
                Thread.ofVirtual().start(() -> {
                    running.countDown();
                    while (!isDone.get()) {
                        Thread.onSpinWait();
                    }
                });
            }
            running.await();
            a.dial(b.tlsPort).get().send(new byte[3]);
            assertThat(next(b.messages)).hasSize(3);
        } finally {
            isDone.set(true);
        }
    }

    @Test
    void aLinkThatFailsWhileItOpensIsClosed() throws Exception {
        LinkedMember b = member("b");
        b.onOpened = () -> {
            throw new OutOfMemoryError("simulated by the test");
        };
        var _ = member("a").dial(b.plainPort);
        assertThat(next(b.closed)).contains("simulated by the test");
    }

    @Test
    void aFailedStartLeavesNoThread() throws Exception {
        LinkedMember owner = member("a");
        var identity = new Links.Identity("unstarted", "", KeyRing.of(key(1)));
        var settings = new LinkSettings(owner.tlsPort, null, () -> 0);
        assertThatThrownBy(() -> Links.start(identity, settings, owner, () -> 0, new SecureRandom(), LIMITS))
                .hasMessageContaining("cannot listen for TLS links");
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .contains("dunlin-links-a")
                .doesNotContain("dunlin-links-unstarted");
    }

    @Test
    void closingEndsLinksDialsAndPorts() throws Exception {
        LinkedMember a = member("a");
        LinkedMember b = member("b");
        a.dial(b.plainPort).get();
        var connected = new CountDownLatch(1);
        var disconnected = new CountDownLatch(1);
        var pending = a.dial(resources.server(silent -> {
            connected.countDown();
            silent.getInputStream().readAllBytes();
            disconnected.countDown();
        }));
        connected.await();

        a.close();

        assertThat(a.closed).containsExactly("this node is shutting down");
        assertThat(failureOf(pending)).hasMessage("this node is shutting down");
        assertThat(failureOf(a.dial(b.plainPort))).hasMessage("this node is shutting down");
        disconnected.await();
        next(b.closed);
        try (var again = new ServerSocket(a.tlsPort.port(), 1, LinkedMember.loopback())) {
            var taken = new LinkSettings(new HostPort(LinkedMember.LOOPBACK, again.getLocalPort()), null, () -> 0);
            var identity = new Links.Identity("c", "", null);
            assertThatThrownBy(() -> Links.start(identity, taken, a, System::nanoTime, new SecureRandom(), LIMITS))
                    .hasMessageStartingWith("cannot listen for TLS links on " + a.tlsPort);
        }
    }
}
