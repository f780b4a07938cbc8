package io.dunlin.nio.routing;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * How a TCP client reaches its destination, as {@link Routing#connect} has decided.
 *
 * @param destination the address to connect to, which may differ from the one that the program gave
 * @param moved the client's binding if the connection cannot use it. The client must then release that binding, and pass
 *     an unbound socket of the chosen network to {@link #carryPortOver}
 * @param reported the remote address that the program sees in place of the destination, if any
 */
public record ConnectRoute(
        boolean isOverlay,
        InetSocketAddress destination,
        @Nullable Binding moved,
        @Nullable InetSocketAddress reported) {
    public ConnectRoute(boolean isOverlay, InetSocketAddress destination, @Nullable Binding moved) {
        this(isOverlay, destination, moved, null);
    }

    /**
     * The local address of a client that was bound before it connects.
     *
     * @param requested the address that the program gave, whose port may be 0
     * @param port the port that the client holds
     */
    public record Binding(InetSocketAddress requested, int port) {}

    /** An unbound socket. */
    @FunctionalInterface
    public interface Bindable {
        void bindWildcard(int port) throws IOException;
    }

    /** Binds the port of the {@link #moved} binding, if any. It must be free only if the program has specified it. */
    public void carryPortOver(Bindable socket) throws IOException {
        if (moved == null) {
            return;
        }
        try {
            socket.bindWildcard(moved.port());
        } catch (BindException taken) {
            if (moved.requested().getPort() != 0) {
                throw taken;
            }
            socket.bindWildcard(0);
        }
    }
}
