package io.dunlin.nio.async;

import io.dunlin.nio.async.Completion.ToFuture;
import io.dunlin.nio.stream.Addresses;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AlreadyConnectedException;
import java.nio.channels.AsynchronousSocketChannel;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.CompletionHandler;
import java.nio.channels.ConnectionPendingException;
import java.nio.channels.NotYetConnectedException;
import java.nio.channels.ReadPendingException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritePendingException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** An asynchronous channel on the overlay, which drives a non-blocking {@link SocketChannel}. Thread-safe. */
final class OverlayConnection extends AsynchronousSocketChannel {
    private final ChannelGroup group;
    private final SocketChannel channel;
    private final Poller.Watch watch;
    private final OperationSlot connects;
    private final OperationSlot reads;
    private final OperationSlot writes;
    private final AtomicBoolean hasStartedConnecting = new AtomicBoolean();
    private volatile boolean isConnected;
    private volatile boolean isInputShutdown;
    private volatile boolean isOutputShutdown;

    /** Creates a channel that owns the given one. The caller adds it to the group. */
    OverlayConnection(ChannelGroup group, SocketChannel channel) throws IOException {
        super(group.provider());
        this.group = group;
        this.channel = channel;
        channel.configureBlocking(false);
        this.isConnected = channel.isConnected();
        this.connects = new OperationSlot(channel, group.poller(), "Connecting", ConnectionPendingException::new);
        this.reads = new OperationSlot(channel, group.poller(), "Reading", ReadPendingException::new);
        this.writes = new OperationSlot(channel, group.poller(), "Writing", WritePendingException::new);
        this.watch = group.poller().watch(channel, this::onReady);
    }

    private void onReady(int ops) {
        try {
            if ((ops & SelectionKey.OP_READ) != 0) {
                reads.retry();
            }
        } finally {
            if ((ops & SelectionKey.OP_WRITE) != 0) {
                writes.retry();
            }
            if ((ops & SelectionKey.OP_CONNECT) != 0) {
                connects.retry();
            }
        }
    }

    // ------------------------------------------------------------------ connecting

    @Override
    public <A extends @Nullable Object> void connect(
            SocketAddress remote, A attachment, CompletionHandler<Void, ? super A> handler) {
        connect(remote, Completion.<Void, A>of(group, attachment, handler));
    }

    @Override
    public Future<Void> connect(SocketAddress remote) {
        var completion = new ToFuture<Void>(this, () -> {
            reads.disable();
            writes.disable();
        });
        connect(remote, completion);
        return completion.future();
    }

    private void connect(SocketAddress remote, Completion<Void> completion) {
        if (!isOpen()) {
            completion.finish(null, new ClosedChannelException());
            return;
        }
        Addresses.checked(remote, null);
        if (isConnected) {
            throw new AlreadyConnectedException();
        }
        if (hasStartedConnecting.getAndSet(true)) {
            throw new ConnectionPendingException();
        }
        connects.<Void>start(_ -> tryConnect(remote), 0, new Connected(completion));
    }

    private boolean tryConnect(SocketAddress remote) throws IOException {
        isConnected = channel.isConnectionPending() ? channel.finishConnect() : channel.connect(remote);
        if (!isConnected) {
            watch.arm(SelectionKey.OP_CONNECT);
        }
        return isConnected;
    }

    /** Closes the channel before a failure to connect is delivered, but keeps the group alive until afterwards. */
    private final class Connected extends Completion<Void> {
        private final Completion<Void> caller;

        Connected(Completion<Void> caller) {
            this.caller = caller;
        }

        @Override
        void deliverImmediately() {
            forward(caller::deliverImmediately);
        }

        @Override
        void deliver() {
            forward(caller::deliver);
        }

        private void forward(Runnable delivery) {
            Throwable cause = failure;
            caller.failure = cause;
            if (cause == null) {
                delivery.run();
                return;
            }
            try {
                channel.close();
            } catch (IOException e) {
                cause.addSuppressed(e);
            }
            try {
                delivery.run();
            } finally {
                group.remove(OverlayConnection.this);
            }
        }
    }

    // ------------------------------------------------------------------ reading and writing

    @Override
    public <A extends @Nullable Object> void read(
            ByteBuffer target,
            long timeout,
            TimeUnit unit,
            A attachment,
            CompletionHandler<Integer, ? super A> handler) {
        Completion<Integer> completion = Completion.of(group, attachment, handler);
        read(new ByteBuffer[] {target}, toNanos(timeout, unit), Math::toIntExact, completion);
    }

    @Override
    public Future<Integer> read(ByteBuffer target) {
        var completion = new ToFuture<Integer>(this, reads::disable);
        read(new ByteBuffer[] {target}, 0, Math::toIntExact, completion);
        return completion.future();
    }

    @Override
    public <A extends @Nullable Object> void read(
            ByteBuffer[] targets,
            int offset,
            int length,
            long timeout,
            TimeUnit unit,
            A attachment,
            CompletionHandler<Long, ? super A> handler) {
        Completion<Long> completion = Completion.of(group, attachment, handler);
        read(slice(targets, offset, length), toNanos(timeout, unit), Long::valueOf, completion);
    }

    private <V> void read(ByteBuffer[] targets, long nanos, LongFunction<V> box, Completion<V> completion) {
        for (ByteBuffer target : targets) {
            if (target.isReadOnly()) {
                throw new IllegalArgumentException("Read-only buffer");
            }
        }
        if (canTransfer(completion)) {
            reads.start(
                    own -> isDone(
                            isInputShutdown ? -1 : hasRemaining(targets) ? channel.read(targets) : 0,
                            targets,
                            SelectionKey.OP_READ,
                            box,
                            own),
                    nanos,
                    completion);
        }
    }

