package io.dunlin.node;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A published port that is open on this host. Thread-safe. */
public interface OpenPort extends AutoCloseable {
    /** Returns the name of the service that the port forwards to. */
    String service();

    /** Returns the published port configuration that was requested. */
    PublishedPort port();

    /**
     * Returns the port numbers that are bound on this host. Normally there is one. In {@code host} mode without a fixed
     * published port, there is one ephemeral port per local backend.
     */
    List<Integer> numbers();

    /**
     * Returns the port's current error, or empty if there is none. An error means that the port must be reopened, for
     * example because it is in use by another process.
     */
    Optional<String> error();

    /** Stops listening and resets the connections that were accepted on this port. */
    @Override
    void close() throws IOException;
}
