package io.dunlin.overlay.settings;

import java.io.IOException;

/** Thrown if a cluster or a swarm has responded, and does not admit the node. */
public final class JoinRefusedException extends IOException {
    private static final long serialVersionUID = 1;

    public JoinRefusedException(String message) {
        super(message);
    }

    public JoinRefusedException(String message, Throwable cause) {
        super(message, cause);
    }
}
