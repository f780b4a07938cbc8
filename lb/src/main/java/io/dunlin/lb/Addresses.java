package io.dunlin.lb;

import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpHeader;
import io.dunlin.vxlan.wire.Memory;
import io.dunlin.vxlan.wire.internal.InternetChecksum;
import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;

/**
 * The source and destination addresses of a packet, each stored as the upper and lower 64 bits of an {@link IpAddress}.
 * Mutable, and reused for every packet.
 */
final class Addresses {
    long sourceHigh;
    long sourceLow;
    long destinationHigh;
    long destinationLow;

    /** Reads the addresses from the IP header at offset {@code ip}. */
    void read(Memory memory, int ip) {
        if (IpHeader.version(memory, ip) == 4) {
            sourceHigh = 0;
            sourceLow = IpAddress.IPV4_PREFIX | Integer.toUnsignedLong(Ipv4Header.source(memory, ip));
            destinationHigh = 0;
            destinationLow = IpAddress.IPV4_PREFIX | Integer.toUnsignedLong(Ipv4Header.destination(memory, ip));
        } else {
            sourceHigh = Ipv6Header.sourceHigh(memory, ip);
            sourceLow = Ipv6Header.sourceLow(memory, ip);
            destinationHigh = Ipv6Header.destinationHigh(memory, ip);
            destinationLow = Ipv6Header.destinationLow(memory, ip);
        }
    }

    /**
     * Writes the addresses into the IP header at offset {@code ip}, which must have the same IP version. Also updates
     * the IPv4 header checksum.
     */
    void write(Memory memory, int ip) {
        if (IpHeader.version(memory, ip) == 4) {
            long after = sourceLow << 32 | destinationLow & 0xffff_ffffL;
            int before = OnesComplement.fold(memory.i64(ip + Ipv4Header.SOURCE));
            int at = ip + Ipv4Header.CHECKSUM;
            memory.u16(at, InternetChecksum.update(memory.u16(at), before, OnesComplement.fold(after)));
            memory.i64(ip + Ipv4Header.SOURCE, after);
        } else {
            Ipv6Header.setSource(memory, ip, sourceHigh, sourceLow);
            Ipv6Header.setDestination(memory, ip, destinationHigh, destinationLow);
        }
    }

    boolean isSame(Addresses other) {
        return sourceLow == other.sourceLow
                && destinationLow == other.destinationLow
                && sourceHigh == other.sourceHigh
                && destinationHigh == other.destinationHigh;
    }

    void copy(Addresses other) {
        sourceHigh = other.sourceHigh;
        sourceLow = other.sourceLow;
        destinationHigh = other.destinationHigh;
        destinationLow = other.destinationLow;
    }

    void source(long high, long low) {
        sourceHigh = high;
        sourceLow = low;
    }

    void destination(long high, long low) {
        destinationHigh = high;
        destinationLow = low;
    }

    /** Returns the one's complement sum of the 16-bit words of both addresses, for incremental checksum updates. */
    int sum() {
        return OnesComplement.fold(
                halves(sourceHigh) + halves(sourceLow) + halves(destinationHigh) + halves(destinationLow));
    }

    private static long halves(long word) {
        return (word & 0xffff_ffffL) + (word >>> 32);
    }
}
