package io.dunlin.docker.engine;

import java.io.IOException;

/** Docker's daemon does not run, or did not respond in time. */
public final class DaemonUnreachableException extends IOException {
    private static final long serialVersionUID = 1;

    DaemonUnreachableException(String message, IOException cause) {
        super(message, cause);
    }
}
