package io.dunlin.node.edge.host;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.tcp.sockets.internal.RelayedSocket;
import io.dunlin.vxlan.io.linux.internal.TcpDescriptors;
import io.dunlin.vxlan.wire.Memory;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The Linux implementations of {@link ListeningSocket} and {@link ClientSocket}, and the table of their handlers.
 * Confined to the thread of the event loop that owns it.
 */
public final class NativeSockets {
    private static final int CLOSED = -1;

    /**
     * A set of operations that is not empty, but has no known member. The socket then stays in the epoll set, which is
     * nested in the worker's, so that adding it again would be expensive.
     */
    private static final int ONLY_ERRORS = 1 << 30;

    private final TcpDescriptors descriptors;
    private final ErrorLog errors;
    private final Memory memory = Memory.allocate(EventLoop.BUFFER_SIZE);
    private final ByteBuffer buffer = memory.segment().asByteBuffer();

    /** The watched sockets, indexed by file descriptor. The kernel assigns the lowest free number, so the table is dense. */
    private @Nullable WatchedSocket[] watchedSockets = new WatchedSocket[0];

    public NativeSockets(TcpDescriptors descriptors, ErrorLog errors) {
        this.descriptors = descriptors;
        this.errors = errors;
    }

    /** Implements {@link EventLoop#listen}. */
    public ListeningSocket listen(InetSocketAddress address, int backlog, TaskLane lane, EventLoop.Handler handler)
            throws IOException {
        var listener = new Listener(descriptors.listen(address, backlog), lane, handler);
        try {
            descriptors.setResetOnClose(listener.descriptor(), true);
            listener.setAccepting(true);
            return listener;
        } catch (IOException | RuntimeException e) {
            listener.close();
            throw e;
        }
    }

    /** Implements {@link EventLoop#buffer}. The clients' streams accept no other buffer. */
    public ByteBuffer buffer() {
        return buffer.clear();
    }

    @SuppressWarnings("ReferenceEquality") // Buffers are equal if their contents are.
    private Memory memoryOf(ByteBuffer given) {
        if (given != buffer) {
            throw new IllegalArgumentException("cannot use " + given + ": expected the event loop's buffer");
        }
        return memory;
    }

    /** Queues the handlers of the sockets that one poll finds ready. Returns whether another poll may find others. */
    public boolean queueReady() throws IOException {
        boolean hasMore = false;
        for (int i = 0, count = descriptors.poll(); i < count; i++) {
            WatchedSocket socket = watchedSockets[descriptors.ready(i)];
            try {
                hasMore |= socket != null && socket.onReady();
            } catch (IOException e) {
                errors.record("host sockets", e); // One connection must not fail all published ports.
            }
        }
        return hasMore;
    }

    /** Returns a snapshot of the handlers of all open sockets. */
    public List<EventLoop.Handler> handlers() {
        return Arrays.stream(watchedSockets)
                .filter(Objects::nonNull)
                .map(WatchedSocket::handler)
                .toList();
    }

    /** Owns a descriptor, and never uses its number after closing it, because the kernel reuses the number. */
    private class Socket implements Closeable {
        final TaskLane lane;
        private int descriptor;
        private @Nullable Registration registration;

        Socket(int descriptor, TaskLane lane) {
            this.lane = lane;
            this.descriptor = descriptor;
        }

        final int descriptor() throws ClosedChannelException {
            if (isClosed()) {
                throw new ClosedChannelException();
            }
            return descriptor;
        }

        final boolean isClosed() {
            return descriptor == CLOSED;
        }

        final void register(int operations, EventLoop.Handler handler) throws IOException {
            int open = descriptor();
            if (registration == null) {
                if (open >= watchedSockets.length) {
                    watchedSockets = Arrays.copyOf(watchedSockets, 2 * (open + 1));
                }
                registration = new Registration(this, handler);
                watchedSockets[open] = registration;
            }
            registration.setHandler(handler);
            registration.watch(operations);
        }

        /** Removes the handler, and returns the descriptor for the caller to close. */
        final int release() {
            int released = descriptor;
            descriptor = CLOSED;
            if (released < watchedSockets.length) {
                watchedSockets[released] = null;
            }
            return released;
        }

        @Override
        public final void close() {
            if (!isClosed()) {
                descriptors.close(release());
            }
        }
    }

    private final class Registration extends WatchedSocket {
        private final Socket socket;
        private int polled;

        Registration(Socket socket, EventLoop.Handler handler) {
            super(socket.lane, handler);
            this.socket = socket;
        }

        @Override
        void poll(int next) throws IOException {
            descriptors.watch(socket.descriptor(), polled, next);
            polled = next;
        }

        @Override
        int suspendedOperations() {
            return ONLY_ERRORS;
        }

        @Override
        boolean isOpen() {
            return !socket.isClosed();
        }
    }

    private final class Listener extends Socket implements ListeningSocket {
        private final EventLoop.Handler handler;

        Listener(int descriptor, TaskLane lane, EventLoop.Handler handler) {
            super(descriptor, lane);
            this.handler = handler;
        }

        @Override
        public int port() throws IOException {
            return descriptors.localAddress(descriptor()).getPort();
        }

        @Override
        public @Nullable ClientSocket accept() throws IOException {
            var accepted = descriptors.accept(descriptor());
            return accepted == null ? null : new Client(accepted.socket(), lane, accepted.peer());
        }

        @Override
        public void setAccepting(boolean isAccepting) throws IOException {
            register(isAccepting ? SelectionKey.OP_ACCEPT : 0, handler);
        }
    }

    private final class Client extends Socket implements ClientSocket, RelayedSocket {
        private final InetSocketAddress peer;

        Client(int descriptor, TaskLane lane, InetSocketAddress peer) {
            super(descriptor, lane);
            this.peer = peer;
        }

        @Override
        public InetSocketAddress remoteAddress() {
            return peer;
        }

        @Override
        public InetSocketAddress localAddress() throws IOException {
            return descriptors.localAddress(descriptor());
        }

        @Override
        public RelayedSocket stream() {
            return this;
        }

        @Override
        public void watch(int operations, EventLoop.Handler handler) throws IOException {
            register(operations, handler);
        }

        @Override
        public int read(ByteBuffer into) throws IOException {
            int count = descriptors.read(descriptor(), memoryOf(into), into.position(), into.remaining());
            into.position(into.position() + Math.max(0, count));
            return count;
        }

        @Override
        public int write(ByteBuffer from) throws IOException {
            int count = descriptors.write(descriptor(), memoryOf(from), from.position(), from.remaining());
            from.position(from.position() + count);
            return count;
        }

        @Override
        public void shutdownOutput() throws IOException {
            descriptors.setResetOnClose(descriptor(), false);
            descriptors.shutdownOutput(descriptor());
        }

        @Override
        public void setSendBufferSize(int bytes) throws IOException {
            descriptors.setSendBufferSize(descriptor(), bytes);
        }

        @Override
        public void keepAlive(int idleSeconds, int intervalSeconds) throws IOException {
            descriptors.setKeepAliveTiming(descriptor(), idleSeconds, intervalSeconds);
        }

        @Override
        public void reset() {
            try {
                if (!isClosed()) {
                    descriptors.reset(release());
                }
            } catch (IOException e) {
                errors.record("host sockets", e);
            }
        }
    }
}
