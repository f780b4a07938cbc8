package io.dunlin.daemon.forward;

import java.io.Closeable;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node that leads connections from this host into a network, until it is closed. */
public interface LeadingNode extends Closeable {
    /**
     * Opens a way, and returns when the node ends.
     *
     * @param listen as in {@link ForwardingSpec#parse}, and so are the next two
     * @param onStart gets where the way begins, and the name of the network
     * @param troubles gets a line for whatever does not get through
     * @throws io.dunlin.daemon.errors.BadInput if that cannot be
     */
    void forward(
            @Nullable String listen,
            @Nullable String target,
            boolean isUdp,
            BiConsumer<String, String> onStart,
            Consumer<String> troubles)
            throws IOException;
}
