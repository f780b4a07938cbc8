package io.dunlin.gossip;

/**
 * The reason why a received message or a pending operation was dropped. Each reason has a counter. Decoding failures
 * are counted separately, by {@code Refused}.
 *
 * <p>{@link #meaning()} explains each constant.
 */
public enum DropReason {
    // ---- messages
    UNEXPECTED_MESSAGE("message type that is not valid on this transport (packet or stream)"),
    PEER_REFUSED("peer responded to a stream request with an error"),

    // ---- membership updates
    /** A member was announced without a name. */
    NAME("member without a name"),
    /** A member was announced with an unreachable address. */
    ADDRESS("member with an unreachable address"),
    /** A member has an invalid range of protocol versions, or a cluster's versions are incompatible. */
    VERSIONS("member with an invalid version range, or cluster with incompatible versions"),
    /** An incarnation number is far ahead of the clock. */
    INCARNATION("incarnation far ahead of the clock"),
    NAME_CONFLICT("name of a live member announced at a different address"),
    /** The member table is full. */
    TABLE_FULL("member table is full"),

    // ---- probes
    PING_FOR_ANOTHER("ping or gossip addressed to a different member"),
    UNASKED_ACK("unsolicited or late ack or nack"),
    TOO_MANY_RELAYS("too many concurrent indirect pings"),

    // ---- local conditions
    BROADCASTS_FULL("broadcast queue is full; the lowest-priority update was dropped"),
    TOO_LONG("message too large for a packet"),
    /** A task threw an exception, which indicates a bug. */
    FAILED("task threw an exception, which indicates a bug");

    private final String meaning;

    DropReason(String meaning) {
        this.meaning = meaning;
    }

    /** Returns a human-readable description of this reason. */
    public String meaning() {
        return meaning;
    }
}
