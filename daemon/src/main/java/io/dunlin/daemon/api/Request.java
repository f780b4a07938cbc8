package io.dunlin.daemon.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.errors.BadInput;
import java.io.IOException;

/** One kind of request to a running node: its name, what it takes, and how it is answered. Several connections may ask at the same time. */
public interface Request {
    /** The value of {@code "ask"}. */
    String name();

    /** The whole request as JSON with its required fields, their values in capitals: for those who sent something else. */
    String form();

    /** Whether the request changes nothing. */
    default boolean isQuestion() {
        return false;
    }

    /** Whether the answer continues for as long as the client stays connected. Such requests have a limit of their own, so that they cannot crowd out others. */
    default boolean isStream() {
        return false;
    }

    /**
     * Reads the fields of {@code request} and does what it asks for.
     *
     * @throws BadInput the node refuses; the client reads the message
     * @throws IOException the node could not do it; the client reads the message too
     */
    Answer answer(JsonNode request) throws IOException;

    /** What the client gets for its request: one line, or several over time. */
    interface Answer {
        /**
         * Sends all of it.
         *
         * @throws IOException the client is gone or too slow
         */
        void sendTo(Client client) throws IOException;

        /** One line: {@code value} as JSON. */
        static Answer of(Object value) {
            return client -> client.send(value);
        }
    }

    /** The other end of the connection. */
    interface Client {
        /** Sends {@code value} as one line of JSON. */
        void send(Object value) throws IOException;

        /** Returns when the client has closed its end. */
        void awaitItsEnd();
    }
}
