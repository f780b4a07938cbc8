package io.dunlin.nio.routing;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.Optional;

/**
 * Decides what an endpoint's sockets may exchange with the host's networks. It is not asked about datagrams from loopback,
 * nor about connections with loopback at both ends. The default methods restrict nothing.
 * Implementations must be thread-safe, and must not block.
 */
public interface HostFirewall {
    HostFirewall NONE = new HostFirewall() {};

    /** The addresses of the host on which a wildcard listener is reachable. */
    enum Exposure {
        NONE,
        LOOPBACK,
        ALL
    }

    /** Shuts down both directions of a connection, which, unlike closing it, the program notices in any selector. */
    @FunctionalInterface
    interface Shutdown<T> {
        void apply(T connection) throws IOException;
    }

    /** Returns where a wildcard listener on the port is reachable, although such listeners are kept off the host. */
    default Exposure exposure(int port) {
        return Exposure.NONE;
    }

    /**
     * Reports that the program has bound a port of its choice, on an address at which it would expect the host's clients.
     *
     * @since 0.8.0
     */
    default void onListening(int port) {}

    /** Reports that a listener with the exposure {@link Exposure#LOOPBACK} goes without a port on the host. */
    default void onLoopbackUnavailable(int port, BindException cause) {}

    /**
     * Returns whether the program gets a connection that the host has accepted.
     *
     * @param shutdown ends the connection if its client is no longer allowed. It must not refer to the connection, so
     *     that the connection can be garbage collected
     */
    default <T> boolean admitConnection(int port, InetAddress client, T connection, Shutdown<T> shutdown) {
        return true;
    }

    /** Takes over a connection that was not admitted, and closes it sooner or later. */
    default void dismiss(RefusedClient refused) throws IOException {
        refused.connection().close();
    }

    /** Returns the endpoint's address if the host has it too. */
    default Optional<SharedAddress> sharedAddress() {
        return Optional.empty();
    }

    /** Returns whether the program gets a datagram that is not a reply. */
    default boolean admitDatagram(int port, InetAddress sender) {
        return true;
    }

    /** Returns what {@link #admitDatagram} would return, without counting or reporting anything. */
    default boolean wouldAdmitDatagram(int port, InetAddress sender) {
        return true;
    }

    /** Returns whether {@link #checkDestination} may have an effect for the address. */
    default boolean isWatched(InetAddress destination) {
        return false;
    }

    /**
     * Checks a resolved destination before the host carries a connection or a datagram to it.
     *
     * @param sourcePort the local port of a datagram, or 0 for a connection
     * @throws SocketException if nothing may be sent there
     */
    default void checkDestination(int sourcePort, InetSocketAddress destination) throws SocketException {}
}
