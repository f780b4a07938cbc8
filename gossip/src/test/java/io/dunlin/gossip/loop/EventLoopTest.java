package io.dunlin.gossip.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.transport.internal.Clock.Timer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.channels.SelectionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the loop on a clock that moves only when a test advances it, and that overflows when it does. */
@Timeout(60)
class EventLoopTest {
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);

    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 5);
    private final Supervisor supervisor = Supervisor.standalone();
    private final EventLoop loop = EventLoop.start("loop", now::get, supervisor);
    private final Pipe pipe = Pipe.open();
    private final List<String> events = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();

    EventLoopTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        loop.shutdown();
        loop.awaitTermination();
        pipe.sink().close();
        pipe.source().close();
    }

    /** Registers a channel that stays readable. */
    private SelectionKey registerReadable(EventLoop.Handler handler) throws IOException {
        pipe.sink().write(ByteBuffer.allocate(1));
        return loop.register(pipe.source(), SelectionKey.OP_READ, handler);
    }

    @Test
    void timersRunByDeadlineThenByArrivalUnlessCanceled() throws Exception {
        loop.schedule(Long.MAX_VALUE, () -> events.add("never"));
        loop.schedule(3 * HOUR + 1, () -> events.add("not yet"));
        loop.schedule(3 * HOUR, () -> done.complete(true));
        loop.schedule(2 * HOUR, () -> events.add("second"));
        loop.schedule(2 * HOUR, () -> events.add("third"));
        loop.schedule(2 * HOUR, () -> events.add("canceled")).cancel();
        var dueAsWell = loop.schedule(2 * HOUR, () -> events.add("canceled by a timer"));
        loop.schedule(HOUR, () -> {
            events.add("first");
            dueAsWell.cancel();
        });
        loop.execute(() -> now.addAndGet(3 * HOUR));

        done.get();
        assertThat(loop.submit(() -> List.copyOf(events)).get()).containsExactly("first", "second", "third");
    }

    @Test
    void aCancellationOnTheLoopMayOvertakeTheSchedulingOnAnotherThread() throws Exception {
        var scheduled = new CompletableFuture<Timer>();
        loop.execute(() -> scheduled.join().cancel());
        scheduled.complete(loop.schedule(0, () -> events.add("canceled")));
        loop.schedule(0, () -> done.complete(true));

        done.get();
        assertThat(events).isEmpty();
    }

    @Test
    void aCancellationOnAnotherThreadStopsATimerThatIsAlreadyDue() throws Exception {
        var running = new CompletableFuture<Boolean>();
        var canceled = new CompletableFuture<Boolean>();
        loop.schedule(HOUR, () -> {
            running.complete(true);
            canceled.join();
        });
        Timer timer = loop.schedule(HOUR, () -> events.add("canceled"));
        loop.schedule(HOUR, () -> done.complete(true));
        loop.execute(() -> now.addAndGet(HOUR));
        running.get();
        timer.cancel();
        canceled.complete(true);

        done.get();
        assertThat(events).isEmpty();
    }

    @Test
    void afterAPauseChannelsAreServedBeforeTimers() throws Exception {
        loop.submit(() -> {
                    loop.schedule(HOUR, () -> done.complete(events.add("timeout")));
                    now.addAndGet(2 * HOUR);
                    return registerReadable(key -> {
                        events.add("acknowledgment");
                        key.cancel();
                    });
                })
                .get();

        done.get();
        assertThat(events).containsExactly("acknowledgment", "timeout");
    }

    @Test
    void endlessTasksAndABusyChannelStarveNothing() throws Exception {
        var served = new CompletableFuture<Boolean>();
        loop.execute(new Runnable() {
            @Override
            public void run() {
                var _ = loop.offer(this);
            }
        });
        loop.submit(() -> registerReadable(_ -> served.complete(true))).get();
        served.get();
        loop.schedule(0, () -> done.complete(true));

        assertThat(done.get()).isTrue();
    }

    @Test
    void failuresAndInterruptsDoNotEndTheLoop() throws Exception {
        loop.execute(() -> {
            throw new AssertionError("as asked for by a test");
        });
        loop.submit(() -> registerReadable(key -> {
                    key.cancel();
                    loop.schedule(0, () -> {
                        Thread.currentThread().interrupt();
                        loop.schedule(
                                1, () -> done.complete(Thread.currentThread().isInterrupted()));
                        now.incrementAndGet();
                        throw new IllegalStateException("as asked for by a test");
                    });
                    throw new OutOfMemoryError("as asked for by a test");
                }))
                .get();

        assertThat(done.get()).as("still interrupted").isFalse();
    }

    @Test
    void aSubmittedTaskThatThrowsFailsItsFuture() {
        var failure = new AssertionError("as asked for by a test");
        CompletableFuture<Boolean> result = loop.submit(() -> {
            throw failure;
        });
        assertThatThrownBy(() -> result.get(30, TimeUnit.SECONDS)).hasCause(failure);
    }

    @Test
    void theLastTasksRunEvenIfOthersFailAndTheLogIsUnusable() {
        supervisor.logTasksTo((_, _) -> {
            throw new NoClassDefFoundError("as asked for by a test");
        });
        loop.execute(() -> {
            for (int i = 0; i < 2; i++) { // The second follows the last iteration, if the first ends that.
                loop.execute(() -> {
                    throw new AssertionError("as asked for by a test");
                });
            }
            loop.execute(() -> done.complete(true));
            loop.shutdown();
        });
        loop.awaitTermination();
        assertThat(done).isCompleted();
    }

    @Test
    void aChannelThatAlwaysFailsDoesNotStarveTheTasks() throws Exception {
        supervisor.logTasksTo((_, _) -> {});
        loop.submit(() -> registerReadable(_ -> {
                    loop.execute(() -> done.complete(true));
                    throw new AssertionError("as asked for by a test");
                }))
                .get();
        assertThat(done.get(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aTimerThatRunsOutOfMemoryIsRepeatedOnlyIfItHasNoSuccessor() throws Exception {
        var failed = new CompletableFuture<Boolean>();
        loop.schedule(0, () -> {
            events.add("with a successor");
            loop.schedule(HOUR, () -> done.complete(true));
            throw new OutOfMemoryError("as asked for by a test");
        });
        loop.schedule(0, () -> {
            events.add("without");
            if (!failed.isDone()) {
                throw new OutOfMemoryError("as asked for by a test");
            }
        });
        loop.schedule(0, () -> failed.complete(true));
        failed.get();

        loop.execute(() -> now.addAndGet(HOUR));
        done.get();

        assertThat(events).containsExactly("with a successor", "without", "without");
    }

    @Test
    void everyTaskIsEitherRunOrRejectedDuringShutdown() throws Exception {
        var accepted = new AtomicInteger();
        var run = new AtomicInteger();
        var submitters = new ArrayList<Thread>();
        for (int i = 0; i < 4; i++) {
            submitters.add(Thread.ofPlatform().start(() -> {
                Runnable task = () -> {
                    if (run.incrementAndGet() == 1000) {
                        loop.shutdown();
                    }
                };
                for (int n = 0; n < 100_000 && loop.offer(task); n++) {
                    accepted.incrementAndGet();
                }
            }));
        }
        for (Thread submitter : submitters) {
            submitter.join();
        }
        loop.awaitTermination();

        assertThat(run).hasValue(accepted.get());
        assertThatThrownBy(() -> loop.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void shutdownClosesChannelsEvenIfItsWakeUpWasConsumed() throws Exception {
        loop.submit(() -> {
                    loop.register(pipe.source(), SelectionKey.OP_READ, _ -> {});
                    loop.shutdown();
                    loop.releaseClosedChannels();
                    return true;
                })
                .get();
        Thread.currentThread().interrupt();
        loop.awaitTermination();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(pipe.source().isOpen()).isFalse();
    }

    @Test
    void aFailureOfTheLoopItselfIsReportedAndTheLoopContinues() throws Exception {
        var failure = new OutOfMemoryError("simulated by the test");
        var isFailing = new AtomicBoolean();
        var reported = new CompletableFuture<Throwable>();
        EventLoop failing = EventLoop.start(
                "failing",
                () -> {
                    if (isFailing.getAndSet(false)) {
                        throw failure;
                    }
                    return 0;
                },
                new Supervisor(now::get, (_, e) -> reported.complete(e)));
        try {
            failing.execute(() -> isFailing.set(true));
            assertThat(reported.get()).isSameAs(failure);
            assertThat(failing.submit(() -> "running").get()).isEqualTo("running");
        } finally {
            failing.shutdown();
            failing.awaitTermination();
        }
    }

    @Test
    void theLoopCannotWaitForItself() {
        var waited = loop.submit(() -> {
            loop.awaitTermination();
            return true;
        });

        assertThatThrownBy(waited::get).hasMessageContaining("thread loop cannot wait for itself");
    }
}
