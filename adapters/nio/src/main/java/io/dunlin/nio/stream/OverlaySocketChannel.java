package io.dunlin.nio.stream;

import io.dunlin.nio.routing.Routing;
import io.dunlin.nio.select.OverlaySelectable;
import io.dunlin.nio.select.Readiness;
import io.dunlin.tcp.sockets.internal.NonBlockingSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.IllegalBlockingModeException;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A TCP channel that chooses between the overlay and the host when it connects (see {@link NetworkChoice}), and
 * forwards every operation to the {@link Link} on that network. Thread-safe.
 */
public final class OverlaySocketChannel extends SocketChannel implements OverlaySelectable {
    private final Readiness readiness;
    private final NetworkChoice choice;
    private final Lock streamWriteLock = new ReentrantLock();
    private final AtomicReference<@Nullable Socket> view = new AtomicReference<>();

    /** Opens an unconnected channel of the given family, or of the JDK's default family if it is null. */
    public OverlaySocketChannel(SelectorProvider provider, Routing routing, @Nullable ProtocolFamily family)
            throws IOException {
        super(provider);
        Addresses.requireInternet(family);
        this.readiness = new Readiness(routing.callerRuns());
        this.choice = new NetworkChoice(this, routing, family);
    }

    /** Wraps a connection that was accepted on the host. */
    OverlaySocketChannel(SelectorProvider provider, SocketChannel accepted, Routing routing) {
        super(provider);
        this.readiness = new Readiness(routing.callerRuns());
        this.choice = new NetworkChoice(this, new HostLink(accepted), routing);
        readiness.attachHost(accepted);
    }

    /** Wraps a connection that was accepted on the overlay and reports to the given readiness. */
    OverlaySocketChannel(SelectorProvider provider, Routing routing, NonBlockingSocket accepted, Readiness readiness) {
        super(provider);
        this.readiness = readiness;
        this.choice = new NetworkChoice(this, new OverlayLink(this, accepted), routing);
    }

    @Override
    public Readiness readiness() {
        return readiness;
    }

    /**
     * Returns the JDK's channel if this channel has chosen the host, and otherwise null. It has the same blocking mode,
     * and lets {@link java.nio.channels.FileChannel#transferTo} use {@code sendfile}.
     */
    public @Nullable SocketChannel hostChannel() {
        return choice.isFinal() && link() instanceof HostLink chosen ? chosen.channel() : null;
    }

    Link link() {
        return choice.link();
    }

    @Nullable
    InetSocketAddress remote() {
        return choice.remote();
    }

    Lock streamWriteLock() {
        return streamWriteLock;
    }

    // ------------------------------------------------------------------ connecting

    @Override
    public SocketChannel bind(@Nullable SocketAddress local) throws IOException {
        choice.bind(local);
        return this;
    }

    @Override
    public boolean connect(SocketAddress remote) throws IOException {
        return connect(Addresses.checked(remote, choice.family()), 0);
    }

    /** Connects on behalf of the channel's socket. */
    void connectBlocking(SocketAddress remote, int timeoutMillis) throws IOException {
        InetSocketAddress address = Addresses.checked(remote, choice.family());
        if (!isBlocking()) {
            throw new IllegalBlockingModeException();
        }
        if (!isOpen()) {
            throw new AsynchronousCloseException(); // The JDK also throws this subclass.
        }
        connect(address, timeoutMillis);
    }

    private boolean connect(InetSocketAddress address, int timeoutMillis) throws IOException {
        try {
            return choice.connect(address, timeoutMillis);
        } catch (IOException e) {
            throw closeAfter(e);
        }
    }

    @Override
    public boolean finishConnect() throws IOException {
        try {
            return choice.finishConnect();
        } catch (IOException e) {
            throw closeAfter(e);
        }
    }

    @Override
    public boolean isConnected() {
        return link().isConnected();
    }

    @Override
    public boolean isConnectionPending() {
        return choice.isPending() ? isOpen() : link().isConnectionPending();
    }

    @Override
    public @Nullable SocketAddress getLocalAddress() throws IOException {
        requireOpen();
        return link().local();
    }

    @Override
    public @Nullable SocketAddress getRemoteAddress() throws IOException {
        requireOpen();
        return remote();
    }

    // ------------------------------------------------------------------ reading and writing

    @Override
    public int read(ByteBuffer into) throws IOException {
        try {
            return link().read(into);
        } catch (IOException e) {
            throw afterFailure(e);
        }
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) throws IOException {
        try {
            return link().read(into, offset, length);
        } catch (IOException e) {
            throw afterFailure(e);
        }
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        try {
            return link().write(from);
        } catch (IOException e) {
            throw afterFailure(e);
        }
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) throws IOException {
        try {
            return link().write(from, offset, length);
        } catch (IOException e) {
            throw afterFailure(e);
        }
    }

    @Override
    public SocketChannel shutdownInput() throws IOException {
        link().shutdownInput();
        return this;
    }

    @Override
    public SocketChannel shutdownOutput() throws IOException {
        link().shutdownOutput();
        return this;
    }

    // ------------------------------------------------------------------ options

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return link().supportedOptions();
    }

    @Override
    public <T> SocketChannel setOption(SocketOption<T> option, T value) throws IOException {
        choice.setOption(option, value);
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> option) throws IOException {
        return choice.getOption(option);
    }

    @Override
    protected void implConfigureBlocking(boolean isBlocking) throws IOException {
        choice.configureBlocking(isBlocking);
    }

    @Override
    public Socket socket() {
        if (view.get() == null) {
            try {
                view.compareAndSet(null, new SocketView(this));
            } catch (SocketException e) {
                throw new UncheckedIOException(e);
            }
        }
        return Objects.requireNonNull(view.get());
    }

    // ------------------------------------------------------------------ closing

    void requireOpen() throws ClosedChannelException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
    }

    /** Closes this channel if a failed operation has closed the JDK's channel, and returns the failure. */
    IOException afterFailure(IOException failure) {
        return isOpen() && !link().isOpen() ? closeAfter(failure) : failure;
    }

    private IOException closeAfter(IOException failure) {
        try {
            close();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    @Override
    protected void implCloseSelectableChannel() throws IOException {
        readiness.close();
        choice.close();
    }

    @Override
    public String toString() {
        Link current = link();
        if (current instanceof HostLink onHost) {
            return onHost.channel().toString();
        }
        String state = isConnected() ? "connected" : isConnectionPending() ? "connection-pending" : "unconnected";
        return SocketChannel.class.getName() + "["
                + (isOpen() ? state + " local=" + current.local() + " remote=" + remote() : "closed") + "]";
    }
}
