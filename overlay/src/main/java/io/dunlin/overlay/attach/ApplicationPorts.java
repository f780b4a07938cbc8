package io.dunlin.overlay.attach;

import io.dunlin.tcp.TcpStack;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Decides whether the application listens on the overlay, which is the sign that it can serve. Thread-safe. */
final class ApplicationPorts {
    private static final int FIRST_EPHEMERAL_PORT = 32_768;

    /** A UDP port in the ephemeral range is usually a client's, so it counts only if nothing else listens by then. */
    private static final Duration CLIENT_PORT_DELAY = Duration.ofMinutes(1);

    private final Set<Integer> ignored = ConcurrentHashMap.newKeySet();

    void ignore(int tcpPort) {
        ignored.add(tcpPort);
    }

    boolean isListening(SocketStack sockets, long startNanos) {
        int limit =
                System.nanoTime() - startNanos < CLIENT_PORT_DELAY.toNanos() ? FIRST_EPHEMERAL_PORT : Integer.MAX_VALUE;
        return sockets.withTcp(TcpStack::listeners).stream().anyMatch(each -> !ignored.contains(each.getPort()))
                || sockets.withUdp(udp -> udp.hasBoundPortBelow(limit));
    }
}
