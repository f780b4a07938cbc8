package io.dunlin.ipam;

/** An IP address family. */
public enum Family {
    IPV4("IPv4", 32),
    IPV6("IPv6", 128);

    private final String text;
    private final int bits;

    Family(String text, int bits) {
        this.text = text;
        this.bits = bits;
    }

    /** Returns the number of bits in an address: 32 or 128. */
    public int bits() {
        return bits;
    }

    @Override
    public String toString() {
        return text;
    }
}
