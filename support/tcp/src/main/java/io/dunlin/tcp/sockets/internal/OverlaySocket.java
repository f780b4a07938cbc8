package io.dunlin.tcp.sockets.internal;

import java.io.IOException;
import java.net.Socket;

/**
 * A TCP socket on an overlay network. This subclass exists only because the {@link Socket} constructor that takes a
 * {@code SocketImpl} is protected.
 */
final class OverlaySocket extends Socket {
    OverlaySocket(SocketStack host) throws IOException {
        super(new SocketOverTcp(host, false));
    }
}
