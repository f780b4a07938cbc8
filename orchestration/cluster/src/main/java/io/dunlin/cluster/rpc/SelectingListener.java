package io.dunlin.cluster.rpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/** A manager's port. It waits in a selector, because an interrupt would close a channel that blocks in {@code accept}. */
record SelectingListener(ServerSocketChannel channel, Selector selector, InetSocketAddress address)
        implements RpcServer.Listener {
    static SelectingListener bind(InetSocketAddress address) throws IOException {
        ServerSocketChannel channel = ServerSocketChannel.open();
        try {
            channel.socket().bind(address);
            var bound = (InetSocketAddress) channel.getLocalAddress();
            channel.configureBlocking(false);
            Selector selector = Selector.open();
            var _ = channel.register(selector, SelectionKey.OP_ACCEPT);
            return new SelectingListener(channel, selector, bound);
        } catch (IOException e) {
            channel.close();
            throw new IOException(
                    "cannot listen on " + address.getHostString() + ":" + address.getPort() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public @Nullable Socket accept() throws IOException {
        try {
            var _ = selector.select();
            selector.selectedKeys().clear();
        } catch (ClosedSelectorException _) {
            return null;
        }
        SocketChannel connection = channel.accept();
        return connection == null ? null : connection.socket();
    }

    /** Closes the selector first, because a channel keeps its port while it is registered. */
    @Override
    public void close() throws IOException {
        try (channel) {
            selector.close();
        }
    }
}
