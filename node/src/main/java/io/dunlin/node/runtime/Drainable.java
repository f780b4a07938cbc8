package io.dunlin.node.runtime;

import java.io.IOException;

/** A part of a service that can be withdrawn while its connections continue. */
public interface Drainable {
    /** Withdraws the part for good, and returns whether it still has connections. Idempotent and thread-safe. */
    boolean drain() throws IOException;
}
