package io.dunlin.nio.stream;

import static java.net.StandardSocketOptions.IP_TOS;
import static java.net.StandardSocketOptions.SO_KEEPALIVE;
import static java.net.StandardSocketOptions.SO_LINGER;
import static java.net.StandardSocketOptions.SO_RCVBUF;
import static java.net.StandardSocketOptions.SO_REUSEADDR;
import static java.net.StandardSocketOptions.SO_SNDBUF;
import static java.net.StandardSocketOptions.TCP_NODELAY;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketOption;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The view of an {@link OverlaySocketChannel} as a {@link Socket}. It overrides every method, because {@code Socket}
 * keeps its state in private fields. Thread-safe.
 */
final class SocketView extends Socket {
    private final OverlaySocketChannel channel;
    private volatile int timeoutMillis;

    SocketView(OverlaySocketChannel channel) throws SocketException {
        super((SocketImpl) null);
        this.channel = channel;
    }

    @Override
    public SocketChannel getChannel() {
        return channel;
    }

    @Override
    public void bind(@Nullable SocketAddress local) throws IOException {
        SocketErrors.translate(() -> channel.bind(local));
    }

    @Override
    public void connect(SocketAddress remote) throws IOException {
        connect(remote, 0);
    }

    @Override
    public void connect(@Nullable SocketAddress remote, int timeout) throws IOException {
        if (remote == null) {
            throw new IllegalArgumentException("connect: The address can't be null");
        }
        if (remote instanceof InetSocketAddress address && address.isUnresolved()) {
            SocketErrors.requireOpen(channel);
            if (isConnected()) {
                throw new SocketException("Already connected");
            }
            close();
            throw new UnknownHostException(remote.toString());
        }
        if (timeout < 0) {
            throw new IllegalArgumentException("connect: timeout can't be negative");
        }
        SocketErrors.translate(() -> channel.connectBlocking(remote, timeout));
    }

    // ------------------------------------------------------------------ state

    @Override
    public @Nullable InetSocketAddress getLocalSocketAddress() {
        return channel.link().local();
    }

    @Override
    public @Nullable InetSocketAddress getRemoteSocketAddress() {
        return channel.remote();
    }

    @Override
    public InetAddress getLocalAddress() {
        InetSocketAddress local = getLocalSocketAddress();
        return (local == null || isClosed() ? new InetSocketAddress(0) : local).getAddress();
    }

    @Override
    public int getLocalPort() {
        InetSocketAddress local = getLocalSocketAddress();
        return local == null ? -1 : local.getPort();
    }

    @Override
    public @Nullable InetAddress getInetAddress() {
        InetSocketAddress remote = getRemoteSocketAddress();
        return remote == null ? null : remote.getAddress();
    }

    @Override
    public int getPort() {
        InetSocketAddress remote = getRemoteSocketAddress();
        return remote == null ? 0 : remote.getPort();
    }

    @Override
    public boolean isBound() {
        return getLocalSocketAddress() != null;
    }

    @Override
    public boolean isConnected() {
        return channel.isConnected();
    }

    @Override
    public boolean isClosed() {
        return !channel.isOpen();
    }

    @Override
    public boolean isInputShutdown() {
        return channel.link().isInputShutdown();
    }

    @Override
    public boolean isOutputShutdown() {
        return channel.link().isOutputShutdown();
    }

    @Override
    public String toString() {
        return isConnected()
                ? "Socket[addr=" + getInetAddress() + ",port=" + getPort() + ",localport=" + getLocalPort() + "]"
                : "Socket[unconnected]";
    }

    // ------------------------------------------------------------------ data

    @Override
    public InputStream getInputStream() throws IOException {
        requireUsable(isInputShutdown(), "input");
        return new ChannelStreams.Input(channel, () -> timeoutMillis);
    }

    @Override
    public OutputStream getOutputStream() throws IOException {
        requireUsable(isOutputShutdown(), "output");
        return new ChannelStreams.Output(channel);
    }

