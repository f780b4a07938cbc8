package io.dunlin.node.packet.routes;

import java.lang.foreign.MemorySegment;

/** The sending side of a link, as the data path uses it. Thread-safe; no method blocks or allocates. */
public interface PacketLink {
    /** Copies a packet into the link's queue. Returns false if the queue is full or the link is closed. */
    boolean offerPacket(MemorySegment segment, long offset, int length);

    /** Starts sending the queued packets. */
    void flushPackets();
}
