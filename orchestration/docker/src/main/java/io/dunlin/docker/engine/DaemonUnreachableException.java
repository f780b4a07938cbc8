package io.dunlin.docker.engine;

import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Thrown when the Docker daemon is not running or does not respond in time. The message is fit for the user. */
public sealed class DaemonUnreachableException extends IOException permits NoEngineException {
    private static final long serialVersionUID = 1;

    DaemonUnreachableException(String message, @Nullable IOException cause) {
        super(message, cause);
    }

    /** Describes a failure to read the engine's answer. */
    public static DaemonUnreachableException noAnswer(IOException cause) {
        return new DaemonUnreachableException(
                "the host's container engine did not answer (" + reason(cause) + "): see its log", cause);
    }

    static String reason(IOException cause) {
        return Objects.requireNonNullElse(cause.getMessage(), "the connection was closed");
    }
}
