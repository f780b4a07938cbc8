package io.dunlin.cluster.identity;

import java.math.BigInteger;
import java.util.random.RandomGenerator;

/**
 * Generates swarm, node, network and service IDs. As in Docker, an ID is 128 random bits encoded as 25 base-36 digits.
 */
public final class Identifiers {
    private static final int BYTES = 16;
    private static final int DIGITS = 25;

    private Identifiers() {}

    public static String next(RandomGenerator random) {
        byte[] bytes = new byte[BYTES];
        random.nextBytes(bytes);
        return toBase36(bytes, DIGITS);
    }

    /** Formats bytes as a base-36 number with leading zeros. */
    static String toBase36(byte[] bytes, int digits) {
        String number = new BigInteger(1, bytes).toString(Character.MAX_RADIX);
        return "0".repeat(digits - number.length()) + number;
    }
}
