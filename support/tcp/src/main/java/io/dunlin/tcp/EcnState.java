package io.dunlin.tcp;

import io.dunlin.vxlan.wire.internal.TcpHeader;

/**
 * The Explicit Congestion Notification state of a connection (ECN, RFC 3168). Routers mark packets instead of dropping
 * them, and the receiver echoes the marks to the sender.
 */
final class EcnState {
    private static final int REQUEST = TcpHeader.FLAG_ECE | TcpHeader.FLAG_CWR;

    private boolean hasRequested;
    private boolean isEnabled;

    /** Whether outgoing segments carry the ECE flag. The flag is set on every segment until the peer sends CWR. */
    private boolean isEchoing;

    /** Whether the congestion window was reduced and CWR has not been sent yet. */
    private boolean isCwrPending;

    /**
     * The value of SND.NXT when the congestion window was last reduced. Further ECE flags are ignored until this
     * sequence number is acknowledged.
     */
    private int roundEnd;

    private boolean isInRound;

    /** Returns whether ECN was negotiated, so that data is sent as ECN-capable. */
    boolean isEnabled() {
        return isEnabled;
    }

    /**
     * Returns the ECN flags for an outgoing SYN. A retransmitted SYN has no ECN flags, because they may have caused a
     * middlebox to drop the original SYN (RFC 3168 section 6.1.1.1).
     *
     * @param isSynAck whether the segment is a SYN-ACK
     */
    int offer(boolean isSynAck) {
        if (isSynAck) {
            return isEnabled ? TcpHeader.FLAG_ECE : 0;
        }
        int flags = hasRequested ? 0 : REQUEST;
        hasRequested = true;
        return flags;
    }

    /** Completes the ECN negotiation from the peer's SYN. */
    void onSyn(Segment syn) {
        int flags = syn.flags & REQUEST;
        isEnabled = syn.has(TcpHeader.FLAG_ACK) ? flags == TcpHeader.FLAG_ECE : flags == REQUEST;
    }

    /** Processes the CWR flag and the Congestion Experienced (CE) mark of an acceptable segment. */
    void onSegment(Segment segment) {
        if (segment.has(TcpHeader.FLAG_CWR)) {
            isEchoing = false;
        }
        isEchoing |= isEnabled && segment.isMarked;
    }

    /**
     * Returns whether the segment carries the first ECE flag of the current round trip, so that the congestion window
     * must be reduced.
     *
     * @param next the next sequence number to send
     */
    boolean isCongested(Segment ack, int next) {
        isInRound &= Sequence.isBefore(ack.acknowledgment, roundEnd);
        if (!isEnabled || isInRound || !ack.has(TcpHeader.FLAG_ECE)) {
            return false;
        }
        isInRound = true;
        isCwrPending = true;
        roundEnd = next;
        return true;
    }

    /** Returns whether the congestion window was reduced in response to ECN within the last round trip. */
    boolean isInRound() {
        return isInRound;
    }

    /** Returns the ECE and CWR flags for an outgoing segment. */
    int flags(boolean isNewData) {
        int flags = isEchoing ? TcpHeader.FLAG_ECE : 0;
        if (isNewData && isCwrPending) {
            isCwrPending = false;
            flags |= TcpHeader.FLAG_CWR;
        }
        return flags;
    }
}
