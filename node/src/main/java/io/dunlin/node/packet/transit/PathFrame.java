package io.dunlin.node.packet.transit;

import io.dunlin.node.packet.routes.ControlListener;
import io.dunlin.node.packet.routes.PathSnapshot;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * The frames that share the data-path port, and links, with VXLAN and ESP. The first byte identifies them:
 * <pre>
 *   0x08          VXLAN
 *   0x40 to 0x42  a relay header, followed by an ESP packet or a control frame
 *   0x50          a control frame, whose contents the data path does not interpret
 *   0x51          a dial-back datagram: this byte and a 16-byte token
 *   0x80 to 0xff  ESP
 * </pre>
 *
 * <p>None of these frames has the VXLAN header's valid-VNI flag, so Linux drops them. The relay header
 * has 16 bytes, in network byte order:
 * <pre>
 *   0      1                            8                               16
 *   | type |           ticket           |      destination node ID      |
 * </pre>
 *
 * <p>The type is 0x40 plus the number of relays that may still forward the packet. The ticket is a secret of the two
 * ends of one hop, and identifies the sender to the receiver. A relay rewrites both in place.
 */
public final class PathFrame {
    /** The length of a relay header, in bytes. */
    public static final int RELAY_HEADER = 16;

    /** The type of a relay header on the last hop. */
    static final int DELIVER = 0x40;

    /** The type of a relay header on the first hop, which allows two relays. */
    static final int FIRST_HOP = 0x42;

    static final int CONTROL = ControlListener.FRAME_TYPE;
    static final int DIAL_BACK = 0x51;
    static final int DIAL_BACK_LENGTH = 1 + ControlListener.TOKEN_LENGTH;

    private static final int FIRST_ESP = 0x80;
    private static final int TYPE_SHIFT = 56;
    private static final int DESTINATION = 8;

    /** The frame types as a bit set, in which bit 0 stands for {@link #DELIVER}. */
    private static final int TYPES = 0b111 | 1 << CONTROL - DELIVER | 1 << DIAL_BACK - DELIVER;

    private PathFrame() {}

    /** Returns whether a datagram starts with a relay header, or is a control frame or a dial-back datagram. */
    public static boolean is(PacketBatch batch, int index) {
        int bit = type(batch, index) - DELIVER;
        return Integer.compareUnsigned(bit, Integer.SIZE) < 0 && (TYPES >>> bit & 1) != 0;
    }

    /** Returns whether a datagram starts with the type of a relay header. */
    public static boolean isRelayed(PacketBatch batch, int index) {
        return type(batch, index) >= DELIVER && type(batch, index) <= FIRST_HOP;
    }

    /** Returns whether a datagram starts like an ESP packet. */
    public static boolean isEsp(PacketBatch batch, int index) {
        return type(batch, index) >= FIRST_ESP;
    }

    /** Returns the first byte of a datagram, or 0 if it is empty. */
    static int type(PacketBatch batch, int index) {
        return batch.length(index) == 0 ? 0 : batch.memory().u8(batch.start(index));
    }

    /** Returns whether a datagram that starts with a relay header is complete and carries ESP or a control frame. */
    static boolean isWellFormedRelayed(PacketBatch batch, int index) {
        if (batch.length(index) <= RELAY_HEADER) {
            return false;
        }
        return batch.memory().u8(batch.start(index) + RELAY_HEADER) >= FIRST_ESP || carriesControl(batch, index);
    }

    /** Returns whether a control frame follows the relay header of a well-formed datagram. */
    static boolean carriesControl(PacketBatch batch, int index) {
        return batch.memory().u8(batch.start(index) + RELAY_HEADER) == CONTROL;
    }

    /** Returns whether a packet from a link is a control frame, with or without a relay header. */
    static boolean isControl(MemorySegment segment, long offset, int length) {
        int type = length == 0 ? 0 : segment.get(ValueLayout.JAVA_BYTE, offset);
        boolean isRelayed = type >= DELIVER && type <= FIRST_HOP && length > RELAY_HEADER;
        return (isRelayed ? segment.get(ValueLayout.JAVA_BYTE, offset + RELAY_HEADER) : type) == CONTROL;
    }

    static long ticket(Memory memory, int at) {
        return memory.i64(at) & PathSnapshot.TICKET_MASK;
    }

    static long destination(Memory memory, int at) {
        return memory.i64(at + DESTINATION);
    }

    /** Writes the relay header of a packet that originates at this node. */
    public static void writeRelayHeader(Memory memory, int at, long ticket, long destination) {
        rewriteRelayHeader(memory, at, FIRST_HOP, ticket);
        memory.i64(at + DESTINATION, destination);
    }

    static void rewriteRelayHeader(Memory memory, int at, int type, long ticket) {
        memory.i64(at, (long) type << TYPE_SHIFT | ticket & PathSnapshot.TICKET_MASK);
    }

    /** Describes a datagram for a trace, without its ticket. The datagram must satisfy {@link #is}. */
    public static String describe(PacketBatch batch, int index) {
        return switch (type(batch, index)) {
            case CONTROL -> "control frame";
            case DIAL_BACK -> "dial-back";
            default ->
                batch.length(index) < RELAY_HEADER
                        ? "too short for a relay header"
                        : "relay header for node %016x".formatted(destination(batch.memory(), batch.start(index)));
        };
    }
}
