package io.dunlin.tcp;

/**
 * Detects that a loss recovery was needless, because the segments were only reordered or delayed. A pause of the peer's
 * JVM is a common cause. There are three kinds of evidence:
 *
 * <ul>
 *   <li>The missing data is acknowledged while the first retransmission still waits for the {@link Outlet}.
 *   <li>The ACKs for the retransmitted segments echo timestamps from before the first retransmission (RFC 3522).
 *   <li>The peer reports every retransmitted byte as a duplicate (RFC 3708).
 * </ul>
 */
final class SpuriousLoss {
    private boolean isUndecided;
    private boolean hasRetransmitted;
    private boolean awaitsEcho;
    private int firstSequence;
    private int firstTimestamp;

    /** The last segment whose echo is needed. */
    private int lastSequence;

    /** The number of retransmitted bytes that the peer has not reported as duplicates. */
    private int neededBytes;

    /** Starts to observe a loss recovery. */
    void begin() {
        isUndecided = true;
        hasRetransmitted = false;
        awaitsEcho = false;
        neededBytes = 0;
    }

    /** Stops observing, because the congestion is certain. */
    void dismiss() {
        isUndecided = false;
    }

    /**
     * Records a retransmission.
     *
     * @param isAfterTimeout whether a timeout caused it, which is evidence only about the first segment
     */
    void onRetransmitted(int sequence, int bytes, int timestamp, boolean isAfterTimeout) {
        neededBytes += bytes;
        if (hasRetransmitted) {
            lastSequence = isAfterTimeout ? lastSequence : Sequence.later(lastSequence, sequence);
            return;
        }
        hasRetransmitted = true;
        awaitsEcho = true;
        firstSequence = sequence;
        lastSequence = sequence;
        firstTimestamp = timestamp;
    }

    /**
     * Returns whether this ACK proves the recovery needless. That happens at most once per recovery.
     *
     * @param recoveryPoint the end of the data that the recovery concerned
     * @param hasArrived whether the data whose absence started the recovery is acknowledged
     */
    boolean isProvenBy(Segment ack, int recoveryPoint, boolean hasArrived) {
        if (!isUndecided) {
            return false;
        }
        boolean isProven = hasRetransmitted ? refutesRetransmissions(ack, recoveryPoint) : hasArrived;
        isUndecided = !isProven;
        return isProven;
    }

    private boolean refutesRetransmissions(Segment ack, int recoveryPoint) {
        SegmentOptions options = ack.options;
        boolean isProven = false;
        if (awaitsEcho && Sequence.isAfter(ack.acknowledgment, firstSequence)) {
            awaitsEcho = options.hasEcho() && Sequence.isBefore(options.echo, firstTimestamp);
            isProven = awaitsEcho && Sequence.isAfter(ack.acknowledgment, lastSequence);
        }
        if (options.reportsDuplicate(ack.acknowledgment)
                && !Sequence.isBefore(options.left[0], firstSequence)
                && Sequence.isBefore(options.left[0], recoveryPoint)) {
            neededBytes -= options.right[0] - options.left[0];
            isProven |= neededBytes == 0;
        }
        return isProven;
    }
}
