package io.dunlin.tcp;

import io.dunlin.vxlan.wire.Memory;

/**
 * The output device to which a TCP stack writes its packets. Each packet is written directly into its final buffer, and
 * data is sent only while the device has space for it. Outgoing packets are therefore neither copied nor dropped
 * locally.
 */
public interface Outlet {
    /**
     * Returns the maximum number of segments that the output device currently accepts in one GSO packet. If the result
     * is 0, the stack defers sending data until {@link TcpStack#resume} is called. Packets without payload are always
     * accepted. A few single segments may also precede a RST, and the device may drop those.
     */
    int segments();

    /** Returns the memory into which to write the next packet. */
    Memory memory();

    /** Returns the offset of the next packet in {@link #memory}. */
    int start();

    /**
     * Sends the packet that was just written. Its TCP checksum is partial, covering only the pseudo-header.
     *
     * @param bytes the packet length
     * @param transport the offset of the TCP header in {@link #memory}
     * @param segment the GSO segment size, which is the payload size of every segment except the last; 0 if the packet
     *     is a single segment
     */
    void send(int bytes, int transport, int segment);
}
