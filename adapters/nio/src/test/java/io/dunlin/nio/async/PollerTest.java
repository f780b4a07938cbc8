package io.dunlin.nio.async;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import java.io.PrintStream;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.nio.channels.spi.SelectorProvider;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class PollerTest {
    private final BlockingQueue<String> failed = new LinkedBlockingQueue<>();
    private final Supervisor supervisor = new Supervisor(System::nanoTime, (thread, _) -> failed.add(thread));
    private final Poller poller = new Poller(SelectorProvider.provider(), supervisor);

    /** Behaves like a full heap, in which the report of the error fails too. */
    private static final class FullHeap extends OutOfMemoryError {
        private static final long serialVersionUID = 1;

        @Override
        public void printStackTrace(PrintStream out) {
            out.println("simulated by the test");
            throw this;
        }
    }

    @AfterEach
    void close() {
        poller.close();
    }

    @Test
    void theThreadSurvivesAFullHeap() throws Exception {
        var first = new CompletableFuture<Thread>();
        var second = new CompletableFuture<Thread>();
        Pipe pipe = Pipe.open();
        try (var _ = pipe.source();
                var sink = pipe.sink()) {
            Poller.Watch watch = poller.watch(sink.configureBlocking(false), _ -> {
                if (first.complete(Thread.currentThread())) {
                    throw new FullHeap();
                }
                second.complete(Thread.currentThread());
            });
            watch.arm(SelectionKey.OP_WRITE);
            Thread thread = first.get();
            watch.arm(SelectionKey.OP_WRITE);
            assertThat(second.get()).isSameAs(thread);
        }
    }

    @Test
    void bothThreadsReportToTheSupervisorAndRecover() throws Exception {
        var events = new Semaphore(0);
        Pipe pipe = Pipe.open();
        try (var _ = pipe.source();
                var sink = pipe.sink()) {
            Poller.Watch watch = poller.watch(sink.configureBlocking(false), _ -> events.release());
            watch.arm(SelectionKey.OP_WRITE);
            poller.schedule(events::release, 0).get();
            events.acquire(2);

            assertThat(supervisor.loops()).hasSize(2);
            for (Loop loop : supervisor.loops()) {
                loop.inject(new AssertionError("injected"));
                assertThat(failed.take()).isEqualTo(loop.name());
            }

            watch.arm(SelectionKey.OP_WRITE);
            poller.schedule(events::release, 0).get();
            events.acquire(2);
        }
    }

    @Test
    void theFailureOfAHandlerGoesToTheApplicationAndNotToTheSupervisor() throws Exception {
        var uncaught = new CompletableFuture<Throwable>();
        var failure = new AssertionError("as asked for by a test");
        poller.schedule(
                        () -> {
                            Thread.currentThread().setUncaughtExceptionHandler((_, e) -> uncaught.complete(e));
                            throw failure;
                        },
                        0)
                .get();
        assertThat(uncaught).isCompletedWithValue(failure);
        assertThat(failed).isEmpty();
    }
}
