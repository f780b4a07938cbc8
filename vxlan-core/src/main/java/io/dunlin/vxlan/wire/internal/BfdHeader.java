package io.dunlin.vxlan.wire.internal;

import io.dunlin.vxlan.wire.Memory;

/**
 * Control packet of Bidirectional Forwarding Detection (RFC 5880 section 4.1), as used by Seamless BFD (RFC 7880). The initiator sets the demand bit
 * and the reflector's discriminator. The reflector clears the bit and swaps the discriminators.
 *
 * <pre>{@code
 *  0                   1                   2                   3
 *  0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |Vers |  Diag   |Sta|P|F|C|A|D|M|  Detect Mult  |    Length     |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                       My Discriminator                        |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                      Your Discriminator                       |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                    Desired Min TX Interval                    |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                   Required Min RX Interval                    |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * |                 Required Min Echo RX Interval                 |
 * +-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+-+
 * }</pre>
 *
 * <p>The constants that are named after fields are byte offsets from the start of the header, and {@code at} is the
 * offset of that start in the memory.
 */
public final class BfdHeader {
    /**
     * The well-known UDP port of Seamless BFD: the destination port of requests and the source port of replies (RFC
     * 7881).
     */
    public static final int SEAMLESS_PORT = 7784;

    /** The offset of the byte that holds the version and the diagnostic code. */
    public static final int VERSION_DIAGNOSTIC = 0;

    /** The offset of the byte that holds the session state and the flags. */
    public static final int STATE_FLAGS = 1;

    public static final int DETECT_MULTIPLIER = 2;
    public static final int PACKET_LENGTH = 3;
    public static final int MY_DISCRIMINATOR = 4;
    public static final int YOUR_DISCRIMINATOR = 8;
    public static final int DESIRED_MIN_TX = 12;
    public static final int REQUIRED_MIN_RX = 16;
    public static final int REQUIRED_MIN_ECHO_RX = 20;
    /** The packet length without an authentication section, in bytes. */
    public static final int LENGTH = 24;

    private static final int VERSION = 1;
    private static final int DOWN = 1 << 6;
    private static final int UP = 3 << 6;
    private static final int POLL = 0x20;
    private static final int FINAL = 0x10;
    private static final int AUTHENTICATED = 0x04;
    private static final int DEMAND = 0x02;
    private static final int MULTIPOINT = 0x01;

    private BfdHeader() {}

    /** Returns whether the packet is valid (RFC 5880 section 6.8.6). Trailing padding is allowed (RFC 9764). */
    public static boolean isRight(Memory memory, int at) {
        return memory.u8(at + VERSION_DIAGNOSTIC) >>> 5 == VERSION
                && memory.u8(at + PACKET_LENGTH) == LENGTH
                && memory.u8(at + DETECT_MULTIPLIER) != 0
                && (memory.u8(at + STATE_FLAGS) & (AUTHENTICATED | MULTIPOINT)) == 0
                && myDiscriminator(memory, at) != 0;
    }

    /** Returns whether the packet is a request rather than a reply. */
    public static boolean isQuestion(Memory memory, int at) {
        return (memory.u8(at + STATE_FLAGS) & DEMAND) != 0;
    }

    public static int myDiscriminator(Memory memory, int at) {
        return memory.i32(at + MY_DISCRIMINATOR);
    }

    public static int yourDiscriminator(Memory memory, int at) {
        return memory.i32(at + YOUR_DISCRIMINATOR);
    }

    /**
     * Writes a request (RFC 7880 section 7.3.2).
     *
     * @param intervalMicros the minimum interval until the next request, in microseconds
     */
    public static void writeQuestion(Memory memory, int at, int mine, int yours, int intervalMicros) {
        memory.i32(at, VERSION << 29 | DOWN << 16 | DEMAND << 16 | 1 << 8 | LENGTH);
        memory.i32(at + MY_DISCRIMINATOR, mine);
        memory.i32(at + YOUR_DISCRIMINATOR, yours);
        memory.i32(at + DESIRED_MIN_TX, intervalMicros);
        memory.i64(at + REQUIRED_MIN_RX, 0);
    }

    /**
     * Rewrites a request into its reply, in place (RFC 7880 section 7.2.2).
     *
     * @param intervalMicros the minimum interval between requests that this side supports, in microseconds
     */
    public static void answer(Memory memory, int at, int intervalMicros) {
        boolean isPoll = (memory.u8(at + STATE_FLAGS) & POLL) != 0;
        int mine = yourDiscriminator(memory, at);
        memory.u8(at + VERSION_DIAGNOSTIC, VERSION << 5);
        memory.u8(at + STATE_FLAGS, UP | (isPoll ? FINAL : 0));
        memory.i32(at + YOUR_DISCRIMINATOR, myDiscriminator(memory, at));
        memory.i32(at + MY_DISCRIMINATOR, mine);
        memory.i32(at + REQUIRED_MIN_RX, intervalMicros);
        memory.i32(at + REQUIRED_MIN_ECHO_RX, 0);
    }
}
