package io.dunlin.node.local;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections on a Unix socket only while the heap has room.
 *
 * <p>The JDK crashes with SIGSEGV if it cannot allocate the path of an accepted socket, because
 * {@code sockaddrToUnixAddressBytes} in UnixDomainSockets.c does not check for null. A blocking accept could resume at any
 * time, so this class waits for the client first and then tests the heap. Another thread can still fill it in between.
 */
public final class UnixAcceptor implements Closeable {
    /** The free heap that a new connection requires. It is below the size at which G1 gives an array its own region. */
    private static final int HEADROOM_BYTES = 256 << 10;

    private final ServerSocketChannel listener;
    private final Selector selector;
    private final int headroomBytes;

    @SuppressWarnings("UnusedVariable") // The volatile write keeps the compiler from removing the allocation.
    private volatile byte @Nullable [] headroom;

    /** Takes ownership of the listener, unless it throws. */
    public UnixAcceptor(ServerSocketChannel listener) throws IOException {
        this(listener, HEADROOM_BYTES);
    }

    UnixAcceptor(ServerSocketChannel listener, int headroomBytes) throws IOException {
        this.headroomBytes = headroomBytes;
        this.listener = listener;
        listener.configureBlocking(false);
        this.selector = listener.provider().openSelector();
        listener.register(selector, SelectionKey.OP_ACCEPT);
    }

    /**
     * Waits for a connection, and returns it in blocking mode. Ignores interrupts.
     *
     * @throws OutOfMemoryError if the heap is nearly full, in which case the client stays in the backlog
     */
    public SocketChannel accept() throws IOException {
        while (true) {
            var _ = Thread.interrupted(); // A selector does not wait while the status is set.
            SocketChannel connection = poll();
            if (connection != null) {
                return connection;
            }
        }
    }

    /** Like {@link #accept}, but returns null if the wait has ended without a connection, as it does after an interrupt. */
    @Nullable
    SocketChannel poll() throws IOException {
        try {
            selector.select(_ -> {});
        } catch (ClosedSelectorException _) {
            throw new AsynchronousCloseException();
        }
        headroom = new byte[headroomBytes];
        headroom = null;
        return listener.accept();
    }

    boolean isOpen() {
        return listener.isOpen();
    }

    @Override
    public void close() throws IOException {
        try (selector) {
            listener.close();
        }
    }
}
