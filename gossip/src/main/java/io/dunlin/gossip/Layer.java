package io.dunlin.gossip;

import io.dunlin.gossip.transport.internal.Clock;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An application layer on top of membership, such as tables or user messages. All methods are called on the protocol
 * thread ({@link Clock}).
 */
interface Layer {
    /** Starts the layer, giving it the interface through which it sends messages. Called before any other method. */
    void start(Membership membership);

    /**
     * Handles a user message received in a packet or on a stream. The layer takes ownership of {@code data}. As in
     * memberlist, duplicates are not filtered.
     */
    default void message(byte[] data) {}

    /** Like {@link #message(byte[])}, for a layer that needs the sender. */
    default void message(byte[] data, Sender from) {
        message(data);
    }

    /**
     * Piggybacks messages on an outgoing packet.
     *
     * @param to the name of the recipient, or null if unknown
     * @param overhead the framing bytes added to each message
     * @param space the free space in the packet, in bytes
     * @param out receives the payload of each user message
     */
    void gossip(@Nullable String to, int overhead, int space, Consumer<byte[]> out);

    /**
     * Returns whether {@link #gossip} has messages to send. Gossip rounds pause while nothing is queued, so the layer must
     * call {@link Membership#onGossipQueued} when this becomes true.
     */
    default boolean hasGossip() {
        return false;
    }

    /**
     * Returns the layer's state to send in a push/pull exchange, or an empty array if there is none.
     *
     * @param to the members that the peer might be, or empty if the peer is unknown. There can be several, because an
     *     inbound connection identifies the peer only by IP address
     */
    byte[] localState(boolean join, List<Member> to);

    /**
     * Merges the state received in a push/pull exchange. {@code from} is the peer's gossip address, or null if the peer
     * did not identify itself.
     */
    void remoteState(byte[] state, boolean join, @Nullable InetSocketAddress from);

    /** Compares the layer's state with that of a member at once, if the layer has any. */
    default void compareWith(String member) {}

    void joined(Member member);

    /** Called when a member's address, metadata, versions or run ID change. */
    void updated(Member member);

    /** Called when a member fails ({@link Member.State#DEAD}) or leaves ({@link Member.State#LEFT}). */
    void departed(Member member);

    /** The membership operations available to a layer. Confined to the protocol thread. */
    interface Membership {
        Clock clock();

        String localName();

        /**
         * Returns the alive and suspect members, including the local one. The list is valid until the next callback.
         */
        List<Member> members();

        /** Returns the size of {@link #members}, in constant time. */
        int size();

        /** Returns the alive or suspect member with the given name, or null if there is none. */
        @Nullable
        Member member(String name);

        /** Returns a member's {@linkplain Runs run ID}, or 0 if it is unknown. */
        long runOf(String name);

        /** Returns a random alive member other than the local one, or null if there is none. */
        @Nullable
        Member random();

        /**
         * Sends a user message of at most {@link #maxPacketMessage} bytes immediately in a packet, on a best-effort
         * basis.
         */
        void send(Member to, byte[] data);

        /**
         * Sends a user message over a stream. {@code done} is called with true if the peer's operating system accepted
         * the message, and with false otherwise.
         */
        void sendReliably(Member to, byte[] data, Consumer<Boolean> done);

        /** Resumes the gossip rounds; see {@link Layer#hasGossip}. */
        default void onGossipQueued() {}

        /** Returns how many times each member transmits an update: retransmitMult · ceil(log10(n + 1)). */
        int retransmitLimit();

        /** Returns the maximum payload of a user message that fits in a packet, in bytes. */
        int maxPacketMessage();
    }
}
