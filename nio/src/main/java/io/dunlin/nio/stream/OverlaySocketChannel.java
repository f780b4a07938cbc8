package io.dunlin.nio.stream;

import io.dunlin.nio.routing.Routing;
import io.dunlin.nio.select.OverlaySelectable;
import io.dunlin.nio.select.Readiness;
import io.dunlin.tcp.sockets.NonBlockingSocket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.ProtocolFamily;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.AlreadyBoundException;
import java.nio.channels.AlreadyConnectedException;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ConnectionPendingException;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A TCP channel that chooses between the overlay and the host when it connects. Thread-safe.
 *
 * <ol>
 *   <li>A channel that may use the host starts with a {@link HostLink}, so the JDK validates its options and reports
 *       their defaults. The options are also recorded.
 *   <li>Binding an overlay address switches to an {@link OverlayLink}, but keeps the unused JDK channel.
 *   <li>Connecting chooses the network by the destination. If that is the other network, the options and the local port
 *       are carried over. The unused link is closed.
 *   <li>From then on, every operation is forwarded to the chosen link.
 * </ol>
 */
public final class OverlaySocketChannel extends SocketChannel implements OverlaySelectable {
    private final Routing routing;
    private final @Nullable ProtocolFamily family;
    private final Readiness readiness;
    private final Lock streamWriteLock = new ReentrantLock();
    private final Object stateLock = new Object();

    // Written under the state lock.
    private volatile Link link;
    private volatile boolean hasChosen;

    /** The link on the host while the channel may still use it. */
    private volatile @Nullable HostLink host;

    // Guarded by the state lock.
    private final Map<SocketOption<?>, Object> optionsBeforeChoice = new LinkedHashMap<>();
    private boolean isPortEphemeral;
    private @Nullable Socket view;

    /** Opens an unconnected channel of the given family, or of the JDK's default family if it is null. */
    public OverlaySocketChannel(SelectorProvider provider, Routing routing, @Nullable ProtocolFamily family)
            throws IOException {
        super(provider);
        Addresses.requireInternet(family);
        this.routing = routing;
        this.family = family;
        this.readiness = new Readiness();
        if (routing.hasHost()) {
            SelectorProvider jdk = routing.host();
            var opened = new HostLink(family == null ? jdk.openSocketChannel() : jdk.openSocketChannel(family));
            this.host = opened;
            this.link = opened;
        } else {
            this.link = new OverlayLink(this, readiness, new NonBlockingSocket(routing.sockets(), readiness::publish));
        }
    }

    /** Wraps a connection that was accepted on the host. */
    OverlaySocketChannel(SelectorProvider provider, SocketChannel accepted, Routing routing) {
        super(provider);
        this.routing = routing;
        this.family = null;
        this.readiness = new Readiness();
        var wrapped = new HostLink(accepted);
        this.host = wrapped;
        this.link = wrapped;
        this.hasChosen = true;
        readiness.attachHost(accepted);
    }

    /** Wraps a connection that was accepted on the overlay and reports to the given readiness. */
    OverlaySocketChannel(SelectorProvider provider, Routing routing, NonBlockingSocket accepted, Readiness readiness) {
        super(provider);
        this.routing = routing;
        this.family = null;
        this.readiness = readiness;
        this.link = new OverlayLink(this, readiness, accepted);
        this.hasChosen = true;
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
        return hasChosen && link instanceof HostLink chosen ? chosen.channel() : null;
    }

    Link link() {
        return link;
    }

    Lock streamWriteLock() {
        return streamWriteLock;
    }

    // ------------------------------------------------------------------ choosing the network

    @Override
    public SocketChannel bind(@Nullable SocketAddress local) throws IOException {
        synchronized (stateLock) {
            requireOpen();
            if (hasChosen && !link.isConnected()) {
                throw new ConnectionPendingException();
            }
            if (link.local() != null) {
                throw new AlreadyBoundException();
            }
            InetSocketAddress address = Addresses.local(local, family);
            boolean isOverlay = !address.getAddress().isAnyLocalAddress() && routing.isOverlay(address.getAddress());
            Link binding = isOverlay && link instanceof HostLink ? newOverlayLink() : link;
            binding.bind(address);
            link = binding;
            isPortEphemeral = address.getPort() == 0;
        }
        return this;
    }

    @Override
    public boolean connect(SocketAddress remote) throws IOException {
        return connect(remote, 0);
    }

    boolean connect(SocketAddress remote, int timeoutMillis) throws IOException {
        InetSocketAddress address = Addresses.remote(remote, family);
        try {
            Link chosen = choose(address);
            boolean isConnected = chosen.connect(address, timeoutMillis);
            // An unconnected JDK channel is always selected, so it is attached only after the attempt has started.
            if (chosen instanceof HostLink onHost) {
                readiness.attachHost(onHost.channel());
            }
            return isConnected;
        } catch (IOException e) {
            throw closeAfter(e);
        }
    }

    private Link choose(InetSocketAddress remote) throws IOException {
        synchronized (stateLock) {
            requireOpen();
            if (hasChosen) {
                throw link.isConnected() ? new AlreadyConnectedException() : new ConnectionPendingException();
            }
            HostLink onHost = host;
            if (onHost != null && routing.connectsOnOverlay(remote)) {
                if (link instanceof HostLink) {
                    moveTo(newOverlayLink(), link.local());
                }
                host = null;
                onHost.close();
            } else if (onHost != null && link instanceof OverlayLink bound) {
                InetSocketAddress local = bound.local();
                InetSocketAddress wildcard = Addresses.local(null, family);
                moveTo(onHost, local == null ? null : new InetSocketAddress(wildcard.getAddress(), local.getPort()));
                bound.close();
                readiness.publish(0);
            }
            optionsBeforeChoice.clear();
            hasChosen = true;
            return link;
        }
    }

