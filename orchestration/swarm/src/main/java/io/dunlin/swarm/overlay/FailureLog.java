package io.dunlin.swarm.overlay;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.log.Repeats;
import io.dunlin.node.Problem;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tracks the current failures of a background loop. Each failure is logged only once, no matter how often the loop
 * retries, and remains listed until the failed operation succeeds. Thread-safe.
 */
public final class FailureLog {
    private static final PrintableLog LOG = PrintableLog.of(FailureLog.class);

    /** The maximum number of listed failures, and also the maximum number of log lines kept for deduplication. */
    private static final int MAX_ENTRIES = 1000;

    private final Consumer<String> log;
    private final Map<String, String> byActivity = new LinkedHashMap<>(); // guarded by this
    private final Repeats<String> logged = new Repeats<>(MAX_ENTRIES); // guarded by this

    public FailureLog(Consumer<String> log) {
        this.log = log;
    }

    /**
     * Formats an exception for the log. Expected exceptions are shown by message only; unexpected exceptions also
     * include their type and top stack frame, for bug reports.
     */
    public static String describe(Throwable failure) {
        boolean isExpected = failure instanceof IOException
                || failure instanceof IllegalArgumentException
                || failure instanceof IllegalStateException;
        if (isExpected && failure.getMessage() != null) {
            return failure.getMessage();
        }
        StackTraceElement[] trace = failure.getStackTrace();
        return failure + (trace.length == 0 ? "" : " at " + trace[0]);
    }

    /** Converts lines of the form "activity: reason" to entries of a node's health report. */
    public static List<Problem> asProblems(List<String> lines) {
        return lines.stream()
                .map(line -> line.split(": ", 2))
                .map(parts -> new Problem(Problem.ERROR, parts[0], parts.length == 2 ? parts[1] : "see the log"))
                .toList();
    }

    /**
     * Records that an activity has failed.
     *
     * @param activity a description such as "cannot schedule tasks". It is used as the log line prefix and as the key
     *     for {@link #clear}
     */
    public void raise(String activity, Throwable failure) {
        raise(activity, describe(failure));
    }

    /** Records that an activity has failed without an exception. */
    public void raise(String activity, String reason) {
        String line = activity + ": " + reason;
        if (remember(activity, line)) {
            LOG.warn(log, line);
        }
    }

    private synchronized boolean remember(String activity, String line) {
        if (byActivity.size() == MAX_ENTRIES && !byActivity.containsKey(activity)) {
            // The list is full. This failure will be recorded on a later retry, after another failure has been cleared.
            return false;
        }
        if (line.equals(byActivity.put(activity, line))) {
            return false;
        }
        if (!logged.hasRoomFor(line)) {
            logged.remove(1, _ -> true);
        }
        return logged.add(line, activity);
    }

    /** Records that an activity has succeeded, or is no longer attempted. */
    public synchronized void clear(String activity) {
        byActivity.remove(activity);
    }

    /**
     * Replaces the current set of failures.
     *
     * @param reasons the new failure reasons, keyed by activity
     */
    public void replace(Map<String, String> reasons) {
        retain(reasons.keySet());
        reasons.forEach(this::raise);
    }

    private synchronized void retain(Set<String> activities) {
        byActivity.keySet().retainAll(activities);
    }

    /** Returns one line for each activity that is currently failing. */
    public synchronized List<String> all() {
        return List.copyOf(byActivity.values());
    }
}
