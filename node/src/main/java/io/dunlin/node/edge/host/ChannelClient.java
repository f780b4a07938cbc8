package io.dunlin.node.edge.host;

import io.dunlin.tcp.sockets.internal.RelayedSocket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The portable {@link ClientSocket}: a JDK channel on the {@link HostSockets} thread. */
final class ChannelClient implements ClientSocket, EventLoop.Handler {
    private final HostSockets sockets;
    private final TaskLane lane;
    private final SocketChannel channel;
    private @Nullable WatchedSocket watched;
    private EventLoop.@Nullable Handler handler;
    private boolean isKeptAlive;

    ChannelClient(HostSockets sockets, TaskLane lane, SocketChannel channel) {
        this.sockets = sockets;
        this.lane = lane;
        this.channel = channel;
    }

    @Override
    public InetSocketAddress remoteAddress() throws IOException {
        return (InetSocketAddress) channel.getRemoteAddress();
    }

    @Override
    public InetSocketAddress localAddress() throws IOException {
        return (InetSocketAddress) channel.getLocalAddress();
    }

    @Override
    public RelayedSocket stream() {
        return RelayedSocket.of(channel);
    }

    @Override
    public void watch(int operations, EventLoop.Handler next) throws IOException {
        handler = next;
        if (watched == null) {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0); // The JDK's listeners lack this option.
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            watched = sockets.register(channel, operations, lane, this);
        } else {
            watched.watch(operations);
        }
    }

    @Override
    public void ready() {
        Objects.requireNonNull(handler).ready();
    }

    /** Enables TCP keepalive. This is deferred to the first sweep, because most connections have closed by then. */
    @Override
    public void sweep(long nowNanos) {
        if (!isKeptAlive) {
            isKeptAlive = true;
            try {
                channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            } catch (IOException e) {
                // the socket is already closed
            }
        }
    }

    @Override
    public boolean hasInboundStream() {
        return Objects.requireNonNull(handler).hasInboundStream();
    }

    @Override
    public boolean isFinishing() {
        return Objects.requireNonNull(handler).isFinishing();
    }

    @Override
    public void finish() {
        Objects.requireNonNull(handler).finish();
    }

    @Override
    public void end() {
        Objects.requireNonNull(handler).end();
    }

    @Override
    public void reset() {
        try (channel) {
            channel.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            // the socket is already closed
        }
    }
}
