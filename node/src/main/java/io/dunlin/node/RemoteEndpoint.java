package io.dunlin.node;

/** A statically configured endpoint behind another VTEP. {@link #close} removes it from the node. Thread-safe. */
public final class RemoteEndpoint implements AutoCloseable {
    private final OverlayNetwork network;
    private final RemoteSpec spec;

    RemoteEndpoint(OverlayNetwork network, RemoteSpec spec) {
        this.network = network;
        this.spec = spec;
    }

    /** Returns the specification of this remote endpoint. */
    public RemoteSpec spec() {
        return spec;
    }

    /** Removes this remote endpoint from the node. Idempotent. */
    @Override
    public void close() {
        network.removeRemote(this);
    }
}
