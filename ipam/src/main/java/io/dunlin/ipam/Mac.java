package io.dunlin.ipam;

/**
 * A locally administered unicast MAC address that is derived from an IP address. Two IPv6 addresses with the same last
 * four bytes have the same MAC address.
 *
 * @param bits the address, in the low 48 bits
 */
public record Mac(long bits) {
    static final long LOCAL_PREFIX = 0x0242_0000_0000L;

    private static final int BYTES = 6;

    @Override
    public String toString() {
        var text = new StringBuilder();
        for (int i = BYTES - 1; i >= 0; i--) {
            text.append(String.format("%02x", bits >>> (8 * i) & 0xff)).append(i > 0 ? ":" : "");
        }
        return text.toString();
    }
}
