package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.internal.KeyDerivation;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

/**
 * Identifies one incarnation of a node: 16 random bytes, generated at startup and whenever the node may have been
 * restored from a snapshot. Not secret.
 *
 * <p>A node replaces the first six bytes with a marker, without which a node of 0.8.0 refuses its status.
 */
public record BootId(long high, long low) {
    /** The marker, "dunkx1" in ASCII. */
    private static final long MARKER = 0x6475_6e6b_7831_0000L;

    private static final long MARKER_MASK = 0xffff_ffff_ffff_0000L;

    public static BootId random(RandomGenerator random) {
        return new BootId(random.nextLong(), random.nextLong());
    }

    /** Returns a copy with the marker, which leaves 80 random bits. */
    BootId withKeyExchange() {
        return new BootId(MARKER | high & ~MARKER_MASK, low);
    }

    byte[] array() {
        return ByteBuffer.allocate(KeyDerivation.BOOT_ID_LENGTH)
                .putLong(high)
                .putLong(low)
                .array();
    }

    @Override
    public String toString() {
        return "%016x%016x".formatted(high, low);
    }
}
