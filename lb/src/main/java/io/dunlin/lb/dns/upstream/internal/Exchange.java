package io.dunlin.lb.dns.upstream.internal;

import java.io.IOException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** The transport that exchanges DNS messages with upstream servers. Implementations must be thread-safe. */
public interface Exchange {
    /**
     * Opens a channel to a server from an unpredictable source port (RFC 5452 section 9.2).
     *
     * @param timeoutNanos the connect timeout
     * @throws IOException if the server is unreachable
     */
    Conversation open(InetSocketAddress server, boolean isStream, long timeoutNanos) throws IOException;

    /** A connection to one upstream server, used for a single DNS query. Not thread-safe. */
    interface Conversation extends AutoCloseable {
        /** Sends one DNS message. On a stream, the implementation adds the length prefix. */
        void send(byte[] message) throws IOException;

        /**
         * Waits for the next message from the server. Messages from other sources are ignored.
         *
         * @return the message, or null on timeout
         * @throws IOException if the channel has failed
         */
        byte @Nullable [] receive(long timeoutNanos) throws IOException;

        @Override
        void close();
    }
}
