package io.dunlin.gossip.transport;

/**
 * The counters of a gossip transport. New constants must be added at the end.
 *
 * <p>{@link #description()} says what each constant counts.
 */
public enum TransportCounter {
    PACKETS_RECEIVED("packets received"),
    PACKET_BYTES_RECEIVED("bytes received in packets"),
    PACKETS_SENT("packets sent"),
    PACKET_BYTES_SENT("bytes sent in packets"),
    PACKETS_NOT_SENT_FULL("packets dropped because the send queue was full"),
    PACKETS_NOT_SENT_FAILED("packets that the operating system failed to send"),
    STREAMS_ACCEPTED("inbound streams accepted"),
    STREAM_BYTES_RECEIVED("bytes received on streams"),
    STREAM_BYTES_SENT("bytes sent on streams"),
    STREAMS_REFUSED_TOO_MANY("streams refused because the limit on open streams was reached"),
    STREAMS_REFUSED_NO_MEMORY("streams closed because the memory limit for streams was reached"),
    STREAMS_REFUSED_MALFORMED("streams closed because of a malformed message"),
    STREAMS_REFUSED_TOO_LONG("streams closed because a message exceeded the maximum length"),
    STREAMS_REFUSED_LATE("streams closed because the request or response timed out"),
    STREAMS_BROKEN("streams that ended in the middle of a message"),
    STREAMS_NOT_ACCEPTED("failed attempts to accept a stream"),
    /** The calls over TCP that were started. */
    CALLS("calls started"),
    CALLS_FAILED("calls that failed"),
    /** The internal errors while handling received data. */
    FAULTS("internal errors while handling received data");

    private final String description;

    TransportCounter(String description) {
        this.description = description;
    }

    /** Returns a human-readable description of this counter. */
    public String description() {
        return description;
    }
}
