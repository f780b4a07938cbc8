package io.dunlin.tcp;

/**
 * The state of a tail loss probe, an extra segment that elicits an ACK when the last segments may have been lost (RFC
 * 8985 section 7).
 */
final class TailProbe {
    private boolean isUnderWay;
    private boolean isCopy;
    private int end;

    boolean isUnderWay() {
        return isUnderWay;
    }

    /**
     * Records that a probe was sent.
     *
     * @param isCopy whether the probe is a retransmission
     * @param end the end sequence number of all data sent
     */
    void sent(boolean isCopy, int end) {
        isUnderWay = true;
        this.isCopy = isCopy;
        this.end = end;
    }

    void forget() {
        isUnderWay = false;
    }

    /**
     * Processes an acknowledgment, and returns whether the probe repaired a loss (RFC 8985 section 7.4.2).
     *
     * @param isNew whether it acknowledges new data
     * @param isDuplicate whether it has a D-SACK block
     * @param blocks the number of its SACK blocks
     */
    boolean hasMended(int acknowledged, boolean isNew, boolean isDuplicate, int blocks) {
        if (!isUnderWay || Sequence.isBefore(acknowledged, end)) {
            return false;
        }
        boolean isNothingLost = !isCopy || isDuplicate || acknowledged == end && !isNew && blocks == 0;
        if (!isNothingLost && acknowledged == end) {
            return false; // The next acknowledgment will show whether the original arrived too.
        }
        isUnderWay = false;
        return !isNothingLost;
    }
}
