package io.dunlin.node;

import java.io.IOException;
import java.io.Serial;

/**
 * Signals that the node or the managers that allocate a network's addresses did not answer in time. Nothing remains
 * allocated, and the call can be retried.
 *
 * @since 0.7.0
 */
public final class AllocationTimeoutException extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    /** Creates an exception with the given message. */
    public AllocationTimeoutException(String message) {
        super(message);
    }
}
