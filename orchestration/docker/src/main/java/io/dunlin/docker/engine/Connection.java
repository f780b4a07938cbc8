package io.dunlin.docker.engine;

import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.common.threads.Flag;
import java.io.IOException;
import java.io.InputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A single connection to the Docker daemon. The connection is closed when its timeout expires. Exception messages
 * include the daemon's socket path. Not thread-safe.
 */
final class Connection extends InputStream {
    private final Path socket;
    private final Duration timeout;
    private final SocketChannel channel;
    private final Flag closed = new Flag();

    Connection(Path socket, Duration timeout) throws IOException {
        this.socket = socket;
        this.timeout = timeout;
        this.channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        BlockingThreads.builder().start(this::closeOnTimeout);
    }

    private void closeOnTimeout() {
        try {
            if (!closed.await(TimeUnit.NANOSECONDS.convert(timeout))) {
                channel.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            // The channel is closed regardless, and its reader reports the timeout.
        }
    }

    /** Connects, and sends the request. */
    void send(byte[] headers, byte[] body) throws IOException {
        try {
            channel.connect(UnixDomainSocketAddress.of(socket));
            ByteBuffer request = ByteBuffer.allocate(headers.length + body.length)
                    .put(headers)
                    .put(body)
                    .flip();
            while (request.hasRemaining()) {
                channel.write(request);
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    @Override
    public int read() throws IOException {
        var one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        try {
            return channel.read(ByteBuffer.wrap(bytes, offset, length));
        } catch (IOException e) {
            throw failed(e);
        }
    }

    IOException failed(IOException cause) {
        String reason =
                cause.getMessage() == null ? "timed out after " + timeout.toSeconds() + " s" : cause.getMessage();
        return new DaemonUnreachableException(
                "the Docker daemon is not responding at " + socket + ": " + reason, cause);
    }

    @Override
    public void close() throws IOException {
        closed.set();
        channel.close();
    }
}
