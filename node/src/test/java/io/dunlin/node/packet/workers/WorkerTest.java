package io.dunlin.node.packet.workers;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.internal.NioPoller;
import io.dunlin.vxlan.io.internal.Poller;
import io.dunlin.vxlan.io.linux.internal.EpollPoller;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class WorkerTest {
    private static final Worker.Alarm NEVER = new Worker.Alarm() {
        @Override
        public boolean isSet() {
            return false;
        }

        @Override
        public long dueNanos() {
            throw new AssertionError("not set");
        }

        @Override
        public void fire(long nowNanos) {
            throw new AssertionError("not set");
        }
    };

    /** An alarm that is always due and throws each time it fires. */
    private static final Worker.Alarm OVERDUE = new Worker.Alarm() {
        @Override
        public boolean isSet() {
            return true;
        }

        @Override
        public long dueNanos() {
            return System.nanoTime() - 1_000_000_000;
        }

        @Override
        public void fire(long nowNanos) {
            throw new StackOverflowError("an alarm's doing");
        }
    };

    /** The alarm must fire even though nothing else wakes the worker. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anAlarmFiresOnAnIdleWorker(boolean linux) throws Exception {
        var rang = new CompletableFuture<Long>();
        long due = System.nanoTime() + 50_000_000;
        var alarm = new Worker.Alarm() {
            @Override
            public boolean isSet() {
                return !rang.isDone();
            }

            @Override
            public long dueNanos() {
                return due;
            }

            @Override
            public void fire(long nowNanos) {
                rang.complete(nowNanos);
            }
        };
        Poller poller = linux ? EpollPoller.open() : new NioPoller();
        try (var worker = new Worker("test", poller, System::nanoTime, List.of(alarm), new ErrorLog("test"))) {
            worker.start();
            assertThat(rang.get(10, TimeUnit.SECONDS) - due).isNotNegative();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void removesAFailedSourceAndToleratesItsLaterRemoval(boolean linux) throws Exception {
        var errors = new ErrorLog("test");
        var failed = new CountDownLatch(1);
        Poller poller = linux ? EpollPoller.open() : new NioPoller();
        try (var worker = new Worker("test", poller, System::nanoTime, List.of(NEVER), errors);
                var device = new MemoryDevice("web", 1450)) {
            worker.start();
            worker.add("endpoint \"web\"", device, _ -> {
                failed.countDown();
                throw new IOException("gone");
            });
            device.write(ByteBuffer.allocate(40));
            assertThat(failed.await(10, TimeUnit.SECONDS)).isTrue();
            worker.remove(device);
            worker.remove(device);
            assertThat(errors.snapshot())
                    .containsOnlyKeys("endpoint \"web\" failed and has been disabled: java.io.IOException: gone");
            assertThatThrownBy(() -> worker.call(() -> {
                        throw new IOException("a task's own");
                    }))
                    .isInstanceOf(IOException.class)
                    .hasMessage("a task's own");
        }
    }

    /** Simulates another part of the application exhausting the heap. */
    @Test
    void outlivesAnErrorAndServesTheOthersMeanwhile() throws Exception {
        var errors = new ErrorLog("test");
        var isServed = new CountDownLatch(1);
        var failures = new AtomicInteger();
        try (var worker = new Worker("test", new NioPoller(), System::nanoTime, List.of(OVERDUE), errors);
                var poor = new MemoryDevice("poor", 1450);
                var web = new MemoryDevice("web", 1450)) {
            worker.start();
            // This source stays ready and fails on every iteration.
            worker.add("endpoint \"poor\"", poor, _ -> {
                failures.incrementAndGet();
                throw new OutOfMemoryError("Java heap space");
            });
            poor.write(ByteBuffer.allocate(40));
            worker.add("endpoint \"web\"", web, _ -> {
                isServed.countDown();
                return 0;
            });
            web.write(ByteBuffer.allocate(40));
            assertThat(isServed.await(10, TimeUnit.SECONDS)).isTrue();
            assertThat(worker.call(() -> true)).isTrue();
            assertThat(failures.get()).isPositive();
            assertThat(errors.snapshot())
                    .containsOnlyKeys(
                            "worker: java.lang.OutOfMemoryError: Java heap space",
                            "worker: java.lang.StackOverflowError: an alarm's doing");
        }
    }

    @Test
    void aPostedTaskRunsAndItsFailureIsRecorded() throws Exception {
        var errors = new ErrorLog("test");
        var ran = new CountDownLatch(1);
        var worker = new Worker("test", new NioPoller(), System::nanoTime, List.of(), errors);
        worker.start();
        worker.post(() -> {
            throw new IllegalStateException("a task's doing");
        });
        worker.post(ran::countDown);
        assertThat(ran.await(10, TimeUnit.SECONDS)).isTrue();
        assertThat(errors.snapshot()).containsOnlyKeys("worker: java.lang.IllegalStateException: a task's doing");
        worker.close();
        worker.post(() -> errors.record("after the end", new AssertionError()));
        assertThat(errors.snapshot()).hasSize(1);
    }

    @Test
    void outlivesAFailureOfTheCycleItself() throws Exception {
        var errors = new ErrorLog("test");
        var failsNext = new AtomicBoolean();
        LongSupplier clock = () -> {
            if (failsNext.getAndSet(false)) {
                throw new IllegalStateException("the clock's doing");
            }
            return System.nanoTime();
        };
        try (var worker = new Worker("test", new NioPoller(), clock, List.of(), errors)) {
            worker.start();
            worker.post(() -> failsNext.set(true));
            await(() -> !errors.snapshot().isEmpty());
            assertThat(errors.snapshot())
                    .containsOnlyKeys("worker: java.lang.IllegalStateException: the clock's doing");
            assertThat(worker.call(() -> true)).isTrue();
        }
    }
}
