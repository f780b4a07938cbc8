package io.dunlin.node;

import io.dunlin.node.network.endpoints.StaticRemotes;

/** A statically configured endpoint behind another VTEP. {@link #close} removes it from the node. Thread-safe. */
public final class RemoteEndpoint implements AutoCloseable {
    private final StaticRemotes.Remote remote;

    private RemoteEndpoint(StaticRemotes.Remote remote) {
        this.remote = remote;
    }

    static RemoteEndpoint of(StaticRemotes.Remote remote) {
        return remote.facade().get(RemoteEndpoint.class, () -> new RemoteEndpoint(remote));
    }

    /** Returns the specification of this remote endpoint. */
    public RemoteSpec spec() {
        return remote.spec();
    }

    /** Removes this remote endpoint from the node. Idempotent. */
    @Override
    public void close() {
        remote.close();
    }
}
