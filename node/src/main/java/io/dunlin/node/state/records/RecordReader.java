package io.dunlin.node.state.records;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.syntax.EndpointPairs;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the fields of a gossiped record from untrusted bytes. A truncated or invalid field reads as 0 or empty and sets
 * a sticky error flag, so the caller needs to check {@link #isMalformed} only once, at the end. Numbers are big-endian.
 */
public final class RecordReader {
    private final byte[] bytes;
    private int offset;
    private boolean malformed;

    public RecordReader(Bytes bytes) {
        this.bytes = bytes.array();
    }

    /** Reads an unsigned number of up to seven bytes. */
    public long number(int size) {
        if (bytes.length - offset < size) {
            markMalformed();
            return 0;
        }
        long value = 0;
        for (int i = 0; i < size; i++) {
            value = value << 8 | bytes[offset++] & 0xff;
        }
        return value;
    }

    /** Reads a number of up to 56 bits, which has seven in each byte, beginning with the lowest. */
    public long varint() {
        long value = 0;
        for (int shift = 0; shift < 56; shift += 7) {
            long next = number(1);
            value |= (next & 0x7f) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        markMalformed();
        return 0;
    }

    public boolean flag() {
        return number(1) != 0;
    }

    /** Reads a fixed number of bytes. */
    public Bytes raw(int length) {
        if (bytes.length - offset < length) {
            markMalformed();
            return Bytes.wrap(new byte[0]);
        }
        offset += length;
        return Bytes.wrap(Arrays.copyOfRange(bytes, offset - length, offset));
    }

    /** Reads a one-byte count, followed by 1 to {@code max} addresses. */
    public List<IpAddress> addresses(int max) {
        return addresses(1, max);
    }

    /** Reads a one-byte count, followed by {@code min} to {@code max} addresses. */
    public List<IpAddress> addresses(int min, int max) {
        int count = (int) number(1);
        if (count < min || count > max) {
            markMalformed();
            return List.of();
        }
        var addresses = new ArrayList<IpAddress>();
        for (int i = 0; i < count && !malformed; i++) {
            addresses.add(address());
        }
        return List.copyOf(addresses);
    }

    /** Reads a one-byte count, followed by 1 to {@code max} subnets. */
    public List<Cidr> subnets(int max) {
        int count = (int) number(1);
        if (count < 1 || count > max) {
            markMalformed();
            return List.of();
        }
        var subnets = new ArrayList<Cidr>();
        for (int i = 0; i < count && !malformed; i++) {
            IpAddress base = address();
            int prefix = (int) number(1);
            try {
                subnets.add(new Cidr(base, prefix));
            } catch (IllegalArgumentException e) {
                markMalformed();
            }
        }
        return List.copyOf(subnets);
    }

    /**
     * Reads a string with a one-byte length prefix. Invalid UTF-8 is treated as malformed, because it would not survive
     * re-encoding unchanged.
     */
    public String string() {
        int length = (int) number(1);
        if (bytes.length - offset < length) {
            markMalformed();
            return "";
        }
        offset += length;
        var string = new String(bytes, offset - length, length, StandardCharsets.UTF_8);
        byte[] utf8 = string.getBytes(StandardCharsets.UTF_8);
        if (!Arrays.equals(bytes, offset - length, offset, utf8, 0, utf8.length)) {
            markMalformed();
            return "";
        }
        return string;
    }

    /** Reads a one-byte count, followed by keys and values that a local endpoint could have too. */
    Map<String, String> pairs(EndpointPairs syntax) {
        int count = (int) number(1);
        var pairs = new HashMap<String, String>();
        for (int i = 0; i < count && !malformed; i++) {
            if (pairs.put(string(), string()) != null) {
                markMalformed();
            }
        }
        try {
            return syntax.checked(pairs);
        } catch (IllegalArgumentException _) {
            markMalformed();
            return Map.of();
        }
    }

    private IpAddress address() {
        long family = number(1);
        if (family == RecordWriter.IPV4) {
            return IpAddress.ofIpv4((int) number(Integer.BYTES));
        }
        long high = number(4) << 32 | number(4);
        long low = number(4) << 32 | number(4);
        var address = new IpAddress(high, low);
        if (family != RecordWriter.IPV6 || address.isIpv4()) {
            markMalformed();
        }
        return address;
    }

    public void markMalformed() {
        malformed = true;
    }

    public boolean isMalformed() {
        return malformed;
    }

    public boolean isAtEnd() {
        return offset == bytes.length;
    }
}
