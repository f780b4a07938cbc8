package io.dunlin.node.edge.mesh;

import io.dunlin.node.edge.host.ClientSocket;
import io.dunlin.node.edge.host.EventLoop;
import java.util.function.Consumer;

/**
 * A client that has reconnected from the same port before the backend connection of its previous connection has closed.
 * Nothing is read from it while it waits.
 *
 * @param onClosed called if the port closes the client while it waits
 */
record WaitingClient(ClientSocket client, Consumer<EventLoop.Handler> onClosed) implements EventLoop.Handler {
    /** The estimated heap memory of a waiting client, its socket and its timer, in bytes. */
    static final int MEMORY = 1024;

    @Override
    public void ready() {}

    @Override
    public void end() {
        onClosed.accept(this);
        client.reset();
    }
}
