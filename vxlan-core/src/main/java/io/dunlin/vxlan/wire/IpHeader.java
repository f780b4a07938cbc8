package io.dunlin.vxlan.wire;

import io.dunlin.vxlan.wire.internal.Ipv4Header;
import io.dunlin.vxlan.wire.internal.Ipv6Header;

/**
 * Version-independent accessors for IPv4 and IPv6 headers.
 *
 * <p>Returning an {@link IpAddress} allocates unless escape analysis removes the object. Per-packet code should
 * therefore read an address as two longs, with IPv4 in the mapped form that {@link IpAddress} uses.
 */
public final class IpHeader {
    private IpHeader() {}

    /** Returns the version field, which is 4 or 6 in a valid header. */
    public static int version(Memory memory, int at) {
        return memory.u8(at) >>> 4;
    }

    /** Returns the base header length in bytes, excluding options, for the IP version of the given address. */
    public static int length(IpAddress address) {
        return address.isIpv4() ? Ipv4Header.LENGTH : Ipv6Header.LENGTH;
    }

    public static IpAddress source(Memory memory, int at) {
        return version(memory, at) == 4
                ? IpAddress.ofIpv4(Ipv4Header.source(memory, at))
                : new IpAddress(Ipv6Header.sourceHigh(memory, at), Ipv6Header.sourceLow(memory, at));
    }

    public static IpAddress destination(Memory memory, int at) {
        return version(memory, at) == 4
                ? IpAddress.ofIpv4(Ipv4Header.destination(memory, at))
                : new IpAddress(Ipv6Header.destinationHigh(memory, at), Ipv6Header.destinationLow(memory, at));
    }

    /** Returns the high 64 bits of {@link #source}. */
    public static long sourceHigh(Memory memory, int at) {
        return version(memory, at) == 4 ? 0 : Ipv6Header.sourceHigh(memory, at);
    }

    /** Returns the low 64 bits of {@link #source}. */
    public static long sourceLow(Memory memory, int at) {
        return version(memory, at) == 4
                ? IpAddress.IPV4_PREFIX | Integer.toUnsignedLong(Ipv4Header.source(memory, at))
                : Ipv6Header.sourceLow(memory, at);
    }

    /** Returns the high 64 bits of {@link #destination}. */
    public static long destinationHigh(Memory memory, int at) {
        return version(memory, at) == 4 ? 0 : Ipv6Header.destinationHigh(memory, at);
    }

    /** Returns the low 64 bits of {@link #destination}. */
    public static long destinationLow(Memory memory, int at) {
        return version(memory, at) == 4
                ? IpAddress.IPV4_PREFIX | Integer.toUnsignedLong(Ipv4Header.destination(memory, at))
                : Ipv6Header.destinationLow(memory, at);
    }

    /**
     * Writes a header without options.
     *
     * @param payload the payload length, in bytes
     * @param hopLimit the IPv6 hop limit or IPv4 time to live
     * @param protocol the IPv4 protocol or IPv6 next header
     * @param from the source address, of the same IP version as {@code to}
     * @return the offset of the payload
     */
    public static int write(
            Memory memory, int at, int payload, int hopLimit, int protocol, IpAddress from, IpAddress to) {
        if (from.isIpv4()) {
            int bytes = Ipv4Header.LENGTH + payload;
            Ipv4Header.write(memory, at, bytes, hopLimit, protocol, from.lowInt(), to.lowInt());
            return at + Ipv4Header.LENGTH;
        }
        Ipv6Header.write(memory, at, payload, protocol, hopLimit, from.high(), from.low(), to.high(), to.low());
        return at + Ipv6Header.LENGTH;
    }
}
