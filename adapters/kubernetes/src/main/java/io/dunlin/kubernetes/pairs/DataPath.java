package io.dunlin.kubernetes.pairs;

import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/** What the sessions need of the node that carries their packets. Thread-safe. */
interface DataPath {
    /** Returns the size of the largest IP packet on the overlay, in bytes. */
    int mtu();

    /** Replaces all security associations. The previous ones are no longer in use when this method returns. */
    void associate(SecurityAssociations associations) throws IOException;

    void addPeer(IpAddress peer) throws IOException;

    /** Records that a peer was refused, because there are already too many. */
    void peerRefused(IpAddress peer);

    /** Removes the route to a peer, or what a failed call has left of it, and resets its connections. Idempotent. */
    void removePeer(IpAddress peer);

    /** Returns whether a packet of the given size reaches a peer and returns in time. */
    boolean probe(IpAddress peer, int bytes, Duration timeout) throws IOException;

    /** Returns the TCP ports on which the program listens. */
    Set<Integer> listeningPorts();

    /** Returns whether the program has opened a connection to a peer that still exists. */
    boolean isCalling(IpAddress peer);
}
