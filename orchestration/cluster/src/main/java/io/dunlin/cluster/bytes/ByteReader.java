package io.dunlin.cluster.bytes;

import io.dunlin.ipam.Address;
import io.dunlin.ipam.Subnet;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A strict decoder for the output of {@link ByteWriter}. Every method throws {@link MalformedBytesException} if the
 * input is not a valid encoding.
 */
public final class ByteReader {
    private final ByteBuffer bytes;

    public ByteReader(byte[] bytes) {
        this.bytes = ByteBuffer.wrap(bytes);
    }

    private void require(int more) {
        if (more < 0 || bytes.remaining() < more) {
            throw new MalformedBytesException("truncated input: expected " + Integer.toUnsignedString(more)
                    + " bytes at offset " + bytes.position() + ", but the input length is " + bytes.limit());
        }
    }

    public long int64() {
        require(Long.BYTES);
        return bytes.getLong();
    }

    public int int32() {
        require(Integer.BYTES);
        return bytes.getInt();
    }

    /** Reads one byte as a number from 0 to 255. */
    public int octet() {
        require(1);
        return Byte.toUnsignedInt(bytes.get());
    }

    public boolean bool() {
        int value = octet();
        if (value > 1) {
            throw new MalformedBytesException("invalid boolean value " + value);
        }
        return value == 1;
    }

    public <E extends Enum<E>> E constant(Class<E> type) {
        int ordinal = octet();
        E[] constants = type.getEnumConstants();
        if (ordinal >= constants.length) {
            throw new MalformedBytesException("unknown " + type.getSimpleName() + " ordinal " + ordinal);
        }
        return constants[ordinal];
    }

    public byte[] byteArray() {
        int length = int32();
        require(length);
        byte[] byteArray = new byte[length];
        bytes.get(byteArray);
        return byteArray;
    }

    public String string() {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(byteArray()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new MalformedBytesException("a string is not valid UTF-8");
        }
    }

    public Address address() {
        return valid(() -> new Address(int64(), int64()));
    }

    public Subnet subnet() {
        Address base = address();
        int prefix = octet();
        return valid(() -> new Subnet(base, prefix));
    }

    /**
     * Calls a factory for a decoded value, and rethrows any {@link IllegalArgumentException} as a
     * {@link MalformedBytesException}.
     */
    public static <T> T valid(Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw new MalformedBytesException(String.valueOf(e.getMessage()));
        }
    }

    public <T> List<T> list(Function<ByteReader, T> read) {
        int count = int32();
        // Each element takes at least one byte, so the element count cannot exceed the number of remaining bytes.
        require(count);
        var list = new ArrayList<T>();
        for (int i = 0; i < count; i++) {
            list.add(read.apply(this));
        }
        return List.copyOf(list);
    }

    public SortedMap<String, String> stringMap() {
        var stringMap = new TreeMap<String, String>();
        list(in -> Map.entry(in.string(), in.string())).forEach(entry -> {
            if (!stringMap.isEmpty() && stringMap.lastKey().compareTo(entry.getKey()) >= 0) {
                throw new MalformedBytesException("\"" + entry.getKey() + "\" is out of order");
            }
            stringMap.put(entry.getKey(), entry.getValue());
        });
        return Collections.unmodifiableSortedMap(stringMap);
    }

    public boolean isAtEnd() {
        return !bytes.hasRemaining();
    }

    public void requireEnd() {
        if (bytes.hasRemaining()) {
            throw new MalformedBytesException(bytes.remaining() + " unexpected trailing bytes");
        }
    }
}
