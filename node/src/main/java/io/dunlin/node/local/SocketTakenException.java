package io.dunlin.node.local;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown when a Unix socket cannot be created at the requested path. The message gives the cause and the remedy. */
public final class SocketTakenException extends IOException {
    private static final long serialVersionUID = 1;

    SocketTakenException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
