package io.dunlin.node.upkeep;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The handle of an attached endpoint. Closing it keeps the addresses reserved for the next attachment, unless they now
 * belong to another endpoint.
 *
 * @param suspend detaches the endpoint and keeps its addresses
 * @param end detaches the endpoint and releases its addresses
 * @param refusal returns why the endpoint has lost its addresses, or empty if it has not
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
