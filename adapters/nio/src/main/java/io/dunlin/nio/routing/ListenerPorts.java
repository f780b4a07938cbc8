package io.dunlin.nio.routing;

import java.io.IOException;
import java.net.InetSocketAddress;

/** The two sockets of a listener of any API, which a {@link ListenerBinder} binds. A failed bind leaves its socket unbound. */
public interface ListenerPorts {
    /** Binds the overlay's socket, and returns its port. */
    int bindOverlay(InetSocketAddress local) throws IOException;

    /** Undoes {@link #bindOverlay}, which may then be called again. */
    void unbindOverlay() throws IOException;

    /** Binds the host's socket, which cannot be undone, and returns the address that it reports. */
    InetSocketAddress bindHost(InetSocketAddress local) throws IOException;

    /** Returns whether this is a TCP listener with {@code SO_REUSEPORT}. */
    boolean reusesPort() throws IOException;
}
