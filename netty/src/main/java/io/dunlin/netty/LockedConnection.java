package io.dunlin.netty;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpFailure;
import io.dunlin.tcp.sockets.SocketHost;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection as an event loop uses it: each call takes the lock of its host for as long as a copy takes, and never waits for the other side. What {@link #look} found out can be
 * asked without the lock.
 */
final class LockedConnection implements WritableByteChannel {
    private static final int MOST_OFF_HEAP = 1 << 16;

    private final SocketHost host;
    private final TcpConnection tcp;
    private final InetSocketAddress remote;
    private final ByteBufAllocator allocator;

    // What the event loop knows. It writes these under the lock, so it reads them without, and others read them under
    // the lock.

    private boolean isConnected;
    private boolean hasInput;
    private boolean hasRoom;
    private @Nullable TcpFailure failure;

    private LockedConnection(SocketHost host, TcpConnection tcp, InetSocketAddress remote, ByteBufAllocator allocator) {
        this.host = host;
        this.tcp = tcp;
        this.remote = remote;
        this.allocator = allocator;
    }

    /**
     * Takes a connection that was accepted.
     *
     * @param allocator lends heap buffers for what lies outside of the heap
     */
    static LockedConnection of(SocketHost host, TcpConnection accepted, ByteBufAllocator allocator) {
        var remote = new InetSocketAddress(accepted.remoteAddress().toInetAddress(), accepted.remotePort());
        return new LockedConnection(host, accepted, remote, allocator);
    }

    /**
     * Begins to connect.
     *
     * @param local null: any address and port
     * @param news as of {@link #onNews}
     */
    static LockedConnection dial(
            SocketHost host,
            InetSocketAddress remote,
            @Nullable InetSocketAddress local,
            ByteBufAllocator allocator,
            Runnable news)
            throws IOException {
        TcpConnection begun = host.tcpSockets().connect(remote, local, news);
        var connection = new LockedConnection(host, begun, remote, allocator);
        connection.onNews(news);
        return connection;
    }

    InetSocketAddress local() {
        return new InetSocketAddress(tcp.localAddress().toInetAddress(), tcp.localPort());
    }

    /** With the name that was dialled. */
    InetSocketAddress remote() {
        return remote;
    }

    /** Runs something, under the host's lock, whenever there is a reason to {@link #look}. */
    void onNews(Runnable news) {
        change(() -> tcp.onChange(() -> {
            if (isNews()) {
                news.run();
            }
        }));
    }

    /** Whether the event loop would find what it does not know: it sleeps through the many segments that only acknowledge. */
    private boolean isNews() {
        return !isConnected || !hasInput && isInputThere() || !hasRoom && isRoomThere() || host.isClosed();
    }

    private boolean isInputThere() {
        return tcp.available() > 0 || tcp.isEnded() || tcp.failure() != null;
    }

    private boolean isRoomThere() {
        return tcp.isWritable() || tcp.failure() != null;
    }

    void set(boolean isImmediate, boolean isKeptAlive) {
        change(() -> {
            tcp.immediate(isImmediate);
            tcp.keepAlive(isKeptAlive);
        });
    }

    private void change(Runnable action) {
        var _ = host.withTcp(_ -> {
            action.run();
            return true;
        });
    }

    // ------------------------------------------------------------------ how it is

    /** Finds out how the connection is now. Whoever calls it acts on all that it finds: nobody is told of that again. */
    void look() {
        change(() -> {
            isConnected = tcp.isConnected();
            hasInput = isInputThere();
            hasRoom = isRoomThere();
            failure = tcp.failure();
        });
    }

    boolean isConnected() {
        return isConnected;
    }

    /** Whether {@link #read} has something to say: data, the end or a failure. */
    boolean hasInput() {
        return hasInput;
    }

    /** Whether {@link #write} is worth while: it takes much, or fails. */
    boolean hasRoom() {
        return hasRoom;
    }

    void requireNoFailure() throws IOException {
        if (failure != null) {
            throw failure.toException();
        }
    }

    // ------------------------------------------------------------------ data

    /**
     * Moves bytes that have arrived into a heap buffer, as many as it has room for.
     *
     * @return how many; 0: none are there; -1: the other side has ended
     */
    int read(ByteBuf into) throws IOException {
        int taken = host.withTcp(_ -> {
            int bytes = tcp.read(into.array(), into.arrayOffset() + into.writerIndex(), into.writableBytes());
            hasInput = isInputThere();
            failure = tcp.failure();
            return bytes;
        });
        if (taken == 0) {
            requireNoFailure();
        }
        into.writerIndex(into.writerIndex() + Math.max(0, taken));
        return taken;
    }

    /** Takes as many bytes as there is room for. */
    @Override
    public int write(ByteBuffer from) throws IOException {
        return (int) write(new ByteBuffer[] {from}, 1);
    }

    /** Takes as many bytes of several buffers as there is room for, and sends them as if they were of one. */
    long write(ByteBuffer[] from, int count) throws IOException {
        long taken = host.withTcp(_ -> {
            long bytes = 0;
            for (int i = 0; i < count && (i == 0 || !from[i - 1].hasRemaining()); i++) {
                bytes += add(from[i]);
            }
            tcp.transmit();
            hasRoom = isRoomThere();
            failure = tcp.failure();
            return bytes;
        });
        requireNoFailure();
        return taken;
    }

    private int add(ByteBuffer from) {
        int before = from.remaining();
        int taken = 1;
        while (from.hasRemaining() && taken > 0) {
            taken = from.hasArray()
                    ? tcp.add(from.array(), from.arrayOffset() + from.position(), from.remaining())
                    : addOffHeap(from);
            from.position(from.position() + taken);
        }
        return before - from.remaining();
    }

    private int addOffHeap(ByteBuffer from) {
        int bytes = Math.min(MOST_OFF_HEAP, Math.min(from.remaining(), tcp.room()));
        ByteBuf copy = allocator.heapBuffer(bytes);
        try {
            from.get(from.position(), copy.array(), copy.arrayOffset(), bytes);
            return tcp.add(copy.array(), copy.arrayOffset(), bytes);
        } finally {
            copy.release();
        }
    }

    // ------------------------------------------------------------------ ends

    /** Says that nothing more comes from this side. */
    void end() {
        change(tcp::end);
    }

    @Override
    public boolean isOpen() {
        return !host.isClosed();
    }

    @Override
    public void close() {
        close(-1);
    }

    /** Closes the connection with the given value of SO_LINGER. Blocks if that is positive. */
    void close(int lingerSeconds) {
        host.tcpSockets().close(tcp, lingerSeconds);
    }
}
