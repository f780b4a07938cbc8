package io.dunlin.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.wire.Bytes;
import java.net.InetSocketAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * What a member tells a caller that has not decided whether to join it. It is the user state of the response to a
 * push/pull request without members, which memberlist never sends:
 * <pre>
 *   "DInt" (4) │ flags (1) │ first incarnation (4) │ length (1), name │ count (2), seed names │ count (2), seed addresses
 * </pre>
 *
 * @param firstIncarnation tells this process from an earlier one with the same name
 * @param isJoining whether its first calls to its seeds are under way; bit 0 of the flags
 * @param hasJoined whether it has found a cluster through its seeds; bit 1 of the flags
 * @param seedNames the {@linkplain #digest digests} of the seeds that are host names
 * @param seedAddresses the digests of the current addresses of all seeds
 */
record Introduction(
        String name,
        long firstIncarnation,
        boolean isJoining,
        boolean hasJoined,
        Set<Integer> seedNames,
        Set<Integer> seedAddresses) {
    private static final int MAGIC = 0x4449_6e74;
    private static final int FIXED_LENGTH = 14;
    private static final int MAX_DIGESTS = 0xffff;

    /** Returns the CRC-32 of a host name or an IP address, and its port. */
    static int digest(InetSocketAddress seed) {
        var crc = new CRC32();
        crc.update(
                seed.isUnresolved()
                        ? seed.getHostString().getBytes(UTF_8)
                        : seed.getAddress().getAddress());
        crc.update(seed.getPort() >>> 8);
        crc.update(seed.getPort());
        return (int) crc.getValue();
    }

    Bytes encode() {
        byte[] text = name.getBytes(UTF_8);
        var out = ByteBuffer.allocate(
                FIXED_LENGTH + text.length + Integer.BYTES * (seedNames.size() + seedAddresses.size()));
        out.putInt(MAGIC)
                .put((byte) ((isJoining ? 1 : 0) | (hasJoined ? 2 : 0)))
                .putInt((int) firstIncarnation);
        out.put((byte) text.length).put(text);
        put(out, seedNames);
        put(out, seedAddresses);
        return Bytes.wrap(Arrays.copyOf(out.array(), out.position()));
    }

    private static void put(ByteBuffer out, Set<Integer> digests) {
        out.putShort((short) Math.min(digests.size(), MAX_DIGESTS));
        digests.stream().limit(MAX_DIGESTS).forEach(out::putInt);
    }

    /** Returns null for the state of a memberlist agent. */
    static @Nullable Introduction decode(Bytes userState) {
        var in = ByteBuffer.wrap(userState.array());
        if (in.remaining() < FIXED_LENGTH || in.getInt() != MAGIC) {
            return null;
        }
        try {
            int flags = in.get();
            long incarnation = Integer.toUnsignedLong(in.getInt());
            var text = new byte[in.get() & 0xff];
            in.get(text);
            return new Introduction(
                    new String(text, UTF_8), incarnation, (flags & 1) != 0, (flags & 2) != 0, digests(in), digests(in));
        } catch (BufferUnderflowException _) {
            return null; // Another application's state may begin with the same four bytes.
        }
    }

    private static Set<Integer> digests(ByteBuffer in) {
        var digests = new HashSet<Integer>();
        for (int left = in.getShort() & MAX_DIGESTS; left > 0; left--) {
            digests.add(in.getInt());
        }
        return digests;
    }
}
