package io.dunlin.node.background;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Supervisor;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Records a node's run-time failures. Each distinct failure is logged once and counted, and recurring or persistent
 * ones are {@linkplain #current() included in the health report}. Thread-safe. Recording never throws: if the JVM runs
 * out of memory while formatting a failure, the failure is counted under {@value #OVERFLOW_KEY}.
 */
public final class ErrorLog {
    private static final PrintableLog LOG = PrintableLog.of(ErrorLog.class);

    /**
     * The maximum number of distinct failures to track. Messages that name an endpoint reach this limit over time, so
     * failures that have stopped recurring make room for new ones.
     */
    private static final int MAX_DISTINCT = 64;

    /** How long a recurring failure remains in the health report after its last occurrence. */
    private static final Duration ACTIVE_WINDOW = Duration.ofMinutes(1);

    private static final String OVERFLOW_KEY = "further errors";
    private final String node;
    private final LongSupplier nanoClock;
    private final Map<String, Failure> failures = new LinkedHashMap<>();
    private final Map<String, String> conditions = new LinkedHashMap<>(); // guarded by failures
    private final AtomicLong unrecordedCount = new AtomicLong();

    private final Supervisor supervisor;

    /**
     * A distinct failure, with the description and time of its last occurrence.
     *
     * @param isSupervised whether the supervisor decides if the failure is a problem, because it sees the recovery
     */
    private record Failure(String subject, String cause, long count, long nanos, boolean isSupervised) {}

    public ErrorLog(String node) {
        this(node, System::nanoTime);
    }

    public ErrorLog(String node, LongSupplier nanoClock) {
        this.node = node;
        this.nanoClock = nanoClock;
        this.supervisor = new Supervisor(nanoClock, (thread, failure) -> write("thread " + thread, failure, true));
        supervisor.logTasksTo((thread, failure) -> write("thread " + thread, failure, false));
    }

    /** Returns the supervisor of the node's threads, whose failures this log counts. */
    public Supervisor supervisor() {
        return supervisor;
    }

    /** Records one occurrence of a failure. */
    public void record(String subject, Throwable error) {
        try {
            write(subject, error, false);
        } catch (VirtualMachineError | LinkageError e) {
            // The callers are handlers that must complete, even if a full heap has left the logging backend unusable.
            unrecordedCount.incrementAndGet();
        }
    }

    private void write(String subject, Throwable error, boolean isSupervised) {
        String line = subject + ": " + error;
        long now = nanoClock.getAsLong();
        boolean first;
        synchronized (failures) {
            boolean hasRoom = failures.containsKey(line) || failures.size() < MAX_DISTINCT || forgetOne(now);
            String key = hasRoom ? line : OVERFLOW_KEY;
            Failure before = failures.get(key);
            first = before == null;
            failures.put(
                    key,
                    new Failure(subject, describe(error), before == null ? 1 : before.count() + 1, now, isSupervised));
        }
        if (first && error instanceof IOException) {
            LOG.warn(
                    "node {}: {}: {}",
                    node,
                    subject,
                    // an I/O error indicates an environment problem rather than a bug, so the stack trace is logged
                    // only at debug level
                    error.getMessage());
            LOG.debug("node {}: {}", node, subject, error);
        } else if (first) {
            LOG.warn("node {}: {}", node, subject, error);
        }
    }

    /** Ends the problem of a subject whose operation works again. Its failures stay counted. */
    public void recordSuccess(String subject) {
        long past = nanoClock.getAsLong() - ACTIVE_WINDOW.toNanos();
        synchronized (failures) {
            failures.replaceAll((_, each) -> each.subject().equals(subject) && each.nanos() - past > 0
                    ? new Failure(subject, each.cause(), each.count(), past, each.isSupervised())
                    : each);
        }
    }

    /** Moves the count of one past failure to {@value #OVERFLOW_KEY}, and returns false if all are recent. */
    private boolean forgetOne(long now) {
        for (Map.Entry<String, Failure> each : failures.entrySet()) {
            if (now - each.getValue().nanos() >= ACTIVE_WINDOW.toNanos()) {
                unrecordedCount.addAndGet(each.getValue().count());
                failures.remove(each.getKey());
                return true;
            }
        }
        return false;
    }

    static String describe(Throwable error) {
        return error instanceof IOException
                ? Objects.requireNonNullElse(error.getMessage(), error.toString())
                : error.toString();
    }

    /**
     * Raises an error condition that persists until it is {@linkplain #clear cleared}. The condition is logged only
     * when it is first raised.
     *
     * @param subject identifies the condition, and is shown as the problem's subject in the health report. The number
     *     of distinct subjects must be bounded
     */
    public void raise(String subject, String cause) {
        boolean isNew;
        synchronized (failures) {
            isNew = conditions.put(subject, cause) == null;
        }
        if (isNew) {
            LOG.warn("node {}: {}: {}", node, subject, cause);
        }
    }

    /** Clears a condition. Has no effect if it was not {@linkplain #raise raised}. */
    public void clear(String subject) {
        synchronized (failures) {
            conditions.remove(subject);
        }
    }

    /**
     * Returns the cause of each current problem, keyed by subject. All raised conditions are included. A failure is
     * included if it has occurred more than once and its last occurrence was within the past minute.
     */
    public Map<String, String> current() {
        long now = nanoClock.getAsLong();
        synchronized (failures) {
            var current = new LinkedHashMap<>(conditions);
            failures.values().stream()
                    .filter(each -> !each.isSupervised())
                    .filter(each -> each.count() > 1 && now - each.nanos() < ACTIVE_WINDOW.toNanos())
                    .forEach(each ->
                            current.putIfAbsent(each.subject(), each.cause() + " (" + each.count() + " times)"));
            return current;
        }
    }

    /** Returns how often each failure has occurred since the node started. */
    public Map<String, Long> snapshot() {
        synchronized (failures) {
            var all = new LinkedHashMap<String, Long>();
            failures.forEach((line, failure) -> all.put(line, failure.count()));
            if (unrecordedCount.get() > 0) {
                all.merge(OVERFLOW_KEY, unrecordedCount.get(), Long::sum);
            }
            return Map.copyOf(all);
        }
    }
}
