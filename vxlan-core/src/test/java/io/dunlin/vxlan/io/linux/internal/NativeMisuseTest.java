package io.dunlin.vxlan.io.linux.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.UdpBatchSocket;
import io.dunlin.vxlan.io.internal.NioUdpSocket;
import io.dunlin.vxlan.io.linux.LinuxException;
import io.dunlin.vxlan.io.linux.LinuxUdpSocket;
import io.dunlin.vxlan.io.linux.TunDevice;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Makes the mistakes that could hand the kernel a wrong address, length or file descriptor. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(value = OS.LINUX, disabledReason = "makes Linux's system calls")
class NativeMisuseTest {
    private static final IpAddress HOST = IpAddress.parse("127.0.0.1");
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(HOST.toInetAddress(), 0);

    @Test
    @SuppressWarnings("NullAway")
    void nullIsRejectedByName() throws IOException {
        fails("namespace", () -> TunDevice.named("eth0").namespace(null));
        fails("offloads", () -> TunDevice.named("eth0").offloads(null));
        fails("device", () -> new DeviceConfiguration(null, null));
        try (var poller = EpollPoller.open()) {
            fails("duty", () -> poller.add(new MemoryDevice("web", 1450), null));
        }
    }

    @Test
    void aClosedBatchNeverReachesTheKernel() throws IOException {
        PacketBatch batch = onePacket(new PacketBatch(4, 1500));
        batch.close();
        List<TunDevice> cable = TunDevice.cable();
        try (var socket = LinuxUdpSocket.open(HOST, 0, 1, true)) {
            fails("closed", () -> socket.receive(batch));
            fails("closed", () -> socket.send(batch, 0, 1));
            fails("closed", () -> cable.getFirst().receive(batch));

            PacketBatch open = onePacket(new PacketBatch(4, 1500));
            socket.send(open, 0, 1);
            Packets.receive(socket, socket::receive, open, 2);
        } finally {
            cable.forEach(TunDevice::close);
        }
    }

    @Test
    @SuppressWarnings("MustBeClosedChecker") // The test continues after closing the arena.
    void thePagesOfAClosedArenaAreLeftAlone() {
        var arena = Arena.ofConfined();
        Memory memory = Memory.of(arena.allocate(64));
        arena.close();
        assertThatThrownBy(() -> UnusedPages.release(memory)).isInstanceOf(IllegalStateException.class);
        UnusedPages.release(Memory.of(new byte[64]));
    }

    @Test
    void aClosedUdpSocketDoesNotSendThroughItsSibling() throws IOException {
        List<LinuxUdpSocket> sockets = LinuxUdpSocket.openSharing(HOST, 0, 1, true, 2);
        try (PacketBatch batch = onePacket(new PacketBatch(4, 1500))) {
            sockets.getFirst().close();
            sockets.getFirst().send(batch, 0, 1);
            assertThat(batch.dropReason(0)).isEqualTo(DropReason.UNDERLAY_REFUSED);
        } finally {
            sockets.forEach(LinuxUdpSocket::close);
        }
    }

    @Test
    void aClosedSctpSocketForgetsItsDescriptor() throws Exception {
        assumeFalse(Files.exists(Path.of("/proc/net/sctp")), "needs a kernel without SCTP");
        try (var namespace = TestNamespace.create()) {
            SctpSocket socket = namespace.namespace().call(() -> Objects.requireNonNull(SctpSocket.open(HOST, 9)));
            socket.close();
            socket.close();
            assertThat(socket.descriptor()).isEqualTo(Pollable.NO_DESCRIPTOR);
            fails("EBADF", () -> socket.receive(ByteBuffer.allocate(100)));
        }
    }

    @Test
    void aClosedTcpSocketLeavesTheNextOwnerOfItsNumberAlone() throws IOException {
        try (var descriptors = new TcpDescriptors()) {
            int stale = descriptors.listen(ANY_PORT, 1);
            descriptors.close(stale);
            try (var next = new TcpDescriptors()) { // The kernel assigns the lowest free number.
                fails("EBADF", () -> descriptors.write(stale, new byte[1], 1));
                fails("EBADF", () -> descriptors.read(stale, new byte[1], 1));
                fails("EBADF", () -> descriptors.reset(stale));
                descriptors.close(stale);
                assertThat(next.poll()).isZero();
            }
        }
    }

