package io.dunlin.node;

/** A statically configured endpoint behind another VTEP. {@link #close} removes it from the node. Thread-safe. */
public final class RemoteEndpoint implements AutoCloseable {
    private final NetworkRemotes owner;
    private final RemoteSpec spec;

    RemoteEndpoint(NetworkRemotes owner, RemoteSpec spec) {
        this.owner = owner;
        this.spec = spec;
    }

    /** Returns the specification of this remote endpoint. */
    public RemoteSpec spec() {
        return spec;
    }

    /** Removes this remote endpoint from the node. Idempotent. */
    @Override
    public void close() {
        owner.remove(this);
    }
}
