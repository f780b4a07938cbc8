package io.dunlin.nio.stream;

import static java.nio.channels.SelectionKey.OP_CONNECT;
import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;

import io.dunlin.nio.select.BlockingRules;
import io.dunlin.nio.select.Readiness;
import io.dunlin.nio.select.Timeout;
import io.dunlin.tcp.sockets.internal.NonBlockingSocket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NoConnectionPendingException;
import java.nio.channels.NotYetConnectedException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A link on the overlay network. It adds blocking mode to a {@link NonBlockingSocket}: a blocked thread parks until the
 * channel's {@link Readiness} changes, and then retries. Thread-safe.
 */
final class OverlayLink implements Link {
    private final OverlaySocketChannel channel;
    private final Readiness readiness;
    private final BlockingRules blocking;
    private final NonBlockingSocket socket;
    private final ExtraOptions extras = new ExtraOptions();

    // Only blocking operations take these locks. The others are atomic under the socket stack's lock.
    private final ReentrantLock readLock = new ReentrantLock();
    private final ReentrantLock writeLock = new ReentrantLock();

    // These arrays let an operation on one buffer share the code for several. Guarded by the respective lock.
    private final ByteBuffer[] readTarget = new ByteBuffer[1];
    private final ByteBuffer[] writeSource = new ByteBuffer[1];
    private final ByteBuffer noBuffer = ByteBuffer.allocate(0);

    /** The result of {@link #bind}. Like the JDK, the link reports no other address until it is connected. */
    private volatile @Nullable InetSocketAddress bound;

    OverlayLink(OverlaySocketChannel channel, NonBlockingSocket socket) {
        this.channel = channel;
        this.readiness = channel.readiness();
        this.blocking = new BlockingRules(channel, readiness);
        this.socket = socket;
    }

    // ------------------------------------------------------------------ connecting

    @Override
    public void bind(InetSocketAddress local) throws IOException {
        socket.bind(local);
        bound = socket.localAddress();
    }

    @Override
    public boolean connect(InetSocketAddress remote, int timeoutMillis) throws IOException {
        return channel.isBlocking() ? awaitConnection(remote, timeoutMillis) : beginConnect(remote);
    }

    @Override
    public boolean beginConnect(InetSocketAddress remote) throws IOException {
        socket.connect(remote);
        return false;
    }

    @Override
    public boolean finishConnect() throws IOException {
        channel.requireOpen();
        if (socket.isConnected()) {
            return true;
        }
        if (socket.remoteAddress() == null) {
            throw new NoConnectionPendingException();
        }
        return channel.isBlocking() ? awaitConnection(null, 0) : socket.finishConnect();
    }

    /** Waits for the handshake, after starting it unless {@code remote} is null. */
    private boolean awaitConnection(@Nullable InetSocketAddress remote, int timeoutMillis) throws IOException {
        long deadline = Timeout.deadline(timeoutMillis);
        boolean isConnected = false;
        writeLock.lock();
        try {
            blocking.begin();
            if (remote != null) {
                socket.connect(remote);
            }
            while (!socket.finishConnect()) {
                blocking.await(OP_CONNECT, Timeout.remaining(timeoutMillis, deadline, "Connect timed out"));
            }
            isConnected = true;
            return true;
        } finally {
            writeLock.unlock();
            blocking.end(isConnected);
        }
    }

    @Override
    public boolean isConnected() {
        return socket.isConnected() && channel.isOpen();
    }

    @Override
    public boolean isConnectionPending() {
        return socket.remoteAddress() != null && !socket.isConnected() && channel.isOpen();
    }

    @Override
    public @Nullable InetSocketAddress local() {
        return socket.isConnected() ? socket.localAddress() : bound;
    }

    @Override
    public @Nullable InetSocketAddress remote() {
        return socket.remoteAddress();
    }

    private void requireConnected() throws ClosedChannelException {
        channel.requireOpen();
        if (!socket.isConnected()) {
            throw new NotYetConnectedException();
        }
    }

    // ------------------------------------------------------------------ reading

    @Override
    public int read(ByteBuffer into) throws IOException {
        Objects.requireNonNull(into);
        requireConnected();
        requireWritable(into);
        if (channel.isBlocking()) {
            return readBlocking(into, 0);
        }
        return isReadable() ? socket.read(into) : 0;
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        requireConnected();
        for (int i = offset; i < offset + length; i++) {
            requireWritable(into[i]);
        }
        if (channel.isBlocking()) {
            return readBlocking(into, offset, length, 0);
        }
        return isReadable() ? socket.read(into, offset, length) : 0;
    }

    @Override
    public int read(byte[] into, int offset, int length, int timeoutMillis) throws IOException {
        return readBlocking(ByteBuffer.wrap(into, offset, length), timeoutMillis);
    }

    private void requireWritable(ByteBuffer into) {
        if (!socket.isInputShutdown() && into.isReadOnly()) {
            throw new IllegalArgumentException("Read-only buffer");
        }
    }

