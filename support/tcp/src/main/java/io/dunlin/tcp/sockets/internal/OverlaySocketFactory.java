package io.dunlin.tcp.sockets.internal;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Objects;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/** Creates sockets that connect, and resolve host names, through the overlay network. */
final class OverlaySocketFactory extends SocketFactory {
    private final SocketStack host;

    OverlaySocketFactory(SocketStack host) {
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
    public Socket createSocket(@Nullable String remote, int port) throws IOException {
        return connect(null, byName(remote, port));
    }

    @Override
    public Socket createSocket(@Nullable String remote, int port, @Nullable InetAddress local, int localPort)
            throws IOException {
        return connect(new InetSocketAddress(local, localPort), byName(remote, port));
    }

    @Override
    public Socket createSocket(InetAddress remote, int port) throws IOException {
        return connect(null, byAddress(remote, port));
    }

    @Override
    public Socket createSocket(InetAddress remote, int port, @Nullable InetAddress local, int localPort)
            throws IOException {
        return connect(new InetSocketAddress(local, localPort), byAddress(remote, port));
    }

    /** As in the constructors of {@link Socket}, a null name stands for the loopback address. */
    private static InetSocketAddress byName(@Nullable String name, int port) {
        return name == null
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), port)
                : InetSocketAddress.createUnresolved(name, port);
    }

    /** Rejects null, which {@link InetSocketAddress} would take for the wildcard address. */
    private static InetSocketAddress byAddress(InetAddress address, int port) {
        return new InetSocketAddress(Objects.requireNonNull(address, "the remote address is null"), port);
    }
}
