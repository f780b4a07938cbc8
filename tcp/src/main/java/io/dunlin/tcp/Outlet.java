package io.dunlin.tcp;

import io.dunlin.vxlan.wire.Memory;

/**
 * The destination of a host's TCP packets. Each packet is written directly into its final buffer, and data is written
 * only while there is space for it. Packets are therefore neither copied nor dropped before they leave the host.
 */
public interface Outlet {
    /**
     * Returns how many segments the outlet currently accepts as one GSO packet. A result of 0 defers data until
     * {@link TcpStack#resume} is called. Packets without data are always accepted.
     */
    int segments();

    /** Returns the memory into which to write the next packet. */
    Memory memory();

    /** Returns the offset of the next packet in {@link #memory}. */
    int start();

    /**
     * Sends the packet that was just written. Its TCP checksum is partial, covering only the pseudo-header.
     *
     * @param bytes the length of the packet
     * @param transport the offset of the TCP header in the memory
     * @param segment the payload size of each segment but the last, or 0 if the packet is a single segment
     */
    void send(int bytes, int transport, int segment);
}
