package io.dunlin.netty;

import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.sockets.internal.SocketStack;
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
 * A channel for a TCP connection on the overlay network. It requires an event loop that uses an
 * {@link OverlayIoHandler}, and behaves like Netty's {@code NioSocketChannel}.
 *
 * <p>Host names are resolved through the overlay's DNS without blocking the event loop. Call {@code disableResolver()}
 * on the bootstrap; otherwise Netty tries the host's resolver first.
 *
 * <p>The options {@code SO_SNDBUF}, {@code SO_RCVBUF}, {@code IP_TOS} and {@code SO_REUSEADDR} are stored but have no
 * effect.
 */
public final class OverlaySocketChannel extends AbstractChannel implements SocketChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false, 16);
    private static final int MAX_BUFFERS_PER_WRITE = 1024;
    private static final int MAX_BYTES_PER_WRITE = 1 << 20;

    private final SocketChannelConfig config;
    private final LoopRegistration loopRegistration = new LoopRegistration();

    /** The TCP connection, or null until one is initiated. Written by the event loop. */
    private volatile @Nullable LockedConnection connection;

    private volatile boolean isConnected;
    private volatile boolean isClosed;
    private volatile boolean isInputShutdown;
    private volatile boolean isOutputShutdown;

    // ------------------------------------------------------------------ confined to the event loop

    private @Nullable ConnectAttempt connectAttempt;
    private @Nullable InetSocketAddress bound;
    private boolean isReadPending;
    private boolean isEofReported;
    private boolean isFlushPending;

    /** Creates an unconnected channel. */
    public OverlaySocketChannel() {
        this(null);
    }

    private OverlaySocketChannel(@Nullable OverlayServerSocketChannel parent) {
        super(parent);
        config = new DefaultSocketChannelConfig(this, new OptionsOnlySocket(this::applyOptions).asSocket()) {
            @Override
            protected void autoReadCleared() {
                loopRegistration.run(() -> isReadPending = false);
            }
        };
        // Prefer heap buffers, because the TCP stack copies data to and from byte arrays.
        config.setAllocator(new PreferHeapByteBufAllocator(config.getAllocator()));
    }

    /** Wraps an accepted connection. */
    OverlaySocketChannel(OverlayServerSocketChannel parent, SocketStack host, TcpConnection accepted) {
        this(parent);
        connection = LockedConnection.of(host, accepted);
        isConnected = true;
        applyOptions();
    }

    private void applyOptions() {
        LockedConnection current = connection;
        if (current != null) {
            current.setOptions(config.isTcpNoDelay(), config.isKeepAlive());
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
        LockedConnection current = connection;
        return current == null ? null : current.local();
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        LockedConnection current = connection;
        return current == null || !isConnected ? null : current.remote();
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
        return LoopRegistration.isCompatible(loop);
    }

    @Override
    protected void doRegister(ChannelPromise promise) {
        loopRegistration.register(eventLoop(), socketUnsafe(), promise, () -> {
            LockedConnection current = connection;
            if (current != null) {
                current.setChangeListener(loopRegistration::scheduleCheck);
                loopRegistration.scheduleCheck(); // Data may have arrived before the channel was registered.
            }
        });
    }

    @Override
    protected void doDeregister() {
        loopRegistration.deregister();
    }

    @Override
    protected void doBind(SocketAddress localAddress) {
        var requested = (InetSocketAddress) localAddress;
        if (requested.isUnresolved()) {
            throw new UnresolvedAddressException();
        }
        bound = requested;
    }

    // ------------------------------------------------------------------ reading

    @Override
    protected void doBeginRead() {
        isReadPending = true;
        LockedConnection current = connection;
        if (current != null && hasInput(current)) {
            loopRegistration.scheduleCheck();
        }
    }

    /** Returns whether the channel is readable, meaning that a read would yield data, end of stream or an error. */
    private boolean hasInput(LockedConnection current) {
        return isInputShutdown ? config.isAllowHalfClosure() && !isEofReported : current.hasInput();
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
        LockedConnection current = Objects.requireNonNull(connection, "not connected");
        // If an earlier flush is still blocked, skip writing. An I/O event resumes the flush when the connection
        // becomes writable.
        boolean isWritable = !isFlushPending || current.isWritable();
        for (int spins = config.getWriteSpinCount(); spins > 0 && isWritable && !in.isEmpty(); spins--) {
            isWritable =
                    in.current() instanceof FileRegion region ? write(current, region, in) : writeBuffers(current, in);
        }
        isFlushPending = !in.isEmpty();
        if (isFlushPending && isWritable) {
            // Yield to the other channels, and continue writing in the next event loop iteration.
            loopRegistration.scheduleCheck();
        }
    }

    /** Writes pending buffers, and returns whether the connection is still writable. */
    private static boolean writeBuffers(LockedConnection current, ChannelOutboundBuffer in) throws IOException {
        ByteBuffer[] buffers = in.nioBuffers(MAX_BUFFERS_PER_WRITE, MAX_BYTES_PER_WRITE);
        long bytes = in.nioBufferSize();
        long written = bytes == 0 ? 0 : current.write(buffers, in.nioBufferCount());
        in.removeBytes(written); // This call also removes empty buffers from the outbound queue.
        return bytes == 0 || current.isWritable();
    }

    private static boolean write(LockedConnection current, FileRegion region, ChannelOutboundBuffer in)
            throws IOException {
        long left = region.count() - region.transferred();
        long written = left == 0 ? 0 : region.transferTo(current, region.transferred());
        in.progress(written);
        if (written == left) {
            in.remove();
        }
        return left == 0 || current.isWritable();
    }

    // ------------------------------------------------------------------ shutdown

    @Override
    protected void doShutdownOutput() {
        isOutputShutdown = true;
        LockedConnection current = connection;
        if (current != null) {
            current.shutdownOutput();
        }
    }

    @Override
    public ChannelFuture shutdownOutput() {
        return shutdownOutput(newPromise());
    }

    @Override
    public ChannelFuture shutdownOutput(ChannelPromise promise) {
        loopRegistration.run(() -> socketUnsafe().shutdownOutput(promise));
        return promise;
    }

    @Override
    public ChannelFuture shutdownInput() {
        return shutdownInput(newPromise());
    }

    @Override
    public ChannelFuture shutdownInput(ChannelPromise promise) {
        loopRegistration.run(() -> {
            isInputShutdown = true;
            promise.setSuccess();
            loopRegistration.scheduleCheck(); // Signal end of stream to any pending read.
        });
        return promise;
    }

    @Override
    public ChannelFuture shutdown() {
        return shutdown(newPromise());
    }

    @Override
    public ChannelFuture shutdown(ChannelPromise promise) {
        loopRegistration.run(() -> {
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
        ConnectAttempt attempt = connectAttempt;
        if (attempt != null) {
            connectAttempt = null;
            attempt.fail(new ClosedChannelException());
        }
        LockedConnection current = connection;
        if (current != null) {
            current.close(config.getSoLinger());
        }
    }

    /** The channel's transport operations, which must be invoked only from the event loop. */
    private final class SocketUnsafe extends AbstractUnsafe implements OverlayIoHandle {
        @Override
        public void connect(SocketAddress remoteAddress, @Nullable SocketAddress localAddress, ChannelPromise promise) {
            if (promise.isDone() || !ensureOpen(promise)) {
                return;
            }
            if (connectAttempt != null) {
                promise.tryFailure(new ConnectionPendingException());
                return;
            }
            if (isConnected) {
                promise.tryFailure(new AlreadyConnectedException());
                return;
            }
            if (loopRegistration.host().isClosed()) {
                promise.tryFailure(new ClosedChannelException());
                close();
                return;
            }
            var attempt = new ConnectAttempt(OverlaySocketChannel.this, (InetSocketAddress) remoteAddress, promise);
            connectAttempt = attempt;
            InetSocketAddress local = localAddress == null ? bound : (InetSocketAddress) localAddress;
            attempt.begin(loopRegistration.host(), remote -> begin(attempt, remote, local), this::failConnect);
        }

        /** Starts connecting once the remote address is resolved. */
        private void begin(ConnectAttempt attempt, InetSocketAddress remote, @Nullable InetSocketAddress local) {
            if (connectAttempt != attempt) {
                return; // The channel was closed during name resolution.
            }
            try {
                connection = LockedConnection.connect(
                        loopRegistration.host(), remote, local, loopRegistration::scheduleCheck);
                applyOptions();
                attempt.watchNeighbor(loopRegistration.host(), remote, this::failConnect);
            } catch (IOException e) {
                failConnect(annotateConnectException(e, attempt.remote()));
            }
        }

        private void failConnect(Throwable cause) {
            ConnectAttempt attempt = connectAttempt;
            if (attempt != null) {
                connectAttempt = null;
                attempt.fail(cause);
                close();
            }
        }

        /**
         * Returns an executor for closing the channel outside the event loop, or null if none is needed. An executor is
         * needed when SO_LINGER is positive, because closing then blocks.
         */
        @Override
        protected @Nullable Executor prepareToClose() {
            return isActive() && config.getSoLinger() > 0 ? BlockingThreads.builder()::start : null;
        }

        @Override
        public void close() {
            close(voidPromise());
        }

        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            LockedConnection current = connection;
            if (current == null || isClosed) {
                return;
            }
            current.refresh();
            if (!current.isOpen()) {
                close();
                return;
            }
            ConnectAttempt attempt = connectAttempt;
            if (attempt != null) {
                finishConnect(attempt, current);
            }
            if (isFlushPending && current.isWritable()) {
                flush0();
            }
            if (isReadPending && isActive() && hasInput(current)) {
                read(current);
            }
        }

        private void finishConnect(ConnectAttempt attempt, LockedConnection current) {
            try {
                current.requireNoConnectFailure();
            } catch (IOException e) {
                failConnect(annotateConnectException(e, attempt.remote()));
                return;
            }
            if (current.isConnected()) {
                connectAttempt = null;
                isConnected = true;
                boolean isAwaited = attempt.succeed();
                pipeline().fireChannelActive();
                if (!isAwaited) {
                    close(); // The connect promise was cancelled just before the handshake completed.
                }
            }
        }

        /**
         * Reads received data and passes it to the pipeline, until no data is left or the channel's
         * {@code RecvByteBufAllocator} ends the read loop.
         */
        private void read(LockedConnection current) {
            ChannelPipeline pipeline = pipeline();
            var allocHandle = recvBufAllocHandle();
            allocHandle.reset(config);
            Throwable failure = null;
            try {
                ByteBuf next = receive(current);
                while (next != null) {
                    allocHandle.incMessagesRead(1);
                    isReadPending = false;
                    pipeline.fireChannelRead(next);
                    next = allocHandle.continueReading() && isActive() ? receive(current) : null;
                }
                // Catch errors from the buffer allocator too, so that they do not terminate the event loop.
            } catch (Throwable e) {
                failure = e;
            }
            boolean isEof = failure != null || allocHandle.lastBytesRead() < 0;
            if (isEof) {
                isReadPending = false;
            }
            allocHandle.readComplete();
            pipeline.fireChannelReadComplete(); // A handler may request the next read from this callback.
            if (failure != null) {
                pipeline.fireExceptionCaught(failure);
                close();
            } else if (isEof) {
                endInput(pipeline);
            }
        }

        /** Reads into a new buffer, or returns null if no data is available. */
        private @Nullable ByteBuf receive(LockedConnection current) throws IOException {
            var allocHandle = recvBufAllocHandle();
            ByteBuf buffer = config.getAllocator().heapBuffer(allocHandle.guess());
            allocHandle.attemptedBytesRead(buffer.writableBytes());
            int bytesRead = 0;
            try {
                bytesRead = isInputShutdown ? -1 : current.read(buffer);
            } finally {
                if (bytesRead <= 0) {
                    buffer.release();
                }
            }
            allocHandle.lastBytesRead(bytesRead);
            return bytesRead > 0 ? buffer : null;
        }

        /** Handles the end of the input stream. */
        private void endInput(ChannelPipeline pipeline) {
            if (isInputShutdown) {
                isEofReported = true;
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
