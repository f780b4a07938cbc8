package io.dunlin.node.edge.mesh;

import io.dunlin.common.pacing.Backoff;
import io.dunlin.node.edge.host.ClientSocket;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.StallWatch;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpFailure;
import io.dunlin.tcp.TcpState;
import io.dunlin.tcp.sockets.internal.SocketRelay;
import io.dunlin.vxlan.io.linux.internal.ForeignSockets;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Proxies one client connection to a backend connection. A reset on either side is propagated to the other. Confined to
 * the thread of its {@link EventLoop}.
 */
final class TcpClient implements EventLoop.Handler {
    /** The silence after which the node asks whether the backend can answer the client's address at all. */
    private static final Duration FIRST_CHECK = Duration.ofSeconds(1);

    /** The bounds of the pause between further checks, which doubles. */
    private static final Duration MIN_PAUSE = Duration.ofMillis(50);

    private static final Duration MAX_PAUSE = Duration.ofSeconds(2);

    private final RelayContext context;
    private final ClientSocket client;
    private final Consumer<TcpClient> onClosed;
    private final SocketRelay relay;
    private final Runnable relayTask = this::relay;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /** Whether a thread is currently using the relay. */
    private final AtomicBoolean isRelaying = new AtomicBoolean();

    private volatile TcpConnection backend;
    private @Nullable Handshake handshake;
    private boolean isFinishing;
    private boolean isClosed;

    /**
     * Starts relaying.
     *
     * @param prefix the bytes to send to the backend before any further client data
     * @param backend the backend connection, whose handshake is in progress
     * @param onClosed called when the connection has closed
     */
    TcpClient(
            RelayContext context,
            ClientSocket client,
            byte[] prefix,
            TcpConnection backend,
            Consumer<TcpClient> onClosed)
            throws IOException {
        this.context = context;
        this.client = client;
        this.backend = backend;
        this.onClosed = onClosed;
        this.relay = new SocketRelay(context.overlay(), client.stream(), prefix);
        client.watch(0, this);
        watchBackend();
    }

    private void watchBackend() {
        context.overlay().withTcp(_ -> {
            backend.immediate(true);
            backend.keepCompleteInput(true);
            backend.keepAlive(SocketRelay.SILENCE);
            backend.allowEviction(context.onEvicted());
            backend.onChange(this::onBackendChanged);
            return true;
        });
        schedule(); // The connection state may have changed before the callback was set.
    }

    /**
     * Follows a connection attempt from the client's address, and replaces it in two cases. No client data is lost,
     * because the relay keeps it until a backend has answered.
     * <ul>
     *   <li>A refused attempt is repeated once from another port of the client's address. The client may use its own
     *       port through another node, or the backend may have been stopped while the attempt was waiting.
     *   <li>If the target is known to be unable to answer that address, the ingress endpoint's address is used. Silence
     *       alone changes nothing.
     * </ul>
     */
    void followHandshake(IngressEndpoint ingress, IpAddress source, Target target) {
        handshake = new Handshake(this, ingress, source, target);
        context.loop().schedule(FIRST_CHECK, handshake);
    }

    /**
     * A timer task with a clearable reference to the client connection. Most connections close before the task runs.
     * Clearing the reference keeps the timer from retaining memory that has already been returned to the memory budget.
     */
    private static final class Handshake implements Runnable {
        private final IngressEndpoint ingress;
        private final IpAddress source;
        private final Target target;
        private @Nullable TcpClient owner;
        private final Backoff backoff = new Backoff(MIN_PAUSE, MAX_PAUSE);
        private boolean mayChangePort = true;

        Handshake(TcpClient owner, IngressEndpoint ingress, IpAddress source, Target target) {
            this.owner = owner;
            this.ingress = ingress;
            this.source = source;
            this.target = target;
        }

        @Override
        public void run() {
            if (owner != null) {
                owner.check(this);
            }
        }
    }

    private void check(Handshake attempt) {
        boolean isWaiting = context.overlay().withTcp(_ -> backend.state() == TcpState.SYN_SENT);
        if (!isWaiting && !reconnectIfRefused()) {
            return;
        }
        if (attempt.ingress.needsSourceNat().test(attempt.source, attempt.target)
                && replaceBackend(attempt.ingress.connect(attempt.target))) {
            handshake = null;
        } else {
            context.loop().schedule(attempt.backoff.next(), attempt);
        }
    }

    private boolean replaceBackend(Optional<TcpConnection> other) {
        if (other.isPresent()) {
            abort(context, backend);
            backend = other.get();
            relay.begin();
            watchBackend();
        }
        return other.isPresent();
    }

