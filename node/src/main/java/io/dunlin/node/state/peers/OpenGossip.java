package io.dunlin.node.state.peers;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * Detects an insecure gossip configuration: without a key, gossip on a non-loopback address accepts unauthenticated
 * peers.
 */
public final class OpenGossip {
    private OpenGossip() {}

    /**
     * Returns a one-line warning with the risk and the remedy if gossip accepts unauthenticated peers, or empty
     * otherwise.
     */
    public static Optional<String> risk(GossipConfig gossip) {
        // Resolve the listen address in the same way as when the socket was bound, because it may be a host name.
        var listen =
                new InetSocketAddress(gossip.listen().host(), gossip.listen().port());
        boolean isLocal = !listen.isUnresolved() && listen.getAddress().isLoopbackAddress();
        return gossip.keyRing() != null || isLocal
                ? Optional.empty()
                : Optional.of(
                        "gossip on " + HostPort.text(listen)
                                + " has no key: anyone who can reach that port can join as a node and claim addresses, names, services and labels, and replace access rules; give all nodes a gossip.keyFile");
    }
}
