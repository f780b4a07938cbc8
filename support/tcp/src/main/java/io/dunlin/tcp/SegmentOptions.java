package io.dunlin.tcp;

import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.TcpHeader;

/**
 * The parsed options of an incoming segment: MSS (RFC 9293 section 3.7.1), window scale and timestamps (RFC 7323), and
 * SACK (RFC 2018). Mutable, and reused for every segment.
 */
final class SegmentOptions {
    // The MSS of a peer that sends no such option (RFC 9293 section 3.7.1).
    private static final int DEFAULT_MSS = 536;
    private static final int DEFAULT_IPV6_MSS = 1220;

    static final int WINDOW_SCALE = 3;
    static final int SACK_PERMITTED = 4;
    static final int SACK = 5;
    static final int TIMESTAMPS = 8;

    /** The number of SACK blocks that fit into a header without other options. */
    private static final int MAX_SACK_BLOCKS = 4;

    /** The maximum window scale. Larger values are clamped to it (RFC 7323 section 2.3). */
    private static final int MAX_WINDOW_SHIFT = 14;

    private static final int BLOCK_BYTES = 8;

    /** The MSS, or 0 if the option is absent. */
    int maximumSegment;

    /** The window scale, or -1 if the option is absent. */
    int windowShift;

    boolean isSackPermitted;
    boolean hasTimestamps;
    int timestamp;
    int echo;
    int blocks;
    final int[] left = new int[MAX_SACK_BLOCKS];
    final int[] right = new int[MAX_SACK_BLOCKS];

    /**
     * Parses the options, and stops at the first malformed one.
     *
     * @param at the offset of the TCP header
     * @param headerLength the header length including options, already checked against the packet's length
     */
    void read(Memory packet, int at, int headerLength) {
        maximumSegment = 0;
        windowShift = -1;
        isSackPermitted = false;
        hasTimestamps = false;
        blocks = 0;
        int end = at + headerLength;
        int option = at + TcpHeader.LENGTH;
        while (option < end) {
            int kind = packet.u8(option);
            if (kind == TcpHeader.OPTION_END) {
                return;
            }
            if (kind == TcpHeader.OPTION_NOP) {
                option++;
                continue;
            }
            int length = option + 1 < end ? packet.u8(option + 1) : 0;
            if (length < 2 || option + length > end) {
                return;
            }
            read(packet, option, kind, length);
            option += length;
        }
    }

    private void read(Memory packet, int option, int kind, int length) {
        switch (kind) {
            case TcpHeader.OPTION_MSS -> maximumSegment = length == 4 ? packet.u16(option + 2) : 0;
            case WINDOW_SCALE -> windowShift = length == 3 ? Math.min(packet.u8(option + 2), MAX_WINDOW_SHIFT) : -1;
            case SACK_PERMITTED -> isSackPermitted = true;
            case SACK -> {
                for (int i = option + 2;
                        i + BLOCK_BYTES <= option + length && blocks < MAX_SACK_BLOCKS;
                        i += BLOCK_BYTES) {
                    left[blocks] = packet.i32(i);
                    right[blocks] = packet.i32(i + 4);
                    blocks++;
                }
            }
            case TIMESTAMPS -> {
                hasTimestamps = length == 10;
                if (hasTimestamps) {
                    timestamp = packet.i32(option + 2);
                    echo = packet.i32(option + 6);
                }
            }
            default -> {
                // Unknown options are ignored (RFC 9293 section 3.2).
            }
        }
    }

    int maximumSegmentOrDefault(boolean isIpv4) {
        int fallback = isIpv4 ? DEFAULT_MSS : DEFAULT_IPV6_MSS;
        return maximumSegment == 0 ? fallback : maximumSegment;
    }

    /** Returns whether the segment echoes a timestamp. Some middleboxes set the echo to 0. */
    boolean hasEcho() {
        return hasTimestamps && echo != 0;
    }

    /**
     * Returns whether the first SACK block reports data that arrived twice, because it lies before the acknowledgment
     * number or inside the second block (RFC 2883 section 4).
     */
    boolean reportsDuplicate(int acknowledgment) {
        return blocks > 0 && Sequence.isBefore(left[0], acknowledgment)
                || blocks > 1 && !Sequence.isBefore(left[0], left[1]) && !Sequence.isAfter(right[0], right[1]);
    }
}
