package io.dunlin.node.edge.host;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A non-blocking listening TCP socket of the host. Confined to the thread of its {@link EventLoop}. */
public interface ListeningSocket extends Closeable {
    int port() throws IOException;

    /** Accepts a connection, or returns null if none is waiting. */
    @Nullable
    ClientSocket accept() throws IOException;

    /** Starts or stops reporting waiting connections to the handler. */
    void setAccepting(boolean isAccepting) throws IOException;
}
