package io.dunlin.daemon.forward;

import io.dunlin.daemon.errors.OneLine;
import io.dunlin.gossip.transport.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import javax.net.SocketFactory;

/** Where connections to a port of the host go on to. */
@FunctionalInterface
public interface Way {
    /**
     * Connects to the workload.
     *
     * @param client may say which it wants
     * @throws IOException why it does not get through, with the workload's name
     */
    Socket dial(SocketChannel client) throws IOException;

    /** Always to the same target. */
    static Way to(HostPort target, SocketFactory overlay) {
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
