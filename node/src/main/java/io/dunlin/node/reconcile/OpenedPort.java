package io.dunlin.node.reconcile;

import io.dunlin.node.OpenPort;
import io.dunlin.node.reconcile.loops.ResourceFactory;
import java.io.IOException;
import java.util.Optional;

/** The reconciler's handle for an open published port. */
record OpenedPort(OpenPort port) implements ResourceFactory.Handle {
    @Override
    public void close() throws IOException {
        port.close();
    }

    @Override
    public Optional<String> staleReason() {
        return port.trouble();
    }
}
