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
     * Returns the port numbers bound on this host. There is normally one, but a port in {@code host} mode with
     * ephemeral numbers has one for each local backend.
     */
    List<Integer> numbers();

    /**
     * Returns the error that requires the port to be reopened, for example that another process has bound it, or empty
     * if the port works.
     */
    Optional<String> trouble();

    /** Stops listening and resets the connections that were accepted on this port. */
    @Override
    void close() throws IOException;
}
