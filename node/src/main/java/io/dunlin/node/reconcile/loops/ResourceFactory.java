package io.dunlin.node.reconcile.loops;

import java.io.IOException;
import java.util.Optional;

/** Creates a resource on a node: an endpoint, a service or a published port. */
@FunctionalInterface
public interface ResourceFactory {
    /** A handle to a created resource. Closing the handle removes the resource. */
    @FunctionalInterface
    interface Handle {
        void close() throws IOException;

        /** Returns why the resource must be recreated, or empty if it is still valid. */
        default Optional<String> staleReason() {
            return Optional.empty();
        }
    }

    /**
     * Creates the resource and logs the result.
     *
     * @throws IOException if the failure may be temporary, for example when no address can be allocated
     * @throws RuntimeException if the failure is permanent
     */
    Handle create() throws IOException;
}
