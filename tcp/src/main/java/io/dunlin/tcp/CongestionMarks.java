package io.dunlin.tcp;

import io.dunlin.vxlan.wire.TcpHeader;

/**
 * The Explicit Congestion Notification state of a connection (ECN, RFC 3168). Routers mark packets instead of dropping
 * them, and the receiver echoes the marks to the sender.
 */
final class CongestionMarks {
    private static final int REQUEST = TcpHeader.FLAG_ECE | TcpHeader.FLAG_CWR;

    private boolean hasAsked;
    private boolean isOn;

    /** Whether outgoing segments carry ECE. That continues until the peer sends CWR. */
    private boolean isTelling;

    /** Whether the congestion window was reduced and CWR has not been sent yet. */
    private boolean isReduced;

    /**
     * The sequence number that ends the current congestion round. Further marks are ignored until it is acknowledged.
     */
    private int roundEnd;

    private boolean isInRound;

    /** Returns whether ECN was negotiated, so that data is sent as ECN-capable. */
    boolean isOn() {
        return isOn;
    }

    /**
     * Returns the ECN flags for an outgoing SYN. A retransmitted SYN has none, because a middlebox may have dropped the
     * first one on account of them (RFC 3168 section 6.1.1.1).
     *
     * @param isAnswer whether the segment is a SYN-ACK
     */
    int offer(boolean isAnswer) {
        if (isAnswer) {
            return isOn ? TcpHeader.FLAG_ECE : 0;
        }
        int flags = hasAsked ? 0 : REQUEST;
        hasAsked = true;
        return flags;
    }

    /** Completes the ECN negotiation from the peer's SYN. */
    void begin(Segment syn) {
        int flags = syn.flags & REQUEST;
        isOn = syn.has(TcpHeader.FLAG_ACK) ? flags == TcpHeader.FLAG_ECE : flags == REQUEST;
    }

    /** Processes the CWR flag and the congestion mark of an acceptable segment. */
    void take(Segment segment) {
        if (segment.has(TcpHeader.FLAG_CWR)) {
            isTelling = false;
        }
        isTelling |= isOn && segment.isMarked;
    }

    /**
     * Returns whether the segment echoes a congestion mark for the first time in this round.
     *
     * @param next the next sequence number to send
     */
    boolean isCongested(Segment answer, int next) {
        isInRound &= Sequence.isBefore(answer.acknowledgment, roundEnd);
        if (!isOn || isInRound || !answer.has(TcpHeader.FLAG_ECE)) {
            return false;
        }
        isInRound = true;
        isReduced = true;
        roundEnd = next;
        return true;
    }

    /** Returns whether the congestion window was reduced because of a mark within the last round trip. */
    boolean isInRound() {
        return isInRound;
    }

    /** Returns the ECE and CWR flags for an outgoing segment. */
    int flags(boolean isNewData) {
        int flags = isTelling ? TcpHeader.FLAG_ECE : 0;
        if (isNewData && isReduced) {
            isReduced = false;
            flags |= TcpHeader.FLAG_CWR;
        }
        return flags;
    }
}
