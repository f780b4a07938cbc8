package io.dunlin.lb.dns.internal;

import io.dunlin.vxlan.wire.Memory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A domain name in wire format (RFC 1035 section 3.1): length-prefixed labels, terminated by an empty label. Letters
 * are stored in lower case, because names are case-insensitive (RFC 4343). Reusable, allocation-free and not
 * thread-safe.
 *
 * <p>The name in a question is never compressed, because no earlier name exists to point to.
 */
public final class DnsName {
    /** The maximum length of a name in bytes, including the length bytes (RFC 1035 section 2.3.4). */
    static final int MAX_LENGTH = 255;

    /** The maximum length of a label, in bytes. */
    static final int MAX_LABEL = 63;

    /** The bits of a length byte that mark a compression pointer (RFC 1035 section 4.1.4). */
    private static final int POINTER = 0xc0;

    private static final int NO_NAME = -1;

    private final byte[] bytes = new byte[MAX_LENGTH];
    private int length;
    private int hash;

    /**
     * Reads the uncompressed name at offset {@code at}.
     *
     * @param end the end offset of the message
     * @return the end offset of the name, or a negative value if it is malformed
     */
    public int read(Memory memory, int at, int end) {
        int from = at;
        int read = 0;
        int sum = 0;
        while (from < end) {
            int label = memory.u8(from);
            if (label > MAX_LABEL || label != 0 && read + label >= MAX_LENGTH - 1 || from + label >= end) {
                return NO_NAME;
            }
            bytes[read++] = (byte) label;
            sum = 31 * sum + label;
            from++;
            if (label == 0) {
                length = read;
                hash = sum;
                return from;
            }
            for (int labelEnd = from + label; from < labelEnd; from++) {
                int letter = lowerCase(memory.u8(from));
                bytes[read++] = (byte) letter;
                sum = 31 * sum + (byte) letter;
            }
        }
        return NO_NAME;
    }

    /**
     * Returns the end offset of the possibly compressed name at {@code at}, or a negative value if it is malformed or
     * extends past {@code end}.
     */
    public static int skip(Memory memory, int at, int end) {
        int from = at;
        while (from < end && from - at < MAX_LENGTH) {
            int label = memory.u8(from);
            if (label == 0) {
                return from + 1;
            }
            if ((label & POINTER) == POINTER) {
                return from + 2 <= end ? from + 2 : NO_NAME;
            }
            if (label > MAX_LABEL) {
                return NO_NAME;
            }
            from += 1 + label;
        }
        return NO_NAME;
    }

    /** Returns the same value as {@link #hash(byte[])} for the bytes of this name. */
    public int hash() {
        return hash;
    }

    /** Returns the length of the name in bytes, including the terminating zero. */
    public int length() {
        return length;
    }

    /** Returns the internal buffer, of which the first {@link #length} bytes are valid. */
    public byte[] bytes() {
        return bytes;
    }

    public boolean isEqual(byte[] other) {
        return Arrays.equals(bytes, 0, length, other, 0, other.length);
    }

    public boolean isEqual(DnsName other) {
        return Arrays.equals(bytes, 0, length, other.bytes, 0, other.length);
    }

    /**
     * Encodes a dotted name in wire format.
     *
     * @return an empty array if the name has an empty or overlong label, is too long, or is not ASCII
     */
    public static byte[] encode(String text) {
        byte[] ascii = text.getBytes(StandardCharsets.US_ASCII);
        byte[] name = new byte[ascii.length + 2];
        int lengthAt = 0;
        for (int i = 0; i <= ascii.length; i++) {
            if (i == ascii.length || ascii[i] == '.') {
                int label = i - lengthAt;
                if (label == 0 || label > MAX_LABEL) {
                    return new byte[0];
                }
                name[lengthAt] = (byte) label;
                lengthAt = i + 1;
            } else {
                name[i + 1] = ascii[i];
            }
        }
        boolean isAscii = text.chars().allMatch(letter -> letter < 0x80);
        return name.length <= MAX_LENGTH && isAscii ? name : new byte[0];
    }

    /**
     * Returns a lower-case copy of a name in wire format. Label length bytes are unaffected, because they are at most
     * 63, below any ASCII letter.
     */
    public static byte[] toLowerCase(byte[] name) {
        byte[] lower = name.clone();
        for (int i = 0; i < lower.length; i++) {
            lower[i] = (byte) lowerCase(lower[i]);
        }
        return lower;
    }

    public static int hash(byte[] name) {
        int sum = 0;
        for (byte letter : name) {
            sum = 31 * sum + letter;
        }
        return sum;
    }

    private static int lowerCase(int letter) {
        return letter >= 'A' && letter <= 'Z' ? letter | 0x20 : letter;
    }
}
