package io.dunlin.tcp.sockets.internal;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpFailure;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Optional;

/**
 * Provides reachability information to a {@link SocketStack}, so that connecting to an unreachable address fails fast.
 * Implementations must be thread-safe.
 */
public interface Routes {
    /** Returns whether there is a route to the address. Must not block. */
    default boolean hasRoute(IpAddress address) {
        return true;
    }

    /**
     * Returns whether the address is in a directly attached subnet but is not assigned to any endpoint. Called without
     * holding the socket stack's lock, and may block briefly.
     */
    default boolean isUnassigned(IpAddress address) {
        return false;
    }

    /**
     * Returns whether the address is in a directly attached subnet, and packets to it have nowhere to go. An endpoint whose
     * node is only suspected to have failed keeps its route. The caller holds the socket stack's lock, so this must not block.
     */
    default boolean isVacant(IpAddress address) {
        return false;
    }

    /** Returns whether this node has been removed from its swarm, so that no other node accepts its packets again. Must not block. */
    default boolean isOutForGood() {
        return false;
    }

    /**
     * Returns those of the connections whose peer is known to have closed its stream, although the FIN is still queued behind
     * data in the peer's kernel. Called without holding the socket stack's lock, and may block briefly.
     */
    default List<TcpConnection> closedByPeers(List<TcpConnection> connections) {
        return List.of();
    }

    /**
     * Returns why a connection attempt has failed, if that is known. The caller may hold the socket stack's lock or be
     * an event loop, so this must neither wait nor take a lock whose holder may use the stack.
     */
    default Optional<String> causeOf(TcpFailure failure, IpAddress from, IpAddress to, int port) {
        return Optional.empty();
    }

    /**
     * Returns whether an address to which a host name once resolved has passed to another workload. The caller holds the
     * socket stack's lock, so this must not block.
     */
    default boolean hasLost(String host, IpAddress address) {
        return false;
    }

    /** Explains a failed connection attempt if a subnet hides the host whose name was dialed. Must not block. */
    default Optional<String> overlap(String host, IpAddress address) {
        return Optional.empty();
    }
}
