package io.dunlin.tcp.sockets;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/** Creates sockets that connect, and resolve host names, through the overlay network. */
final class OverlaySocketFactory extends SocketFactory {
    private final SocketHost host;

    OverlaySocketFactory(SocketHost host) {
        this.host = host;
    }

    @Override
    public Socket createSocket() throws IOException {
        return new OverlaySocket(host);
    }

    private Socket connect(@Nullable InetSocketAddress local, InetSocketAddress remote) throws IOException {
        Socket socket = createSocket();
        try {
            if (local != null) {
                socket.bind(local);
            }
            socket.connect(remote);
            return socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    @Override
    public Socket createSocket(String remote, int port) throws IOException {
        return connect(null, InetSocketAddress.createUnresolved(remote, port));
    }

    @Override
    public Socket createSocket(String remote, int port, InetAddress local, int localPort) throws IOException {
        return connect(new InetSocketAddress(local, localPort), InetSocketAddress.createUnresolved(remote, port));
    }

    @Override
    public Socket createSocket(InetAddress remote, int port) throws IOException {
        return connect(null, new InetSocketAddress(remote, port));
    }

    @Override
    public Socket createSocket(InetAddress remote, int port, InetAddress local, int localPort) throws IOException {
        return connect(new InetSocketAddress(local, localPort), new InetSocketAddress(remote, port));
    }
}