    private OverlayLink newOverlayLink() throws IOException {
        var created = new OverlayLink(this, readiness, new NonBlockingSocket(routing.sockets(), readiness::publish));
        for (Map.Entry<SocketOption<?>, Object> option : optionsBeforeChoice.entrySet()) {
            if (created.supports(option.getKey())) {
                set(created, option.getKey(), option.getValue());
            }
        }
        return created;
    }

    private static <T> void set(Link target, SocketOption<T> option, Object value) throws IOException {
        target.setOption(option, option.type().cast(value));
    }

    /** Switches to the other network, and binds the given address there unless it is null. */
    private void moveTo(Link target, @Nullable InetSocketAddress local) throws IOException {
        if (local != null) {
            try {
                target.bind(local);
            } catch (BindException e) {
                if (!isPortEphemeral) {
                    throw e;
                }
                target.bind(new InetSocketAddress(local.getAddress(), 0));
            }
        }
        link = target;
    }

    @Override
    public boolean finishConnect() throws IOException {
        try {
            return link.finishConnect();
        } catch (IOException e) {
            throw closeAfter(e);
        }
    }

    @Override
    public boolean isConnected() {
        return link.isConnected();
    }

    @Override
    public boolean isConnectionPending() {
        return link.isConnectionPending();
    }

    @Override
    public @Nullable SocketAddress getLocalAddress() throws IOException {
        requireOpen();
        return link.local();
    }

    @Override
    public @Nullable SocketAddress getRemoteAddress() throws IOException {
        requireOpen();
        return link.remote();
    }

    // ------------------------------------------------------------------ reading and writing

    @Override
    public int read(ByteBuffer into) throws IOException {
        try {
            return link.read(into);
        } catch (IOException e) {
            throw afterFailure(e);
        }
    }

    @Override
    public long read(ByteBuffer[] into, int offset, int length) throws IOException {
        try {
            return link.read(into, offset, length);
        } catch (IOException e) {
            throw afterFailure(e);
        }
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
        try {
            return link.write(from);
        } catch (IOException e) {
            throw afterFailure(e);
        }
    }

    @Override
    public long write(ByteBuffer[] from, int offset, int length) throws IOException {
        try {
            return link.write(from, offset, length);
        } catch (IOException e) {
            throw afterFailure(e);
        }
    }

    @Override
    public SocketChannel shutdownInput() throws IOException {
        link.shutdownInput();
        return this;
    }

    @Override
    public SocketChannel shutdownOutput() throws IOException {
        link.shutdownOutput();
        return this;
    }

    /** Makes an interrupt of the current thread close the channel, until {@link #endBlocking} is called. */
    void beginBlocking() {
        begin();
    }

    void endBlocking(boolean isCompleted) throws AsynchronousCloseException {
        end(isCompleted);
    }

    // ------------------------------------------------------------------ options

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return link.supportedOptions();
    }

    @Override
    public <T> SocketChannel setOption(SocketOption<T> option, T value) throws IOException {
        synchronized (stateLock) {
            link.setOption(option, value);
            HostLink onHost = host;
            if (!hasChosen && onHost != null) {
                optionsBeforeChoice.put(option, value);
                if (link instanceof OverlayLink && onHost.supportedOptions().contains(option)) {
                    onHost.setOption(option, value);
                }
            }
        }
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> option) throws IOException {
        return link.getOption(option);
    }

    @Override
    protected void implConfigureBlocking(boolean isBlocking) throws IOException {
        synchronized (stateLock) {
            HostLink onHost = host;
            if (!hasChosen && onHost != null) {
                onHost.configureBlocking(isBlocking);
                return;
            }
        }
        link.configureBlocking(isBlocking);
    }

    @Override
    public Socket socket() {
        synchronized (stateLock) {
            if (view == null) {
                try {
                    view = new SocketView(this);
                } catch (SocketException e) {
                    throw new UncheckedIOException(e);
                }
            }
            return view;
        }
    }

    // ------------------------------------------------------------------ closing

    void requireOpen() throws ClosedChannelException {
        if (!isOpen()) {
            throw new ClosedChannelException();
        }
    }

    /** Closes this channel if a failed operation has closed the JDK's channel, and returns the failure. */
    IOException afterFailure(IOException failure) {
        return isOpen() && !link.isOpen() ? closeAfter(failure) : failure;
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
        Link current;
        HostLink onHost;
        synchronized (stateLock) {
            current = link;
            onHost = host;
        }
        readiness.close();
        current.close();
        if (onHost != null) {
            onHost.close();
        }
    }

    @Override
    public String toString() {
        Link current = link;
        if (current instanceof HostLink onHost) {
            return onHost.channel().toString();
        }
        String state = isConnected() ? "connected" : isConnectionPending() ? "connection-pending" : "unconnected";
        return SocketChannel.class.getName() + "["
                + (isOpen() ? state + " local=" + current.local() + " remote=" + current.remote() : "closed") + "]";
    }
}
