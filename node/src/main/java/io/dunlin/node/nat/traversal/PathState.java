package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop;
import org.jspecify.annotations.Nullable;

/** What the pings on one path to one peer have shown. */
final class PathState {
    private static final long MIN_TIMEOUT = 150;

    /** The least time between two requested pings, since each of a peer's frames can cause one. */
    private static final long MIN_SPACING = 20;

    /** The delay of an answer, beyond that of one retry, which a single lost ping does not explain. */
    private static final long LATE = 90;

    /** The number of minimal padded pings after which a path is narrow. The last may still be on its way. */
    private static final int NARROW_PINGS = 5;

    final Path path;

    long lastSent = Alarm.NEVER;
    long lastAnswer = Alarm.NEVER;

    /** The time of the peer's last ping on this path. */
    long lastPinged = Alarm.NEVER;

    /** The number of pings sent since the last answer. */
    int unanswered;

    /** The time of the first of the {@link #unanswered} pings. */
    long silentSince;

    /** The number of pings still to send, unless one is answered first. */
    int tries;

    long nextTry;

    /** The latest round-trip time in nanoseconds, or -1. */
    long roundTripNanos = -1;

    /** The smoothed round-trip time in milliseconds (RFC 6298 section 2), or 0 if it is unknown. */
    long smoothedRoundTrip;

    /** Whether the last relay reaches the peer over a link. */
    boolean endsOverLink;

    /** Whether the relay hands packets to a second relay. */
    boolean hasSecondRelay;

    /** This node's address, as the peer sees it on this path. */
    NextHop.@Nullable Udp observed;

    /** The number of pings of {@link MtuSearch#MIN_PAYLOAD} bytes or less since a padded ping was last answered. */
    int minimalPings;

    /** One bit for each of the last 32 answers, which is set if that answer took several retries. */
    private int lateAnswers;

    PathState(Path path) {
        this.path = path;
    }

    boolean isVerified() {
        return lastAnswer != Alarm.NEVER;
    }

    /** Returns whether the path answers pings but drops every packet of a useful size, as behind some filters. */
    boolean isNarrow() {
        return minimalPings >= NARROW_PINGS;
    }

    /** Makes the path count as narrow until it has answered a padded ping. A link carries packets of any size. */
    void presumeNarrow() {
        if (!(path instanceof Path.Link)) {
            minimalPings = NARROW_PINGS;
        }
    }

    /** Returns the time after which an answer is overdue. */
    long patience() {
        return Math.max(MIN_TIMEOUT, 3 * smoothedRoundTrip / 2);
    }

    /** Returns whether the path has fallen silent and recovered more than once lately, as behind a full queue. */
    boolean isOverloaded() {
        return Integer.bitCount(lateAnswers) > 1;
    }

    /** Schedules up to the given number of pings, the first of them as soon as possible. */
    void probe(int count, long now) {
        tries = Math.max(tries, count);
        nextTry = Math.max(now, lastSent + MIN_SPACING);
    }

    void sent(long now) {
        if (unanswered == 0) {
            silentSince = now;
        }
        unanswered++;
        lastSent = now;
    }

    void answered(long elapsedNanos, long now) {
        if (isVerified() && unanswered > 0) {
            boolean isLate = unanswered > 1 && now - silentSince > patience() + smoothedRoundTrip + LATE;
            lateAnswers = lateAnswers << 1 | (isLate ? 1 : 0);
        }
        long elapsed = elapsedNanos / 1_000_000;
        smoothedRoundTrip = isVerified() ? (7 * smoothedRoundTrip + elapsed) / 8 : elapsed;
        roundTripNanos = elapsedNanos;
        lastAnswer = now;
        unanswered = 0;
        tries = 0;
    }
}
