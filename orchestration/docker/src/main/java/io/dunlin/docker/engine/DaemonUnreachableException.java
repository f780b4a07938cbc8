package io.dunlin.docker.engine;

import java.io.IOException;

/** Thrown when the Docker daemon is not running or does not respond in time. */
public final class DaemonUnreachableException extends IOException {
    private static final long serialVersionUID = 1;

    DaemonUnreachableException(String message, IOException cause) {
        super(message, cause);
    }
}
