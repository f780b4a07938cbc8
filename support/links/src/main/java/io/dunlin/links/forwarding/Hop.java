package io.dunlin.links.forwarding;

/** The neighbor to which an envelope is sent, or from which it came. */
sealed interface Hop permits PeerLink, Hop.GossipPort {
    /** Returns the neighbor's node ID. */
    long id();

    /** The gossip port of an ordinary member. */
    record GossipPort(long id) implements Hop {}
}
