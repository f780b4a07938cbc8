package io.dunlin.node.edge.host;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** The portable {@link ListeningSocket}: a JDK channel on the {@link HostSockets} thread. */
final class ChannelListener implements ListeningSocket {
    private final HostSockets sockets;
    private final ServerSocketChannel channel;
    private final WatchedSocket watched;
    private final TaskLane lane;

    ChannelListener(
            HostSockets sockets, InetSocketAddress address, int backlog, TaskLane lane, EventLoop.Handler handler)
            throws IOException {
        this.sockets = sockets;
        this.lane = lane;
        this.channel = ServerSocketChannel.open();
        try {
            channel.bind(address, backlog);
            this.watched = sockets.register(channel, SelectionKey.OP_ACCEPT, lane, handler);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    @Override
    public int port() throws IOException {
        return ((InetSocketAddress) channel.getLocalAddress()).getPort();
    }

    @Override
    public @Nullable ClientSocket accept() throws IOException {
        SocketChannel accepted = channel.accept();
        return accepted == null ? null : new ChannelClient(sockets, lane, accepted);
    }

    @Override
    public void setAccepting(boolean isAccepting) throws IOException {
        watched.watch(isAccepting ? SelectionKey.OP_ACCEPT : 0);
    }

    @Override
    public void close() throws IOException {
        sockets.unbind(channel);
    }
}
