package io.dunlin.docker.engine;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown if the engine's socket is absent or refuses the connection, as opposed to an engine that fails to answer. */
public final class NoEngineException extends DaemonUnreachableException {
    private static final long serialVersionUID = 1;

    public NoEngineException(String message, @Nullable IOException cause) {
        super(message, cause);
    }
}
