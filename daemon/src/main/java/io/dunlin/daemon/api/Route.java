package io.dunlin.daemon.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.request.Operation;
import io.dunlin.daemon.api.request.Request;
import io.dunlin.daemon.api.request.RequestCodec;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;

/**
 * Maps a request name to its handler.
 *
 * @param name the value of the request's {@code "ask"} field
 * @param handler executes the request, which is passed as unvalidated JSON
 */
public record Route(String name, Operation.Kind kind, Handler<JsonNode, Response> handler) {
    /**
     * A handler for one type of control request. It may be called concurrently from several threads.
     *
     * @param <Q> the request type
     * @param <R> the result type
     */
    public interface Handler<Q, R> {
        /**
         * Executes a request. If one of the exceptions below is thrown, its message is sent to the client.
         *
         * @throws BadInput if the request is rejected
         * @throws IOException if the request is valid but fails
         */
        R handle(Q request) throws IOException;
    }

    /** A {@link Handler} that may wait. It is interrupted when the node stops. */
    public interface BlockingHandler<Q, R> {
        R handle(Q request) throws IOException, InterruptedException;
    }

    /** Creates a route for a request that has a single reply. */
    public static <R, Q extends Request<R>> Route of(Class<Q> type, BlockingHandler<Q, R> handler) {
        return streaming(type, request -> Response.of(handler.handle(request)));
    }

    /** Creates a route for a streaming request, where the handler sends the replies itself. */
    public static <Q extends Request<?>> Route streaming(Class<Q> type, BlockingHandler<Q, Response> handler) {
        Operation operation = RequestCodec.operation(type);
        return new Route(operation.name(), operation.kind(), json -> {
            try {
                return handler.handle(RequestCodec.decode(json, type));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("the node is stopping", e);
            }
        });
    }

    /**
     * Returns a route that reports {@link IllegalStateException} as a client error rather than as an internal error.
     * The library throws that exception if a request conflicts with the current state, for example if a name is already
     * in use.
     */
    public Route rejectingConflicts() {
        return new Route(name, kind, json -> {
            try {
                return handler.handle(json);
            } catch (IllegalStateException e) {
                throw new BadInput(e);
            }
        });
    }
}
