package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import java.time.Duration;

/**
 * The rules of Docker's dispatcher heartbeat. No node sends heartbeats here, so the period only determines how long a
 * failed node keeps its tasks and connections.
 */
public final class Heartbeat {
    public static final Duration DEFAULT = Duration.ofSeconds(5);
    public static final Duration MIN = Duration.ofMillis(100);

    /** Its grace period is the hour for which the routes of a failed node are retained. */
    private static final Duration MAX = Duration.ofMinutes(20);

    /** SwarmKit's {@code defaultGracePeriodMultiplier}. */
    private static final int TOLERATED_PERIODS = 3;

    private Heartbeat() {}

    public static Duration gracePeriod(Duration period) {
        return period.multipliedBy(TOLERATED_PERIODS);
    }

    /** Returns the period, or throws an {@link IllegalArgumentException} if it is out of range. */
    public static Duration check(Duration period) {
        if (period.compareTo(MIN) < 0 || period.compareTo(MAX) > 0) {
            throw new IllegalArgumentException("invalid dispatcher heartbeat of " + period.toMillis() + "ms: expected "
                    + MIN.toMillis() + "ms to " + MAX.toMinutes() + "m");
        }
        return period;
    }

    static Duration read(ByteReader in) {
        return ByteReader.valid(() -> check(Duration.ofNanos(in.int64())));
    }
}
