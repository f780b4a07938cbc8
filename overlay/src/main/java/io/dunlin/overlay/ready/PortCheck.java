package io.dunlin.overlay.ready;

import io.dunlin.tcp.TcpStack;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Passes while the application listens on a TCP port of the overlay. It opens no connection. */
public record PortCheck(int port) implements ReadinessCheck {
    @Override
    public Optional<String> whyNotReady(SocketStack sockets) {
        return listener(sockets, port).isPresent()
                ? Optional.empty()
                : Optional.of("the application does not listen on port " + port + " of the overlay");
    }

    static Optional<InetSocketAddress> listener(SocketStack sockets, int port) {
        return sockets.withTcp(TcpStack::listeners).stream()
                .filter(each -> each.getPort() == port)
                .findFirst();
    }
}
