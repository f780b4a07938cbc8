package io.dunlin.ipsec.rotation;

import io.dunlin.ipsec.KeyDerivation;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

/**
 * Identifies one incarnation of a node: 16 random bytes, generated at startup and whenever the node may have been
 * restored from a snapshot. Not secret.
 *
 * <p>A node that supports the pairwise key exchange replaces the first six bytes with a marker. Earlier versions treat
 * a boot ID as opaque, so this needs no change to their messages. It also ties the capability to one incarnation, so a
 * peer notices an upgrade or a downgrade exactly when it notices the restart.
 */
public record BootId(long high, long low) {
    /** The marker, "dunkx1" in ASCII. An earlier version generates it by chance once in 2^48 starts. */
    private static final long MARKER = 0x6475_6e6b_7831_0000L;

    private static final long MARKER_MASK = 0xffff_ffff_ffff_0000L;

    public static BootId random(RandomGenerator random) {
        return new BootId(random.nextLong(), random.nextLong());
    }

    /** Returns a copy with the marker, which leaves 80 random bits. */
    BootId withKeyExchange() {
        return new BootId(MARKER | high & ~MARKER_MASK, low);
    }

    boolean supportsKeyExchange() {
        return (high & MARKER_MASK) == MARKER;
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
