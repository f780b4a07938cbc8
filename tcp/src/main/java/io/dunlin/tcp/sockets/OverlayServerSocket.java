package io.dunlin.tcp.sockets;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;

/** A server socket that listens on the overlay network. */
final class OverlayServerSocket extends ServerSocket {
    private final SocketHost host;

    OverlayServerSocket(SocketHost host) {
        super(new SocketOverTcp(host, true));
        this.host = host;
    }

    @Override
    public Socket accept() throws IOException {
        if (isClosed()) {
            throw new SocketException("Socket is closed");
        }
        var accepted = new OverlaySocket(host);
        implAccept(accepted);
        return accepted;
    }
}
