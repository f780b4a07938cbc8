package io.dunlin.engine.proxy;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown if the engine's socket is absent or refuses the connection, as opposed to an engine that fails to answer. */
public final class NoEngineException extends IOException {
    private static final long serialVersionUID = 1;

    NoEngineException(String message, @Nullable IOException cause) {
        super(message, cause);
    }
}
