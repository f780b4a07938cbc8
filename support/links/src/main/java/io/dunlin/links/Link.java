package io.dunlin.links;

import io.dunlin.gossip.transport.HostPort;
import java.lang.foreign.MemorySegment;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * An established connection with another member. It carries messages, which are encrypted and arrive in order, and
 * packets, which may be dropped and are sent as they are. All methods are thread-safe, and none waits for the network.
 */
public interface Link extends AutoCloseable {
    /** How the dialing end reached the other one. */
    enum Kind {
        TCP,
        TLS,
        /** Through an HTTP CONNECT proxy, with or without TLS inside the tunnel. */
        PROXY
    }

    /** Returns the name that the peer gave in the handshake. It is the local name if a member has dialed itself. */
    String peer();

    /** Returns the remote address of the TCP connection, which may belong to a NAT router or a proxy. */
    InetSocketAddress remoteAddress();

    /**
     * Returns the address at which this end dialed the peer, or empty if the peer opened the connection. Unlike
     * {@link #remoteAddress}, it is never a proxy's address, so it can be dialed again.
     */
    Optional<HostPort> dialedAddress();

    /** Returns the local address of the TCP connection. */
    InetSocketAddress localAddress();

    /** Returns the kind of connection, which is the same at both ends. */
    Kind kind();

    /** Returns whether this end opened the connection. */
    boolean isDialed();

    /**
     * Returns whether the peer has proven a gossip key. In a cluster without a key, anyone can open a link. Such a link
     * carries no packets and only small messages, and is closed after 30 s.
     */
    boolean isAuthenticated();

    boolean isOpen();

    /**
     * Queues a message of up to 32 MiB, ahead of any waiting packets. A receiver that lacks the memory for a message of
     * more than 64 KiB discards it.
     *
     * @param message must not be modified afterwards
     * @return false if the link is closed, or if the message does not fit into the memory budget
     */
    boolean send(byte[] message);

    /**
     * Copies a packet of 1 to 65,535 bytes to the link's queue. The caller must have encrypted it, and must call
     * {@link #flushPackets} after the last packet of a batch. Allocates nothing, except when the shared pool of queues
     * grows.
     *
     * @return false if the packet was dropped, because the link is congested, closed or unauthenticated
     */
    boolean offerPacket(MemorySegment segment, long offset, int length);

    /** Starts sending the queued packets. */
    void flushPackets();

    /** Closes the link. Messages that are already queued get two more seconds to leave. Idempotent. */
    @Override
    void close();
}
