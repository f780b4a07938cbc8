package io.dunlin.daemon.forward;

import java.io.IOException;

/** An active port forward or proxy from the host into an overlay network. */
public interface Forwarding extends AutoCloseable {
    /** Returns the listen address: {@code ADDRESS:PORT}, or the path of a Unix domain socket. */
    String listenAddress() throws IOException;

    @Override
    void close() throws IOException;
}
