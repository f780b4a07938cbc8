package io.dunlin.tcp;

import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Accepts incoming connections on a port. Not thread-safe: confined to the thread that uses its {@link TcpStack}. */
public final class TcpListener {
    /**
     * The number of concurrent handshakes that even a small backlog allows. Linux has no such limit, because it uses
     * SYN cookies, and on a long path many handshakes overlap however fast the application accepts.
     */
    private static final int MIN_HANDSHAKES = 1024;

    private final TcpStack stack;
    private final int port;
    private @Nullable IpAddress address;
    private final int backlog;
    private final Runnable changed;
    private final Queue<TcpConnection> established = new ArrayDeque<>();

    /** The connections whose handshake is in progress. */
    private final Set<TcpConnection> handshaking = new HashSet<>();

    private boolean isRefusing;
    private boolean isClosed;

    TcpListener(TcpStack stack, @Nullable IpAddress address, int port, int backlog, Runnable changed) {
        this.stack = stack;
        this.address = address;
        this.port = port;
        this.backlog = backlog;
        this.changed = changed;
    }

    public int port() {
        return port;
    }

    InetSocketAddress localAddress() {
        return new InetSocketAddress((address == null ? new IpAddress(0, 0) : address).toInetAddress(), port);
    }

    void renumber(IpAddress from, IpAddress to) {
        if (from.equals(address)) {
            address = to;
        }
    }

    boolean isAt(IpAddress local) {
        return address == null || address.equals(local);
    }

    /**
     * Returns whether the backlog has space for another connection. If not, SYNs are dropped and the clients retransmit
     * them.
     */
    boolean hasCapacity() {
        return established.size() < backlog && handshaking.size() < Math.max(backlog, MIN_HANDSHAKES);
    }

    void begin(TcpConnection connection) {
        handshaking.add(connection);
    }

    void established(TcpConnection connection) {
        if (handshaking.remove(connection)) {
            established.add(connection);
            changed.run();
        }
    }

    void onClosed(TcpConnection connection) {
        handshaking.remove(connection);
    }

    /** Returns the next established connection without blocking, or null if there is none. */
    public @Nullable TcpConnection accept() {
        return established.poll();
    }

    /** Returns whether {@link #accept} would return a connection. */
    public boolean hasPending() {
        return !established.isEmpty();
    }

    /** Refuses further SYNs. The handshakes in progress complete, and their connections can still be accepted. */
    public void refuseNew() {
        isRefusing = true;
    }

    boolean isRefusing() {
        return isRefusing;
    }

    /** Returns whether {@link #close} would reset a connection. */
    public boolean hasUnaccepted() {
        return hasPending() || !handshaking.isEmpty();
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Stops listening, and resets the connections that have not been accepted. */
    public void close() {
        if (!isClosed) {
            isClosed = true;
            stack.remove(this);
            Set.copyOf(handshaking).forEach(TcpConnection::abort);
            established.forEach(TcpConnection::abort);
            established.clear();
            changed.run();
        }
    }
}
