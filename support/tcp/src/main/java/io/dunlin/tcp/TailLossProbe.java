package io.dunlin.tcp;

/**
 * Tracks a connection's tail loss probe (RFC 8985 section 7). The probe is an extra segment that elicits an ACK when
 * the last segments sent may have been lost.
 */
final class TailLossProbe {
    private boolean isInFlight;
    private boolean isRetransmission;
    private int end;

    boolean isInFlight() {
        return isInFlight;
    }

    /**
     * Records that a probe was sent.
     *
     * @param isRetransmission whether the probe is a retransmission
     * @param end the end sequence number of all data sent
     */
    void sent(boolean isRetransmission, int end) {
        isInFlight = true;
        this.isRetransmission = isRetransmission;
        this.end = end;
    }

    void reset() {
        isInFlight = false;
    }

    /**
     * Processes an ACK, and returns whether the tail loss probe repaired a loss (RFC 8985 section 7.4.2).
     *
     * @param isDsack whether the ACK has a D-SACK block
     * @param isDuplicate whether it is a duplicate ACK without SACK blocks
     */
    boolean hasRepairedLoss(int acknowledged, boolean isDsack, boolean isDuplicate) {
        if (!isInFlight || Sequence.isBefore(acknowledged, end)) {
            return false;
        }
        boolean isNothingLost = !isRetransmission || isDsack || acknowledged == end && isDuplicate;
        if (!isNothingLost && acknowledged == end) {
            return false; // The next ACK will show whether the original segment also arrived, or only the probe.
        }
        isInFlight = false;
        return !isNothingLost;
    }
}
