package io.dunlin.gossip.transport.internal;

import io.dunlin.gossip.wire.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The network transport of a gossip member, which carries packets and calls. A packet is unordered, unreliable, and at
 * most the size of a UDP datagram. A call is a reliable stream that carries one request and at most one response. Bytes
 * are passed through unchanged; cluster labels and encryption are applied above the transport. All methods and
 * callbacks run on the protocol thread ({@link Clock}).
 */
public interface Transport extends AutoCloseable {
    /**
     * Binds the transport and starts delivering to {@code receiver}. Called once.
     *
     * @return the bound address, with the actual port if port 0 was requested
     * @throws IOException if the address cannot be bound; the message gives the address and the reason
     */
    InetSocketAddress start(Receiver receiver) throws IOException;

    /** Sends a packet, or drops it if it cannot be sent. The caller must not modify {@code packet} afterwards. */
    void send(InetSocketAddress to, byte[] packet);

    /**
     * Connects, sends {@code request} and, if {@code wantsReply} is true, waits for one response. {@code done} is
     * called exactly once, after at most {@code timeoutNanos}, even if the transport is {@linkplain #close closed} in
     * the meantime.
     */
    void call(InetSocketAddress to, byte[] request, boolean wantsReply, long timeoutNanos, Consumer<CallResult> done);

    /**
     * Finds the addresses to {@linkplain #call call} for an unresolved host name. {@code done} is called once, possibly
     * before this method returns, unless the transport is closed first. If it receives no address, as it does by
     * default, the name itself is called.
     */
    default void resolve(InetSocketAddress name, Consumer<List<InetSocketAddress>> done) {
        done.accept(List.of());
    }

    /** Stops listening and fails all pending calls. Never throws. */
    @Override
    void close();

    /** The result of a request sent with {@link Transport#call}. */
    sealed interface CallResult {
        /** The request was handed to the peer's operating system, and no response was expected. */
        record Sent() implements CallResult {}

        /** The peer's response. */
        record Reply(Bytes message) implements CallResult {}

        /** The call failed: the connection was refused or broken, the call timed out, or the response was malformed. */
        record Failed(String why) implements CallResult {}
    }

    /** Receives incoming UDP packets and stream requests. */
    interface Receiver {
        /** Handles a packet. The receiver takes ownership of {@code packet}. */
        void packet(InetSocketAddress from, byte[] packet);

        /**
         * Handles a complete request on a stream opened by a peer.
         *
         * @return the response to send before the stream is closed, or null for none
         */
        byte @Nullable [] call(InetSocketAddress from, byte[] message);

        /**
         * Creates a framer for one stream. The framer is used by one thread at a time, which need not be the protocol
         * thread.
         */
        Framer newFramer();
    }

    /** Finds the end of the first message in a stream as its bytes arrive. */
    interface Framer {
        /** Indicates that more bytes are needed. */
        int INCOMPLETE = -1;

        /** Indicates that the message is malformed or too long, and that the stream must be closed. */
        int MALFORMED = -2;

        /**
         * Returns the length of the message. Called whenever more bytes have arrived.
         *
         * @param bytes the stream from its start; the first {@code length} bytes are valid
         * @return the length of the message in bytes, {@link #INCOMPLETE} or {@link #MALFORMED}
         */
        int messageLength(byte[] bytes, int length);
    }
}
