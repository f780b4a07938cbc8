package io.dunlin.cluster.bytes;

import io.dunlin.ipam.Address;
import io.dunlin.ipam.Subnet;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Encodes values for {@link ByteReader}. Integers are big-endian, strings are length-prefixed UTF-8, and lists are
 * prefixed with their size.
 */
public final class ByteWriter {
    private byte[] bytes = new byte[64];
    private int length;

    private void reserve(int more) {
        if (more > bytes.length - length) {
            bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(length, more), 2 * bytes.length));
        }
    }

    public ByteWriter int64(long int64) {
        return int32((int) (int64 >>> Integer.SIZE)).int32((int) int64);
    }

    public ByteWriter int32(int int64) {
        for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            octet(int64 >>> shift);
        }
        return this;
    }

    /** Writes the lowest eight bits of a number. */
    public ByteWriter octet(int value) {
        reserve(1);
        bytes[length++] = (byte) value;
        return this;
    }

    public ByteWriter bool(boolean isSet) {
        return octet(isSet ? 1 : 0);
    }

    /**
     * Writes an enum constant as its ordinal. To keep the encoding stable, add new constants only at the end of the
     * enum.
     */
    @SuppressWarnings("EnumOrdinal") // Tests pin the ordinals of each enum.
    public ByteWriter constant(Enum<?> constant) {
        return octet(constant.ordinal());
    }

    public ByteWriter byteArray(byte[] byteArray) {
        int32(byteArray.length);
        return bytes(byteArray);
    }

    /** Writes bytes without a length prefix. */
    public ByteWriter bytes(byte[] more) {
        reserve(more.length);
        System.arraycopy(more, 0, bytes, length, more.length);
        length += more.length;
        return this;
    }

    public ByteWriter string(String string) {
        return byteArray(string.getBytes(StandardCharsets.UTF_8));
    }

    public ByteWriter address(Address address) {
        return int64(address.high()).int64(address.low());
    }

    public ByteWriter subnet(Subnet subnet) {
        address(subnet.base());
        return octet(subnet.prefix());
    }

    public <T> ByteWriter list(Collection<T> list, BiConsumer<ByteWriter, T> write) {
        int32(list.size());
        list.forEach(each -> write.accept(this, each));
        return this;
    }

    /** Writes a map in iteration order. The map must be sorted by key, so that equal states have equal encodings. */
    public ByteWriter stringMap(Map<String, String> stringMap) {
        return list(
                stringMap.entrySet(), (out, each) -> out.string(each.getKey()).string(each.getValue()));
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, length);
    }
}
