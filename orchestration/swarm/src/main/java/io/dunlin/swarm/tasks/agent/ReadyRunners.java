package io.dunlin.swarm.tasks.agent;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.overlay.FailureLog;
import io.dunlin.swarm.tasks.AgentEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tracks which of a node's task runners can start tasks. A runner that becomes unavailable keeps its tasks for a grace
 * period, so that a restart of the container engine does not reschedule them. One thread polls; the queries are
 * thread-safe.
 */
final class ReadyRunners {
    private static final PrintableLog LOG = PrintableLog.of(ReadyRunners.class);

    static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /** How long a runner may be unavailable before its tasks are rescheduled. */
    private static final Duration OUTAGE_GRACE = Duration.ofSeconds(30);

    /** The grace period after the node's start, which is longer because a container engine may take long to boot. */
    private static final Duration BOOT_GRACE = Duration.ofMinutes(2);

    private final List<Tracked> runners;
    private final AgentEnvironment environment;
    private final FailureLog failures;
    private long nextPollAt;

    private enum State {
        UNKNOWN,
        READY,
        UNAVAILABLE,
        GONE
    }

    private static final class Tracked {
        final TaskRunner runner;
        volatile State state = State.UNKNOWN;
        volatile boolean hasBeenReady;
        volatile Map<String, String> labels = Map.of();
        long unavailableSince;

        Tracked(TaskRunner runner) {
            this.runner = runner;
        }
    }

    ReadyRunners(List<TaskRunner> runners, AgentEnvironment environment, FailureLog failures) {
        this.failures = failures;
        this.runners = runners.stream().map(Tracked::new).toList();
        this.environment = environment;
        this.nextPollAt = environment.now();
    }

    /** Returns the runner of a kind, whether or not it is ready. */
    Optional<TaskRunner> find(String kind) {
        return all().stream().filter(runner -> runner.kind().equals(kind)).findFirst();
    }

    List<TaskRunner> all() {
        return runners.stream().map(each -> each.runner).toList();
    }

    /** Returns the runners that have been ready at any time, and so may have logs. */
    List<TaskRunner> everReady() {
        return runners.stream()
                .filter(each -> each.hasBeenReady)
                .map(each -> each.runner)
                .toList();
    }

    boolean isReady(TaskRunner runner) {
        return has(runner, State.READY);
    }

    /** Returns whether a runner has been unavailable for longer than its grace period. */
    boolean isGone(TaskRunner runner) {
        return has(runner, State.GONE);
    }

    private boolean has(TaskRunner runner, State state) {
        return runners.stream().anyMatch(each -> each.runner.equals(runner) && each.state == state);
    }

    /**
     * Returns the task kinds to report to the managers.
     *
     * @param assigned the kinds of the node's tasks. These are offered while their runner is booting, because otherwise
     *     the managers would reschedule containers that may still be running
     */
    List<String> offeredKinds(Set<String> assigned) {
        return runners.stream()
                .filter(each -> each.state != State.GONE)
                .filter(each -> each.hasBeenReady || assigned.contains(each.runner.kind()))
                .map(each -> each.runner.kind())
                .sorted()
                .toList();
    }

    /** Returns the labels of the runners' container engines. */
    SortedMap<String, String> labels() {
        var all = new TreeMap<String, String>();
        runners.forEach(each -> all.putAll(each.labels));
        return all;
    }

    /** Polls the runners that are due, and returns those that have become ready. */
    List<TaskRunner> poll() {
        boolean isDue = environment.now() - nextPollAt >= 0;
        var found = new ArrayList<TaskRunner>();
        for (Tracked each : runners) {
            boolean wasReady = each.state == State.READY;
            if (isDue || !each.hasBeenReady) {
                poll(each);
            }
            if (!wasReady && each.state == State.READY) {
                found.add(each.runner);
            }
        }
        if (isDue) {
            nextPollAt = environment.now() + POLL_INTERVAL.toNanos();
        }
        return found;
    }

    private void poll(Tracked each) {
        String activity = "cannot query the runner for tasks of kind " + each.runner.kind();
        Optional<String> reason;
        try {
            reason = each.runner.waitsFor();
            if (reason.isEmpty()) {
                each.labels = Map.copyOf(each.runner.labels());
            }
            failures.clear(activity);
        } catch (RuntimeException e) {
            failures.raise(activity, e);
            reason = Optional.of("their runner has failed");
        }
        String tasks = "tasks of kind " + each.runner.kind();
        if (reason.isEmpty()) {
            if (each.hasBeenReady && each.state != State.READY) {
                LOG.info(environment.log(), "this node can run " + tasks + " again");
            }
            each.state = State.READY;
            each.hasBeenReady = true;
        } else if (each.state == State.UNKNOWN || each.state == State.READY) {
            LOG.warn(
                    environment.log(),
                    "this node cannot run " + tasks + (each.hasBeenReady ? ": " : " yet: ") + reason.get());
            each.state = State.UNAVAILABLE;
            each.unavailableSince = environment.now();
        } else if (environment.now() - each.unavailableSince
                >= (each.hasBeenReady ? OUTAGE_GRACE : BOOT_GRACE).toNanos()) {
            each.state = State.GONE;
        }
    }
}
