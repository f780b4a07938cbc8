package io.dunlin.gossip.table;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.util.Arrays;

/** Decodes untrusted input in the format written by {@link WireWriter}. */
final class WireReader {
    private final byte[] data;
    private final CharsetDecoder utf8 = UTF_8.newDecoder(); // rejects malformed UTF-8
    private int position;

    WireReader(byte[] data, int position) {
        this.data = data;
        this.position = position;
    }

    int remaining() {
        return data.length - position;
    }

    int u8() throws ProtocolException {
        require(1);
        return data[position++] & 0xff;
    }

    /** Reads a variable-length integer in the range 0 to 2^63 − 1. */
    long varint() throws ProtocolException {
        long value = 0;
        for (int shift = 0; shift < 63; shift += 7) {
            int next = u8();
            value |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new ProtocolException("integer exceeds 63 bits");
    }

    long u64() throws ProtocolException {
        require(8);
        long value = 0;
        for (int i = 0; i < 8; i++) {
            value = value << 8 | data[position++] & 0xff;
        }
        return value;
    }

    /**
     * Reads an element count, and checks that the remaining input can hold that many elements of at least
     * {@code minSize} bytes each.
     */
    int count(int minSize) throws ProtocolException {
        long count = varint();
        if (count > remaining() / minSize) {
            throw new ProtocolException(count + " elements cannot fit in " + remaining() + " bytes");
        }
        return (int) count;
    }

    String string(int minLength, int maxLength) throws ProtocolException {
        int length = length(maxLength);
        if (length < minLength) {
            throw new ProtocolException("string of " + length + " bytes is too short: the minimum is " + minLength);
        }
        try {
            String text = utf8.decode(ByteBuffer.wrap(data, position, length)).toString();
            position += length;
            return text;
        } catch (CharacterCodingException e) {
            throw new ProtocolException("string is not valid UTF-8");
        }
    }

    Bytes bytes(int maxLength) throws ProtocolException {
        int length = length(maxLength);
        position += length;
        return Bytes.wrap(Arrays.copyOfRange(data, position - length, position));
    }

    private int length(int maxLength) throws ProtocolException {
        long length = varint();
        if (length > maxLength) {
            throw new ProtocolException("field of " + length + " bytes is too long: the maximum is " + maxLength);
        }
        require((int) length);
        return (int) length;
    }

    private void require(int bytes) throws ProtocolException {
        if (remaining() < bytes) {
            throw new ProtocolException("message is truncated in the middle of a field");
        }
    }
}
