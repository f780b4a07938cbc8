package io.dunlin.vxlan.threads;

import java.util.ConcurrentModificationException;

/**
 * Detects a thread that enters an operation while another is in it. Threads may take turns, if they synchronize.
 *
 * <p>Like the JDK's fail-fast iterators, the check uses no atomic operation, so it misses two threads that enter at the
 * same instant. It suits operations that make a system call, which takes much longer than that.
 */
public final class OverlapCheck {
    private final String operation;
    private boolean isEntered;

    public OverlapCheck(String operation) {
        this.operation = operation;
    }

    /** Starts the operation. Unless this throws, the caller must call {@link #exit} in a {@code finally} block. */
    public void enter() {
        if (isEntered) {
            throw overlap();
        }
        isEntered = true;
    }

    public void exit() {
        isEntered = false;
    }

    private ConcurrentModificationException overlap() {
        return new ConcurrentModificationException(
                "two threads are in " + operation + ": expected one at a time, so give each thread its own instance");
    }
}
