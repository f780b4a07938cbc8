package io.dunlin.engine.http;

import java.io.IOException;

/**
 * Answers the requests of one route. It runs on the connection's thread and may block.
 *
 * <p>An {@link ApiException} becomes its status, an {@link IllegalArgumentException} a 400, a refusal by the swarm the
 * status that Docker gives for its reason, and an {@link IOException} a 503. Anything else is logged and becomes a 500.
 */
@FunctionalInterface
public interface Handler {
    Response handle(Request request) throws IOException;
}
