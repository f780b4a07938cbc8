package io.dunlin.node.packet.bulk;

import io.dunlin.vxlan.wire.Memory;
import org.jspecify.annotations.Nullable;

/**
 * Asks a peer to open a bulk link. It is the payload of an ESP dummy packet (RFC 4303 section 2.6), so it is secret and
 * authentic, and Linux discards it.
 * <pre>
 * "BLK1" (4) │ port (2) │ hello (8) │ welcome (8) │ ignored bytes
 * </pre>
 *
 * @param port the TCP port on which the inviting node listens
 * @param hello the random number with which the invited node identifies itself there
 * @param welcome the random number with which the inviting node responds
 */
public record Invitation(int port, long hello, long welcome) {
    /** The next header of a dummy packet. */
    public static final int NEXT_HEADER = 59;

    public static final int LENGTH = 22;

    private static final int MAGIC = 0x424c_4b31;
    private static final int PORT = 4;
    private static final int HELLO = 6;
    private static final int WELCOME = 14;

    /** Decodes the payload of a dummy packet, or returns null if it is not an invitation. */
    public static @Nullable Invitation read(Memory memory, int at, int length) {
        return length < LENGTH || memory.i32(at) != MAGIC
                ? null
                : new Invitation(memory.u16(at + PORT), memory.i64(at + HELLO), memory.i64(at + WELCOME));
    }

    public void write(Memory memory, int at) {
        memory.i32(at, MAGIC);
        memory.u16(at + PORT, port);
        memory.i64(at + HELLO, hello);
        memory.i64(at + WELCOME, welcome);
    }

    /** Omits the secret numbers. */
    @Override
    public String toString() {
        return "invitation to port " + port;
    }
}
