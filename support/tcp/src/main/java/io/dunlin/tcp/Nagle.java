package io.dunlin.tcp;

/**
 * Nagle's algorithm, which collects small writes (RFC 9293 section 3.7.4). As on Linux, a small segment waits only for
 * the ACK of an earlier small segment (Minshall's variant, RFC 9293 appendix A.3). The end of a long message therefore
 * does not wait a round trip for the ACK of its beginning.
 */
final class Nagle {
    private boolean isDisabled;

    /** Whether the buffered data is sent without delay, because TCP_NODELAY was set or the output is shut down. */
    private boolean isFlushing;

    private boolean isSmallInFlight;
    private int smallEnd;

    void setDisabled(boolean disabled) {
        isDisabled = disabled;
    }

    /** Exempts the data that is buffered now. */
    void flush() {
        isFlushing = true;
    }

    /** Returns whether the last bytes of the send buffer may be sent although they do not fill a segment. */
    boolean allowsSmall() {
        return isDisabled || isFlushing || !isSmallInFlight;
    }

    /** Records that the last bytes of the send buffer were sent. */
    void onDrained(boolean isSmall, int end) {
        isFlushing = false;
        if (isSmall) {
            isSmallInFlight = true;
            smallEnd = end;
        }
    }

    void onAck(int acknowledged) {
        isSmallInFlight &= Sequence.isBefore(acknowledged, smallEnd);
    }
}
