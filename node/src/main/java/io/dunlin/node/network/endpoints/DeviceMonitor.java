package io.dunlin.node.network.endpoints;

import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks all kernel devices of a node on one thread, which starts with the first device (docs/adr/0125). Thread-safe. Every
 * two seconds, it runs a round:
 *
 * <ol>
 *   <li>It deletes the persistent devices whose namespaces have gone.
 *   <li>It checks the devices that are due. With many devices, each is due less often, so the total cost stays the same. A
 *       device whose checks are slow, because its workload has added thousands of rules, is due less often than the others.
 * </ol>
 */
public final class DeviceMonitor {
    private static final Duration ROUND = Duration.ofSeconds(2);

    /** The number of checks in a round, on average. */
    static final int CHECKS_PER_ROUND = 200;

    /** The time per round that the checks of one device may take, on average. */
    static final Duration BUDGET = Duration.ofMillis(2);

    /** Even the slowest device is checked every five minutes. */
    private static final int MAX_SKIPPED_ROUNDS = 150;

    /** A monitored device. */
    interface Target {
        boolean isOrphaned();

        void deleteIfOrphaned();

        /** Checks the device. Returns whether it has a new fault, which the next round should confirm. */
        boolean check();
    }

    /** Confined to the monitor's thread. */
    private static final class Schedule {
        long roundsLeft = 1;
        long lastNanos;
    }

    private final String node;
    private final Supervisor supervisor;
    private final LongSupplier nanoClock;
    private final Map<Target, Schedule> targets = new ConcurrentHashMap<>();
    private final Flag added = new Flag();
    private final Flag stopped = new Flag();

    // Guarded by this.
    private @Nullable Loop loop;

    public DeviceMonitor(String node, Supervisor supervisor, LongSupplier nanoClock) {
        this.node = node;
        this.supervisor = supervisor;
        this.nanoClock = nanoClock;
    }

    synchronized void add(Target target) {
        if (loop == null && !stopped.isSet()) {
            Loop created = supervisor.loop("dunlin-device-monitor-" + node, Loop.OnFailure.RESTART, this::step);
            created.start();
            loop = created;
        }
        targets.put(target, new Schedule());
        added.set();
    }

    void remove(Target target) {
        targets.remove(target);
    }

    private boolean step() throws InterruptedException {
        if (targets.isEmpty()) {
            added.awaitAndClear(Flag.FOREVER);
        } else if (!stopped.await(ROUND.toNanos())) {
            runRound();
        }
        return !stopped.isSet();
    }

    void runRound() {
        var deletions = new ArrayList<Runnable>();
        for (Target target : targets.keySet()) {
            if (target.isOrphaned()) {
                deletions.add(target::deleteIfOrphaned);
            }
        }
        DeviceTeardown.run(deletions, deletions.size());

        int period = Math.ceilDiv(targets.size(), CHECKS_PER_ROUND);
        targets.forEach((target, schedule) -> {
            if (--schedule.roundsLeft <= 0) {
                check(target, schedule, period);
            }
        });
    }

    private void check(Target target, Schedule schedule, int period) {
        schedule.roundsLeft = period; // A check that throws must not keep the others from their turn.
        long start = nanoClock.getAsLong();
        boolean isSuspect = target.check();
        long nanos = nanoClock.getAsLong() - start;
        // One slow check may be a pause of the JVM, or a wait for the kernel's lock.
        long skipped = Math.min(Math.min(nanos, schedule.lastNanos) / BUDGET.toNanos(), MAX_SKIPPED_ROUNDS);
        schedule.lastNanos = nanos;
        schedule.roundsLeft = (isSuspect ? 1 : period) + skipped;
    }

    public synchronized void stop() {
        stopped.set();
        if (loop != null) {
            loop.stop();
        }
    }
}
