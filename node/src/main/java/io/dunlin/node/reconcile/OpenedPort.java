package io.dunlin.node.reconcile;

import io.dunlin.node.OpenPort;
import io.dunlin.node.upkeep.Attachment;
import java.io.IOException;
import java.util.Optional;

/** The reconciler's handle for an open published port. */
record OpenedPort(OpenPort port) implements Attachment.Undo {
    @Override
    public void close() throws IOException {
        port.close();
    }

    @Override
    public Optional<String> outdated() {
        return port.trouble();
    }
}
