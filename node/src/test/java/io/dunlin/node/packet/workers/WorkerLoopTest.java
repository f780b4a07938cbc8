package io.dunlin.node.packet.workers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.ListeningSocket;
import io.dunlin.node.edge.host.TaskLane;
import io.dunlin.node.edge.shares.SharedResources;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.vxlan.io.linux.internal.EpollPoller;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the scheduling of {@link WorkerLoop}, on a clock that only the test advances. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WorkerLoopTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final long SLOW = Duration.ofMillis(2).toNanos();

    private final ErrorLog errors = new ErrorLog("test");
    private final AtomicLong clock = new AtomicLong();
    private final AtomicInteger ended = new AtomicInteger();
    private Worker worker;
    private WorkerLoop loop;

    @BeforeEach
    void start() throws IOException {
        worker = new Worker("test", EpollPoller.open(), clock::get, List.of(), errors);
        worker.start();
        loop = WorkerLoop.on(worker, clock::get, errors);
    }

    @AfterEach
    void stop() {
        loop.close();
        worker.close();
    }

    /** Opens a listening socket that stays ready, because its one connection is never accepted. */
    private ListeningSocket alwaysReady(Runnable onReady) throws IOException {
        var handler = new EventLoop.Handler() {
            @Override
            public void ready() {
                onReady.run();
            }

            @Override
            public void end() {
                ended.incrementAndGet();
            }
        };
        TaskLane lane = loop.laneOf(SharedResources.alone("", BufferBudget.ofHeap()));
        ListeningSocket listener = loop.call(() -> loop.listen(ANY_PORT, 1, lane, handler));
        new Socket(ANY_PORT.getAddress(), loop.call(listener::port)).close();
        return listener;
    }

    @Test
    void slowTasksYieldToTheWorkersOtherWork() throws Exception {
        var done = new AtomicInteger();
        var doneBefore = new CompletableFuture<Integer>();
        loop.execute(() -> {
            for (int i = 0; i < 100; i++) {
                loop.execute(() -> {
                    clock.addAndGet(SLOW);
                    if (done.incrementAndGet() == 1) {
                        worker.post(() -> doneBefore.complete(done.get()));
                    }
                });
            }
        });
        assertThat(doneBefore.get()).isLessThan(3);
    }

    @Test
    void aSlowOrFailingHandlerDoesNotStarveTheOthers() throws Exception {
        var served = new CountDownLatch(100);
        try (var _ = alwaysReady(() -> {
                    clock.addAndGet(SLOW);
                    throw new IllegalStateException("a handler's doing");
                });
                var _ = alwaysReady(served::countDown)) {
            served.await();
            loop.close();
        }
        assertThat(errors.snapshot())
                .containsOnlyKeys("published ports: java.lang.IllegalStateException: a handler's doing");
        assertThat(ended).hasValue(2);
    }

    @Test
    void aTimerRunsOnTheWorkerWhenItIsDue() throws Exception {
        var isOnWorker = new CompletableFuture<Boolean>();
        loop.call(() -> {
            loop.schedule(Duration.ofHours(1), () -> isOnWorker.complete(worker.isCurrentThread()));
            return true;
        });
        loop.call(() -> true);
        assertThat(isOnWorker).isNotDone();
        clock.addAndGet(Duration.ofHours(1).toNanos());
        worker.wake();
        assertThat(isOnWorker.get()).isTrue();
    }

    @Test
    void aPortCanBeClosedButNotOpenedAfterTheNodeHasStopped() throws IOException {
        stop();
        assertThat(loop.call(() -> true)).isTrue();
        assertThatThrownBy(() -> alwaysReady(() -> {})).hasMessage("the node is shutting down");
    }

    @Test
    void aTaskThatFailsDoesNotAffectTheNext() throws Exception {
        var ran = new CountDownLatch(1);
        loop.execute(() -> {
            throw new IllegalStateException("a task's doing");
        });
        loop.execute(ran::countDown);
        ran.await();
        assertThat(errors.snapshot())
                .containsOnlyKeys("published ports: java.lang.IllegalStateException: a task's doing");
    }
}
