package io.dunlin.tcp.sockets.internal;

import java.io.Closeable;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import jdk.net.ExtendedSocketOptions;

/**
 * The non-blocking kernel socket of a {@link SocketRelay}. Closing it is idempotent. Its owner opens it with an SO_LINGER of
 * zero, so that the peer gets a RST, and not a FIN, if the process is killed in the middle of the stream.
 */
public interface RelayedSocket extends Closeable {
    /** Reads into a buffer, and advances its position. Returns the number of bytes, or -1 at the end of the stream. */
    int read(ByteBuffer into) throws IOException;

    /** Writes from a buffer, and advances its position. Returns how many bytes the socket has accepted. */
    int write(ByteBuffer from) throws IOException;

    /** Sends a FIN after the buffered data. From now on, the kernel delivers that data even if the socket is closed. */
    void shutdownOutput() throws IOException;

    /** Sets SO_SNDBUF, in bytes. */
    void setSendBufferSize(int bytes) throws IOException;

    /** Enables keep-alive with the given TCP_KEEPIDLE and TCP_KEEPINTVL. Does nothing if the socket lacks these options. */
    default void keepAlive(int idleSeconds, int intervalSeconds) throws IOException {}

    /** Returns a view of a non-blocking channel. */
    static RelayedSocket of(SocketChannel channel) {
        return new RelayedSocket() {
            @Override
            public int read(ByteBuffer into) throws IOException {
                return channel.read(into);
            }

            @Override
            public int write(ByteBuffer from) throws IOException {
                return channel.write(from);
            }

            @Override
            public void shutdownOutput() throws IOException {
                channel.setOption(StandardSocketOptions.SO_LINGER, -1);
                channel.shutdownOutput();
            }

            @Override
            public void setSendBufferSize(int bytes) throws IOException {
                channel.setOption(StandardSocketOptions.SO_SNDBUF, bytes);
            }

            @Override
            public void keepAlive(int idleSeconds, int intervalSeconds) throws IOException {
                if (channel.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
                    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
                    channel.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, intervalSeconds);
                    channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, idleSeconds);
                }
            }

            @Override
            public void close() throws IOException {
                channel.close();
            }
        };
    }
}
