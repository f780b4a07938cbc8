package io.dunlin.node.state.services;

import io.dunlin.node.HealthCheck;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Schedules the health checks of this node's backends. Guarded by the node's lock, except for the probes themselves.
 */
public final class HealthChecks {
    /** A constant, because the first use of a string literal needs memory, which a catch block may not have. */
    private static final String SUBJECT = "health check";

    /** The target of a health check, compared by identity. */
    interface Target {
        /** Sends one probe and returns whether it succeeded. Blocks for at most the check's timeout. */
        boolean passes(HealthCheck settings);

        /** Reports the current health, which may be unchanged. Called under the node's lock. */
        void onResult(boolean healthy);
    }

    private final Object lock;
    private final ScheduledExecutorService scheduler;
    private final Executor probeExecutor;
    private final ErrorLog errors;
    private final Map<Vni, Map<Target, Check>> byNetwork = new HashMap<>();

    /**
     * Creates a health check scheduler with no checks.
     *
     * @param lock the node's lock
     * @param scheduler the scheduler for the probes, which {@link #stop} shuts down; see {@link #scheduler}
     * @param probeExecutor the executor for the blocking probes; see {@link #probeExecutor}
     */
    public HealthChecks(Object lock, ScheduledExecutorService scheduler, Executor probeExecutor, ErrorLog errors) {
        this.lock = lock;
        this.scheduler = scheduler;
        this.probeExecutor = probeExecutor;
        this.errors = errors;
    }

    /** Replaces the health checks of a network. Unchanged checks keep their schedule and state. */
    public void update(Vni network, Map<? extends Target, HealthCheck> wanted) {
        if (scheduler.isShutdown()) {
            return;
        }
        Map<Target, Check> checks = byNetwork.computeIfAbsent(network, _ -> new HashMap<>());
        checks.entrySet().removeIf(each -> {
            boolean isOver = !each.getValue().settings.equals(wanted.get(each.getKey()));
            if (isOver) {
                each.getValue().schedule.cancel(false);
            }
            return isOver;
        });
        wanted.forEach((target, settings) -> checks.computeIfAbsent(target, _ -> new Check(network, target, settings)));
        if (checks.isEmpty()) {
            byNetwork.remove(network);
        }
    }

    public void stop() {
        byNetwork.clear();
        scheduler.shutdownNow();
    }

    /** The periodic health check of one endpoint. It runs until it is cancelled or its settings change. */
    private final class Check {
        private final Vni network;
        private final Target target;
        private final HealthCheck settings;
        private final Future<?> schedule;

        /**
         * The number of running and pending probes, at most two. If a probe becomes due while another is running, it
         * starts as soon as the running probe finishes; any further probes are skipped.
         */
        private final AtomicInteger due = new AtomicInteger();

        /**
         * The number of consecutive failed probes. It is initialized to one below the retry limit, so that the backend
         * becomes unhealthy if its very first probe fails. Accessed by one thread at a time.
         */
        private int failures;

        Check(Vni network, Target target, HealthCheck settings) {
            this.network = network;
            this.target = target;
            this.settings = settings;
            this.failures = settings.retries() - 1;
            this.schedule = scheduler.scheduleAtFixedRate(
                    this::startProbe, 0, settings.interval().toMillis(), TimeUnit.MILLISECONDS);
        }

        /** Starts a probe. Failures are caught, because an exception would cancel the periodic task. */
        private void startProbe() {
            if (due.getAndUpdate(pending -> Math.min(pending + 1, 2)) == 0) {
                try {
                    probeExecutor.execute(this::runProbes);
                } catch (RuntimeException | Error e) {
                    due.set(0);
                    errors.record(SUBJECT, e);
                }
            }
        }

        private void runProbes() {
            do {
                try {
                    probeOnce();
                } catch (RuntimeException | Error e) {
                    // The count of due probes must fall, or no probe would start again. A local error is no failed
                    // probe.
                    errors.record(SUBJECT, e);
                }
            } while (due.decrementAndGet() > 0);
        }

        private void probeOnce() {
            boolean passes = target.passes(settings);
            failures = passes ? 0 : failures + 1;
            if (passes || failures >= settings.retries()) {
                onResult(passes);
            }
        }

        /** Reports a result, unless this check has been cancelled in the meantime. */
        private void onResult(boolean healthy) {
            synchronized (lock) {
                if (equals(byNetwork.getOrDefault(network, Map.of()).get(target))) {
                    target.onResult(healthy);
                }
            }
        }
    }
}
