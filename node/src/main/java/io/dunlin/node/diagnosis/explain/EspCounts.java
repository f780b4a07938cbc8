package io.dunlin.node.diagnosis.explain;

/**
 * The lowest 16 bits of a node's counts of encrypted packets. Only a change has a meaning.
 *
 * @param sent the packets that it has sent to one peer
 * @param received the authentic packets that it has received from that peer
 * @param dropped the packets that it has dropped for a missing or wrong key, to or from anybody
 */
public record EspCounts(long sent, long received, long dropped) {
    static final EspCounts NONE = new EspCounts(0, 0, 0);

    public EspCounts {
        sent &= 0xffff;
        received &= 0xffff;
        dropped &= 0xffff;
    }

    EspCounts since(EspCounts before) {
        return new EspCounts(sent - before.sent, received - before.received, dropped - before.dropped);
    }

    /** Returns whether the drops of an interval were the peer's packets. Anybody can cause drops, so they prove little. */
    boolean hasRejected(EspCounts peer) {
        return dropped != 0 && received == 0 && peer.sent != 0;
    }
}
