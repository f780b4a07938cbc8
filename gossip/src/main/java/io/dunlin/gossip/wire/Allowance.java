package io.dunlin.gossip.wire;

/**
 * A budget that limits the size of decompressed data. Bytes are charged before they are written and are never refunded,
 * so input that fails to decode cannot cost more than valid input.
 */
final class Allowance {
    private final int most;
    private int left;

    Allowance(int most) {
        this.most = most;
        this.left = most;
    }

    int left() {
        return left;
    }

    void take(int bytes) throws ProtocolException {
        if (bytes > left) {
            throw new ProtocolException(Refused.DECOMPRESSES_TOO_LARGE, "decompressed data exceeds " + most + " bytes");
        }
        left -= bytes;
    }
}
