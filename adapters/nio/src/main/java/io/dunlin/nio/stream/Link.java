package io.dunlin.nio.stream;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The socket behind an {@link OverlaySocketChannel}, on one network. The methods have the contracts of
 * {@link java.nio.channels.SocketChannel} and of its socket adaptor, and follow the channel's blocking mode.
 */
sealed interface Link permits HostLink, OverlayLink {
    void bind(InetSocketAddress local) throws IOException;

    /** Connects, with a timeout that applies in blocking mode, or 0 for none. */
    boolean connect(InetSocketAddress remote, int timeoutMillis) throws IOException;

    /** Begins to connect without blocking, whatever the channel's mode is. Returns whether it is already connected. */
    boolean beginConnect(InetSocketAddress remote) throws IOException;

    boolean finishConnect() throws IOException;

    boolean isConnected();

    boolean isConnectionPending();

    /** Returns the local address, even after the link has been closed. */
    @Nullable
    InetSocketAddress local();

    /** Returns the remote address, even after the link has been closed. */
    @Nullable
    InetSocketAddress remote();

    int read(ByteBuffer into) throws IOException;

    long read(ByteBuffer[] into, int offset, int length) throws IOException;

    /** Reads at least one byte in blocking mode, with a timeout, or 0 for none. */
    int read(byte[] into, int offset, int length, int timeoutMillis) throws IOException;

    int available() throws IOException;

    int write(ByteBuffer from) throws IOException;

    long write(ByteBuffer[] from, int offset, int length) throws IOException;

    void sendUrgentData(int data) throws IOException;

    void shutdownInput() throws IOException;

    void shutdownOutput() throws IOException;

    boolean isInputShutdown();

    boolean isOutputShutdown();

    Set<SocketOption<?>> supportedOptions();

    <T> void setOption(SocketOption<T> option, T value) throws IOException;

    <T> T getOption(SocketOption<T> option) throws IOException;

    /** Returns false once the link is closed, which an interrupt can cause. */
    boolean isOpen();

    void close() throws IOException;
}
