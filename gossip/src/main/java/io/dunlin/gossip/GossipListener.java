package io.dunlin.gossip;

import io.dunlin.gossip.wire.Bytes;

/**
 * Receives the membership events and user messages of a {@link Gossip} member. All methods are called on the member's
 * thread, one at a time and in event order; events are never dropped or queued. The methods must return quickly and
 * never block, because the member neither sends nor answers probes while they run. Hand longer work to another thread.
 * The methods may call the {@link Gossip}. Exceptions they throw are logged and not propagated.
 */
public interface GossipListener {
    /** A listener that ignores all events. */
    GossipListener NONE = new GossipListener() {};

    /** Called when a member joins or rejoins. The first call reports the local member. */
    default void joined(Member member) {}

    /** Called when a member's metadata, address or versions change. */
    default void updated(Member member) {}

    /** Called when a member leaves gracefully. */
    default void left(Member member) {}

    /**
     * Called when a member is declared dead, because no member could reach it within the profile's suspicion timeout.
     */
    default void failed(Member member) {}

    /**
     * Called when a user message arrives. A message may be delivered more than once, and a message sent over UDP may be
     * lost. The memberlist protocol carries neither a sender nor a message ID, so include them in the payload if you
     * need them.
     */
    default void message(Bytes data) {}
}