    /** Returns whether a read would do anything. This check does not contend for the socket stack's lock. */
    private boolean isReadable() {
        return (readiness.readyOps() & OP_READ) != 0;
    }

    private int readBlocking(ByteBuffer into, int timeoutMillis) throws IOException {
        readLock.lock();
        try {
            readTarget[0] = into;
            return (int) readBlocking(readTarget, 0, 1, timeoutMillis);
        } finally {
            readTarget[0] = noBuffer;
            readLock.unlock();
        }
    }

    private long readBlocking(ByteBuffer[] into, int offset, int length, int timeoutMillis) throws IOException {
        long count = 0;
        readLock.lock();
        try {
            long deadline = Timeout.deadline(timeoutMillis);
            blocking.begin();
            while (true) {
                count = isReadable() ? socket.read(into, offset, length) : 0;
                if (count != 0 || !hasRemaining(into, offset, length)) {
                    return count;
                }
                blocking.await(OP_READ, Timeout.remaining(timeoutMillis, deadline, "Read timed out"));
            }
        } finally {
            readLock.unlock();
            blocking.end(count > 0);
        }
    }

    private static boolean hasRemaining(ByteBuffer[] buffers, int offset, int length) {
        for (int i = offset + length - 1; i >= offset; i--) {
            if (buffers[i].hasRemaining()) {
                return true;
            }
        }
        return false;
    }

    @Override
    public int available() throws IOException {
        return socket.available();
    }

    // ------------------------------------------------------------------ writing

    @Override
    public int write(ByteBuffer from) throws IOException {
        Objects.requireNonNull(from);
        requireConnected();
        if (!channel.isBlocking()) {
            requireOutput();
            return socket.write(from);
        }
        writeLock.lock();
        try {
            writeSource[0] = from;
            return (int) writeBlocking(writeSource, 0, 1);
        } finally {
            writeSource[0] = noBuffer;
            writeLock.unlock();
        }
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, from.length);
        requireConnected();
        for (int i = offset; i < offset + length && !socket.isOutputShutdown(); i++) {
            Objects.requireNonNull(from[i]);
        }
        if (channel.isBlocking()) {
            return writeBlocking(from, offset, length);
        }
        requireOutput();
        return socket.write(from, offset, length);
    }

    private void requireOutput() throws ClosedChannelException {
        requireConnected();
        if (socket.isOutputShutdown()) {
            throw new AsynchronousCloseException(); // The JDK also throws this subclass.
        }
    }

    /** Writes all bytes. If another thread closes the channel or its output, returns the number written until then. */
    private long writeBlocking(ByteBuffer[] from, int offset, int length) throws IOException {
        long total = 0;
        writeLock.lock();
        try {
            blocking.begin();
            requireOutput();
            total += socket.write(from, offset, length);
            while (hasRemaining(from, offset, length)) {
                blocking.await(OP_WRITE, Readiness.NO_TIMEOUT);
                requireOutput();
                total += socket.write(from, offset, length);
            }
            return total;
        } catch (ClosedChannelException e) {
            if (total == 0) {
                throw e;
            }
            return total;
        } finally {
            writeLock.unlock();
            blocking.end(total > 0);
        }
    }

    @Override
    public void sendUrgentData(int data) throws IOException {
        requireOutput();
        throw new SocketException("Urgent data is not supported (RFC 6093 advises against it)");
    }

    // ------------------------------------------------------------------ options

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return ExtraOptions.ofSocket(socket.supportedOptions());
    }

    /** Returns whether an option can be set, which includes the JDK's own object for SO_OOBINLINE. */
    boolean supports(SocketOption<?> option) {
        return isImplemented(option) || ExtraOptions.contains(option) || ExtraOptions.isUrgentDataInline(option);
    }

    private boolean isImplemented(SocketOption<?> option) {
        return socket.supportedOptions().contains(option);
    }

    @Override
    public <T> void setOption(SocketOption<T> option, T value) throws IOException {
        ExtraOptions.requireSupported(supports(option), option);
        ExtraOptions.requireValid(option, value);
        channel.requireOpen();
        if (isImplemented(option)) {
            socket.setOption(option, value);
        } else {
            extras.set(option, value);
        }
    }

    @Override
    public <T> T getOption(SocketOption<T> option) throws IOException {
        ExtraOptions.requireSupported(supports(option), option);
        channel.requireOpen();
        return isImplemented(option) ? socket.getOption(option) : extras.get(option);
    }

    // ------------------------------------------------------------------ closing

    @Override
    public void shutdownInput() throws IOException {
        socket.shutdownInput();
    }

    @Override
    public void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    @Override
    public boolean isInputShutdown() {
        return socket.isInputShutdown();
    }

    @Override
    public boolean isOutputShutdown() {
        return socket.isOutputShutdown();
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() {
        socket.close(!channel.isBlocking() && channel.isRegistered());
    }
}
