package io.dunlin.node.services;

import io.dunlin.node.HealthCheck;
import io.dunlin.node.background.Agent;
import io.dunlin.node.background.ErrorLog;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Schedules the health checks of this node's backends. Guarded by the node's lock, except for the probes themselves.
 */
public final class HealthChecks {
    /** The target of a health check, compared by identity. */
    interface Asked {
        /** Sends one probe and returns whether it succeeded. Blocks for at most the check's timeout. */
        boolean answers(HealthCheck how);

        /** Reports the current health, which may be unchanged. Called under the node's lock. */
        void found(boolean serves);
    }

    private final Object lock;
    private final ScheduledExecutorService time;
    private final Executor questions;
    private final ErrorLog errors;
    private final Map<Asked, Check> checks = new HashMap<>();

    /**
     * @param lock the node's lock
     * @param time the scheduler for the probes, which {@link #stop} shuts down; see {@link #time}
     * @param questions the executor for the blocking probes; see {@link #questions}
     */
    public HealthChecks(Object lock, ScheduledExecutorService time, Executor questions, ErrorLog errors) {
        this.lock = lock;
        this.time = time;
        this.questions = questions;
        this.errors = errors;
    }

    /** Returns a scheduler for the named node. Its thread starts with the first check. */
    public static ScheduledExecutorService time(String node) {
        ScheduledThreadPoolExecutor time = Agent.thread("dunlin-health-" + node);
        time.setRemoveOnCancelPolicy(true);
        return time;
    }

    /** Returns an executor that runs each probe on a new virtual thread. */
    public static Executor questions() {
        return question -> Thread.ofVirtual().name("dunlin-health").start(question);
    }

    /** Replaces the set of health checks. Unchanged checks keep their schedule and state. */
    public void revise(Map<? extends Asked, HealthCheck> wanted) {
        if (time.isShutdown()) {
            return;
        }
        checks.entrySet().removeIf(each -> {
            boolean isOver = !each.getValue().how.equals(wanted.get(each.getKey()));
            if (isOver) {
                each.getValue().turns.cancel(false);
            }
            return isOver;
        });
        wanted.forEach((asked, how) -> checks.computeIfAbsent(asked, _ -> new Check(asked, how)));
    }

    /** Stops all health checks. */
    public void stop() {
        checks.clear();
        time.shutdownNow();
    }

    /** Repeats one endpoint's check until it is cancelled or its settings change. */
    private final class Check {
        private final Asked asked;
        private final HealthCheck how;
        private final Future<?> turns;

        /**
         * The number of running and pending probes. A probe that becomes due while another is running follows it
         * immediately; further ones are skipped.
         */
        private final AtomicInteger due = new AtomicInteger();

        /**
         * The number of consecutive failed probes. It starts one below the limit, so a failure of the first probe
         * counts. Accessed by one thread at a time.
         */
        private int silent;

        Check(Asked asked, HealthCheck how) {
            this.asked = asked;
            this.how = how;
            this.silent = how.retries() - 1;
            this.turns = time.scheduleAtFixedRate(this::turn, 0, how.interval().toMillis(), TimeUnit.MILLISECONDS);
        }

        /** Starts a probe. Failures are caught, because an exception would cancel the periodic task. */
        private void turn() {
            if (due.getAndUpdate(questionsDue -> Math.min(questionsDue + 1, 2)) == 0) {
                try {
                    questions.execute(this::ask);
                } catch (RuntimeException | Error e) {
                    due.set(0);
                    errors.record("health check", e);
                }
            }
        }

        private void ask() {
            do {
                try {
                    askOnce();
                    // a local failure, such as lack of memory, says nothing about the backend
                } catch (RuntimeException | Error e) {
                    errors.record("health check", e);
                }
            } while (due.decrementAndGet() > 0);
        }

        private void askOnce() {
            boolean answers = asked.answers(how);
            silent = answers ? 0 : silent + 1;
            if (answers || silent >= how.retries()) {
                found(answers);
            }
        }

        /** Reports a result, unless this check has been cancelled in the meantime. */
        private void found(boolean serves) {
            synchronized (lock) {
                if (equals(checks.get(asked))) {
                    asked.found(serves);
                }
            }
        }
    }
}
