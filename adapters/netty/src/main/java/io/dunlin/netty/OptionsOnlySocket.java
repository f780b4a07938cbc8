package io.dunlin.netty;

import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketOptions;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A stub socket implementation that only stores socket options. Netty's default channel configuration class keeps its
 * options in a {@link Socket}. This stub makes it possible to reuse that class without opening a kernel socket.
 */
final class OptionsOnlySocket extends SocketImpl {
    private static final int BUFFER = 1 << 17;

    /** The option values, keyed by their {@link SocketOptions} constants. */
    private final Map<Integer, Object> values = new ConcurrentHashMap<>(Map.of(
            SocketOptions.TCP_NODELAY,
            false,
            SocketOptions.SO_KEEPALIVE,
            false,
            SocketOptions.SO_LINGER,
            -1,
            SocketOptions.SO_REUSEADDR,
            false,
            SocketOptions.SO_SNDBUF,
            BUFFER,
            SocketOptions.SO_RCVBUF,
            BUFFER,
            SocketOptions.IP_TOS,
            0));

    private final Runnable changed;

    /**
     * Creates a stub socket with the default option values.
     *
     * @param changed a callback that runs whenever an option is set
     */
    OptionsOnlySocket(Runnable changed) {
        this.changed = changed;
    }

    Socket asSocket() {
        try {
            return new Socket(this) {};
        } catch (SocketException e) {
            throw new IllegalStateException("unexpected exception from the Socket constructor", e);
        }
    }

    ServerSocket asServerSocket() {
        return new ServerSocket(this) {};
    }

    @Override
    public void setOption(int option, Object value) {
        values.put(option, option == SocketOptions.SO_LINGER && value instanceof Boolean ? -1 : value);
        changed.run();
    }

    @Override
    public Object getOption(int option) {
        return Objects.requireNonNull(values.get(option), "unsupported socket option");
    }

    // ------------------------------------------------------------------ unused socket operations

    @Override
    protected void create(boolean isStream) {}

    @Override
    protected void close() {}

    @Override
    protected void connect(String host, int port) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void connect(InetAddress address, int port) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void connect(SocketAddress address, int timeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void bind(InetAddress host, int port) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void listen(int backlog) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void accept(SocketImpl socket) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected InputStream getInputStream() {
        throw new UnsupportedOperationException();
    }

    @Override
    protected OutputStream getOutputStream() {
        throw new UnsupportedOperationException();
    }

    @Override
    protected int available() {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void sendUrgentData(int data) {
        throw new UnsupportedOperationException();
    }
}
