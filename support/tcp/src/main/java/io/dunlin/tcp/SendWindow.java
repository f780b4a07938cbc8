package io.dunlin.tcp;

/**
 * The peer's receive window, as advertised by its most recent segment (SND.WND, SND.WL1 and SND.WL2 in RFC 9293 section
 * 3.3.1).
 */
final class SendWindow {
    private int shift;
    private int bytes;
    private int maxWindow;
    private int sequence;
    private int acknowledgment;

    /** Initializes the window from the peer's SYN, in which it is not scaled (RFC 7323 section 2.2). */
    void begin(Segment syn) {
        shift = Math.max(0, syn.options.windowShift);
        set(syn, syn.window);
    }

    /** Updates the window from a segment, unless the segment is older than the last update. */
    void update(Segment segment) {
        if (Sequence.isBefore(sequence, segment.sequence)
                || Sequence.isAfter(segment.acknowledgment, acknowledgment)
                || sequence == segment.sequence && !Sequence.isBefore(segment.acknowledgment, acknowledgment)) {
            set(segment, segment.window << shift);
        }
    }

    /**
     * Resets SND.WL1, so that the next segment updates the send window even if it has a lower sequence number. The
     * peer's sequence numbers can decrease after the local receive window was shrunk.
     */
    void rewind(int toSequence) {
        sequence = toSequence;
    }

    private void set(Segment segment, int window) {
        bytes = window;
        maxWindow = Math.max(maxWindow, window);
        sequence = segment.sequence;
        acknowledgment = segment.acknowledgment;
    }

    int bytes() {
        return bytes;
    }

    /** Returns the largest window that the peer has advertised. */
    int maxWindow() {
        return maxWindow;
    }
}
