package io.dunlin.node;

import io.dunlin.node.packet.capture.CaptureReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.Objects;

/**
 * A running packet capture, read as a stream in the pcapng format. It has the IP packets that local endpoints send and
 * receive, unencrypted, with one pcapng interface for each endpoint.
 *
 * <pre>{@code
 * try (PacketCapture capture = network.capture(CaptureOptions.DEFAULT.endpoint("web").maxPackets(100))) {
 *     Files.copy(capture, Path.of("web.pcapng"));
 * }
 * }</pre>
 *
 * <p>Packets wait in a buffer of 8 MiB until they are read. When it is full, further packets are forwarded as usual,
 * but are {@linkplain #dropped dropped from the capture}. The stream ends after {@link #stop}, after
 * {@linkplain CaptureOptions#maxPackets(long) the last requested packet}, or when the network is closed.
 *
 * <p>One thread at a time may read. Any thread may call the other methods.
 */
public final class PacketCapture extends InputStream {
    private final CaptureReader reader;

    PacketCapture(CaptureReader reader) {
        this.reader = reader;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    /**
     * Reads the next bytes, and blocks only while there are none.
     *
     * @throws InterruptedIOException if the thread is interrupted while it waits
     * @throws IOException if the capture is closed
     */
    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, target.length);
        return length == 0 ? 0 : reader.read(target, offset, length);
    }

    /** Stops capturing. The buffered packets can still be read, and then the stream ends. Idempotent. */
    public void stop() {
        reader.stop();
    }

    /** Returns the number of packets that have been put into the stream so far. */
    public long packets() {
        return reader.packets();
    }

    /** Returns the number of packets that are missing because the buffer was full. */
    public long dropped() {
        return reader.dropped();
    }

    /** Stops capturing, discards what has not been read, and frees the buffer. A blocked read fails. Idempotent. */
    @Override
    public void close() {
        reader.close();
    }
}
