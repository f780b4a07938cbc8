package io.dunlin.vxlan.io.linux;

/**
 * Generates candidate source ports for a node's sockets, without repetition, from the dynamic range that RFC 7348
 * section 5 recommends. Consecutive ports are far apart, so that routers' hashes of them differ in more than the low
 * bits.
 */
final class SourcePorts {
    private static final int FIRST = 49_152;
    private static final int COUNT = 16_384;

    /**
     * The stride. It is odd so that the sequence visits every port, and is the range divided by the golden ratio so
     * that any subsequence is evenly spread.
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
