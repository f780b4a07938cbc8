package io.dunlin.tcp.sockets.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import javax.net.ServerSocketFactory;
import org.jspecify.annotations.Nullable;

/** Creates server sockets that listen on the overlay network. */
final class OverlayServerSocketFactory extends ServerSocketFactory {
    private static final int BACKLOG = 50; // The default of java.net.ServerSocket.

    private final SocketStack host;

    OverlayServerSocketFactory(SocketStack host) {
        this.host = host;
    }

    @Override
    public ServerSocket createServerSocket() throws IOException {
        return new OverlayServerSocket(host);
    }

    @Override
    public ServerSocket createServerSocket(int port) throws IOException {
        return createServerSocket(port, BACKLOG, null);
    }

    @Override
    public ServerSocket createServerSocket(int port, int backlog) throws IOException {
        return createServerSocket(port, backlog, null);
    }

    @Override
    public ServerSocket createServerSocket(int port, int backlog, @Nullable InetAddress address) throws IOException {
        ServerSocket socket = createServerSocket();
        try {
            socket.bind(new InetSocketAddress(address, port), backlog);
            return socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }
}
