package io.dunlin.node.reconcile.loops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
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
