package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop;

/** A way to send to a peer. */
sealed interface Path {
    /** Straight to a UDP address of the peer. */
    record Udp(NextHop.Udp address) implements Path {}

    /** Over the link with the peer. */
    record Link() implements Path {}

    /** Through the named member, over whichever hop leads to that member at the time. */
    record Relay(String name) implements Path {}
}
