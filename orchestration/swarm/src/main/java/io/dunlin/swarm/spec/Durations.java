package io.dunlin.swarm.spec;

import io.dunlin.cluster.state.Heartbeat;
import io.dunlin.common.text.GoDuration;
import java.time.Duration;

/** The durations that a swarm's settings accept: {@link GoDuration}s from zero to a maximum. */
public final class Durations {
    /** The longest duration that any setting accepts. It does not overflow when converted to nanoseconds. */
    public static final Duration MAX = Duration.ofDays(365);

    private Durations() {}

    /**
     * Parses a duration from 0 to {@link #MAX}, ignoring case.
     *
     * @throws IllegalArgumentException if the text is invalid or the duration is too long
     */
    public static Duration parse(String text) {
        return GoDuration.parse(text, MAX);
    }

    /**
     * Formats a duration so that {@link #parse(String)} reads it back.
     *
     * @throws IllegalArgumentException if the duration is negative or longer than {@link #MAX}
     */
    public static String format(Duration duration) {
        if (duration.isNegative() || duration.compareTo(MAX) > 0) {
            throw new IllegalArgumentException(
                    "the duration " + duration + " is out of range: expected 0 to " + MAX.toHours() + "h");
        }
        return GoDuration.format(duration);
    }

    /** Returns a dispatcher heartbeat, or throws an {@link IllegalArgumentException} if the managers would refuse it. */
    public static Duration checkHeartbeat(Duration period) {
        return Heartbeat.check(period);
    }
}
