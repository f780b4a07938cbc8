package io.dunlin.ipsec.exchange;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Splits a key exchange message into fragments that fit in a gossip packet, and reassembles those of one sender.
 * <pre>
 * version (1) = 2 │ index (1) │ count (1) │ CRC-32C of the whole message (4) │ data
 * </pre>
 *
 * <p>The other key rotation messages start with version 1. The checksum identifies the message, so fragments of
 * different transmissions of one message complete each other. Only one message is reassembled at a time: a fragment of
 * another one discards it. Not thread-safe.
 */
public final class Fragments {
    private static final byte VERSION = 2;
    private static final int HEADER = 7;
    private static final int MAX_COUNT = 8;

    /** The largest fragment, including its header. */
    public static final int MAX_LENGTH = 1050;

    private byte[] @Nullable [] parts = new byte[0][];
    private int checksum;

    /** Returns whether a key rotation message claims to be a fragment. */
    public static boolean isFragment(byte[] message) {
        return message.length > 0 && message[0] == VERSION;
    }

    /** Returns whether a fragment has a valid header and length. */
    public static boolean isValid(byte[] fragment) {
        return isFragment(fragment)
                && fragment.length > HEADER
                && fragment.length <= MAX_LENGTH
                && fragment[1] >= 0
                && fragment[1] < fragment[2]
                && fragment[2] <= MAX_COUNT;
    }

    /** Splits a message into fragments of at most {@code maxLength} bytes, including their headers. */
    public static List<byte[]> split(byte[] message, int maxLength) {
        int size = maxLength - HEADER;
        if (maxLength > MAX_LENGTH || message.length == 0 || message.length > MAX_COUNT * size) {
            throw new IllegalArgumentException("cannot split " + message.length + " bytes into fragments of "
                    + maxLength + ": expected 1 to " + MAX_COUNT + " fragments of at most " + MAX_LENGTH + " bytes");
        }
        int count = Math.ceilDiv(message.length, size);
        int checksum = checksum(message);
        var fragments = new ArrayList<byte[]>();
        for (int index = 0; index < count; index++) {
            int length = Math.min(size, message.length - index * size);
            fragments.add(ByteBuffer.allocate(HEADER + length)
                    .put(VERSION)
                    .put((byte) index)
                    .put((byte) count)
                    .putInt(checksum)
                    .put(message, index * size, length)
                    .array());
        }
        return fragments;
    }

    /**
     * Adds a {@linkplain #isValid valid} fragment. Returns the message if it is complete and has the right checksum,
     * and null otherwise.
     */
    public byte @Nullable [] add(byte[] fragment) {
        var header = ByteBuffer.wrap(fragment, 1, HEADER - 1);
        int index = header.get();
        int count = header.get();
        int claimed = header.getInt();
        if (count != parts.length || claimed != checksum) {
            parts = new byte[count][];
            checksum = claimed;
        }
        parts[index] = Arrays.copyOfRange(fragment, HEADER, fragment.length);
        var joined = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            if (part == null) {
                return null;
            }
            joined.writeBytes(part);
        }
        parts = new byte[0][];
        byte[] message = joined.toByteArray();
        return checksum(message) == checksum ? message : null;
    }

    private static int checksum(byte[] message) {
        var crc = new CRC32C();
        crc.update(message);
        return (int) crc.getValue();
    }
}
