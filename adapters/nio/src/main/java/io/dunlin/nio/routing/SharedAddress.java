package io.dunlin.nio.routing;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;

/**
 * An address that the endpoint has on both the overlay and the host, as its peers do. An address then says nothing about
 * the network, so a TCP listener is on both, each connection chooses one, and UDP stays on the host. Thread-safe.
 */
public interface SharedAddress {
    /**
     * How a connection reaches its destination.
     *
     * @param target the address to connect to. The program still sees the one that it gave
     */
    record Choice(boolean isOverlay, InetSocketAddress target) {}

    InetAddress address();

    /**
     * Chooses the network for a resolved destination other than loopback. It may wait a few seconds for a peer's answer.
     *
     * @throws SocketException if neither network may carry the connection
     */
    Choice choose(InetSocketAddress destination) throws SocketException;

    /** Notes that the program gets a connection from the host, for as long as {@code connection} is reachable. */
    void onHostConnection(int port, InetSocketAddress client, Object connection);
}
