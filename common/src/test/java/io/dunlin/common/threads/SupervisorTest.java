package io.dunlin.common.threads;

import static io.dunlin.common.threads.Loop.OnFailure.FATAL;
import static io.dunlin.common.threads.Loop.OnFailure.RESTART;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.Logger;

@Timeout(120)
class SupervisorTest {
    private final AtomicLong clock = new AtomicLong();
    private final BlockingQueue<Throwable> logged = new LinkedBlockingQueue<>();
    private final BlockingQueue<Supervisor.Fault> fatal = new LinkedBlockingQueue<>();
    private final AtomicBoolean isLogBroken = new AtomicBoolean();
    private final Supervisor supervisor = new Supervisor(clock::get, (_, failure) -> {
        if (isLogBroken.getAndSet(false)) {
            throw new OutOfMemoryError();
        }
        logged.add(failure);
    });
    private final BlockingQueue<Loop.Step> script = new LinkedBlockingQueue<>();
    private final Semaphore steps = new Semaphore(0);

    /** Starts a loop that takes its steps from the script, and waits until it is in the first. */
    private Loop start(Loop.OnFailure policy) throws InterruptedException {
        Loop loop = supervisor.loop("scripted", policy, () -> {
            steps.release();
            return script.take().run();
        });
        loop.start();
        steps.acquire();
        return loop;
    }

    /** Runs a step, and waits until the next one has begun. */
    private void run(Loop.Step step) throws InterruptedException {
        script.add(step);
        steps.acquire();
    }

    private static Loop.Step throwing(Error failure) {
        return () -> {
            throw failure;
        };
    }

    @AfterEach
    void stop() {
        supervisor.close();
        supervisor.loops().stream()
                .filter(loop -> loop.name().equals("scripted"))
                .forEach(Loop::stop);
    }

    @Test
    void theFatalHandlerAlsoServesAnIncludedSupervisor() throws InterruptedException {
        var outer = new Supervisor(clock::get, (_, _) -> {});
        outer.include(supervisor);
        outer.onFatal(fatal::add);
        var _ = start(Loop.OnFailure.FATAL);

        script.add(throwing(new AssertionError()));

        assertThat(fatal.take().thread()).isEqualTo("scripted");
    }

