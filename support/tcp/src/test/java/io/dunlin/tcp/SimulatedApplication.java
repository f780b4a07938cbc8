package io.dunlin.tcp;

import java.util.Arrays;
import java.util.Random;

/** An application on a {@link SimulatedPath} that writes a known stream, checks the one that it reads, and can stop reading. */
final class SimulatedApplication {
    /** The period of the stream. It is prime, so that data displaced by a ring's length is detected. */
    private static final int PERIOD = 65_521;

    private static final byte[] STREAM = new byte[PERIOD];

    static {
        new Random(1).nextBytes(STREAM);
    }

    final TcpConnection connection;
    private final SimulatedPath.Host host;
    private final byte[] buffer;
    private long toWrite;
    private long written;
    private long readLimit;
    long read;
    boolean hasReadEof;

    /**
     * Attaches an application to a connection.
     *
     * @param buffer a scratch buffer shared by all applications of a simulation
     */
    SimulatedApplication(SimulatedPath.Host host, TcpConnection connection, byte[] buffer) {
        this.host = host;
        this.connection = connection;
        this.buffer = buffer;
        connection.onChange(this::run);
    }

    /** Writes the given number of bytes, and then shuts down the output. */
    SimulatedApplication write(long bytes) {
        toWrite = bytes;
        run();
        return this;
    }

    /** Reads until it has this many bytes in total, and stalls there. */
    SimulatedApplication readUpTo(long total) {
        readLimit = total;
        run();
        return this;
    }

    private void run() {
        readSome();
        while (written < toWrite) {
            int at = (int) (written % PERIOD);
            int taken = connection.add(STREAM, at, (int) Math.min(PERIOD - at, toWrite - written));
            written += taken;
            if (taken == 0) {
                break;
            }
            connection.transmit();
        }
        if (toWrite > 0 && written == toWrite && connection.isConnected()) {
            connection.end();
        }
        host.arm();
    }

    private void readSome() {
        while (read < readLimit && !hasReadEof) {
            int at = (int) (read % PERIOD);
            int bytes = connection.read(buffer, 0, (int) Math.min(PERIOD - at, readLimit - read));
            hasReadEof = bytes < 0;
            if (bytes <= 0) {
                return;
            }
            if (!Arrays.equals(buffer, 0, bytes, STREAM, at, at + bytes)) {
                throw new AssertionError("wrong data after " + read + " bytes");
            }
            read += bytes;
        }
    }
}
