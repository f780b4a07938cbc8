package io.dunlin.swarm.readiness;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.TaskDetails.Health;
import io.dunlin.common.threads.Loop;
import io.dunlin.swarm.ProbeResult;
import io.dunlin.swarm.overlay.FailureLog;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Runs one health check periodically. It has its own thread, because a probe blocks for up to its timeout. */
final class HealthMonitor implements AutoCloseable {
    private final HealthPolicy policy;
    private final Probe probe;
    private final Host host;
    private final long startedAt;
    private final Runnable onChanged;
    private final Loop loop;

    private volatile ProbeLog log = new ProbeLog(HealthState.STARTING, List.of());

    /** The wait before the next probe. Confined to the loop's thread, once that has started. */
    private Duration nextDelay = Duration.ZERO;

    interface Probe {
        /**
         * Probes the task once.
         *
         * @throws IOException if the result is unknown
         */
        ProbeResult run() throws IOException, InterruptedException;
    }

    /**
     * Creates a monitor, which does nothing until {@link #start} is called.
     *
     * @param startedAt when the task was started, on the host's monotonic clock
     * @param onChanged called on the monitor's thread when the state has changed
     */
    HealthMonitor(HealthPolicy policy, Probe probe, Host host, long startedAt, Runnable onChanged) {
        this.policy = policy;
        this.probe = probe;
        this.host = host;
        this.startedAt = startedAt;
        this.onChanged = onChanged;
        this.loop = host.supervisor().loop("dunlin-task-health", Loop.OnFailure.RESTART, this::step);
    }

    void start(HealthState initial, Duration delay) {
        log = new ProbeLog(initial, List.of());
        nextDelay = delay;
        loop.start();
    }

    ProbeLog log() {
        return log;
    }

    HealthPolicy policy() {
        return policy;
    }

    private boolean step() throws InterruptedException {
        if (nextDelay.isPositive()) {
            host.pause().sleep(nextDelay);
        }
        HealthState before = log.state();
        log = probeOnce(log);
        HealthState next = log.state();
        if (!next.equals(before)) {
            onChanged.run();
        }
        nextDelay = next.health() == Health.STARTING ? policy.startingDelay(uptime()) : policy.interval();
        return !next.isFatal();
    }

    private ProbeLog probeOnce(ProbeLog before) throws InterruptedException {
        Instant start = host.clock().instant();
        Duration begin = uptime();
        try {
            ProbeResult result = probe.run();
            return before.after(
                    before.state().after(result, begin, uptime().minus(begin), policy),
                    new ProbeLog.Entry(start, host.clock().instant(), true, result.isHealthy(), result.output()));
        } catch (IOException | RuntimeException | Error e) {
            // Whatever keeps a runner from probing, the last result must not pass for a current one.
            HealthState next = before.state().withoutResult(FailureLog.describe(e));
            return before.after(next, new ProbeLog.Entry(start, host.clock().instant(), false, false, next.output()));
        }
    }

    private Duration uptime() {
        return Duration.ofNanos(host.nanoClock().getAsLong() - startedAt);
    }

    @Override
    public void close() {
        loop.stop();
    }
}
