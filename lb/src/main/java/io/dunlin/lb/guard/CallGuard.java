package io.dunlin.lb.guard;

import java.util.ConcurrentModificationException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Detects overlapping calls to an object that is not thread-safe. The object may still pass from one thread to another.
 * Like a fail-fast iterator, this is best effort: it needs no atomic instruction, and misses two calls that begin at the
 * same instant.
 */
public final class CallGuard {
    private final Class<?> type;

    /** Accessed in opaque mode, so that the compiler cannot merge the two writes of a call. */
    private final AtomicBoolean isBusy = new AtomicBoolean();

    public CallGuard(Class<?> type) {
        this.type = type;
    }

    /** Begins a call, which must {@link #exit} in a {@code finally} block. */
    public void enter() {
        if (isBusy.getOpaque()) {
            throw overlap();
        }
        isBusy.setOpaque(true);
    }

    public void exit() {
        isBusy.setOpaque(false);
    }

    private ConcurrentModificationException overlap() {
        return new ConcurrentModificationException("this " + type.getSimpleName()
                + " is already in use: call it from one thread at a time, and not from its own callback");
    }
}
