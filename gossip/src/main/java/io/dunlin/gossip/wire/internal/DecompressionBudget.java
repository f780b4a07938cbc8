package io.dunlin.gossip.wire.internal;

/**
 * Limits the total size of decompressed data, to guard against decompression bombs. Bytes are deducted from the budget
 * before they are written, and are not refunded if decoding fails. Invalid input therefore cannot cause more work than
 * valid input.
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

    void consume(int bytes) throws ProtocolException {
        if (bytes > remaining) {
            throw new ProtocolException(
                    Refused.DECOMPRESSES_TOO_LARGE, "decompressed data exceeds " + limit + " bytes");
        }
        remaining -= bytes;
    }
}
