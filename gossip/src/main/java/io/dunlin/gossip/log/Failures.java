package io.dunlin.gossip.log;

/** Tells a full heap from a bug. This module cannot ask a node's supervisor, because it depends on no other. */
public final class Failures {
    private Failures() {}

    /**
     * Returns whether a failure is an {@link OutOfMemoryError}, or directly wraps one. The JDK wraps it in an
     * {@link InternalError} if the heap is full when a lambda expression is first evaluated.
     */
    public static boolean isOutOfMemory(Throwable failure) {
        return failure instanceof OutOfMemoryError || failure.getCause() instanceof OutOfMemoryError;
    }
}
