package io.dunlin.vxlan.internal;

import io.dunlin.vxlan.wire.internal.UdpHeader;

/**
 * The overhead that ESP in transport mode (RFC 4303) with AES-GCM (RFC 4106) adds to a VXLAN packet. The ESP header
 * with its IV and a UDP header precede the packet; padding to a multiple of four bytes, the trailer and the integrity
 * check value follow it. This module only reserves the space: encryption is implemented in another module.
 */
public final class EspRoom {
    private static final int HEADER = 16;
    private static final int TRAILER = 2;
    private static final int ALIGNMENT = 4;
    private static final int ICV_LENGTH = 16;

    /** The number of bytes that ESP encryption adds before the VXLAN header. */
    public static final int BEFORE = HEADER + UdpHeader.LENGTH;
    /**
     * The maximum number of bytes that ESP encryption appends to a packet: padding, trailer and integrity check value.
     */
    public static final int MAX_BEHIND = ALIGNMENT - 1 + TRAILER + ICV_LENGTH;

    private EspRoom() {}

    /** Returns the size in bytes of a VXLAN packet after ESP encryption, given its unencrypted size. */
    public static int sealed(int bytes) {
        int plaintext = UdpHeader.LENGTH + bytes + TRAILER;
        return HEADER + plaintext + (-plaintext & ALIGNMENT - 1) + ICV_LENGTH;
    }

    /** Returns the size of the largest VXLAN packet that fits in a datagram of {@code bytes} bytes after encryption. */
    static int maxPlaintextSize(int bytes) {
        int plaintext = bytes - HEADER - ICV_LENGTH & -ALIGNMENT;
        return plaintext - TRAILER - UdpHeader.LENGTH;
    }
}
