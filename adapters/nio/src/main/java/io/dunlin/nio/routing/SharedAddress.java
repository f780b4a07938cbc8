package io.dunlin.nio.routing;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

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

    /** Returns the overlay's socket stack, or nothing while that has not started. It may never start. */
    Optional<SocketStack> sockets();

    /** Returns the supervisor for the channels' own threads. */
    Supervisor supervisor();

    /** Returns the time by which connections wait, like {@link System#nanoTime}. */
    long nanoTime();

    /** Starts the overlay for a listener that others can reach, and returns when it has started or never will. */
    void prepareListener();

    /** Decides on the network for a resolved destination other than loopback, now or later. Does not block. */
    void choose(InetSocketAddress destination, PendingRoute route);

    /** Returns whether a connection from the host is meant for the overlay itself, so that the firewall must dismiss it. */
    boolean isInternal(int port, InetSocketAddress client);

    /** Notes that the program gets a connection from the host, for as long as {@code connection} is reachable. */
    void onHostConnection(int port, InetSocketAddress client, Object connection);
}
