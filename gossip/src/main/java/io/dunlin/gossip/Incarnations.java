package io.dunlin.gossip;

import java.time.Instant;

/**
 * Rules for incarnation numbers, which order the updates about a member. A member's initial incarnation is the
 * wall-clock time in seconds since 2020. After a restart, it therefore overrides any old update about the member that
 * is still circulating. Each refutation and each metadata change increments the number. The wire format has 32 bits,
 * which lasts until the year 2156. By contrast, memberlist starts at 1 and learns its previous incarnation from its
 * peers.
 *
 * <p>A forged incarnation near 2^32 would leave the victim unable to refute it. Therefore every member, including the
 * victim, ignores an incarnation that is more than {@link #MAX_CLOCK_LEAD} ahead of the clock, unless it is at most a
 * few increments above the known one. Any accepted incarnation can thus be refuted, and the refutation is accepted too.
 * The margin tolerates clocks that are wrong by decades, as on machines without a clock battery that boot in 1970.
 * Plain memberlist agents accept any incarnation, so they lock a victim out until they purge it.
 */
final class Incarnations {
    /** The largest incarnation that the wire format can carry. */
    static final long MAX = 0xFFFF_FFFFL;
    /**
     * The maximum amount by which an incarnation number may be ahead of the value derived from the wall clock, in
     * seconds (34 years).
     */
    static final long MAX_CLOCK_LEAD = 1L << 30;
    /**
     * The largest incarnation increase that is always accepted in an alive message, regardless of the wall clock. Each
     * refutation increments the incarnation, so this margin covers a few refutations that the receiver missed. If the
     * receiver missed more, it accepts the message once its clock has caught up, which takes one second per additional
     * increment.
     */
    static final int MAX_INCREMENT = 16;

    private static final long EPOCH_SECONDS =
            Instant.parse("2020-01-01T00:00:00Z").getEpochSecond();

    private Incarnations() {}

    /**
     * Returns the initial incarnation for a member that starts at the given time. Never returns 0, which means unknown.
     */
    static long initial(long wallMillis) {
        return Math.clamp(wallMillis / 1000 - EPOCH_SECONDS, 1, MAX);
    }

    /** Returns the latest time that another member's clock can plausibly show, in milliseconds since 1970. */
    static long latestPlausibleMillis(long wallMillis) {
        return Math.max(wallMillis, EPOCH_SECONDS * 1000) + MAX_CLOCK_LEAD * 1000;
    }

    /** Returns the incarnation number that follows {@code incarnation}, saturating at {@link #MAX}. */
    static long next(long incarnation) {
        return Math.min(incarnation + 1, MAX);
    }

    /**
     * Returns whether an alive message with {@code incarnation} is plausible. {@code known} is 0 for an unknown member.
     */
    static boolean plausibleAlive(long incarnation, long known, long wallMillis) {
        return incarnation <= Math.max(known + MAX_INCREMENT, initial(wallMillis) + MAX_CLOCK_LEAD);
    }

    /** Returns whether a suspect or dead message with {@code incarnation} is plausible. */
    static boolean plausibleAccusation(long incarnation, long known, long wallMillis) {
        return incarnation <= Math.max(known, initial(wallMillis) + MAX_CLOCK_LEAD);
    }
}
