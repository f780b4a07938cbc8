package io.dunlin.node.packet.bulk;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.internal.StreamSockets;
import io.dunlin.vxlan.io.linux.internal.TcpDescriptors;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the two ends of a link on loopback. The test's thread is both workers, and only it advances their clocks. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses epoll and several loopback addresses")
class BulkLinksTest {
    private static final int VNI = 5;
    private static final int FLOW = 7;
    private static final int LARGE = 60_000;

    private final Random random = new Random(1);
    private final End sender = new End(subnet() + 1);
    private final End receiver = new End(subnet() + 2);

    String subnet() {
        return "127.0.91.";
    }

    /** Returns the sockets that an end uses. */
    StreamSockets newSockets() throws IOException {
        return new TcpDescriptors();
    }

    /** Called before an end is served, as a worker polls before each duty. */
    void poll() throws IOException {}

    private final class End implements BulkLinks.Host {
        final IpAddress address;
        final BulkLinks links;
        final PacketBatch batch = new PacketBatch(4, 65_535);
        final List<Invitation> invitations = new ArrayList<>();
        final List<byte[]> packets = new ArrayList<>();
        long now;
        Runnable onWatch = () -> {};

        End(String text) {
            address = IpAddress.parse(text);
            links = new BulkLinks(this, address, () -> now, new Random(2));
        }

        @Override
        public void post(Runnable task) {
            task.run();
        }

        @Override
        public StreamSockets openSockets() throws IOException {
            return newSockets();
        }

        @Override
        public void watch(Pollable source) {
            onWatch.run();
        }

        @Override
        public IpAddress addressOf(IpAddress vtep) {
            return vtep;
        }

        @Override
        public void send(IpAddress vtep, Invitation invitation) {
            invitations.add(invitation);
        }

