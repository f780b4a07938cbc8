package io.dunlin.node.state.records;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes the fields of a gossiped record in the format that {@link RecordReader} reads. */
public final class RecordWriter {
    static final int IPV4 = 4;
    static final int IPV6 = 6;
    static final int MAX_STRING_BYTES = 255;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream(32);

    public RecordWriter number(long value, int size) {
        for (int shift = 8 * (size - 1); shift >= 0; shift -= 8) {
            out.write((int) (value >>> shift));
        }
        return this;
    }

    /** Writes a number that is not negative, seven bits to a byte, beginning with the lowest. */
    public RecordWriter varint(long value) {
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            out.write((int) rest | 0x80);
        }
        out.write((int) rest);
        return this;
    }

    public RecordWriter flag(boolean value) {
        return number(value ? 1 : 0, 1);
    }

    public RecordWriter raw(Bytes bytes) {
        out.writeBytes(bytes.array());
        return this;
    }

    public RecordWriter addresses(List<IpAddress> addresses) {
        number(addresses.size(), 1);
        addresses.forEach(this::address);
        return this;
    }

    private RecordWriter address(IpAddress address) {
        return address.isIpv4()
                ? number(IPV4, 1).number(address.low(), Integer.BYTES)
                : number(IPV6, 1).number(address.high(), Long.BYTES).number(address.low(), Long.BYTES);
    }

    /** Writes a one-byte count and then the subnets. */
    public RecordWriter subnets(List<Cidr> subnets) {
        number(subnets.size(), 1);
        for (Cidr subnet : subnets) {
            address(subnet.base()).number(subnet.prefix(), 1);
        }
        return this;
    }

    /** Writes a one-byte length and then the string, truncated at a character boundary to {@value #MAX_STRING_BYTES} bytes. */
    public RecordWriter string(String string) {
        byte[] utf8 = string.getBytes(StandardCharsets.UTF_8);
        int length = Math.min(utf8.length, MAX_STRING_BYTES);
        while (length < utf8.length && isContinuation(utf8[length])) {
            length--;
        }
        number(length, 1);
        out.write(utf8, 0, length);
        return this;
    }

    /** Writes a one-byte count, and then the keys and values, sorted by key. */
    RecordWriter pairs(Map<String, String> pairs) {
        number(pairs.size(), 1);
        new TreeMap<>(pairs).forEach((key, value) -> string(key).string(value));
        return this;
    }

    private static boolean isContinuation(byte utf8) {
        return (utf8 & 0xc0) == 0x80;
    }

    public Bytes bytes() {
        return Bytes.wrap(out.toByteArray());
    }
}
