package io.dunlin.daemon.forward;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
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
            String listen,
            @Nullable String target,
            boolean isUdp,
            BiConsumer<String, String> onStart,
            Consumer<String> errors)
            throws IOException;

    /** Like {@link #forward}, but listens on a Unix domain socket that only the current user can access. */
    void connect(String target, Consumer<PrivateSocket> onStart, Consumer<String> errors) throws IOException;

    /**
     * The socket that leads to the target.
     *
     * @param isFramed whether it carries {@link ResponseFrames}, which a node before 0.9.0 does not send
     */
    record PrivateSocket(Path path, boolean isFramed) {}
}
