package io.dunlin.tcp;

/**
 * The delivery information extracted from ACKs, used for loss detection and congestion control. One instance is reused
 * for all ACKs of a connection.
 */
final class Delivery {
    /** The number of bytes newly acknowledged by the current ACK. */
    int bytes;

    /** The latest send time among all delivered segments, or -1 if no segment has been delivered. */
    long newestSent = -1;

    /** The end sequence number of the most recently sent segment that is known to be delivered. */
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
