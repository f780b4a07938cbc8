package io.dunlin.tcp;

import java.util.random.RandomGenerator;

/** The range of ephemeral ports. */
final class EphemeralPorts {
    /** The start of the ephemeral port range, equal to the Linux default. */
    static final int FIRST = 32_768;

    static final int COUNT = 28_232;

    private EphemeralPorts() {}

    static int any(RandomGenerator random) {
        return FIRST + random.nextInt(COUNT);
    }
}