    private void requireUsable(boolean isShutdown, String direction) throws SocketException {
        SocketErrors.requireOpen(channel);
        if (!isConnected()) {
            throw new SocketException("Socket is not connected");
        }
        if (isShutdown) {
            throw new SocketException("Socket " + direction + " is shutdown");
        }
    }

    @Override
    public void sendUrgentData(int data) throws IOException {
        try {
            channel.link().sendUrgentData(data);
        } catch (IOException e) {
            throw channel.afterFailure(e);
        }
    }

    @Override
    public void shutdownInput() throws IOException {
        SocketErrors.translate(channel::shutdownInput);
    }

    @Override
    public void shutdownOutput() throws IOException {
        SocketErrors.translate(channel::shutdownOutput);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    // ------------------------------------------------------------------ options

    @Override
    public void setSoTimeout(int timeout) throws SocketException {
        SocketErrors.requireOpen(channel);
        if (timeout < 0) {
            throw new IllegalArgumentException("timeout < 0");
        }
        timeoutMillis = timeout;
    }

    @Override
    public int getSoTimeout() throws SocketException {
        SocketErrors.requireOpen(channel);
        return timeoutMillis;
    }

    @Override
    public void setTcpNoDelay(boolean on) throws SocketException {
        SocketErrors.set(channel, TCP_NODELAY, on);
    }

    @Override
    public boolean getTcpNoDelay() throws SocketException {
        return SocketErrors.get(channel, TCP_NODELAY);
    }

    @Override
    public void setKeepAlive(boolean on) throws SocketException {
        SocketErrors.set(channel, SO_KEEPALIVE, on);
    }

    @Override
    public boolean getKeepAlive() throws SocketException {
        return SocketErrors.get(channel, SO_KEEPALIVE);
    }

    @Override
    public void setReuseAddress(boolean on) throws SocketException {
        SocketErrors.set(channel, SO_REUSEADDR, on);
    }

    @Override
    public boolean getReuseAddress() throws SocketException {
        return SocketErrors.get(channel, SO_REUSEADDR);
    }

    @Override
    public void setOOBInline(boolean on) throws SocketException {
        SocketErrors.set(channel, ExtraOptions.urgentDataInline(channel.supportedOptions()), on);
    }

    @Override
    public boolean getOOBInline() throws SocketException {
        return SocketErrors.get(channel, ExtraOptions.urgentDataInline(channel.supportedOptions()));
    }

    @Override
    public void setTrafficClass(int value) throws SocketException {
        SocketErrors.set(channel, IP_TOS, value);
    }

    @Override
    public int getTrafficClass() throws SocketException {
        return SocketErrors.get(channel, IP_TOS);
    }

    @Override
    public void setSendBufferSize(int size) throws SocketException {
        if (size <= 0) {
            throw new IllegalArgumentException("Invalid send size");
        }
        SocketErrors.set(channel, SO_SNDBUF, size);
    }

    @Override
    public int getSendBufferSize() throws SocketException {
        return SocketErrors.get(channel, SO_SNDBUF);
    }

    @Override
    public void setReceiveBufferSize(int size) throws SocketException {
        if (size <= 0) {
            throw new IllegalArgumentException("Invalid receive size");
        }
        SocketErrors.set(channel, SO_RCVBUF, size);
    }

    @Override
    public int getReceiveBufferSize() throws SocketException {
        return SocketErrors.get(channel, SO_RCVBUF);
    }

    @Override
    public void setSoLinger(boolean on, int seconds) throws SocketException {
        SocketErrors.set(channel, SO_LINGER, on ? seconds : -1);
    }

    @Override
    public int getSoLinger() throws SocketException {
        return SocketErrors.get(channel, SO_LINGER);
    }

    @Override
    public <T> Socket setOption(SocketOption<T> option, T value) throws IOException {
        channel.setOption(option, value);
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> option) throws IOException {
        return channel.getOption(option);
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return channel.supportedOptions();
    }
}
