package io.dunlin.tcp;

/** How much the other side takes, as the newest segment says (SND.WND, WL1 and WL2 of RFC 9293 section 3.3.1). */
final class SendWindow {
    private int shift;
    private int bytes;
    private int widest;
    private int sequence;
    private int acknowledgment;

    /** Takes the window of the other side's SYN, which is not scaled (RFC 7323 section 2.2). */
    void begin(Segment syn) {
        shift = Math.max(0, syn.options.windowShift);
        set(syn, syn.window);
    }

    /** Takes the window of a segment, unless an earlier one was newer. */
    void take(Segment segment) {
        if (Sequence.isBefore(sequence, segment.sequence)
                || Sequence.isAfter(segment.acknowledgment, acknowledgment)
                || sequence == segment.sequence && !Sequence.isBefore(segment.acknowledgment, acknowledgment)) {
            set(segment, segment.window << shift);
        }
    }

    /** Lets the next segment count even if its sequence number is lower, as it is after this side has retracted its own window. */
    void rewind(int toSequence) {
        sequence = toSequence;
    }

    private void set(Segment segment, int window) {
        bytes = window;
        widest = Math.max(widest, window);
        sequence = segment.sequence;
        acknowledgment = segment.acknowledgment;
    }

    int bytes() {
        return bytes;
    }

    /** The widest so far. */
    int widest() {
        return widest;
    }
}
