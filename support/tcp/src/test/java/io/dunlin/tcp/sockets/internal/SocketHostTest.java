package io.dunlin.tcp.sockets.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.Loopback;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a socket stack's ports, and that it survives an error on a thread that runs its timers. */
@Timeout(60)
class SocketHostTest {
    private static final IpAddress NEAR = IpAddress.parse("10.0.0.1");
    private static final IpAddress FAR = IpAddress.parse("10.0.0.2");
    private static final InetSocketAddress SERVICE = new InetSocketAddress(FAR.toInetAddress(), 80);

    /** Selects the thread for which the clock throws once. */
    private final AtomicReference<@Nullable Predicate<Thread>> victim = new AtomicReference<>();

    private volatile Error failure = new OutOfMemoryError("simulated by the test");

    private final SocketHosts hosts = new SocketHosts(this::clock, new Random(1), BufferBudget.ofHeap());
    private final MemoryDevice here = new MemoryDevice("here", 1450);
    private final SocketStack near = hosts.open("near-of-test", here, List.of(NEAR), _ -> List.of(), new Routes() {});
    private final PacketBatch batch = new PacketBatch(64, 65_535);

    private long clock() {
        Predicate<Thread> current = victim.get();
        if (current != null && current.test(Thread.currentThread()) && victim.compareAndSet(current, null)) {
            throw failure;
        }
        return System.nanoTime();
    }

    @AfterEach
    void close() {
        near.close();
    }

    @Test
    void connectionsToDifferentAddressesDoNotShareASourcePort() throws Exception {
        var virtualIp = new InetSocketAddress(IpAddress.parse("10.0.0.3").toInetAddress(), 80);
        var ports = new HashSet<Integer>();
        for (int i = 0; i < 2000; i++) {
            ports.add(near.tcpSockets()
                    .connect(i % 2 == 0 ? SERVICE : virtualIp, null, () -> {})
                    .localPort());
        }
        assertThat(ports).hasSize(2000);
    }

    @Test
    void anErrorWhileTheLockIsAcquiredReleasesIt() {
        victim.set(Thread.currentThread()::equals);
        assertThatThrownBy(near::lock).isInstanceOf(OutOfMemoryError.class);
        assertThat(CompletableFuture.supplyAsync(() -> near.withTcp(_ -> true))).succeedsWithin(Duration.ofSeconds(30));
    }

    private int failWhileTheLockIsReleased() {
        return near.withTcp(tcp -> {
            var _ = tcp.connectFrom(Loopback.IPV4, 0, Loopback.IPV4, 80, () -> {});
            victim.set(Thread.currentThread()::equals); // Delivering the SYN reads the clock.
            return 7;
        });
    }

    @Test
    void anErrorWhileTheLockIsReleasedDoesNotHideTheResult() {
        assertThat(failWhileTheLockIsReleased()).isEqualTo(7);
        assertThat(victim.get()).isNull();
    }

    @Test
    void aWrappedOutOfMemoryErrorDoesNotHideTheResult() {
        failure = new InternalError(new OutOfMemoryError("simulated by the test"));
        assertThat(failWhileTheLockIsReleased()).isEqualTo(7);
        assertThat(victim.get()).isNull();
    }

    @Test
    void anInternalErrorWithAnotherCauseReachesTheCaller() {
        failure = new InternalError("simulated by the test");
        assertThatThrownBy(this::failWhileTheLockIsReleased).isSameAs(failure);
    }

    @Test
    void theTimerThreadSurvivesAnErrorAndRetransmits() throws Exception {
        victim.set(thread -> thread.getName().equals("dunlin-sockets-near-of-test"));
        near.tcpSockets().connect(SERVICE, null, () -> {});
        assertThat(here.receive(batch)).as("the SYN, which is lost").isOne();
        // Nothing takes the stack's lock while the test waits, so only the timer thread can send the SYN again.
        var retransmitted = new CompletableFuture<Thread>();
        here.signalTo(() -> retransmitted.complete(Thread.currentThread()));
        retransmitted.get();
        assertThat(victim.get()).isNull();
    }

    @Test
    void aClosingListenerRefusesNewConnectionsAndLetsItsAcceptorTakeTheOthers() throws Exception {
        var address = new InetSocketAddress(Loopback.IPV4.toInetAddress(), 80);
        try (var listener = new OverlayServerSocket(near);
                var first = new OverlaySocket(near);
                var queued = new OverlaySocket(near);
                var late = new OverlaySocket(near)) {
            listener.bind(address);
            first.connect(address);
            listener.accept().close();
            queued.connect(address);
            var closing = new FutureTask<>(() -> {
                listener.close(Duration.ofDays(1));
                return true;
            });
            Thread closer = Thread.ofPlatform().daemon().start(closing);
            while (closer.isAlive() && closer.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
            }

            assertThatThrownBy(() -> late.connect(address)).isInstanceOf(ConnectException.class);
            try (var accepted = listener.accept()) {
                assertThatThrownBy(listener::accept).isInstanceOf(SocketException.class);
                closing.get();
                accepted.getOutputStream().write(7);
                assertThat(accepted.getPort()).isEqualTo(queued.getLocalPort());
            }
        }
    }
}
