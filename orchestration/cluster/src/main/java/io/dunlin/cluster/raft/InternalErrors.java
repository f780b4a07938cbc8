package io.dunlin.cluster.raft;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Counts a manager's non-fatal unexpected exceptions, and reports the latest one for a limited time. Thread-safe. */
final class InternalErrors {
    /**
     * How long an error is reported after it occurs. Measured on the Raft clock, which runs twice as fast as real time.
     */
    private static final Duration SHOWN_FOR = Duration.ofMinutes(10);

    private final LongSupplier millis;
    private long count;
    private long latestMillis;
    private @Nullable String latest;

    InternalErrors(LongSupplier millis) {
        this.millis = millis;
    }

    /**
     * Records an error.
     *
     * @param activity what the manager was doing, such as "applying a change"
     */
    synchronized void add(String activity, Throwable error) {
        count++;
        latestMillis = millis.getAsLong();
        latest = "while " + activity + ": " + describe(error);
    }

    /**
     * Returns the type and the source location of an exception. The message is omitted, because it may contain a
     * service's environment variables.
     */
    static String describe(Throwable error) {
        for (StackTraceElement frame : error.getStackTrace()) {
            if (!frame.getClassName().startsWith("java.")) {
                return error.getClass().getName() + " at " + frame.getFileName() + ":" + frame.getLineNumber();
            }
        }
        return error.getClass().getName();
    }

    synchronized Optional<String> recent() {
        return latest == null || millis.getAsLong() - latestMillis > SHOWN_FOR.toMillis()
                ? Optional.empty()
                : Optional.of("the manager had an internal error " + latest + " (" + count + " since it started)");
    }
}
