package io.dunlin.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.callbacks.Callbacks;
import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.loop.LoopClock;
import io.dunlin.gossip.sockets.SocketTransport;
import io.dunlin.gossip.sockets.TransportCounters;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests each short-lived thread of gossip in a process that has reached its limit of threads. */
@Timeout(30)
class NoThreadsTest {
    private volatile boolean isAtLimit;

    /** The JDK calls this whenever a descendant of the test's thread creates a thread. */
    @SuppressWarnings("ThreadLocalUsage")
    private final InheritableThreadLocal<Boolean> hook = new InheritableThreadLocal<>() {
        @Override
        protected Boolean childValue(Boolean parent) {
            if (isAtLimit) {
                throw new OutOfMemoryError("unable to create native thread: simulated by the test");
            }
            return parent;
        }
    };

    private EventLoop loop;

    @BeforeEach
    void start() throws IOException {
        hook.set(true);
        loop = EventLoop.start("loop", System::nanoTime, Supervisor.standalone());
        loop.execute(() -> hook.set(true)); // A supervised thread inherits nothing.
    }

    @AfterEach
    void stop() {
        isAtLimit = false;
        hook.remove();
        loop.shutdown();
        loop.awaitTermination();
    }

    @Test
    void aLookupEndsWithoutAddressesAndWorksAgain() throws Exception {
        var listen = new InetSocketAddress(LinkedMember.loopback(), 0);
        var transport = new SocketTransport(loop, listen, Duration.ofMinutes(1), new TransportCounters(), 1L << 30);
        isAtLimit = true;
        assertThat(resolve(transport)).isEmpty();
        isAtLimit = false;
        assertThat(resolve(transport)).isNotEmpty();
    }

    private List<InetSocketAddress> resolve(SocketTransport transport) throws Exception {
        var found = new CompletableFuture<List<InetSocketAddress>>();
        loop.execute(() -> transport.resolve(InetSocketAddress.createUnresolved("localhost", 1), found::complete));
        return found.get();
    }

    @Test
    void aRequestThatThrowsStillFailsItsFuture() {
        var failure = new AssertionError("as asked for by a test");
        isAtLimit = true;
        CompletableFuture<Boolean> result = new Callbacks("a", new LoopClock(loop, () -> 0), null).request(_ -> {
            throw failure;
        });
        assertThatThrownBy(result::get).hasCause(failure);
    }

    @Test
    void linksAreRefusedInBothDirectionsAndWorkAgain() throws Exception {
        try (var a = new LinkedMember("a");
                var b = new LinkedMember("b")) {
            a.onClockRead = () -> hook.set(true);
            b.onClockRead = a.onClockRead;
            isAtLimit = true;
            assertThat(LinkedMember.failureOf(a.dial(b.plainPort))).isNotNull();
            try (var client = new Socket(LinkedMember.loopback(), b.plainPort.port())) {
                assertThat(client.getInputStream().read()).isNegative();
            }
            assertThat(b.count(LinkCounter.NOT_ACCEPTED)).isOne();
            isAtLimit = false;
            assertThat(a.dial(b.plainPort).get()).isNotNull();
        }
    }
}