    @Test
    void aTcpSocketMayBeHandedToAnInstanceThatOnceClosedItsNumber() throws IOException {
        try (var first = new TcpDescriptors();
                var second = new TcpDescriptors()) {
            second.close(second.listen(ANY_PORT, 1));
            int socket = first.listen(ANY_PORT, 1);
            assertThat(second.localAddress(socket)).isEqualTo(first.localAddress(socket));
            second.close(socket);
        }
    }

    @Test
    void aReadChecksItsLengthBeforeTheSystemCall() throws IOException {
        try (var descriptors = new TcpDescriptors()) {
            fails("out of bounds", () -> descriptors.read(Pollable.NO_DESCRIPTOR, new byte[1], -1));
            fails("out of bounds", () -> descriptors.read(Pollable.NO_DESCRIPTOR, new byte[1], 2));
        }
    }

    @Test
    void closingAPollerEndsABlockedPoll() throws IOException {
        var poller = EpollPoller.open();
        assertThat(poller.poll(0)).isZero();
        var polling = new FutureTask<>(() -> poller.poll(-1) + poller.poll(-1));
        Thread thread = Thread.ofPlatform().daemon().start(polling);
        while (Arrays.stream(thread.getStackTrace())
                .noneMatch(frame -> frame.getClassName().equals(EpollCalls.class.getName()))) {
            Thread.onSpinWait();
        }
        poller.close();
        fails("EBADF", polling::get);
        fails("the poller is closed", () -> poller.add(new MemoryDevice("web", 1450), _ -> 0));
    }

    @Test
    void anSctpSocketThatCannotBeBoundIsClosed() throws Exception {
        IpAddress unscoped = IpAddress.parse("fe80::1");
        assumeFalse(Files.exists(Path.of("/proc/net/sctp")), "needs a kernel without SCTP");
        try (var namespace = TestNamespace.create()) {
            long before = Packets.openDescriptors();
            assertThatThrownBy(() -> namespace.namespace().call(() -> SctpSocket.open(unscoped, 9) != null))
                    .isInstanceOf(LinuxException.class);
            assertThat(Packets.openDescriptors()).isLessThanOrEqualTo(before); // A cleaner may close another test's.
        }
    }

    @Test
    void aSecondThreadIsDetected() throws Exception {
        List<TunDevice> cable = TunDevice.cable();
        try (var linux = LinuxUdpSocket.open(HOST, 0, 1, true);
                var portable = NioUdpSocket.open(ANY_PORT);
                var descriptors = new TcpDescriptors()) {
            for (UdpBatchSocket socket : List.of(linux, portable)) {
                detectsOverlap(socket::receive);
                detectsOverlap(batch -> socket.send(onePacket(batch), 0, 1));
            }
            detectsOverlap(cable.getFirst()::receive);
            detectsOverlap(batch -> cable.getFirst().send(onePacket(batch), 0, 1));
            detectsOverlap(_ -> descriptors.write(Pollable.NO_DESCRIPTOR, new byte[1], 1));
        } finally {
            cable.forEach(TunDevice::close);
        }
    }

    private interface Operation {
        void run(PacketBatch batch) throws IOException;
    }

    /** Repeats the operation on two threads until one is refused, or the test times out. */
    private static void detectsOverlap(Operation operation) throws InterruptedException {
        var refusal = new AtomicReference<Exception>();
        Runnable loop = () -> {
            var batch = new PacketBatch(4, 1500);
            while (refusal.get() == null && !Thread.currentThread().isInterrupted()) {
                try {
                    batch.clear();
                    operation.run(batch);
                } catch (ConcurrentModificationException e) {
                    refusal.set(e);
                } catch (IOException | RuntimeException _) {
                    // An overlap that the check misses may fail in any way.
                }
            }
        };
        Thread second = Thread.ofPlatform().daemon().start(loop);
        loop.run();
        if (refusal.get() == null) {
            second.interrupt();
        }
        second.join();
        assertThat(refusal.get()).hasMessageContaining("is already in use");
    }

    /** Appends a packet that a socket sends to itself. */
    private static PacketBatch onePacket(PacketBatch batch) {
        Packets.append(batch, HOST, "hello");
        return batch;
    }

    private static void fails(String cause, ThrowingCallable mistake) {
        assertThatThrownBy(mistake).hasMessageContaining(cause);
    }
}
