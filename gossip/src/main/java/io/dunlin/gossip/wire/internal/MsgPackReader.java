package io.dunlin.gossip.wire.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads MessagePack with the same rules that Go's decoder uses for structs: any encoding of a number or byte string is
 * accepted, nil yields the zero value, and unknown fields are skipped. Value ranges are checked strictly. A length
 * prefix never causes an allocation until that many bytes have been received.
 */
final class MsgPackReader {
    /** The maximum number of fields in a map. memberlist's largest message has 8, and later versions may add more. */
    static final int MAX_FIELDS = 64;

    private static final byte[] NONE = new byte[0];

    private final byte[] bytes;
    private final int end;
    private int position;

    MsgPackReader(byte[] bytes, int from, int to) {
        this.bytes = bytes;
        this.position = from;
        this.end = to;
    }

    int position() {
        return position;
    }

    int remaining() {
        return end - position;
    }

    /**
     * Reads a map header and returns the number of fields. Each field consists of a {@link #field} name and a value.
     */
    int fields() throws ProtocolException {
        int lead = next();
        int count;
        if (lead >>> 4 == 0x8) {
            count = lead & 0x0f;
        } else if (lead == 0xc0) {
            count = 0;
        } else if (lead == 0xde) {
            count = (int) bigEndian(2);
        } else if (lead == 0xdf) {
            count = (int) Math.min(bigEndian(4), MAX_FIELDS + 1);
        } else {
            throw malformed("expected a map of message fields");
        }
        if (count > MAX_FIELDS) {
            throw malformed("map has more than " + MAX_FIELDS + " fields");
        }
        return count;
    }

    /** Reads a field name. Returns null if it is not one of memberlist's fields. */
    @Nullable
    Field field() throws ProtocolException {
        int length = rawLength();
        Field field = Field.named(bytes, position, position + length);
        position += length;
        return field;
    }

    /** Reads an integer in the range 0 to {@code max}. */
    long unsigned(long max) throws ProtocolException {
        int lead = next();
        long value = switch (lead) {
            case 0xc0 -> 0;
            case 0xcc -> bigEndian(1);
            case 0xcd -> bigEndian(2);
            case 0xce -> bigEndian(4);
            case 0xcf, 0xd3 -> bigEndian(8); // values of 2^63 or more are read as negative, and are rejected below
            case 0xd0 -> (byte) bigEndian(1);
            case 0xd1 -> (short) bigEndian(2);
            case 0xd2 -> (int) bigEndian(4);
            default -> {
                if (lead >= 0x80) {
                    throw malformed("expected a non-negative integer");
                }
                yield lead;
            }
        };
        if (value < 0 || value > max) {
            throw malformed("integer is out of range");
        }
        return value;
    }

    boolean bool() throws ProtocolException {
        return switch (next()) {
            case 0xc3 -> true;
            case 0xc2, 0xc0 -> false;
            default -> throw malformed("expected a boolean");
        };
    }

    /** Reads a UTF-8 string of up to {@code max} bytes. */
    String readString(int max) throws ProtocolException {
        int length = rawLength(max);
        int from = position;
        position += length;
        for (int i = from; i < position; i++) {
            if (bytes[i] < 0) {
                return utf8(from, length);
            }
        }
        return new String(bytes, from, length, UTF_8);
    }

    private String utf8(int from, int length) throws ProtocolException {
        try {
            return UTF_8.newDecoder()
                    .decode(ByteBuffer.wrap(bytes, from, length))
                    .toString();
        } catch (CharacterCodingException e) {
            throw malformed("string is not valid UTF-8");
        }
    }

    /** Reads a byte string of up to {@code max} bytes into a new array. Nil yields an empty array. */
    byte[] raw(int max) throws ProtocolException {
        return readBytes(rawLength(max));
    }

    /** Returns a copy of the next {@code length} bytes without interpreting them. */
    byte[] readBytes(int length) throws ProtocolException {
        if (length > remaining()) {
            throw truncated();
        }
        position += length;
        return length == 0 ? NONE : Arrays.copyOfRange(bytes, position - length, position);
    }

    /**
     * Reads the header of a byte string, checks that the whole string is in the buffer, and returns its length. The
     * string's contents start at {@link #position}.
     */
    int rawLength() throws ProtocolException {
        int lead = next();
        long length;
        if (lead >>> 5 == 0b101) {
            length = lead & 0x1f;
        } else {
            length = switch (lead) {
                case 0xc0 -> 0;
                case 0xc4, 0xd9 -> bigEndian(1);
                case 0xc5, 0xda -> bigEndian(2);
                case 0xc6, 0xdb -> bigEndian(4);
                default -> throw malformed("expected a string");
            };
        }
        if (length > remaining()) {
            throw truncated();
        }
        return (int) length;
    }

    /** Skips {@code length} bytes. The caller must have verified with {@link #rawLength} that they are present. */
    void skipBytes(int length) {
        position += length;
    }

    private int rawLength(int max) throws ProtocolException {
        int length = rawLength();
        if (length > max) {
            throw malformed("string exceeds the field's maximum length");
        }
        return length;
    }

    /** Skips a value of any type. */
    void skip() throws ProtocolException {
        var skipper = new MsgPackSkipper();
        skipper.begin(position, 1, end);
        if (!skipper.skip(bytes, end)) {
            throw truncated();
        }
        position = skipper.position();
    }

    private int next() throws ProtocolException {
        if (position == end) {
            throw truncated();
        }
        return bytes[position++] & 0xff;
    }

    private long bigEndian(int size) throws ProtocolException {
        if (size > remaining()) {
            throw truncated();
        }
        long value = 0;
        for (int i = 0; i < size; i++) {
            value = value << 8 | bytes[position++] & 0xff;
        }
        return value;
    }

    private static ProtocolException malformed(String what) {
        return new ProtocolException(Refused.MALFORMED, what);
    }

    private static ProtocolException truncated() {
        return new ProtocolException(Refused.TRUNCATED, "message is truncated");
    }
}
