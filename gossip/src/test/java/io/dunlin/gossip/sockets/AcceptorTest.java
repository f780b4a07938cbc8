package io.dunlin.gossip.sockets;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.loop.EventLoop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Tests that the gossip port keeps accepting. */
class AcceptorTest {
    private final AtomicBoolean failsNext = new AtomicBoolean();
    private final AtomicBoolean hasFailed = new AtomicBoolean();
    private final CompletableFuture<Boolean> served = new CompletableFuture<>();

    /** Scheduling a timer reads the clock. */
    private long clock() {
        if (failsNext.getAndSet(false)) {
            throw new OutOfMemoryError("simulated by the test");
        }
        return 0;
    }

    private void serve(SocketChannel connection) {
        try {
            connection.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!hasFailed.getAndSet(true)) {
            failsNext.set(true);
            throw new OutOfMemoryError("simulated by the test");
        }
        served.complete(true);
    }

    @Test
    void aHeapThatIsTooFullToScheduleAPauseDoesNotEndAccepting() throws Exception {
        EventLoop loop = EventLoop.start("acceptor-of-test", this::clock, Supervisor.standalone());
        try (var port = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var _ = SocketChannel.open(port.getLocalAddress());
                var _ = SocketChannel.open(port.getLocalAddress())) {
            var acceptor = new Acceptor(loop, port, new TransportCounters(), this::serve);
            loop.submit(() -> {
                        acceptor.start();
                        return true;
                    })
                    .get();

            assertThat(served).succeedsWithin(Duration.ofSeconds(30));
        } finally {
            loop.shutdown();
            loop.awaitTermination();
        }
    }
}
