package io.dunlin.lb.dns.upstream.internal;

import io.dunlin.lb.dns.internal.DnsHeader;
import io.dunlin.lb.dns.internal.RecordType;
import io.dunlin.lb.dns.internal.Records;
import io.dunlin.vxlan.wire.Memory;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The DNS cache key, which consists of the parts of a query that determine its response. These are the case-insensitive
 * name (RFC 4343), the type, the class and four flags: the header flags RD, AD (RFC 6840 section 5.7) and CD (RFC
 * 4035), and the EDNS flag DO (RFC 3225).
 */
final class CacheKey {
    private static final int AUTHENTIC_DATA = 0x0020;
    private static final int FLAGS = DnsHeader.RECURSION_DESIRED | AUTHENTIC_DATA | DnsHeader.CHECKING_DISABLED;
    /**
     * The bit that stores the EDNS DO flag in the cache key. The QR flag's position is reused for this, because QR is
     * never set in a query.
     */
    private static final int DNSSEC_OK = DnsHeader.RESPONSE;

    private final byte[] bytes;
    private final int hash;

    private CacheKey(byte[] bytes) {
        this.bytes = bytes;
        this.hash = Arrays.hashCode(bytes);
    }

    /** Returns the cache key for a query, or null if the response would be client-specific or otherwise uncacheable. */
    static @Nullable CacheKey of(byte[] query) {
        int end = new Records(query).end();
        if (end <= DnsHeader.LENGTH || end > query.length) {
            return null;
        }
        Memory memory = Memory.of(query);
        int type = memory.u16(end - 4);
        int flags = DnsHeader.flags(memory, 0);
        if ((flags & (DnsHeader.RESPONSE | DnsHeader.OPCODE)) != 0
                || RecordType.isMeta(type)
                || Edns.hasClientSubnet(query)) {
            return null;
        }
        byte[] bytes = Arrays.copyOfRange(query, DnsHeader.LENGTH, end + 2);
        int name = bytes.length - 6;
        // Convert the name to lowercase. Label length bytes are unaffected, because their values are lower than any
        // ASCII letter.
        for (int i = 0; i < name; i++) {
            bytes[i] = bytes[i] >= 'A' && bytes[i] <= 'Z' ? (byte) (bytes[i] | 0x20) : bytes[i];
        }
        Memory.of(bytes).u16(bytes.length - 2, flags & FLAGS | (Edns.isDnssecOk(query) ? DNSSEC_OK : 0));
        return new CacheKey(bytes);
    }

    int length() {
        return bytes.length;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CacheKey key && Arrays.equals(bytes, key.bytes);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
