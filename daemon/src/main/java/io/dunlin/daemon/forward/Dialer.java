package io.dunlin.daemon.forward;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import javax.net.SocketFactory;

/** Opens the upstream connection into the overlay network on behalf of a client of a forwarded port. */
@FunctionalInterface
public interface Dialer {
    /**
     * Connects to the workload.
     *
     * @param client the accepted client connection; a proxy dialer reads the destination from it
     * @throws IOException if the connection fails; the message includes the destination
     */
    Socket dial(SocketChannel client) throws IOException;

    /** Returns a dialer that always connects to the given target. */
    static Dialer to(HostPort target, SocketFactory overlay) {
        return _ -> {
            Socket socket = overlay.createSocket();
            try {
                socket.connect(InetSocketAddress.createUnresolved(target.host(), target.port()));
                return socket;
            } catch (IOException e) {
                socket.close();
                throw new IOException(target + ": " + OneLine.of(e), e);
            }
        };
    }
}
