package io.dunlin.daemon.lifecycle;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Waits until a node has heard of its peers and has keys with them, so that "is ready" means that packets pass. What takes longer than a moment is said.
 *
 * @param waitsFor what the node waits for; empty: nothing
 * @param nanoClock monotonic
 */
public record Readiness(Supplier<List<String>> waitsFor, LongSupplier nanoClock, Pause pause) {
    private static final Duration LOOK = Duration.ofMillis(50);

    /** Most waits are over by then, and need no line. */
    private static final Duration MOMENT = Duration.ofMillis(1500);

    /** One peer that does not answer must not keep a node from being ready for all others. Gossip finds a dead one in less. */
    private static final Duration LONGEST = Duration.ofSeconds(20);

    /** Lets time pass. */
    public interface Pause {
        void sleep(Duration time) throws InterruptedException;
    }

    public void await(String node, Consumer<String> steps) throws InterruptedException {
        long begin = nanoClock.getAsLong();
        List<String> said = List.of();
        List<String> awaited = waitsFor.get();
        while (!awaited.isEmpty()) {
            long waited = nanoClock.getAsLong() - begin;
            if (waited >= LONGEST.toNanos()) {
                steps.accept(node + " goes on without " + String.join(" and ", awaited));
                return;
            }
            if (waited >= MOMENT.toNanos() && !awaited.equals(said)) {
                steps.accept(node + " waits for " + String.join(" and ", awaited));
                said = awaited;
            }
            pause.sleep(LOOK);
            awaited = waitsFor.get();
        }
    }
}
