package io.dunlin.gossip.wire;

/**
 * A budget that limits the size of decompressed data. Bytes are charged before they are written and are never refunded,
 * so input that fails to decode cannot cost more than valid input.
 */
final class DecompressionBudget {
    private final int limit;
    private int remaining;

    DecompressionBudget(int limit) {
        this.limit = limit;
        this.remaining = limit;
    }

    int remaining() {
        return remaining;
    }

    void take(int bytes) throws ProtocolException {
        if (bytes > remaining) {
            throw new ProtocolException(
                    Refused.DECOMPRESSES_TOO_LARGE, "decompressed data exceeds " + limit + " bytes");
        }
        remaining -= bytes;
    }
}
