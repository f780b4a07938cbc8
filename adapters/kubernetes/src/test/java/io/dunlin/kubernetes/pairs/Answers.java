package io.dunlin.kubernetes.pairs;

import io.dunlin.testkit.Await;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Asks as a new connection does. */
final class Answers {
    private Answers() {}

    static Answer await(Pairings pairings, InetSocketAddress target, String workload, AtomicLong clock) {
        long since = clock.addAndGet(Destination.QUICK_LIFETIME.toNanos() + 1);
        var answer = new AtomicReference<Answer>();
        Await.await(() -> {
            answer.set(pairings.ask(target, workload, since));
            return !(answer.get() instanceof Answer.Waiting);
        });
        return Objects.requireNonNull(answer.get());
    }
}
