package io.dunlin.docker.engine;

import io.dunlin.common.threads.Deadline;
import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** A connection to the engine that carries one request, and is closed when its timeout expires. Not thread-safe. */
final class Connection extends InputStream {
    private final Duration timeout;
    private final SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    private final Deadline deadline;

    Connection(Duration timeout) throws IOException {
        this.timeout = timeout;
        this.deadline = new Deadline(timeout, channel);
    }

    /** Connects a channel, which is closed if that fails. */
    static void connect(SocketChannel channel, Path socket) throws IOException {
        try {
            channel.connect(UnixDomainSocketAddress.of(socket));
        } catch (IOException e) {
            channel.close();
            String message = "cannot connect to the host's container engine at " + socket + " ("
                    + DaemonUnreachableException.reason(e) + "): check that it is running and that the node may use it";
            // The JDK reports a socket that this user may not open with a BindException.
            boolean isRefused = e instanceof ConnectException || e instanceof BindException;
            throw isRefused || !Files.exists(socket)
                    ? new NoEngineException(message, e)
                    : new DaemonUnreachableException(message, e);
        }
    }

    /** Connects, and sends the request. */
    void send(Path socket, byte[] head, byte[] body) throws IOException {
        connect(channel, socket);
        try {
            var request =
                    ByteBuffer.allocate(head.length + body.length).put(head).put(body);
            Channels.newOutputStream(channel).write(request.array());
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

    /** Lets the rest of the response take any time. */
    void cancelTimeout() {
        deadline.cancel();
    }

    IOException failed(IOException cause) {
        return DaemonUnreachableException.noAnswer(
                deadline.hasPassed() ? new IOException("timed out after " + timeout.toSeconds() + " s", cause) : cause);
    }

    @Override
    public void close() throws IOException {
        deadline.cancel();
        channel.close();
    }
}
