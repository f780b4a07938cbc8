package io.dunlin.ipsec;

/**
 * A security parameters index (RFC 4303 section 2.1), which identifies a security association to its receiver.
 *
 * @param value an unsigned value of at least 256; lower values are reserved. SPIs chosen by nodes have the high bit set
 *     ({@link #isOwn}), so that the first byte distinguishes ESP from VXLAN on the same port
 */
public record Spi(int value) {
    private static final int FIRST = 256;

    public Spi {
        if (Integer.compareUnsigned(value, FIRST) < 0) {
            throw new IllegalArgumentException(
                    "SPI " + Integer.toUnsignedString(value) + " is reserved: expected 256 to 4294967295");
        }
    }

    /**
     * Returns whether this SPI has its high bit set. Dunlin nodes always allocate their own SPIs from that half of the
     * range.
     */
    public boolean isOwn() {
        return value < 0;
    }

    @Override
    public String toString() {
        return "0x%08x".formatted(value);
    }
}
