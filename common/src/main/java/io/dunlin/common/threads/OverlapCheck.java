package io.dunlin.common.threads;

import java.util.ConcurrentModificationException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Detects a thread that enters an operation while another is in it. Threads may take turns, if they synchronize.
 *
 * <p>Like the JDK's fail-fast iterators, the check uses no atomic operation, so it misses two threads that enter at the
 * same instant.
 */
public final class OverlapCheck {
    private final String operation;

    /** Accessed in opaque mode, so that the compiler cannot merge the two writes of a call. */
    private final AtomicBoolean isEntered = new AtomicBoolean();

    public OverlapCheck(String operation) {
        this.operation = operation;
    }

    /** Starts the operation. Unless this throws, the caller must call {@link #exit} in a {@code finally} block. */
    public void enter() {
        if (isEntered.getOpaque()) {
            throw overlap();
        }
        isEntered.setOpaque(true);
    }

    public void exit() {
        isEntered.setOpaque(false);
    }

    private ConcurrentModificationException overlap() {
        return new ConcurrentModificationException(
                operation + " is already in use: call it from one thread at a time, and not from its own callback");
    }
}
