package io.dunlin.node;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** A published port that is open on this host. Thread-safe. */
public interface OpenPort extends AutoCloseable {
    /** Returns the name of the service that the port forwards to. */
    String service();

    /** Returns the port as it was requested. */
    PublishedPort port();

    /**
     * Returns the port numbers bound on this host. There is normally one, but {@code host} mode without a fixed
     * published port binds one ephemeral port for each local backend.
     */
    List<Integer> numbers();

    /**
     * Returns the error that requires the port to be reopened (for example, the port is in use by another process), or
     * empty if there is no error.
     */
    Optional<String> trouble();

    /** Stops listening and resets the connections that were accepted on this port. */
    @Override
    void close() throws IOException;
}
