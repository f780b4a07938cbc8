package io.dunlin.node.packet.bulk;

import java.io.IOException;

/**
 * Decides whether a bulk link is better than UDP. Its connections share one congestion window, and each loss delays them
 * all, so it suits only a short path that rarely loses packets. Not thread-safe.
 */
final class LinkQuality {
    static final int TICKS_PER_CHECK = 5;

    private static final int MAX_ROUND_TRIP_MICROS = 5000;

    /** This tolerates the loss of about one segment in 200. */
    private static final int BYTES_PER_RETRANSMISSION = 300_000;

    /** Slow start can lose a burst on any path. */
    private static final int FREE_RETRANSMISSIONS = 64;

    private int ticks;
    private long writtenBefore;
    private int retransmissionsBefore;

    static void checkRoundTrip(int micros) throws IOException {
        if (micros > MAX_ROUND_TRIP_MICROS) {
            throw new IOException("a round trip takes more than " + MAX_ROUND_TRIP_MICROS / 1000 + " ms");
        }
    }

    /** Returns whether a check is due. */
    boolean tick() {
        ticks = (ticks + 1) % TICKS_PER_CHECK;
        return ticks == 0;
    }

    /** Throws if the link has been slow or lossy since the last check. The arguments are totals. */
    void check(long written, long confirmed, int retransmissions) throws IOException {
        if (confirmed < writtenBefore) {
            throw new IOException("the peer has not confirmed its data in time");
        }
        int repeated = retransmissions - retransmissionsBefore;
        long bytes = written - writtenBefore;
        if (repeated > FREE_RETRANSMISSIONS + bytes / BYTES_PER_RETRANSMISSION) {
            throw new IOException("it needed " + repeated + " retransmissions for " + bytes + " bytes");
        }
        writtenBefore = written;
        retransmissionsBefore = retransmissions;
    }
}
