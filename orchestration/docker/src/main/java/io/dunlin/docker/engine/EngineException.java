package io.dunlin.docker.engine;

import java.io.IOException;
import java.util.Optional;

/** Thrown when the Docker daemon responds to a request with an error status. */
public final class EngineException extends IOException {
    private static final long serialVersionUID = 1;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;

    private final int status;
    private final String reason;

    EngineException(int status, String request, String reason) {
        super(request + ": " + reason);
        this.status = status;
        this.reason = reason;
    }

    public int status() {
        return status;
    }

    /** Returns the daemon's own message, without the request. */
    public String reason() {
        return reason;
    }

    /** Returns whether the request conflicts with an existing object (HTTP 409). */
    public boolean isConflict() {
        return status == CONFLICT;
    }

    /** Returns whether the requested object does not exist (HTTP 404). */
    public boolean isUnknown() {
        return status == NOT_FOUND;
    }

    /** Sends a request, and returns empty if the engine does not know the object. */
    public static <T> Optional<T> ifKnown(Request<T> request) throws IOException {
        try {
            return Optional.of(request.send());
        } catch (EngineException e) {
            if (e.isUnknown()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** A request to the engine. */
    @FunctionalInterface
    public interface Request<T> {
        T send() throws IOException;
    }
}
