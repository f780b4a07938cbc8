package io.dunlin.nio.select;

import java.net.SocketTimeoutException;
import java.util.concurrent.TimeUnit;

/** The arithmetic of a socket timeout in milliseconds, where 0 means no timeout. Allocates nothing until it expires. */
public final class Timeout {
    private Timeout() {}

    /**
     * Returns the time in nanoseconds. This module has no injectable clock, because its threads wait in the JDK's
     * selectors, which measure real time.
     */
    public static long now() {
        return System.nanoTime();
    }

    /** Returns the time at which a timeout that starts now expires. */
    public static long deadline(int timeoutMillis) {
        return timeoutMillis == 0 ? 0 : now() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    }

    /** Returns the timeout to pass to {@link Readiness#await}, or throws with the given message if it has expired. */
    public static long remaining(int timeoutMillis, long deadline, String message) throws SocketTimeoutException {
        if (timeoutMillis == 0) {
            return Readiness.NO_TIMEOUT;
        }
        long nanos = deadline - now();
        if (nanos <= 0) {
            throw new SocketTimeoutException(message);
        }
        return nanos;
    }
}
