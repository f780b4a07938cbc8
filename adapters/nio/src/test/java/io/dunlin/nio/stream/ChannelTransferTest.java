package io.dunlin.nio.stream;

import static io.dunlin.nio.stream.TwoWorkloads.WEB;
import static io.dunlin.testkit.Await.await;
import static java.nio.channels.SelectionKey.OP_READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.dunlin.nio.stream.TwoWorkloads.Pair;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks blocking transfers, their interruption, their allocation, and their delivery at exit. */
@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class ChannelTransferTest {
    private final TwoWorkloads workloads = new TwoWorkloads();

    ChannelTransferTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        workloads.close();
    }

    private static byte[] randomBytes(int count) {
        var bytes = new byte[count];
        new Random(count).nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.3", "fd00:1::3", "127.0.161.9"})
    void gatheredBuffersOfEveryKindArriveIntactBeforeTheEndOfTheStream(String address) throws Exception {
        Pair pair = workloads.connect(IpAddress.parse(address).toInetAddress());
        byte[] data = randomBytes(6_000_001);
        ByteBuffer[] sources = {
            ByteBuffer.wrap(data, 0, 1_000_003).slice().asReadOnlyBuffer(),
            ByteBuffer.allocate(0),
            ByteBuffer.allocateDirect(data.length - 1_000_003)
                    .put(data, 1_000_003, data.length - 1_000_003)
                    .flip()
        };
        var writing = Background.start(Thread.ofVirtual(), () -> {
            while (sources[2].hasRemaining()) {
                pair.client().write(sources);
            }
            return pair.client().shutdownOutput();
        });
        ByteBuffer[] targets = {ByteBuffer.allocateDirect(3_000_007), ByteBuffer.allocate(data.length)};
        long total = 0;
        for (long count = 0; count >= 0; count = pair.server().read(targets)) {
            total += count;
        }
        writing.result().get();
        assertThat(total).isEqualTo(data.length);
        assertThat(ByteBuffer.allocate(data.length)
                        .put(targets[0].flip())
                        .put(targets[1].flip())
                        .array())
                .isEqualTo(data);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.3", "127.0.161.9"})
    void anInterruptOrACloseEndsABlockedRead(String address) throws IOException {
        for (Thread.Builder threads : List.of(Thread.ofPlatform().daemon(), Thread.ofVirtual())) {
            Pair pair = workloads.connect(IpAddress.parse(address).toInetAddress());
            var interrupted = Background.start(threads, () -> pair.client().read(ByteBuffer.allocate(1)));
            interrupted.blocked().thread().interrupt();
            assertThatThrownBy(interrupted.result()::get).hasCauseInstanceOf(ClosedByInterruptException.class);
            assertThat(pair.client().isOpen()).isFalse();

            Pair other = workloads.connect(IpAddress.parse(address).toInetAddress());
            var closed = Background.start(threads, () -> other.client().read(ByteBuffer.allocate(1)))
                    .blocked();
            other.client().close();
            assertThatThrownBy(closed.result()::get).hasCauseInstanceOf(ClosedChannelException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.3", "127.0.161.9"})
    void theAdaptorsTimeOutAndStayUsable(String address) throws IOException {
        ServerSocketChannel listener = workloads.listen(IpAddress.parse(address).toInetAddress());
        listener.socket().setSoTimeout(20);
        assertThatThrownBy(listener.socket()::accept).isInstanceOf(SocketTimeoutException.class);
        Socket client = workloads.own(workloads.app.openSocketChannel()).socket();
        client.connect(listener.getLocalAddress(), 30_000);
        client.setSoTimeout(20);
        assertThatThrownBy(client.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
        workloads.own(listener.accept()).socket().getOutputStream().write(200);
        client.setSoTimeout(0);
        assertThat(client.getInputStream().read()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.3", "127.0.161.9", "0.0.0.0"})
    void anInterruptClosesAListenerThatIsAccepting(String address) throws IOException {
        for (Thread.Builder threads : List.of(Thread.ofPlatform().daemon(), Thread.ofVirtual())) {
            ServerSocketChannel listener =
                    workloads.listen(IpAddress.parse(address).toInetAddress());
            var accepting = Background.start(threads, listener::accept);
            accepting.blocked().thread().interrupt();
            assertThatThrownBy(accepting.result()::get).hasCauseInstanceOf(ClosedByInterruptException.class);
            assertThat(listener.isOpen()).isFalse();
        }
    }

    /** An interrupting thread holds a lock that the blocked thread needs, so it must not wait for any other. */
    @Test
    void anInterruptDoesNotWaitForTheChannelToClose() throws Exception {
        ServerSocketChannel listener = workloads.listen(InetAddress.getByName("0.0.0.0"));
        SocketChannel reader = workloads.connect(WEB).server();
        var accepting = Background.start(listener::accept).blocked();
        var reading =
                Background.start(() -> reader.read(ByteBuffer.allocate(1))).blocked();

        for (Background<?> blocked : List.of(accepting, reading)) {
            // Closing needs the stack's lock.
            SocketStack.of(workloads.webEndpoint.socketHost()).withTcp(_ -> {
                var interrupting = Background.start(Executors.callable(blocked.thread()::interrupt));
                await(() -> "the interrupt has not returned", interrupting.result()::isDone);
                return true;
            });

            assertThatThrownBy(blocked.result()::get).hasCauseInstanceOf(ClosedByInterruptException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.3", "127.0.161.9"})
    void closingWithUnreadDataResetsTheConnectionWithoutEndingTheStream(String address) throws IOException {
        Pair pair = workloads.connect(IpAddress.parse(address).toInetAddress());
        pair.client().write(ByteBuffer.allocate(2));
        pair.server().read(ByteBuffer.allocate(1));
        pair.server().close();
        assertThatThrownBy(() -> pair.client().read(ByteBuffer.allocate(1))).hasMessage("Connection reset");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void readsWritesAndSelectionsAllocateNothing(boolean isDirect) throws IOException {
        Pair pair = workloads.connect(WEB);
        Selector selector = workloads.own(workloads.web.openSelector());
        pair.client().setOption(StandardSocketOptions.TCP_NODELAY, true);
        pair.server().configureBlocking(false).register(selector, OP_READ);
        ByteBuffer target = isDirect ? ByteBuffer.allocateDirect(1000) : ByteBuffer.allocate(1000);
        ByteBuffer source = target.asReadOnlyBuffer();
        pair.client().configureBlocking(false);
        Callable<Boolean> write = () -> pair.client().write(source) > 0;
        Callable<Boolean> read =
                () -> selector.selectNow(_ -> {}) + pair.server().read(target) > 0;
        int allocatingRounds = 0;
        for (int i = -100; i < 100; i++) {
            source.clear();
            target.clear();
            long bytes = allocatedBy(write, SocketStack.of(workloads.appEndpoint.socketHost()));
            selector.select(_ -> {});
            bytes += allocatedBy(read, SocketStack.of(workloads.webEndpoint.socketHost()));
            assertThat(target.hasRemaining()).isFalse();
            allocatingRounds += i >= 0 && bytes > 0 ? 1 : 0;
        }
        // A few rounds may allocate, if a stall has let the connection release its buffers or the JIT compiler runs.
        assertThat(allocatingRounds).isLessThan(10);
    }

    /** Measures a call with the stack's lock already held, because waiting for the lock allocates a queue node. */
    private static long allocatedBy(Callable<?> call, SocketStack sockets) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return sockets.withTcp(_ -> {
            long before = threads.getCurrentThreadAllocatedBytes();
            try {
                call.call();
            } catch (Exception e) {
                throw new AssertionError(e);
            }
            return threads.getCurrentThreadAllocatedBytes() - before;
        });
    }

    @Test
    void pendingDataOfAnOpenChannelArrivesAtExitAlthoughThePeerKeepsSending() throws Exception {
        Pair pair = workloads.connect(WEB);
        SocketChannel exiting = pair.client();
        pair.server().write(ByteBuffer.allocate(1000)); // This data is never read.
        exiting.configureBlocking(false);
        ByteBuffer data = ByteBuffer.wrap(randomBytes(8 << 20));
        while (exiting.write(data) > 0) {
            assertThat(data.hasRemaining()).isTrue();
        }

        workloads.appEndpoint.socketHost().closeConnections();
        assertThatThrownBy(() -> exiting.read(ByteBuffer.allocate(1))).hasMessage("Socket closed");
        exiting.close();
        pair.server().write(ByteBuffer.allocate(8 << 20)); // More than the buffers hold, so it must be discarded.
        var reading = Background.start(pair.server().socket().getInputStream()::readAllBytes);
        workloads.appEndpoint.close();

        assertThat(ByteBuffer.wrap(reading.result().get())).isEqualTo(data.flip());
    }
}
