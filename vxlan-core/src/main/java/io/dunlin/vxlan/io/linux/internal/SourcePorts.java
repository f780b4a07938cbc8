package io.dunlin.vxlan.io.linux.internal;

/**
 * Generates distinct candidate source ports for a node's sockets. The ports come from the dynamic port range, as RFC
 * 7348 section 5 recommends. Successive candidates are far apart, so that their flow hashes on routers differ in more
 * than the low bits.
 */
final class SourcePorts {
    private static final int FIRST = 49_152;
    private static final int COUNT = 16_384;

    /**
     * The stride between successive candidate ports. It is odd, so the sequence visits every port. It equals the size
     * of the port range divided by the golden ratio, so any subsequence is evenly distributed.
     */
    private static final int STEP = 10_125;

    /** The number of ports to try before letting the kernel choose. */
    private static final int MAX_ATTEMPTS = 1024;

    private int tried;

    /**
     * Returns the next source port to try. After {@link #MAX_ATTEMPTS} attempts, returns 0 so that the kernel chooses
     * an ephemeral port.
     */
    int next() {
        return tried == MAX_ATTEMPTS ? 0 : FIRST + tried++ * STEP % COUNT;
    }
}
