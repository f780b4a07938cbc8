package io.dunlin.tcp.sockets.internal;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

/**
 * When a {@link Drain} gives up on a peer that is not known to be gone.
 *
 * @param stall how long one peer may acknowledge nothing
 * @param total how long the whole drain may take
 */
public record DrainLimit(Duration stall, Duration total) {
    private static final Duration NEVER = ChronoUnit.FOREVER.getDuration();

    /** Outlasts a pause or a partition of two minutes, and the time that the nodes need to find each other again. */
    public static final DrainLimit DEFAULT = ofStall(Duration.ofSeconds(150));

    /** Waits for as long as the peers live. */
    public static final DrainLimit NONE = new DrainLimit(NEVER, NEVER);

    public static DrainLimit ofStall(Duration stall) {
        return new DrainLimit(stall, NEVER);
    }

    /** Returns this limit, with a total time that is no longer than the given one. */
    public DrainLimit atMost(Duration time) {
        return time.compareTo(total) < 0 ? new DrainLimit(stall, time) : this;
    }

    boolean limitsStalls() {
        return !stall.equals(NEVER);
    }

    /** Describes the limit that a drain has reached, as a clause that can follow "because". */
    public String reason() {
        return total.compareTo(stall) < 0
                ? "the drain timeout of " + format(total) + " has expired"
                : "the peer read nothing for " + format(stall);
    }

    private static String format(Duration time) {
        return time.toMillisPart() == 0 ? time.toSeconds() + " s" : time.toMillis() + " ms";
    }
}
