package io.dunlin.nio.stream;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A link on the host's network, which forwards every call to a channel of the JDK. Thread-safe. */
final class HostLink implements Link {
    private final SocketChannel channel;

    /** Kept because the JDK's adaptor refuses to create a stream after the input has been shut down. */
    private volatile @Nullable InputStream input;

    HostLink(SocketChannel channel) {
        this.channel = channel;
    }

    SocketChannel channel() {
        return channel;
    }

    private InputStream input() throws IOException {
        InputStream current = input;
        if (current == null) {
            if (!channel.isOpen()) {
                throw new ClosedChannelException();
            }
            current = channel.socket().getInputStream();
            input = current;
        }
        return current;
    }

    @Override
    public void bind(InetSocketAddress local) throws IOException {
        channel.bind(local);
    }

    @Override
    public boolean connect(InetSocketAddress remote, int timeoutMillis) throws IOException {
        if (timeoutMillis == 0) {
            return channel.connect(remote);
        }
        channel.socket().connect(remote, timeoutMillis);
        return true;
    }

    @Override
    public boolean beginConnect(InetSocketAddress remote) throws IOException {
        boolean wasBlocking = channel.isBlocking();
        channel.configureBlocking(false);
        boolean isConnected = channel.connect(remote);
        channel.configureBlocking(wasBlocking);
        return isConnected;
    }

    @Override
    public boolean finishConnect() throws IOException {
        return channel.finishConnect();
    }

    @Override
    public boolean isConnected() {
        return channel.isConnected();
    }

    @Override
    public boolean isConnectionPending() {
        return channel.isConnectionPending();
    }

    @Override
    public @Nullable InetSocketAddress local() {
        return (InetSocketAddress) channel.socket().getLocalSocketAddress();
    }

    @Override
    public @Nullable InetSocketAddress remote() {
        return (InetSocketAddress) channel.socket().getRemoteSocketAddress();
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        return channel.read(into);
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) throws IOException {
        return channel.read(into, offset, length);
    }

    @Override
    public int read(byte[] into, int offset, int length, int timeoutMillis) throws IOException {
        InputStream stream = input();
        if (channel.isOpen()) {
            channel.socket().setSoTimeout(timeoutMillis);
        }
        return stream.read(into, offset, length);
    }

    @Override
    public int available() throws IOException {
        return input().available();
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        return channel.write(from);
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) throws IOException {
        return channel.write(from, offset, length);
    }

    @Override
    public void sendUrgentData(int data) throws IOException {
        channel.socket().sendUrgentData(data);
    }

    @Override
    public void shutdownInput() throws IOException {
        if (channel.isConnected()) {
            var _ = input();
        }
        channel.shutdownInput();
    }

    @Override
    public void shutdownOutput() throws IOException {
        channel.shutdownOutput();
    }

    @Override
    public boolean isInputShutdown() {
        return channel.socket().isInputShutdown();
    }

    @Override
    public boolean isOutputShutdown() {
        return channel.socket().isOutputShutdown();
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return channel.supportedOptions();
    }

    @Override
    public <T> void setOption(SocketOption<T> option, T value) throws IOException {
        channel.setOption(option, value);
    }

    @Override
    public <T> T getOption(SocketOption<T> option) throws IOException {
        return channel.getOption(option);
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
