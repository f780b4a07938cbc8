package io.dunlin.node.edge.mesh;

import io.dunlin.node.edge.host.ClientSocket;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpFailure;
import io.dunlin.tcp.TcpState;
import io.dunlin.tcp.sockets.SocketRelay;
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
    /**
     * The connect timeout for a backend connection that preserves the client's source address. The backend may never
     * respond if its node runs an earlier release, or if the client's address is assigned to the backend's host.
     */
    private static final Duration CONNECT_FALLBACK_TIMEOUT = Duration.ofSeconds(1);

    private final RelayContext context;
    private final ClientSocket client;
    private final Consumer<TcpClient> onClosed;
    private final SocketRelay relay;
    private final Runnable relayTask = this::relay;
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /** Whether a thread is currently using the relay. */
    private final AtomicBoolean isRelaying = new AtomicBoolean();

    private volatile TcpConnection backend;
    private @Nullable ReconnectTask reconnectTask;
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
            backend.keepAlive(SocketRelay.SILENCE);
            backend.allowEviction(context.onEvicted());
            backend.onChange(this::onBackendChanged);
            return true;
        });
        schedule(); // The connection state may have changed before the callback was set.
    }

    /**
     * Schedules a fallback to source NAT. If the connection attempt from the client's address times out, it is retried
     * from the ingress endpoint's address. It is also retried if it is refused, because its backend may have been
     * stopped while the attempt was waiting. No client data is lost: the relay keeps it until a backend has answered.
     */
    void reconnectOnTimeout(IngressEndpoint ingress, Target target) {
        var retry = new ReconnectTask();
        retry.action = () -> {
            boolean isUnanswered = context.overlay()
                    .withTcp(_ -> backend.state() == TcpState.SYN_SENT || backend.failure() == TcpFailure.REFUSED);
            Optional<TcpConnection> other = isUnanswered ? ingress.connect(target) : Optional.empty();
            if (other.isPresent()) {
                abort(context, backend);
                backend = other.get();
                relay.begin();
                watchBackend();
            }
        };
        reconnectTask = retry;
        context.loop().schedule(CONNECT_FALLBACK_TIMEOUT, retry);
    }

    /**
     * A timer task with a clearable reference to the client connection. Most connections close before the task runs.
     * Clearing the reference keeps the timer from retaining memory that has already been returned to the memory budget.
     */
    private static final class ReconnectTask implements Runnable {
        private @Nullable Runnable action;

        @Override
        public void run() {
            Runnable due = action;
            action = null;
            if (due != null) {
                due.run();
            }
        }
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
            return relay.answer(backend, context.responseBuffer().array());
        } finally {
            isRelaying.set(false);
        }
    }

    private void schedule() {
        if (!isScheduled.getAndSet(true)) {
            context.loop().execute(relayTask);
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
            if (relay.isOver()) {
                close();
                return;
            }
            client.watch(relay.operations(), this);
            if (hasMore) {
                schedule();
            }
        } catch (IOException e) {
            if (!reconnectIfRefused()) {
                end(); // An I/O error on either connection resets both.
            }
        }
    }

    /** Runs the fallback early if the backend has refused the connection. Returns whether a new attempt has begun. */
    private boolean reconnectIfRefused() {
        TcpConnection attempt = backend;
        if (reconnectTask != null && context.overlay().withTcp(_ -> attempt.failure() == TcpFailure.REFUSED)) {
            reconnectTask.run();
        }
        return !attempt.equals(backend);
    }

    private boolean transfer() throws IOException {
        try {
            return relay.carry(backend, context.loop().buffer());
        } finally {
            isRelaying.set(false);
        }
    }

    private void close() throws IOException {
        unregister();
        context.overlay().withTcp(_ -> {
            backend.onChange(() -> {});
            backend.close();
            return true;
        });
        client.stream().close();
    }

    /** Resets both connections, so that neither peer mistakes a truncated stream for a complete one. */
    @Override
    public void end() {
        if (!isClosed) {
            unregister();
            abort(context, backend);
            client.reset();
        }
    }

    /** Resets a backend connection without invoking its state-change callback. */
    static void abort(RelayContext context, TcpConnection backend) {
        context.overlay().withTcp(_ -> {
            backend.onChange(() -> {});
            backend.abort();
            return true;
        });
    }

    private void unregister() {
        isClosed = true;
        if (reconnectTask != null) {
            reconnectTask.action = null;
        }
        onClosed.accept(this);
    }
}
