package io.dunlin.tcp;

import io.dunlin.vxlan.wire.Memory;

/** Receives the outgoing IP packets from a user-space network stack. */
@FunctionalInterface
public interface PacketSink {
    /**
     * Accepts one outgoing packet.
     *
     * @param packet the buffer that holds the packet at offset 0; it is reused after the call returns
     * @param bytes the length of the packet
     */
    void send(Memory packet, int bytes);
}