        void serve() {
            batch.clear();
            try {
                poll();
                int count = links.receive(batch);
                for (int i = 0; i < count; i++) {
                    packets.add(batch.memory().toArray(batch.start(i), batch.length(i)));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void tick(int ticks) {
            for (int i = 0; i < ticks; i++) {
                now += BulkLink.TICK_NANOS;
                links.tick(now);
            }
        }

        String lastEnd() {
            return links.bottlenecks(List.of("small buffer")).getLast();
        }
    }

    @AfterEach
    void close() {
        sender.links.close();
        receiver.links.close();
    }

    private void serveUntil(BooleanSupplier condition) {
        await(() -> {
            sender.serve();
            receiver.serve();
            return condition.getAsBoolean();
        });
    }

    private Invitation invite() {
        receiver.links.invite(sender.address, receiver.now);
        return receiver.invitations.getLast();
    }

    private boolean takes(int flow, int bytes) {
        return sender.links.select(receiver.address, VNI, flow, bytes) != null;
    }

    private SendingLink open() {
        sender.links.onInvitation(receiver.address, invite());
        serveUntil(() -> takes(FLOW, LARGE));
        return Objects.requireNonNull(sender.links.select(receiver.address, VNI, FLOW, LARGE));
    }

    private byte[] packet(int length) {
        var packet = new byte[length];
        random.nextBytes(packet);
        packet[0] = Byte.MIN_VALUE; // The first bit of an SPI.
        return packet;
    }

    private boolean send(SendingLink link, byte[] packet) {
        sender.batch.clear();
        sender.batch.memory().put(sender.batch.nextStart(), packet);
        sender.batch.setFlow(sender.batch.append(packet.length), FLOW);
        return link.send(sender.batch, 0, VNI);
    }

    @Test
    void aFullLinkRefusesWholePacketsAndDeliversTheOthersInOrder() {
        SendingLink link = open();
        var accepted = new ArrayList<byte[]>();
        for (byte[] next = packet(65_535); send(link, next); next = packet(1 + random.nextInt(65_535))) {
            accepted.add(next);
            assertThat(accepted).hasSizeLessThan(5000);
        }
        serveUntil(() -> receiver.packets.size() == accepted.size());
        assertThat(receiver.packets).isNotEmpty().containsExactlyElementsOf(accepted);
        assertThat(send(link, packet(100))).isTrue();
    }

    @Test
    void whileOneNetworkKeepsALinkFullTheOthersUseUdp() {
        SendingLink link = open();
        assertThat(link.takes(VNI + 1, FLOW + 1, LARGE)).isTrue();
        long accepted = IntStream.range(0, 5000)
                .takeWhile(_ -> send(link, packet(LARGE)))
                .count();
        assertThat(link.takes(VNI + 1, FLOW + 1, LARGE)).isFalse();
        assertThat(link.takes(VNI + 1, FLOW + 1, 100)).isFalse();
        assertThat(takes(FLOW, LARGE)).isTrue();

        serveUntil(() -> receiver.packets.size() == accepted);
        receiver.tick(1);
        serveUntil(() -> !link.hasUnconfirmed());
        sender.tick(SendingLink.RESERVED_TICKS);
        assertThat(link.takes(VNI + 1, FLOW + 1, LARGE)).isTrue();
    }

    @Test
    void aFlowDoesNotFollowThatOfAnotherNetworkWithTheSameHash() {
        SendingLink link = open();
        assertThat(send(link, packet(LARGE))).isTrue();
        assertThat(link.takes(VNI, FLOW, 100)).isTrue();
        assertThat(link.takes(VNI + 1, FLOW, 100)).isFalse();
    }

    /** Native calls allocate their arguments until they are compiled, so the rounds continue until then. */
    @Test
    @Tag("slow")
    void aWarmLinkAllocatesNothing() throws IOException {
        SendingLink link = open();
        byte[] packet = packet(LARGE);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocated = Long.MAX_VALUE;
        int received = 0;
        for (int round = 0; round < 5000 && (allocated > 0 || received == 0); round++) {
            received = 0;
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 100; i++) {
                var _ = takes(FLOW, LARGE) && send(link, packet);
                receiver.batch.clear();
                poll();
                received += receiver.links.receive(receiver.batch);
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertThat(received).isPositive();
        assertThat(allocated).isZero();
    }

    @Test
    void aReceiverThatWasPausedStillGetsEveryPacket() {
        SendingLink link = open();
        long accepted = IntStream.range(0, 1000)
                .takeWhile(_ -> send(link, packet(LARGE)))
                .count();
        sender.tick(4 * LinkQuality.TICKS_PER_CHECK);
        serveUntil(() -> receiver.packets.size() == accepted);
        receiver.tick(1);
        serveUntil(() -> !link.hasUnconfirmed());
        sender.tick(1);
        assertThat(link.endReason()).contains("not confirmed");
    }

    @Test
    void smallPacketsFollowTheLargeOnesOfTheirFlowUntilThoseAreConfirmed() {
        assertThat(send(open(), packet(LARGE))).isTrue();
        serveUntil(() -> !receiver.packets.isEmpty());
        assertThat(takes(FLOW, 100)).isTrue();
        assertThat(takes(FLOW + 1, 100)).isFalse();
        assertThat(takes(FLOW, 65_535)).as("too large for a frame").isFalse();

        assertThat(sender.links.isSending()).isTrue();
        receiver.tick(1);
        serveUntil(() -> !takes(FLOW, 100));
        assertThat(sender.links.isSending()).isFalse();
        sender.tick(BulkLink.IDLE_TICKS);
        assertThat(sender.links.isEmpty()).isFalse();
    }

    @Test
    void aLinkWithoutReceiptsIsAvoidedWithinASecondAndThenEnds() {
        SendingLink link = open();
        assertThat(send(link, packet(LARGE))).isTrue();
        sender.tick(LinkQuality.TICKS_PER_CHECK);
        assertThat(takes(FLOW, LARGE)).isTrue();
        sender.tick(LinkQuality.TICKS_PER_CHECK);
        assertThat(takes(FLOW, LARGE)).isFalse();
        assertThat(link.endReason()).isNull();
        sender.tick(SendingLink.DRAIN_TICKS);
        assertThat(link.endReason()).contains("not confirmed");
        assertThat(send(link, packet(LARGE))).isFalse();
    }

    @Test
    void eachEndGivesUpAnIdleLinkByItself() {
        SendingLink link = open();
        sender.tick(BulkLink.IDLE_TICKS + 1);
        receiver.tick(2 * BulkLink.IDLE_TICKS + 1);
        assertThat(link.endReason()).isEqualTo("it is idle");
        assertThat(receiver.lastEnd()).endsWith("the peer is silent");
        assertThat(sender.links.isEmpty() && receiver.links.isEmpty()).isTrue();
    }

    @Test
    void theSenderNoticesAtOnceThatTheReceiverHasStopped() {
        SendingLink link = open();
        receiver.links.close();
        serveUntil(() -> !takes(FLOW, LARGE));
        assertThat(link.endReason()).isEqualTo("the peer has closed it");
    }

    @Test
    void aClientAtAnotherAddressDoesNotUseUpTheInvitation() throws IOException {
        try (var stranger = connectFrom(IpAddress.parse(subnet() + 3), invite())) {
            assertThat(open().endReason()).isNull();
            assertThat(stranger.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void aClientWithoutTheInvitationIsRefused() throws IOException {
        Invitation invitation = invite();
        try (var stranger = connectFrom(sender.address, invitation)) {
            new DataOutputStream(stranger.getOutputStream()).writeLong(invitation.hello() + 1);
            serveUntil(() -> {
                receiver.tick(1);
                return receiver.links.isEmpty();
            });
            assertThat(stranger.getInputStream().read()).isEqualTo(-1);
        }
    }

    private Socket connectFrom(IpAddress own, Invitation invitation) throws IOException {
        return new Socket(receiver.address.toInetAddress(), invitation.port(), own.toInetAddress(), 0);
    }

    @Test
    void aServerWithoutTheInvitationGetsNoPackets() {
        Invitation real = invite();
        sender.links.onInvitation(receiver.address, new Invitation(real.port(), real.hello(), real.welcome() + 1));
        serveUntil(() -> {
            assertThat(takes(FLOW, LARGE)).isFalse();
            sender.tick(1);
            return sender.links.isEmpty();
        });
    }

    @Test
    void aPeerThatNeverConnectsIsInvitedEverMoreRarelyAndReported() {
        for (int tick = 0; tick < 6000; tick++) {
            var _ = invite();
            receiver.tick(1);
        }
        assertThat(receiver.invitations).hasSize(10);
        assertThat(receiver.lastEnd())
                .contains("from " + sender.address, "has not accepted the invitation to TCP port");
    }

    @Test
    void socketsThatTheWorkerCouldNotWatchAreNotUsedForTheNextLink() {
        var attempts = new AtomicInteger();
        sender.onWatch = () -> {
            if (attempts.incrementAndGet() == 1) {
                throw new OutOfMemoryError("simulated by the test");
            }
        };
        sender.links.onInvitation(receiver.address, invite());
        assertThat(sender.links.isEmpty()).isTrue();
        assertThat(open().endReason()).isNull();
        assertThat(attempts).hasValue(2);
    }

    @Test
    void theLimitsOfUdpAreNotReportedWhileLinksCarryMostTraffic() {
        SendingLink link = open();
        for (int i = 0; i < 100; i++) {
            assertThat(send(link, packet(LARGE))).isTrue();
            serveUntil(() -> !receiver.packets.isEmpty());
            receiver.packets.clear();
        }
        assertThat(receiver.links.bottlenecks(List.of("small buffer"))).isEmpty();
        var _ = invite();
        assertThat(receiver.links.bottlenecks(List.of("small buffer"))).containsExactly("small buffer");
    }
}