    @Test
    void anInterruptedCallIsNoFailureButATimeoutIs() throws InterruptedException {
        var _ = start(Loop.OnFailure.RESTART);

        run(() -> {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        });
        run(() -> {
            throw new SocketTimeoutException();
        });

        assertThat(logged).singleElement().isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void aRoundThatHasFailedIsRepeatedWithoutWaiting() throws Exception {
        var calls = new StringBuilder();
        var rounds = new Rounds(
                () -> {
                    if (calls.append('r').length() == 3) {
                        throw new IOException();
                    }
                },
                () -> calls.append('w'));

        var _ = rounds.run();
        assertThatThrownBy(rounds::run).isInstanceOf(IOException.class);
        var _ = rounds.run();
        var _ = rounds.run();

        assertThat(calls).hasToString("rwrrwr");
    }

    @Test
    void aLoopThatKeepsFailingIsAFaultUntilItRecovers() throws InterruptedException {
        var failure = new IOException("Too many open files");
        Loop.Step failing = () -> {
            throw failure;
        };
        var _ = start(RESTART);

        run(failing);
        assertThat(supervisor.faults()).isEmpty();
        run(failing);
        assertThat(supervisor.faults()).containsExactly(new Supervisor.Fault("scripted", failure, 2, false));
        assertThat(logged).containsExactly(failure, failure);

        run(() -> true);
        clock.addAndGet(FailureSeries.QUIET_NANOS);
        assertThat(supervisor.faults()).isEmpty();
    }

    @Test
    void aSlowStepIsNoFault() throws InterruptedException {
        var _ = start(FATAL);
        clock.addAndGet(TimeUnit.DAYS.toNanos(1));
        assertThat(supervisor.faults()).isEmpty();
    }

    @Test
    void onlyStopEndsAnInterruptedLoop() throws InterruptedException {
        Loop loop = start(FATAL);
        loop.thread().interrupt();
        steps.acquire();
        assertThat(supervisor.loops()).containsExactly(loop);

        loop.stop();
        loop.thread().join();
        assertThat(supervisor.loops()).isEmpty();
        assertThat(logged).isEmpty();
    }

    @Test
    void aFailureThatCannotBeLoggedIsLoggedAfterTheNextStep() throws InterruptedException {
        var failure = new OutOfMemoryError();
        var _ = start(RESTART);
        isLogBroken.set(true);
        run(throwing(failure));
        assertThat(logged).isEmpty();
        run(() -> true);
        assertThat(logged).containsExactly(failure);
    }

    @Test
    void aFatalLoopOutlivesAFullHeapButNoOtherFailure() throws InterruptedException {
        var bug = new AssertionError();
        var isHeapFull = new AtomicBoolean(true);
        supervisor.onFatal(fault -> {
            if (isHeapFull.getAndSet(false)) {
                throw new OutOfMemoryError();
            }
            fatal.add(fault);
        });
        Loop loop = start(FATAL);
        run(throwing(new InternalError(new OutOfMemoryError())));

        loop.inject(bug);
        loop.thread().join();
        clock.addAndGet(TimeUnit.DAYS.toNanos(1));

        var fault = new Supervisor.Fault("scripted", bug, 2, true);
        assertThat(fatal).containsExactly(fault);
        assertThat(supervisor.faults()).containsExactly(fault);
        supervisor.onFatal(fatal::add);
        assertThat(fatal).as("a late handler is called too").hasSize(2);
    }

    @Test
    void aLoopThatCanNeverLinkBecomesFatal() throws InterruptedException {
        supervisor.onFatal(fatal::add);
        var _ = start(RESTART);
        for (int i = 0; i < 2; i++) {
            run(throwing(new NoClassDefFoundError()));
            clock.addAndGet(FailureSeries.INCURABLE_NANOS / 2);
        }
        assertThat(fatal).isEmpty();
        script.add(throwing(new NoClassDefFoundError()));
        assertThat(fatal.take().count()).isEqualTo(3);
    }

    @Test
    void afterCloseAFailureEndsItsLoopAndIsNotFatal() throws InterruptedException {
        Loop loop = start(FATAL);
        supervisor.close();
        loop.inject(new AssertionError());
        loop.thread().join();
        assertThat(supervisor.faults()).isEmpty();
        assertThat(logged).hasSize(1);
    }

    @Test
    void anInternalErrorMeansAFullHeapOnlyIfThatIsItsCause() {
        assertThat(Supervisor.isOutOfMemory(new InternalError(new OutOfMemoryError())))
                .isTrue();
        assertThat(Supervisor.isOutOfMemory(new InternalError())).isFalse();
    }

    @Test
    void aThreadThatCannotStartIsAnException() {
        var refused = new Thread("refused") {
            @Override
            public void start() {
                throw new OutOfMemoryError("unable to create native thread");
            }
        };
        assertThatThrownBy(() -> supervisor.start(refused))
                .isInstanceOf(RejectedExecutionException.class)
                .hasMessage("cannot start thread refused: unable to create native thread");
    }

    @Test
    void theFailureOfATaskIsLogged() throws InterruptedException {
        supervisor.spawn("task", () -> {
            throw new IllegalStateException("a bug");
        });
        assertThat(logged.take()).hasMessage("a bug");
    }

    @Test
    void aTimerKeepsItsScheduleIfItsThreadFailsAndCannotBeReplacedAtOnce() throws InterruptedException {
        var timer = supervisor.timer("timer");
        try {
            var _ = timer.scheduleWithFixedDelay(steps::release, 0, 1, TimeUnit.MILLISECONDS);
            steps.acquire();
            var factory = timer.getThreadFactory();
            Thread test = Thread.currentThread();
            timer.setThreadFactory(_ -> {
                if (Thread.currentThread().equals(test)) {
                    return null; // The timer can fail before inject() wakes it, which then asks for a thread too.
                }
                throw new OutOfMemoryError();
            });
            supervisor.loops().getFirst().inject(new AssertionError());
            var _ = logged.take();
            var _ = logged.take();
            assertThat(supervisor.faults()).hasSize(1);

            steps.drainPermits();
            timer.setThreadFactory(factory);
            steps.acquire();
        } finally {
            timer.shutdownNow();
        }
    }

    @Test
    void anAcceptLoopClosesWhatItCannotHandOverAndEndsWithItsListener() throws Exception {
        var isOpen = new AtomicBoolean(true);
        var closed = new CountDownLatch(1);
        var refusing = new AcceptLoop<Closeable>(isOpen::get, () -> closed::countDown, _ -> {
            throw new RejectedExecutionException();
        });
        assertThatThrownBy(refusing::run).isInstanceOf(RejectedExecutionException.class);
        assertThat(closed.getCount()).isZero();

        AcceptLoop.Source<Closeable> broken = () -> {
            throw new IOException("Too many open files");
        };
        var failing = new AcceptLoop<>(isOpen::get, broken, _ -> {});
        assertThatThrownBy(failing::run).hasMessage("Too many open files");
        isOpen.set(false);
        assertThat(failing.run()).isFalse();
    }

    /** A new JVM has linked nothing of the failure path when its heap fills up. */
    @Test
    @Tag("slow")
    void theFirstFailureOfAJvmMayBeAFullHeap() throws Exception {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = locationOf(Loop.class)
                + File.pathSeparator
                + locationOf(Logger.class)
                + File.pathSeparator
                + locationOf(FullHeapProgram.class);
        Process program = new ProcessBuilder(
                        List.of(java, "-Xmx16m", "-XX:+UseSerialGC", "-cp", classPath, FullHeapProgram.class.getName()))
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(new String(program.getInputStream().readAllBytes(), UTF_8))
                    .endsWith("recovered");
        } finally {
            program.destroyForcibly();
        }
    }

    private static Path locationOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
