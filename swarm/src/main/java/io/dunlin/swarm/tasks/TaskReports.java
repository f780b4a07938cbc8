package io.dunlin.swarm.tasks;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.SwarmPart;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.TaskMeans;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.cluster.state.TaskReport;
import io.dunlin.swarm.overlay.Troubles;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports the state of this node's tasks, and its capacity, to the managers. A report is retried until they accept it,
 * and only the latest state of each task is sent. Thread-safe.
 */
final class TaskReports implements AutoCloseable {
    /** The maximum length of a status message, which is the length that managers store. */
    private static final int LONGEST_TEXT = 500;

    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Keeps one command below the 1 MiB that managers accept from a worker, even if every text has its full length. */
    private static final int MAX_REPORTS = 500;

    private static final String REPORTING = "cannot report the state of this node's tasks";

    private final SwarmPart part;
    private final Host host;
    private final Troubles troubles;
    private final Thread thread;

    // The following fields are guarded by this.
    private final Map<String, TaskReport> open = new LinkedHashMap<>();
    private @Nullable TaskMeans means;
    private boolean isTelling;

    TaskReports(SwarmPart part, Host host, Troubles troubles) {
        this.troubles = troubles;
        this.part = part;
        this.host = host;
        this.thread = Thread.ofVirtual().name("dunlin-task-reports").start(this::run);
    }

    synchronized void tell(String task, TaskPhase phase, String why) {
        String text = why.substring(0, Math.min(why.length(), LONGEST_TEXT));
        open.put(task, new TaskReport(task, phase, text));
        notifyAll();
    }

    synchronized void offer(TaskMeans offered) {
        means = offered;
        notifyAll();
    }

    private void run() {
        try {
            while (true) {
                Command command = next();
                boolean isHeard = isHeard(command);
                told(command, isHeard);
                if (!isHeard) {
                    host.pause(PAUSE);
                }
            }
        } catch (InterruptedException | IOException e) {
            // The reporter was closed.
        }
    }

    private synchronized Command next() throws InterruptedException {
        while (means == null && open.isEmpty()) {
            wait();
        }
        isTelling = true;
        TaskMeans offered = means;
        if (offered != null) {
            means = null;
            return new Command.OfferTasks(part.node(), offered);
        }
        List<TaskReport> all = open.values().stream().limit(MAX_REPORTS).toList();
        all.forEach(report -> open.remove(report.task()));
        return new Command.ReportTasks(part.node(), all);
    }

    private boolean isHeard(Command command) {
        try {
            if (part.change(command) instanceof Outcome.Refused refused) {
                troubles.raise(REPORTING, refused.text());
                return false;
            }
            troubles.clear(REPORTING);
            return true;
        } catch (IOException e) {
            return false; // There is no manager or no quorum, which the node reports elsewhere.
            // This includes a response that only later versions can parse.
        } catch (RuntimeException | Error e) {
            troubles.raise(REPORTING, e);
            return false;
        }
    }

    /** Completes a send. A report that was not accepted is queued again, unless a newer one has replaced it. */
    private synchronized void told(Command command, boolean isHeard) {
        isTelling = false;
        notifyAll();
        if (isHeard) {
            return;
        }
        if (command instanceof Command.OfferTasks(String _, TaskMeans offered) && means == null) {
            means = offered;
        }
        if (command instanceof Command.ReportTasks(String _, List<TaskReport> reports)) {
            reports.forEach(report -> open.putIfAbsent(report.task(), report));
        }
    }

    /** Waits until the managers have accepted all reports, or the timeout expires. */
    synchronized void flush(Duration limit) throws InterruptedException {
        long end = host.nanoClock().getAsLong() + limit.toNanos();
        long left = limit.toMillis();
        while ((isTelling || means != null || !open.isEmpty()) && left > 0) {
            wait(left);
            left = Duration.ofNanos(end - host.nanoClock().getAsLong()).toMillis();
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
