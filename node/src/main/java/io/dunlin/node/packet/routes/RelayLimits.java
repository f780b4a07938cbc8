package io.dunlin.node.packet.routes;

/**
 * The limits on what a node relays for other members.
 *
 * @param maxPairs the number of node pairs that may use the relay at the same time; 0 turns relaying off
 * @param bytesPerSecond the total rate of relayed packets, or {@link #UNLIMITED_RATE}
 */
public record RelayLimits(int maxPairs, long bytesPerSecond) {
    public static final long UNLIMITED_RATE = Long.MAX_VALUE;

    public static final RelayLimits OFF = new RelayLimits(0, UNLIMITED_RATE);

    public RelayLimits {
        if (maxPairs < 0) {
            throw new IllegalArgumentException("relay limit of " + maxPairs + " pairs: expected 0 or more");
        }
        if (bytesPerSecond < 1) {
            throw new IllegalArgumentException(
                    "relay limit of " + bytesPerSecond + " bytes per second: expected 1 or more");
        }
    }
}
