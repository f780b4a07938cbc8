package io.dunlin.tcp;

/**
 * The delivery information gathered from acknowledgments, for loss detection and congestion control. Reused for every
 * acknowledgment.
 */
final class Delivery {
    /** The number of bytes that the current acknowledgment newly covers. */
    int bytes;

    /** The send time of the most recently sent segment that has been delivered, or -1 if none has. */
    long newestSent = -1;

    /** The end sequence number of the most recently sent segment that has been delivered. */
    int newestEnd;

    /** The highest sequence number known to be delivered. */
    int highest;

    /** Whether reordering has ever been observed. */
    boolean isReordered;

    /** The RTT sample from the newest segment that was not retransmitted, in nanoseconds, or 0 if there is none. */
    long rttSample;

    void clear() {
        bytes = 0;
        rttSample = 0;
    }
}
