package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * One side of a bidirectional transfer. It sends random bytes, verifies the peer's, and closes when both are complete.
 */
final class Transfer {
    private static final int PIECE = 20_000;

    private final SimulatedPath.Host host;
    private final Random out;
    private final Random in;
    private long left;
    private long awaited;
    private byte[] piece = new byte[0];
    private int written;

    @Nullable
    TcpConnection connection;

    boolean hasRead;

    /**
     * Creates one side of a transfer.
     *
     * @param seed the seed of the outgoing data; the peer uses the two seeds in reverse
     */
    Transfer(SimulatedPath.Host host, long seed, long bytes, long otherSeed, long otherBytes) {
        this.host = host;
        this.out = new Random(seed);
        this.in = new Random(otherSeed);
        this.left = bytes;
        this.awaited = otherBytes;
    }

    void run() {
        TcpConnection now = connection;
        if (now != null) {
            read(now);
            write(now);
            host.arm();
        }
    }

    private void read(TcpConnection connection) {
        var buffer = new byte[PIECE];
        int taken = connection.read(buffer, 0, buffer.length);
        while (taken > 0) {
            for (int i = 0; i < taken; i++) {
                if (buffer[i] != (byte) in.nextInt()) {
                    throw new AssertionError("another byte arrived than was sent, " + awaited + " before the end");
                }
                awaited--;
            }
            taken = connection.read(buffer, 0, buffer.length);
        }
        if (taken < 0 && !hasRead) {
            assertThat(awaited).as("bytes that are missing").isZero();
            hasRead = true;
        }
    }

    private void write(TcpConnection connection) {
        while (connection.isConnected() && (left > 0 || written < piece.length)) {
            if (written == piece.length) {
                piece = new byte[(int) Math.min(PIECE, left)];
                for (int i = 0; i < piece.length; i++) {
                    piece[i] = (byte) out.nextInt();
                }
                left -= piece.length;
                written = 0;
            }
            int taken = connection.write(piece, written, piece.length - written);
            if (taken == 0) {
                return;
            }
            written += taken;
        }
        if (connection.isConnected()) {
            connection.end();
        }
    }
}
