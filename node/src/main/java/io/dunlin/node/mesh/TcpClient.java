package io.dunlin.node.mesh;

import io.dunlin.node.host.HostSockets;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpState;
import io.dunlin.tcp.sockets.SocketRelay;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Proxies one client connection to a backend connection. A reset on either side is propagated to the other. Confined to
 * the {@link HostSockets} thread.
 */
final class TcpClient implements HostSockets.Owner {
    /**
     * How long to wait for a backend to respond to the client's own address. It may never respond if its node runs an
     * earlier release, or if its host has that address itself.
     */
    private static final Duration SILENCE = Duration.ofSeconds(1);

    private final Passage passage;
    private final SocketChannel client;
    private final Consumer<TcpClient> ended;
    private final SelectionKey key;
    private final SocketRelay relay;
    private final AtomicBoolean isCalled = new AtomicBoolean();

    /** Whether a thread is currently using the relay. */
    private final AtomicBoolean isCarrying = new AtomicBoolean();

    private volatile TcpConnection backend;
    private @Nullable Redial redial;
    private boolean isKeptAlive;
    private boolean isEnded;

    /**
     * Starts relaying.
     *
     * @param first the bytes to send to the backend before any further client data
     * @param backend the backend connection, whose handshake is in progress
     * @param ended called when the connection has closed
     */
    TcpClient(Passage passage, SocketChannel client, byte[] first, TcpConnection backend, Consumer<TcpClient> ended)
            throws IOException {
        this.passage = passage;
        this.client = client;
        this.backend = backend;
        this.ended = ended;
        this.relay = new SocketRelay(passage.overlay(), client, first);
        this.key = passage.sockets().register(client, 0, this);
        // the original sender has already decided when to flush
        client.setOption(StandardSocketOptions.TCP_NODELAY, true);
        listen();
    }

    private void listen() {
        passage.overlay().withTcp(_ -> {
            backend.immediate(true);
            backend.keepAlive(SocketRelay.SILENCE);
            backend.onChange(this::changed);
            return true;
        });
        call(); // the state may have changed before the callback was set
    }

    /**
     * Reconnects from the ingress endpoint's own address if the backend does not respond to the client's address in
     * time.
     */
    void dialAgainIfSilent(Entrance entrance, Target target) {
        var retry = new Redial();
        retry.action = () -> {
            boolean isSilent = passage.overlay().withTcp(_ -> backend.state() == TcpState.SYN_SENT);
            Optional<TcpConnection> other = isSilent ? entrance.dial(target) : Optional.empty();
            if (other.isPresent()) {
                abort(passage, backend);
                backend = other.get();
                relay.begin();
                listen();
            }
        };
        redial = retry;
        passage.sockets().after(SILENCE, retry);
    }

    /**
     * A timer task whose reference to the client can be cleared. Most clients close before it runs, and their memory is
     * then not counted in the budget.
     */
    private static final class Redial implements Runnable {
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

    /** Handles a state change of the backend connection. Called on any thread, with the overlay's lock held. */
    private void changed() {
        if (relay.isConcerned(backend) && !answer()) {
            call();
        }
    }

    /**
     * Tries to write a short response to the client directly, which avoids waking the event loop. If the loop is
     * already awake, leaving the work to it is cheaper. Returns whether nothing remains to be relayed.
     */
    private boolean answer() {
        if (!passage.sockets().isAsleep() || !isCarrying.compareAndSet(false, true)) {
            return false;
        }
        try {
            return relay.answer(backend, passage.answers().array());
        } finally {
            isCarrying.set(false);
        }
    }

    private void call() {
        if (!isCalled.getAndSet(true)) {
            passage.sockets().execute(this::carry);
        }
    }

    @Override
    public void ready() {
        relay.ready();
        carry();
    }

    private void carry() {
        isCalled.set(false); // reset first, so that any later change schedules another run
        if (isEnded) {
            return;
        }
        if (!isCarrying.compareAndSet(false, true)) {
            call(); // a worker is writing a response right now
            return;
        }
        try {
            boolean hasMore = relayed();
            if (relay.isOver()) {
                close();
                return;
            }
            if (key.interestOps() != relay.operations()) {
                key.interestOps(relay.operations());
            }
            if (hasMore) {
                call();
            }
        } catch (IOException e) {
            end(); // propagate the failure of one side to the other
        }
    }

    private boolean relayed() throws IOException {
        try {
            return relay.carry(backend, passage.sockets().buffer());
        } finally {
            isCarrying.set(false);
        }
    }

    private void close() throws IOException {
        forget();
        passage.overlay().withTcp(_ -> {
            backend.onChange(() -> {});
            backend.close();
            return true;
        });
        client.close();
    }

    /** Resets both connections, so that neither peer mistakes a truncated stream for a complete one. */
    @Override
    public void end() {
        if (!isEnded) {
            forget();
            abort(passage, backend);
            refuse(client);
        }
    }

    /** Resets a backend connection without notifying its owner. */
    static void abort(Passage passage, TcpConnection backend) {
        passage.overlay().withTcp(_ -> {
            backend.onChange(() -> {});
            backend.abort();
            return true;
        });
    }

    /** Enables TCP keepalive. This is deferred to the first sweep, because most clients have closed by then. */
    @Override
    public void sweep(long nowNanos) {
        if (!isKeptAlive) {
            isKeptAlive = true;
            try {
                client.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            } catch (IOException e) {
                // the socket is already closed
            }
        }
    }

    private void forget() {
        isEnded = true;
        if (redial != null) {
            redial.action = null;
        }
        key.cancel();
        ended.accept(this);
    }

    /** Closes a client connection with a reset. */
    static void refuse(SocketChannel client) {
        try (client) {
            client.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            // the socket is already closed
        }
    }
}
