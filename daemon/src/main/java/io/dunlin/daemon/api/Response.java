package io.dunlin.daemon.api;

import io.dunlin.common.threads.BlockingThreads;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The response to a control request: one JSON value, or a stream of them. */
public interface Response {
    /**
     * Sends the whole response.
     *
     * @throws IOException if the client has disconnected or reads too slowly
     */
    void sendTo(Client client) throws IOException;

    static Response of(Object value) {
        return client -> client.send(value);
    }

    /** The receiver of a response. */
    interface Client {
        /** Sends a value as one line of JSON. */
        void send(Object value) throws IOException;

        /**
         * Sends the next part of a binary stream: the line <code>{"bytes":N}</code>, and then the bytes. Over HTTP, the
         * bytes alone are the body, and later values are left out. From this call on, the client may pause for any time.
         *
         * @throws IOException if the client has disconnected, or accepts only JSON
         */
        default void sendBytes(String contentType, ByteBuffer bytes) throws IOException {
            throw new IOException("this client cannot receive " + contentType);
        }

        /** Blocks until the client closes its end of the connection. */
        void awaitDisconnect();

        /**
         * Starts a watcher thread that interrupts the calling thread when the client disconnects. To stop watching,
         * interrupt the returned thread.
         */
        default Thread interruptOnDisconnect() {
            Thread caller = Thread.currentThread();
            return BlockingThreads.builder().start(() -> {
                awaitDisconnect();
                caller.interrupt();
            });
        }
    }
}
