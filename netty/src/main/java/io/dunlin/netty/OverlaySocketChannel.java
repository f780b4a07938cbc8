package io.dunlin.netty;

import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.sockets.SocketHost;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.FileRegion;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.PreferHeapByteBufAllocator;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.channel.socket.DefaultSocketChannelConfig;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketChannelConfig;
import io.netty.util.concurrent.PromiseCombiner;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.AlreadyConnectedException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ConnectionPendingException;
import java.nio.channels.UnresolvedAddressException;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection on the overlay, for event loops with an {@link OverlayIoHandler}. It behaves like Netty's
 * {@code NioSocketChannel}.
 *
 * <p>Unresolved addresses are resolved through the overlay's DNS without blocking the event loop. Call
 * {@code disableResolver()} on the bootstrap, which would otherwise try the host's resolver first.
 *
 * <p>The options {@code SO_SNDBUF}, {@code SO_RCVBUF}, {@code IP_TOS} and {@code SO_REUSEADDR} are stored but have no
 * effect.
 */
public final class OverlaySocketChannel extends AbstractChannel implements SocketChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false, 16);
    private static final int MOST_BUFFERS = 1024;
    private static final int MOST_BYTES = 1 << 20;

    private final SocketChannelConfig config;
    private final LoopPlace place = new LoopPlace();

    /** The connection, or null until connecting starts. Written by the event loop. */
    private volatile @Nullable LockedConnection connection;

    private volatile boolean isConnected;
    private volatile boolean isClosed;
    private volatile boolean isInputShutdown;
    private volatile boolean isOutputShutdown;

    // ------------------------------------------------------------------ confined to the event loop

    private @Nullable Dialling dialling;
    private @Nullable InetSocketAddress bound;
    private boolean isReadWanted;
    private boolean isEndTold;
    private boolean isFlushPending;

    /** Creates an unconnected channel. */
    public OverlaySocketChannel() {
        this(null);
    }

    private OverlaySocketChannel(@Nullable OverlayServerSocketChannel parent) {
        super(parent);
        config = new DefaultSocketChannelConfig(this, new KeptOptions(this::applyOptions).asSocket()) {
            @Override
            protected void autoReadCleared() {
                place.run(() -> isReadWanted = false);
            }
        };
        // the TCP stack copies to and from heap arrays
        config.setAllocator(new PreferHeapByteBufAllocator(config.getAllocator()));
    }

    /** Wraps an accepted connection. */
    OverlaySocketChannel(OverlayServerSocketChannel parent, SocketHost host, TcpConnection accepted) {
        this(parent);
        connection = LockedConnection.of(host, accepted, config.getAllocator());
        isConnected = true;
        applyOptions();
    }

    private void applyOptions() {
        LockedConnection mine = connection;
        if (mine != null) {
            mine.set(config.isTcpNoDelay(), config.isKeepAlive());
        }
    }

    // ------------------------------------------------------------------ state

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    public SocketChannelConfig config() {
        return config;
    }

    @Override
    public @Nullable ServerSocketChannel parent() {
        return (ServerSocketChannel) super.parent();
    }

    @Override
    public @Nullable InetSocketAddress localAddress() {
        return (InetSocketAddress) super.localAddress();
    }

    @Override
    public @Nullable InetSocketAddress remoteAddress() {
        return (InetSocketAddress) super.remoteAddress();
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        LockedConnection mine = connection;
        return mine == null ? null : mine.local();
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        LockedConnection mine = connection;
        return mine == null || !isConnected ? null : mine.remote();
    }

    @Override
    public boolean isOpen() {
        return !isClosed;
    }

    @Override
    public boolean isActive() {
        return isConnected && !isClosed;
    }

    @Override
    public boolean isInputShutdown() {
        return isInputShutdown || !isActive();
    }

    @Override
    public boolean isOutputShutdown() {
        return isOutputShutdown || !isActive();
    }

    @Override
    public boolean isShutdown() {
        return isInputShutdown() && isOutputShutdown();
    }

    // ------------------------------------------------------------------ registration

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new SocketUnsafe();
    }

    private SocketUnsafe socketUnsafe() {
        return (SocketUnsafe) unsafe();
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return LoopPlace.isIn(loop);
    }

    @Override
    protected void doRegister(ChannelPromise promise) {
        place.take(eventLoop(), socketUnsafe(), promise, () -> {
            LockedConnection mine = connection;
            if (mine != null) {
                mine.onNews(place::look);
                place.look(); // data may have arrived before the registration
            }
        });
    }

    @Override
    protected void doDeregister() {
        place.leave();
    }

    @Override
    protected void doBind(SocketAddress localAddress) {
        var asked = (InetSocketAddress) localAddress;
        if (asked.isUnresolved()) {
            throw new UnresolvedAddressException();
        }
        bound = asked;
    }

    // ------------------------------------------------------------------ reading

    @Override
    protected void doBeginRead() {
        isReadWanted = true;
        LockedConnection mine = connection;
        if (mine != null && hasInput(mine)) {
            place.look();
        }
    }

    /** Returns whether a read has a result: data, end of stream or a failure. */
    private boolean hasInput(LockedConnection mine) {
        return isInputShutdown ? config.isAllowHalfClosure() && !isEndTold : mine.hasInput();
    }

    // ------------------------------------------------------------------ writing

    @Override
    protected Object filterOutboundMessage(Object message) {
        if (message instanceof ByteBuf || message instanceof FileRegion) {
            return message;
        }
        throw new UnsupportedOperationException(
                "unsupported message type: " + message.getClass().getSimpleName() + " (expected: ByteBuf, FileRegion)");
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer in) throws IOException {
        LockedConnection mine = Objects.requireNonNull(connection, "not connected");
        // otherwise an event arrives once the connection is writable
        boolean hasRoom = !isFlushPending || mine.hasRoom();
        for (int turns = config.getWriteSpinCount(); turns > 0 && hasRoom && !in.isEmpty(); turns--) {
            hasRoom = in.current() instanceof FileRegion region ? write(mine, region, in) : writeBuffers(mine, in);
        }
        isFlushPending = !in.isEmpty();
        if (isFlushPending && hasRoom) {
            place.look(); // yield to the other channels first
        }
    }

    /** Writes pending buffers and returns whether the connection can take more now. */
    private static boolean writeBuffers(LockedConnection mine, ChannelOutboundBuffer in) throws IOException {
        ByteBuffer[] buffers = in.nioBuffers(MOST_BUFFERS, MOST_BYTES);
        long bytes = in.nioBufferSize();
        long written = bytes == 0 ? 0 : mine.write(buffers, in.nioBufferCount());
        in.removeBytes(written); // also removes empty buffers
        return bytes == 0 || mine.hasRoom();
    }

    private static boolean write(LockedConnection mine, FileRegion region, ChannelOutboundBuffer in)
            throws IOException {
        long left = region.count() - region.transferred();
        long written = left == 0 ? 0 : region.transferTo(mine, region.transferred());
        in.progress(written);
        if (written == left) {
            in.remove();
        }
        return left == 0 || mine.hasRoom();
    }

    // ------------------------------------------------------------------ shutdown

    @Override
    protected void doShutdownOutput() {
        isOutputShutdown = true;
        LockedConnection mine = connection;
        if (mine != null) {
            mine.end();
        }
    }

    @Override
    public ChannelFuture shutdownOutput() {
        return shutdownOutput(newPromise());
    }

    @Override
    public ChannelFuture shutdownOutput(ChannelPromise promise) {
        place.run(() -> socketUnsafe().shutdownOutput(promise));
        return promise;
    }

    @Override
    public ChannelFuture shutdownInput() {
        return shutdownInput(newPromise());
    }

    @Override
    public ChannelFuture shutdownInput(ChannelPromise promise) {
        place.run(() -> {
            isInputShutdown = true;
            promise.setSuccess();
            place.look(); // signal end of stream to a pending read
        });
        return promise;
    }

    @Override
    public ChannelFuture shutdown() {
        return shutdown(newPromise());
    }

    @Override
    public ChannelFuture shutdown(ChannelPromise promise) {
        place.run(() -> {
            var both = new PromiseCombiner(eventLoop());
            both.add(shutdownOutput());
            both.add(shutdownInput());
            both.finish(promise);
        });
        return promise;
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doClose() {
        isClosed = true;
        Dialling attempt = dialling;
        if (attempt != null) {
            dialling = null;
            attempt.fail(new ClosedChannelException());
        }
        LockedConnection mine = connection;
        if (mine != null) {
            mine.close(config.getSoLinger());
        }
    }

    /** The operations that only the event loop calls. */
    private final class SocketUnsafe extends AbstractUnsafe implements OverlayIoHandle {
        @Override
        public void connect(SocketAddress remoteAddress, @Nullable SocketAddress localAddress, ChannelPromise promise) {
            if (promise.isDone() || !ensureOpen(promise)) {
                return;
            }
            if (dialling != null) {
                promise.tryFailure(new ConnectionPendingException());
                return;
            }
            if (isConnected) {
                promise.tryFailure(new AlreadyConnectedException());
                return;
            }
            if (place.host().isClosed()) {
                promise.tryFailure(new ClosedChannelException());
                close();
                return;
            }
            var attempt = new Dialling(OverlaySocketChannel.this, (InetSocketAddress) remoteAddress, promise);
            dialling = attempt;
            InetSocketAddress local = localAddress == null ? bound : (InetSocketAddress) localAddress;
            attempt.begin(place.host(), remote -> begin(attempt, remote, local), this::giveUp);
        }

        /** Starts connecting once the remote address is resolved. */
        private void begin(Dialling attempt, InetSocketAddress remote, @Nullable InetSocketAddress local) {
            if (dialling != attempt) {
                return; // closed during name resolution
            }
            try {
                connection = LockedConnection.dial(place.host(), remote, local, config.getAllocator(), place::look);
                applyOptions();
                attempt.watchNeighbor(place.host(), remote, this::giveUp);
            } catch (IOException e) {
                giveUp(annotateConnectException(e, attempt.remote()));
            }
        }

        private void giveUp(Throwable cause) {
            Dialling attempt = dialling;
            if (attempt != null) {
                dialling = null;
                attempt.fail(cause);
                close();
            }
        }

        /** Moves a blocking close (positive SO_LINGER) off the event loop. */
        @Override
        protected @Nullable Executor prepareToClose() {
            return isActive() && config.getSoLinger() > 0 ? Thread::startVirtualThread : null;
        }

        @Override
        public void close() {
            close(voidPromise());
        }

        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            LockedConnection mine = connection;
            if (mine == null || isClosed) {
                return;
            }
            mine.look();
            if (!mine.isOpen()) {
                close();
                return;
            }
            Dialling attempt = dialling;
            if (attempt != null) {
                finishConnect(attempt, mine);
            }
            if (isFlushPending && mine.hasRoom()) {
                flush0();
            }
            if (isReadWanted && isActive() && hasInput(mine)) {
                read(mine);
            }
        }

        private void finishConnect(Dialling attempt, LockedConnection mine) {
            try {
                mine.requireNoFailure();
            } catch (IOException e) {
                giveUp(annotateConnectException(e, attempt.remote()));
                return;
            }
            if (mine.isConnected()) {
                dialling = null;
                isConnected = true;
                boolean isAwaited = attempt.succeed();
                pipeline().fireChannelActive();
                if (!isAwaited) {
                    close(); // the attempt was cancelled just before it completed
                }
            }
        }

        /**
         * Passes received data to the pipeline, for as long as the channel's receive buffer allocator wants to
         * continue.
         */
        private void read(LockedConnection mine) {
            ChannelPipeline pipeline = pipeline();
            var sizes = recvBufAllocHandle();
            sizes.reset(config);
            Throwable failure = null;
            try {
                ByteBuf next = receive(mine);
                while (next != null) {
                    sizes.incMessagesRead(1);
                    isReadWanted = false;
                    pipeline.fireChannelRead(next);
                    next = sizes.continueReading() && isActive() ? receive(mine) : null;
                }
            } catch (Throwable e) { // includes allocator errors, which must not terminate the event loop
                failure = e;
            }
            boolean isOver = failure != null || sizes.lastBytesRead() < 0;
            if (isOver) {
                isReadWanted = false;
            }
            sizes.readComplete();
            pipeline.fireChannelReadComplete(); // a handler may request the next read here
            if (failure != null) {
                pipeline.fireExceptionCaught(failure);
                close();
            } else if (isOver) {
                endInput(pipeline);
            }
        }

        /** Reads into a new buffer, or returns null if no data is available. */
        private @Nullable ByteBuf receive(LockedConnection mine) throws IOException {
            var sizes = recvBufAllocHandle();
            ByteBuf buffer = config.getAllocator().heapBuffer(sizes.guess());
            sizes.attemptedBytesRead(buffer.writableBytes());
            int taken = 0;
            try {
                taken = isInputShutdown ? -1 : mine.read(buffer);
            } finally {
                if (taken <= 0) {
                    buffer.release();
                }
            }
            sizes.lastBytesRead(taken);
            return taken > 0 ? buffer : null;
        }

        /** Handles the end of the input stream. */
        private void endInput(ChannelPipeline pipeline) {
            if (isInputShutdown) {
                isEndTold = true;
                pipeline.fireUserEventTriggered(ChannelInputShutdownReadComplete.INSTANCE);
            } else if (config.isAllowHalfClosure()) {
                isInputShutdown = true;
                pipeline.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            } else {
                close();
            }
        }
    }
}
