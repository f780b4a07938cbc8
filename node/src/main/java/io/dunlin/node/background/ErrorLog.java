package io.dunlin.node.background;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.log.Repeats;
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
 * out of memory while formatting a failure, the failure is counted under {@value Repeats#OVERFLOW_KEY}.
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

    private final String node;
    private final LongSupplier nanoClock;
    private final Repeats<Failure> failures = new Repeats<>(MAX_DISTINCT);
    private final Map<String, String> conditions = new LinkedHashMap<>(); // guarded by failures
    private final AtomicLong unrecordedCount = new AtomicLong();

    private final Supervisor supervisor;

    /**
     * One occurrence of a failure.
     *
     * @param isSupervised whether the supervisor decides if the failure is a problem, because it sees the recovery
     */
    private record Failure(String subject, String cause, long nanos, boolean isSupervised) {
        boolean isRecent(long now) {
            return now - nanos < ACTIVE_WINDOW.toNanos();
        }
    }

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
            if (!failures.hasRoomFor(line)) {
                failures.remove(1, each -> !each.latest().isRecent(now))
                        .forEach(forgotten -> unrecordedCount.addAndGet(forgotten.count()));
            }
            first = failures.add(line, new Failure(subject, describe(error), now, isSupervised));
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
            failures.replaceLatest(each -> each.subject().equals(subject) && each.nanos() - past > 0
                    ? new Failure(subject, each.cause(), past, each.isSupervised())
                    : each);
        }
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
            for (Repeats.Event<Failure> each : failures.events()) {
                Failure latest = each.latest();
                if (!latest.isSupervised() && each.count() > 1 && latest.isRecent(now)) {
                    current.putIfAbsent(latest.subject(), latest.cause() + " (" + each.count() + " times)");
                }
            }
            return current;
        }
    }

    /** Returns how often each failure has occurred since the node started. */
    public Map<String, Long> snapshot() {
        synchronized (failures) {
            var all = new LinkedHashMap<String, Long>();
            failures.events().forEach(each -> all.put(each.key(), each.count()));
            if (unrecordedCount.get() > 0) {
                all.merge(Repeats.OVERFLOW_KEY, unrecordedCount.get(), Long::sum);
            }
            return Map.copyOf(all);
        }
    }
}
