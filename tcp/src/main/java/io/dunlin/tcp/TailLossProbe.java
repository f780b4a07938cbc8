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
     * @param isNew whether the ACK acknowledges new data
     * @param isDuplicate whether the ACK has a D-SACK block
     * @param blocks the number of SACK blocks in the ACK
     */
    boolean hasRepairedLoss(int acknowledged, boolean isNew, boolean isDuplicate, int blocks) {
        if (!isInFlight || Sequence.isBefore(acknowledged, end)) {
            return false;
        }
        boolean isNothingLost = !isRetransmission || isDuplicate || acknowledged == end && !isNew && blocks == 0;
        if (!isNothingLost && acknowledged == end) {
            return false; // The next ACK will show whether the original segment also arrived, or only the probe.
        }
        isInFlight = false;
        return !isNothingLost;
    }
}
