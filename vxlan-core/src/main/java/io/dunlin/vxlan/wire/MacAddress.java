package io.dunlin.vxlan.wire;

import io.dunlin.common.text.Excerpt;
import java.util.HexFormat;

/**
 * A 48-bit Ethernet address. The data path passes the bits directly as a long.
 *
 * @param bits the six bytes in big-endian order; the high 16 bits are 0
 */
public record MacAddress(long bits) {
    public static final MacAddress BROADCAST = new MacAddress(0xffff_ffff_ffffL);

    /** The multicast bit in the first byte (IEEE 802-2014 section 8.2.2). */
    private static final long GROUP = 0x0100_0000_0000L;

    private static final long OVERLAY_PREFIX = 0x0242_0000_0000L;
    private static final long IDENTITY_PREFIX = 0x0244_0000_0000L;

    public MacAddress {
        if (bits >>> 48 != 0) {
            throw new IllegalArgumentException("MAC address exceeds 48 bits: 0x" + Long.toHexString(bits));
        }
    }

    /**
     * Returns an endpoint's default MAC address: 02:42 followed by the last four bytes of its IP address. The address
     * is locally administered (0x02), and follows the convention of container networks. A node may announce a different
     * address for an endpoint.
     */
    public static long ofEndpoint(long addressLow) {
        return OVERLAY_PREFIX | (addressLow & 0xffff_ffffL);
    }

    /**
     * Returns the MAC address that stands for an endpoint's identity: 02:44 followed by a hash of that identity. It tells
     * the endpoint from others that have had the same IP address.
     */
    public static long ofIdentity(int hash) {
        return IDENTITY_PREFIX | Integer.toUnsignedLong(hash);
    }

    /** Returns whether the address has the form of {@link #ofIdentity}. */
    public static boolean isOfIdentity(long bits) {
        return bits >>> Integer.SIZE == IDENTITY_PREFIX >>> Integer.SIZE;
    }

    /**
     * Parses six colon-separated hexadecimal bytes, such as {@code 02:42:0a:00:00:02}.
     *
     * @throws IllegalArgumentException if the text is not a MAC address
     */
    public static MacAddress parse(String text) {
        if (!text.matches("[0-9a-fA-F]{2}(:[0-9a-fA-F]{2}){5}")) {
            throw new IllegalArgumentException(
                    "not a MAC address: \"" + Excerpt.of(text) + "\" (like 02:42:0a:00:00:02)");
        }
        return new MacAddress(HexFormat.fromHexDigitsToLong(text.replace(":", "")));
    }

    /** Returns whether the address is a multicast or broadcast address. */
    public static boolean isGroup(long bits) {
        return (bits & GROUP) != 0;
    }

    @Override
    public String toString() {
        var text = new StringBuilder();
        for (int shift = 40; shift >= 0; shift -= 8) {
            text.append(text.isEmpty() ? "" : ":").append(HexFormat.of().toHexDigits((byte) (bits >>> shift)));
        }
        return text.toString();
    }
}
