package io.dunlin.node.upkeep;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The handle of an attached endpoint. Closing the handle detaches the endpoint and keeps its addresses reserved for
 * reattachment, unless they have since been allocated to another endpoint.
 *
 * @param suspend detaches the endpoint and keeps its addresses
 * @param end detaches the endpoint and releases its addresses
 * @param refusal supplies the reason why the endpoint's addresses were revoked, or empty if they are still valid
 */
public record AttachedEndpoint(
        ResourceFactory.Handle suspend, ResourceFactory.Handle end, Supplier<Optional<String>> refusal)
        implements ResourceFactory.Handle {
    @Override
    public void close() throws IOException {
        (outdated().isPresent() ? end : suspend).close();
    }

    @Override
    public Optional<String> outdated() {
        return refusal.get();
    }
}