    @Override
    public <A extends @Nullable Object> void write(
            ByteBuffer source,
            long timeout,
            TimeUnit unit,
            A attachment,
            CompletionHandler<Integer, ? super A> handler) {
        Completion<Integer> completion = Completion.of(group, attachment, handler);
        write(new ByteBuffer[] {Objects.requireNonNull(source)}, toNanos(timeout, unit), Math::toIntExact, completion);
    }

    @Override
    public Future<Integer> write(ByteBuffer source) {
        var completion = new ToFuture<Integer>(this, writes::disable);
        write(new ByteBuffer[] {Objects.requireNonNull(source)}, 0, Math::toIntExact, completion);
        return completion.future();
    }

    @Override
    public <A extends @Nullable Object> void write(
            ByteBuffer[] sources,
            int offset,
            int length,
            long timeout,
            TimeUnit unit,
            A attachment,
            CompletionHandler<Long, ? super A> handler) {
        Completion<Long> completion = Completion.of(group, attachment, handler);
        write(slice(sources, offset, length), toNanos(timeout, unit), Long::valueOf, completion);
    }

    private <V> void write(ByteBuffer[] sources, long nanos, LongFunction<V> box, Completion<V> completion) {
        if (canTransfer(completion)) {
            writes.start(own -> isDone(writeNow(sources), sources, SelectionKey.OP_WRITE, box, own), nanos, completion);
        }
    }

    private long writeNow(ByteBuffer[] sources) throws IOException {
        if (isOutputShutdown) {
            throw new ClosedChannelException();
        }
        return hasRemaining(sources) ? channel.write(sources) : 0;
    }

    /** Returns false, after failing the operation, if the channel is closed. */
    private boolean canTransfer(Completion<?> completion) {
        if (!isOpen()) {
            completion.finish(null, new ClosedChannelException());
            return false;
        }
        requireConnected();
        return true;
    }

    /** Sets the result of a read or write, or waits for readiness if no byte could be transferred. */
    private <V> boolean isDone(long bytes, ByteBuffer[] buffers, int op, LongFunction<V> box, Completion<V> completion)
            throws IOException {
        if (bytes == 0 && hasRemaining(buffers)) {
            watch.arm(op);
            return false;
        }
        completion.result = box.apply(bytes);
        return true;
    }

    private static boolean hasRemaining(ByteBuffer[] buffers) {
        for (ByteBuffer buffer : buffers) {
            if (buffer.hasRemaining()) {
                return true;
            }
        }
        return false;
    }

    /** Copies the array, because the caller may reuse it while the operation is outstanding. */
    private static ByteBuffer[] slice(ByteBuffer[] buffers, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, buffers.length);
        return Arrays.copyOfRange(buffers, offset, offset + length);
    }

    /** The JDK does not look at the unit unless there is a timeout. */
    private static long toNanos(long timeout, TimeUnit unit) {
        return timeout > 0 ? unit.toNanos(timeout) : 0;
    }

    @Override
    public AsynchronousSocketChannel shutdownInput() throws IOException {
        requireOpen();
        requireConnected();
        channel.shutdownInput();
        isInputShutdown = true;
        reads.retry();
        return this;
    }

    @Override
    public AsynchronousSocketChannel shutdownOutput() throws IOException {
        requireOpen();
        requireConnected();
        channel.shutdownOutput();
        isOutputShutdown = true;
        writes.retry();
        return this;
    }

    // ------------------------------------------------------------------ state

    @Override
    public AsynchronousSocketChannel bind(@Nullable SocketAddress local) throws IOException {
        requireOpen();
        throw isConnected ? new AlreadyBoundException() : new ConnectionPendingException();
    }

    @Override
    public @Nullable SocketAddress getLocalAddress() throws IOException {
        return channel.getLocalAddress();
    }

    @Override
    public @Nullable SocketAddress getRemoteAddress() throws IOException {
        requireOpen();
        return isConnected ? channel.getRemoteAddress() : null;
    }

    @Override
    public <T> AsynchronousSocketChannel setOption(SocketOption<T> name, T value) throws IOException {
        requireSupported(name);
        requireOpen();
        if (isOutputShutdown) {
            throw new IOException("Connection has been shutdown for writing");
        }
        channel.setOption(name, value);
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> name) throws IOException {
        requireSupported(name);
        return channel.getOption(name);
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        var options = new HashSet<>(channel.supportedOptions());
        options.removeIf(OverlayConnection::isForSelectableChannelsOnly);
        return Set.copyOf(options);
    }

    private static boolean isForSelectableChannelsOnly(SocketOption<?> name) {
        return name.equals(StandardSocketOptions.SO_LINGER)
                || name.equals(StandardSocketOptions.IP_TOS)
                || name.name().equals("SO_OOBINLINE");
    }

    private void requireSupported(SocketOption<?> name) {
        if (isForSelectableChannelsOnly(name) || !channel.supportedOptions().contains(name)) {
            throw new UnsupportedOperationException("'" + name + "' not supported");
        }
    }

    private void requireOpen() throws ClosedChannelException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
    }

    private void requireConnected() {
        if (!isConnected) {
            throw new NotYetConnectedException();
        }
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        try {
            channel.close();
            onReady(~0);
        } finally {
            group.remove(this);
        }
    }

    @Override
    public String toString() {
        return "Asynchronous" + channel;
    }
}
