package io.dunlin.cluster.bytes;

import io.dunlin.ipam.Address;
import io.dunlin.ipam.Subnet;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Encodes values for {@link ByteReader}. Integers are big-endian, strings are length-prefixed UTF-8, and lists are
 * prefixed with their size.
 */
public final class ByteWriter {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    public ByteWriter int64(long int64) {
        return int32((int) (int64 >>> Integer.SIZE)).int32((int) int64);
    }

    public ByteWriter int32(int int64) {
        for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            bytes.write(int64 >>> shift);
        }
        return this;
    }

    /** Writes the lowest eight bits of a number. */
    public ByteWriter octet(int value) {
        bytes.write(value);
        return this;
    }

    public ByteWriter bool(boolean isSet) {
        bytes.write(isSet ? 1 : 0);
        return this;
    }

    /**
     * Writes an enum constant as its ordinal. To keep the encoding stable, add new constants only at the end of the
     * enum.
     */
    @SuppressWarnings("EnumOrdinal") // Tests pin the ordinals of each enum.
    public ByteWriter constant(Enum<?> constant) {
        bytes.write(constant.ordinal());
        return this;
    }

    public ByteWriter byteArray(byte[] byteArray) {
        int32(byteArray.length);
        bytes.writeBytes(byteArray);
        return this;
    }

    /** Writes bytes without a length prefix. */
    public ByteWriter bytes(byte[] more) {
        bytes.writeBytes(more);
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
        bytes.write(subnet.prefix());
        return this;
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
        return bytes.toByteArray();
    }
}
