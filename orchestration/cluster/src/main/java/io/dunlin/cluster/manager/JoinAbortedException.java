package io.dunlin.cluster.manager;

import java.io.IOException;

/**
 * Thrown if a join fails for a local reason, so that contacting the managers again does not help: the node cannot write
 * to its directory, or it cannot start after a manager has admitted it.
 */
public final class JoinAbortedException extends IOException {
    private static final long serialVersionUID = 1;

    public JoinAbortedException(String message) {
        super(message);
    }

    JoinAbortedException(String message, IOException cause) {
        super(message, cause);
    }
}
