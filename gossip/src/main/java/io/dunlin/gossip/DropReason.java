package io.dunlin.gossip;

/**
 * The reason why a received message or a pending operation was dropped. Each reason has a counter. Decoding failures
 * are counted separately, by {@link io.dunlin.gossip.wire.Refused}.
 */
public enum DropReason {
    // ---- messages
    UNEXPECTED_MESSAGE("message type that is not valid on this transport (packet or stream)"),
    PEER_REFUSED("peer responded to a stream request with an error"),

    // ---- membership updates
    NAME("member without a name"),
    ADDRESS("member with an unreachable address"),
    VERSIONS("member with an invalid version range, or cluster with incompatible versions"),
    INCARNATION("incarnation far ahead of the clock"),
    NAME_CONFLICT("name of a live member announced at a different address"),
    TABLE_FULL("member table is full"),

    // ---- probes
    PING_FOR_ANOTHER("ping or gossip addressed to a different member"),
    UNASKED_ACK("unsolicited or late ack or nack"),
    TOO_MANY_RELAYS("too many concurrent indirect pings"),

    // ---- local conditions
    BROADCASTS_FULL("broadcast queue is full; the lowest-priority update was dropped"),
    TOO_LONG("message too large for a packet"),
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
