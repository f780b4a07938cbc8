package io.dunlin.tcp;

import io.dunlin.common.crypto.Sha256;
import io.dunlin.vxlan.wire.IpAddress;
import java.nio.ByteBuffer;
import java.util.random.RandomGenerator;

/**
 * Generates initial sequence numbers and timestamp offsets. For a given four-tuple they increase with time, so that a
 * new connection can be distinguished from one in TIME-WAIT (RFC 6191). They are unpredictable to third parties (RFC
 * 6528, RFC 7323 section 5.4).
 */
final class InitialSequenceNumbers {
    private static final int SECRET_BYTES = 32;
    private static final int TUPLE_BYTES = 36;

    /** The tick interval of the initial sequence number clock, in nanoseconds. */
    private static final int TICK = 4000;

    private final byte[] secret = new byte[SECRET_BYTES];

    InitialSequenceNumbers(RandomGenerator random) {
        random.nextBytes(secret);
    }

    int next(FourTuple tuple, long nowNanos) {
        return (int) (nowNanos / TICK) + hash(tuple).getInt(0);
    }

    /** Returns the per-connection offset that is added to the clock to form TCP timestamps. */
    int timestampOffset(FourTuple tuple) {
        return hash(tuple).getInt(Integer.BYTES);
    }

    private ByteBuffer hash(FourTuple tuple) {
        ByteBuffer input = ByteBuffer.allocate(TUPLE_BYTES + SECRET_BYTES);
        put(input, tuple.local());
        put(input, tuple.remote());
        input.putShort((short) tuple.localPort())
                .putShort((short) tuple.remotePort())
                .put(secret);
        return ByteBuffer.wrap(Sha256.of(input.array()));
    }

    private static void put(ByteBuffer input, IpAddress address) {
        input.putLong(address.high()).putLong(address.low());
    }
}
