package io.dunlin.node.reconcile.loops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.testkit.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link ReconcileLoop} with services, which need no namespace. */
@Timeout(30)
class ReconcileLoopTest {
    private final List<String> lines = Collections.synchronizedList(new ArrayList<>());

    private ServiceReconciler service(ResourceFactory attachment) {
        return new ServiceReconciler("web", attachment, lines::add);
    }

    @Test
    void oneResourceDoesNotBlockAnother() throws InterruptedException {
        var isOtherUp = new CountDownLatch(1);
        try (var upkeep = new ReconcileLoop(Supervisor.standalone())) {
            var _ = upkeep.register(
                    service(() -> {
                        await(isOtherUp);
                        return () -> {};
                    }),
                    "first");
            var _ = upkeep.register(
                    service(() -> {
                        isOtherUp.countDown();
                        return () -> {};
                    }),
                    "second");
            upkeep.awaitSettled();
        }
        assertThat(isOtherUp.getCount()).isZero();
    }

    private static void await(CountDownLatch latch) throws IOException {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }

    @Test
    void reportsAPermanentErrorImmediately() {
        try (var upkeep = new ReconcileLoop(Supervisor.standalone())) {
            var _ = upkeep.register(
                    service(() -> {
                        throw new IOException("later, perhaps");
                    }),
                    "waiting");
            var _ = upkeep.register(
                    service(() -> {
                        throw new IllegalArgumentException("never");
                    }),
                    "impossible");
            assertThatThrownBy(upkeep::awaitSettled)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("never");
        }
    }

    @Test
    void listsPendingResourcesWithTheirReasons() throws InterruptedException {
        var hasBegun = new CountDownLatch(1);
        try (var upkeep = new ReconcileLoop(Supervisor.standalone())) {
            ReconcileLoop.await(
                    List.of(upkeep.register(service(() -> () -> {}), "up").settled()));
            var _ = upkeep.register(
                    service(() -> {
                        hasBegun.countDown();
                        await(new CountDownLatch(1)); // blocks until interrupted
                        return () -> {};
                    }),
                    "slow");
            hasBegun.await();
            assertThat(upkeep.waiting()).containsExactly(new ReconcileLoop.Waiting("slow", "it is being created"));
        }
    }

    @Test
    void closingEndsAnAttemptThatWaits() {
        var hasBegun = new CountDownLatch(1);
        var upkeep = new ReconcileLoop(Supervisor.standalone());
        var _ = upkeep.register(
                service(() -> {
                    hasBegun.countDown();
                    await(new CountDownLatch(1)); // blocks until interrupted
                    return () -> {};
                }),
                "waiting");
        assertThatCode(hasBegun::await).doesNotThrowAnyException();
        upkeep.close();
        assertThat(lines).containsExactly("service web waits: java.lang.InterruptedException");
    }

    /** A resource that counts its checks, and records the threads of its passes. */
    private static final class Polled implements ResourceReconciler {
        final AtomicInteger checks = new AtomicInteger();
        final BlockingQueue<Thread> passes = new LinkedBlockingQueue<>();
        volatile boolean isCurrent;

        @Override
        public Duration reconcile() {
            isCurrent = true;
            passes.add(Thread.currentThread());
            return Duration.ofMillis(5);
        }

        @Override
        public boolean isCurrent() {
            checks.incrementAndGet();
            return isCurrent;
        }

        @Override
        public boolean isSettled() {
            return isCurrent;
        }

        @Override
        public Optional<String> pendingReason() {
            return Optional.empty();
        }

        @Override
        public void remove() {}
    }

    @Test
    void aPolledResourceHasAThreadOnlyAfterAChange() throws InterruptedException {
        var resource = new Polled();
        try (var upkeep = new ReconcileLoop(Supervisor.standalone())) {
            var _ = upkeep.register(resource, "polled");
            resource.passes.take().join();
            Await.await(() -> resource.checks.get() > 3);
            assertThat(resource.passes).isEmpty();

            resource.isCurrent = false;
            resource.passes.take().join();
        }
    }

    @Test
    void aPassThatGetsNoThreadIsReportedAndRepeated() throws InterruptedException {
        var isAtLimit = new AtomicBoolean();
        var supervisor = new Supervisor(System::nanoTime, (_, _) -> {}, task -> {
            if (isAtLimit.get()) {
                throw new OutOfMemoryError("unable to create native thread");
            }
            return Thread.ofPlatform().daemon().unstarted(task);
        });
        var resource = new Polled();
        try (var upkeep = new ReconcileLoop(supervisor)) {
            var _ = upkeep.register(resource, "polled");
            resource.passes.take().join();

            isAtLimit.set(true);
            resource.isCurrent = false;
            Await.await(() -> upkeep.waiting().toString().contains("unable to create native thread"));

            isAtLimit.set(false);
            resource.passes.take().join();
            assertThat(upkeep.waiting()).isEmpty();
        }
    }

    @Test
    void aServiceNeedsNoThreadOnceItExistsAndCanStillBeRemoved() throws InterruptedException {
        var thread = new CompletableFuture<Thread>();
        var isClosed = new AtomicBoolean();
        ServiceReconciler web = service(() -> {
            thread.complete(Thread.currentThread());
            return () -> isClosed.set(true);
        });
        try (var upkeep = new ReconcileLoop(Supervisor.standalone())) {
            var _ = upkeep.register(web, "web");
            thread.join().join();
            upkeep.unregister(List.of(web));
        }
        assertThat(isClosed).isTrue();
    }
}
