package io.dunlin.swarm.tasks;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.Wakeup;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.TaskDetails;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskReport;
import io.dunlin.common.threads.Loop;
import io.dunlin.swarm.overlay.FailureLog;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports this node's capacity and task status to the managers. Each report is retried until it is accepted, and only
 * the latest status of each task is sent. Thread-safe.
 */
public final class TaskReports implements AutoCloseable {
    /** The maximum length of a task status message. Managers do not store longer messages. */
    private static final int MAX_MESSAGE_LENGTH = 500;

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
    private static final Duration INDEFINITELY = Duration.ofDays(1);

    /**
     * The maximum number of task reports per command. Managers accept at most 1 MiB per request from a worker, and this
     * many reports fit even if every status message has the maximum length.
     */
    private static final int MAX_REPORTS = 500;

    private static final String REPORTING = "cannot report the state of this node's tasks";

    private final ClusterMember member;
    private final Host host;
    private final FailureLog failures;
    private final Wakeup queued;
    private final Wakeup sent;
    private final Loop loop;
    private volatile boolean hasFailed;

    // The following fields are guarded by this.
    private final Map<String, TaskReport> pending = new LinkedHashMap<>();
    private @Nullable NodeCapacity capacity;

    /** The reports that are being sent, or whose sending has ended in a failure of the thread. */
    private @Nullable Command sending;

    public TaskReports(ClusterMember member, AgentEnvironment environment, FailureLog failures) {
        this.failures = failures;
        this.member = member;
        this.host = environment.host();
        this.queued = new Wakeup(host);
        this.sent = new Wakeup(host);
        this.loop = environment.newLoop("dunlin-task-reports", this::sendNext);
        loop.start();
    }

    public void report(String task, TaskPhase phase, String message) {
        report(task, phase, message, TaskDetails.NONE);
    }

    public synchronized void report(String task, TaskPhase phase, String message, TaskDetails details) {
        String text = message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
        pending.put(task, new TaskReport(task, phase, text, details));
        queued.wake();
    }

    public synchronized void offer(NodeCapacity offered) {
        capacity = offered;
        queued.wake();
    }

    /** Returns false if the node cannot reach a manager, or the managers have no quorum. */
    public boolean areManagersAvailable() {
        return !hasFailed && member.reachesManagers();
    }

    /** Checks whether this node's disk has room for a task. */
    public boolean canStore() {
        member.checkStorage();
        return member.storageProblem().isEmpty();
    }

    /** Returns whether this node's tasks may belong to another process. No report is sent in that case. */
    public boolean mayBeClone() {
        return member.mayBeClone();
    }

    private boolean sendNext() throws InterruptedException {
        completeSend(false);
        while (!isBusy() || mayBeClone()) {
            queued.sleep(isBusy() ? RETRY_INTERVAL : INDEFINITELY);
        }
        boolean isAccepted = isAccepted(next());
        completeSend(isAccepted);
        if (!isAccepted) {
            host.pause().sleep(RETRY_INTERVAL);
        }
        return true;
    }

    private synchronized Command next() {
        NodeCapacity offered = capacity;
        if (offered != null) {
            sending = new Command.ReportCapacity(member.node(), offered);
            capacity = null;
            return sending;
        }
        List<TaskReport> all = pending.values().stream().limit(MAX_REPORTS).toList();
        Command command = new Command.ReportTasks(member.node(), all);
        sending = command;
        all.forEach(report -> pending.remove(report.task()));
        return command;
    }

    private boolean isAccepted(Command command) {
        try {
            if (member.change(command) instanceof Outcome.Rejected refused) {
                failures.raise(REPORTING, refused.message());
                return false;
            }
            failures.clear(REPORTING);
            return true;
        } catch (IOException e) {
            return false; // No manager is reachable or there is no quorum; the node reports that separately.
            // The manager may also have sent a response that only later versions can parse.
        } catch (RuntimeException e) {
            failures.raise(REPORTING, e);
            return false;
        }
    }

    /**
     * Finishes the send attempt, if there is one. A report that was not accepted is requeued, unless a newer report has
     * replaced it.
     */
    private synchronized void completeSend(boolean isAccepted) {
        if (sending == null) {
            return;
        }
        hasFailed = !isAccepted;
        if (!isAccepted
                && sending instanceof Command.ReportCapacity(String _, NodeCapacity offered)
                && capacity == null) {
            capacity = offered;
        }
        if (!isAccepted && sending instanceof Command.ReportTasks(String _, List<TaskReport> reports)) {
            reports.forEach(report -> pending.putIfAbsent(report.task(), report));
        }
        sending = null;
        sent.wake();
    }

    /** Waits until the managers have accepted all reports, or the timeout expires. Only one thread may wait. */
    public void flush(Duration timeout) throws InterruptedException {
        long end = host.nanoClock().getAsLong() + timeout.toNanos();
        for (Duration left = timeout;
                left.isPositive() && isBusy();
                left = Duration.ofNanos(end - host.nanoClock().getAsLong())) {
            sent.sleep(left);
        }
    }

    private synchronized boolean isBusy() {
        return sending != null || capacity != null || !pending.isEmpty();
    }

    @Override
    public void close() {
        loop.stop();
        queued.close();
    }
}
