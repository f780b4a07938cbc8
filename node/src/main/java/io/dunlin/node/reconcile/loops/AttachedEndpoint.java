package io.dunlin.node.reconcile.loops;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The handle of an attached endpoint. Closing the handle detaches the endpoint and keeps its addresses reserved for
 * reattachment, unless they have since been allocated to another endpoint.
 *
 * @param suspend detaches the endpoint and keeps its addresses
 * @param release detaches the endpoint and releases its addresses
 * @param rejection supplies the reason why the endpoint's addresses were revoked, or empty if they are still valid
 */
public record AttachedEndpoint(
        ResourceFactory.Handle suspend, ResourceFactory.Handle release, Supplier<Optional<String>> rejection)
        implements ResourceFactory.Handle {
    @Override
    public void close() throws IOException {
        (staleReason().isPresent() ? release : suspend).close();
    }

    @Override
    public Optional<String> staleReason() {
        return rejection.get();
    }
}
