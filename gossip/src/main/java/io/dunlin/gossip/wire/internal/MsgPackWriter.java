package io.dunlin.gossip.wire.internal;

import java.util.Arrays;

/**
 * Writes MessagePack exactly as memberlist's encoder does. Strings and byte arrays use the legacy raw family, never
 * str8 or bin. Integers use the shortest unsigned or signed form, according to their Go type. Fields are written in
 * name order.
 */
final class MsgPackWriter {
    private byte[] bytes;
    private int length;

    MsgPackWriter(int expectedLength) {
        bytes = new byte[expectedLength];
    }

    byte[] toBytes() {
        return length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
    }

    int length() {
        return length;
    }

    /** Writes a single unencoded byte, such as a message type. */
    MsgPackWriter type(int type) {
        ensureCapacity(1);
        bytes[length++] = (byte) type;
        return this;
    }

    /** Writes bytes without MessagePack encoding. */
    MsgPackWriter append(byte[] data) {
        return append(data, data.length);
    }

    MsgPackWriter append(byte[] data, int count) {
        ensureCapacity(count);
        System.arraycopy(data, 0, bytes, length, count);
        length += count;
        return this;
    }

    /** Writes the header of a map with up to 15 fields. */
    MsgPackWriter map(int fields) {
        return type(0x80 | fields);
    }

    MsgPackWriter field(Field field) {
        return append(field.encoded());
    }

    /** Writes an unsigned integer of up to 32 bits, in the same format as Go's MessagePack encoder. */
    MsgPackWriter unsigned(long value) {
        if (value < 0x80) {
            return type((int) value);
        }
        if (value <= 0xff) {
            return number(0xcc, value, 1);
        }
        if (value <= 0xffff) {
            return number(0xcd, value, 2);
        }
        return value <= 0xffff_ffffL ? number(0xce, value, 4) : number(0xcf, value, 8);
    }

    /** Writes a non-negative integer in the format that Go's MessagePack encoder uses for signed types. */
    MsgPackWriter signed(int value) {
        if (value < 0x80) {
            return type(value);
        }
        return value <= Short.MAX_VALUE ? number(0xd1, value, 2) : number(0xd2, value, 4);
    }

    MsgPackWriter bool(boolean value) {
        return type(value ? 0xc3 : 0xc2);
    }

    MsgPackWriter nil() {
        return type(0xc0);
    }

    MsgPackWriter raw(byte[] data) {
        return raw(data, data.length);
    }

    MsgPackWriter raw(byte[] data, int count) {
        if (count < 32) {
            type(0xa0 | count);
        } else if (count <= 0xffff) {
            number(0xda, count, 2);
        } else {
            number(0xdb, count, 4);
        }
        return append(data, count);
    }

    private MsgPackWriter number(int lead, long value, int size) {
        ensureCapacity(1 + size);
        bytes[length++] = (byte) lead;
        for (int shift = 8 * size - 8; shift >= 0; shift -= 8) {
            bytes[length++] = (byte) (value >>> shift);
        }
        return this;
    }

    private void ensureCapacity(int count) {
        if (count > bytes.length - length) {
            bytes = Arrays.copyOf(bytes, Math.max(length + count, 2 * bytes.length));
        }
    }
}