    /** Handles a state change of the backend connection. Called on any thread, with the socket stack's lock held. */
    private void onBackendChanged() {
        if (relay.isConcerned(backend) && !tryRespondInline()) {
            schedule();
        }
    }

    /**
     * Tries to write a short response to the client from the calling thread, which avoids waking the event loop. If the
     * event loop is already awake, it is cheaper to let the loop write the response. Returns true if no data remains to
     * be relayed.
     */
    private boolean tryRespondInline() {
        if (!context.loop().prefersInlineWrites() || !isRelaying.compareAndSet(false, true)) {
            return false;
        }
        try {
            return relay.answer(backend, context.responseBuffer());
        } finally {
            isRelaying.set(false);
        }
    }

    private void schedule() {
        if (!isScheduled.getAndSet(true)) {
            context.lane().execute(relayTask);
        }
    }

    @Override
    public void ready() {
        relay.ready();
        relay();
    }

    private void relay() {
        isScheduled.set(false); // Clear the flag first, so that any later state change schedules this method again.
        if (isClosed) {
            return;
        }
        if (!isRelaying.compareAndSet(false, true)) {
            schedule(); // A worker thread is currently writing a response, so try again later.
            return;
        }
        try {
            boolean hasMore = transfer();
            if (relay.isOver() && closeIfDelivered()) {
                return;
            }
            client.watch(relay.isOver() ? 0 : relay.operations(), this);
            if (hasMore) {
                schedule();
            }
        } catch (IOException e) {
            if (!reconnectIfRefused()) {
                end(); // An I/O error on either connection resets both.
            }
        }
    }

    /** Tries another source port if the backend has refused the first. Returns whether a new attempt has begun. */
    private boolean reconnectIfRefused() {
        Handshake attempt = handshake;
        if (attempt == null
                || !attempt.mayChangePort
                || context.overlay().withTcp(_ -> backend.failure() != TcpFailure.REFUSED)) {
            return false;
        }
        attempt.mayChangePort = false;
        return replaceBackend(attempt.ingress.connectFromFreePort(attempt.source, attempt.target));
    }

    private boolean transfer() throws IOException {
        try {
            return relay.carry(backend, context.loop().buffer());
        } finally {
            isRelaying.set(false);
        }
    }

    /** Closes both connections once the backend has acknowledged all data, and returns whether it has. */
    private boolean closeIfDelivered() throws IOException {
        boolean isDelivered = context.overlay().withTcp(_ -> {
            if (backend.unacknowledgedBytes() > 0) {
                return false;
            }
            backend.onChange(() -> {});
            backend.close();
            return true;
        });
        if (isDelivered) {
            unregister();
            client.stream().close();
        }
        return isDelivered;
    }

    TcpConnection backend() {
        return backend;
    }

    @Override
    public boolean hasInboundStream() {
        return !isClosed && relay.isDeliveringToConnection(backend, this::hasClientClosed);
    }

    @Override
    public long outboundBytes() {
        return isClosed ? 0 : relay.bytesForSocket(backend);
    }

    private boolean hasClientClosed() {
        try {
            return ForeignSockets.hasPeerClosed(client.localAddress(), client.remoteAddress());
        } catch (IOException _) {
            return false; // The socket has failed.
        }
    }

    @Override
    public boolean isFinishing() {
        return isFinishing && !isClosed;
    }

    @Override
    public void finish() {
        if (isFinishing || isClosed) {
            return;
        }
        if (SocketRelay.abandon(context.overlay(), backend)) {
            isFinishing = true;
            StallWatch.start(context.loop(), this, relay::bytesToSocket, "a client of a published port");
        } else {
            end();
        }
    }

    /**
     * Resets both connections, so that neither peer mistakes a truncated stream for a complete one. The kernel still delivers
     * a stream whose FIN it has got.
     */
    @Override
    public void end() {
        if (isClosed) {
            return;
        }
        unregister();
        abort(context, backend);
        if (!relay.hasPassedFin()) {
            client.reset();
            return;
        }
        try {
            client.stream().close();
        } catch (IOException e) {
            context.loop().errors().record("published ports", e);
        }
    }

    /** Resets a backend connection without invoking its state-change callback. */
    static void abort(RelayContext context, TcpConnection backend) {
        context.overlay().withTcp(_ -> {
            backend.onChange(() -> {});
            backend.keepCompleteInput(false);
            backend.abort();
            return true;
        });
    }

    private void unregister() {
        isClosed = true;
        if (handshake != null) {
            handshake.owner = null;
        }
        onClosed.accept(this);
    }
}
