package io.dunlin.daemon.forward;

import java.io.Closeable;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node that forwards connections from this host into an overlay network until it is closed. */
public interface ForwardingNode extends Closeable {
    /**
     * Starts forwarding and blocks until the node stops. See {@link ForwardingSpec#parse} for {@code listen},
     * {@code target} and {@code isUdp}.
     *
     * @param listen the listen address
     * @param onStart receives the bound listen address and the network name
     * @param errors receives a message for each forwarding failure
     * @throws io.dunlin.overlay.input.BadInput if forwarding cannot be started with these arguments
     */
    void forward(
            @Nullable String listen,
            @Nullable String target,
            boolean isUdp,
            BiConsumer<String, String> onStart,
            Consumer<String> errors)
            throws IOException;
}
