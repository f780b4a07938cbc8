package io.dunlin.tcp.sockets.internal;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;

/** A server socket that listens on the overlay network. */
final class OverlayServerSocket extends ServerSocket {
    private static final Duration HAND_OVER_TIMEOUT = Duration.ofMillis(250);

    private final SocketStack host;
    private final SocketOverTcp listener;

    OverlayServerSocket(SocketStack host) {
        this(host, new SocketOverTcp(host, true));
    }

    private OverlayServerSocket(SocketStack host, SocketOverTcp listener) {
        super(listener);
        this.listener = listener;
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

    @Override
    public void close() throws IOException {
        close(HAND_OVER_TIMEOUT);
    }

    void close(Duration handOverTimeout) throws IOException {
        try {
            listener.handOverBacklog(handOverTimeout);
        } finally {
            super.close();
        }
    }
}
