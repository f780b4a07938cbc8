package io.dunlin.engine.http;

import io.dunlin.docker.engine.EngineReply;
import org.jspecify.annotations.Nullable;

/** Ends a request with an HTTP status and a message for the user, which must not contain a secret. */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    public ApiException(int status, String message) {
        this(status, message, null);
    }

    public ApiException(int status, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.status = status;
    }

    /** Returns a 400: the request is invalid. */
    public static ApiException badRequest(String message) {
        return new ApiException(400, message);
    }

    /** Returns a 403: the operation is not allowed for this object. */
    public static ApiException forbidden(String message) {
        return new ApiException(403, message);
    }

    /** Returns a 404: the object does not exist. */
    public static ApiException notFound(String message) {
        return new ApiException(404, message);
    }

    /** Returns a 409: the name is taken. */
    public static ApiException conflict(String message) {
        return new ApiException(409, message);
    }

    /** Returns a 501: Docker has the feature, but Dunlin does not. */
    public static ApiException notImplemented(String message) {
        return new ApiException(501, message);
    }

    /** Returns a 503: the node cannot answer in its current state. */
    public static ApiException unavailable(String message) {
        return new ApiException(503, message);
    }

    public int status() {
        return status;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }

    /**
     * Returns an answer of the host's engine if it is a success.
     *
     * @throws ApiException with the engine's status and message otherwise
     */
    public static EngineReply requireSuccess(EngineReply reply) {
        if (!reply.isSuccess()) {
            throw new ApiException(reply.status(), reply.message());
        }
        return reply;
    }
}
