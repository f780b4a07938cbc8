package io.dunlin.ipsec.rotation;

import io.dunlin.ipsec.KeyDerivation;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

/**
 * Identifies one incarnation of a node: 16 random bytes, generated at startup and whenever the node may have been
 * restored from a snapshot. Not secret.
 */
public record BootId(long high, long low) {
    public static BootId random(RandomGenerator random) {
        return new BootId(random.nextLong(), random.nextLong());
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
