package io.dunlin.tcp.sockets;

import java.io.IOException;
import java.net.Socket;

/** A socket on the overlay. The subclass exists because the constructor that takes an implementation is protected. */
final class OverlaySocket extends Socket {
    OverlaySocket(SocketHost host) throws IOException {
        super(new SocketOverTcp(host, false));
    }
}
