package io.dunlin.gossip.hooks;

import io.dunlin.gossip.wire.internal.Message.NodeState;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** The points at which the membership protocol involves routing. Confined to the protocol thread. */
public interface ProtocolHooks {
    /** The hooks of a member without routing. */
    ProtocolHooks NONE = new ProtocolHooks() {};

    /** Called once the member is listening, and before it has sent anything. */
    default void started(Membership membership, InetSocketAddress advertised) {}

    /** Called with each new state of a member, in the middle of an update, so it must not call the protocol. */
    default void stored(NodeState member) {}

    /** Called when a member has not responded directly to a probe, whether or not it responded through others. */
    default void probeMissed(String member) {}

    /** Returns whether a suspect member must not be declared dead yet. It is asked again after each probe interval. */
    default boolean isHeardOutsideGossip(String member) {
        return false;
    }

    /**
     * Decides how to join through a seed, or through a member that has failed. Exactly one callback runs, now or later.
     *
     * @param proceed starts the push/pull exchange with the given address
     */
    default void beforeJoin(InetSocketAddress seed, Consumer<InetSocketAddress> proceed, Consumer<String> fail) {
        proceed.accept(seed);
    }

    /** Called before the state is exchanged with an address that {@link #beforeJoin} has provided. */
    default void joinAccepted(InetSocketAddress route) {}

    /** Called if such an address leads to another cluster. */
    default void joinRefused(InetSocketAddress route) {}

    default ClusterScope scope() {
        return ClusterScope.DEFAULT;
    }

    /** What routing needs from the membership protocol. */
    interface Membership extends RoutingDrop.Counter {
        /** Returns whether the member table has an entry for a member, even one that has departed. */
        boolean isKnown(String member);

        /** Replaces routing's part of the local member's metadata. */
        void announce(RoutingAnnouncement announcement);

        /** Replaces the local member's address. */
        void moveTo(InetSocketAddress address);

        /** Exchanges members and tables with the peer of a link that this member has dialed. */
        void exchangeWith(String peer);
    }
}
