package io.dunlin.cluster.rpc;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;

/**
 * Carries RPC connections where a node cannot dial a manager's port: through a proxy, through a TLS port, or through
 * another member. A tunnel only carries bytes, and mutual TLS runs inside it. Thread-safe.
 */
public interface Tunnels {
    /** Opens no tunnels, and accepts none. */
    Tunnels NONE = new Tunnels() {
        @Override
        public Socket open(InetSocketAddress member, Duration timeout) throws IOException {
            throw new IOException("this node has no tunnels");
        }

        @Override
        public boolean hasProxyFor(InetSocketAddress member) {
            return false;
        }

        @Override
        public boolean accept(Socket connection, int firstByte) {
            return false;
        }
    };

    /** Connects to a member of the swarm, which passes the connection on to any one of the managers. */
    Socket open(InetSocketAddress member, Duration timeout) throws IOException;

    /** Returns whether {@link #open} may use a proxy to reach a member. */
    boolean hasProxyFor(InetSocketAddress member);

    /**
     * Offers a connection to the managers' port that does not start with a TLS handshake. Does not block.
     *
     * @param connection a socket that has a channel
     * @param firstByte the only byte that has been read
     * @return whether the connection has been taken over
     */
    boolean accept(Socket connection, int firstByte);
}
