package io.dunlin.swarm.tasks;

import static io.dunlin.testkit.Await.await;

import io.dunlin.cluster.manager.Host;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Time that passes only when a test advances it. A sleeping thread blocks until its deadline is reached. */
public final class VirtualTime {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final List<Duration> deadlines = new ArrayList<>();
    private Duration elapsed = Duration.ZERO;

    public Host host() {
        return new Host(clock(), () -> elapsed().toNanos(), this::sleep, new SecureRandom());
    }

    private Clock clock() {
        InstantSource source = () -> START.plus(elapsed());
        return source.withZone(ZoneOffset.UTC);
    }

    public synchronized Duration elapsed() {
        return elapsed;
    }

    public synchronized void advance(Duration time) {
        elapsed = elapsed.plus(time);
        notifyAll();
    }

    private synchronized void sleep(Duration time) throws InterruptedException {
        Duration deadline = elapsed.plus(time);
        deadlines.add(deadline);
        try {
            while (elapsed.compareTo(deadline) < 0) {
                wait();
            }
        } finally {
            deadlines.remove(deadline);
        }
    }

    private synchronized Optional<Duration> shortestSleep() {
        return deadlines.stream()
                .map(deadline -> deadline.minus(elapsed))
                .filter(Duration::isPositive)
                .min(Comparator.naturalOrder());
    }

    /** Waits until a thread sleeps, and returns how long it has left. */
    public Duration awaitSleep() {
        await(() -> shortestSleep().isPresent());
        return shortestSleep().orElseThrow();
    }

    /** Wakes one sleeping thread after another, until the condition holds. */
    public void advanceUntil(BooleanSupplier condition) {
        await(() -> {
            Optional<Duration> next = shortestSleep();
            if (condition.getAsBoolean()) {
                return true;
            }
            next.ifPresent(this::advance);
            return false;
        });
    }
}
