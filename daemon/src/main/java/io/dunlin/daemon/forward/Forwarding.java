package io.dunlin.daemon.forward;

import java.io.IOException;

/** A way from the host into a network, until it is closed. */
public interface Forwarding extends AutoCloseable {
    /** Where it listens: {@code ADDRESS:PORT}, or a path. */
    String text() throws IOException;

    @Override
    void close() throws IOException;
}
