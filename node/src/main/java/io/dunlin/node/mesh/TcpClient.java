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

/** A client's connection, and the one to a backend that it is led on to. What one side breaks off is broken off at the other. On the thread of {@link HostSockets}. */
final class TcpClient implements HostSockets.Owner {
    /** Not every backend answers a client's own address: its node may be of an earlier release, or its host may have that address itself. */
    private static final Duration SILENCE = Duration.ofSeconds(1);

    private final Passage passage;
    private final SocketChannel client;
    private final Consumer<TcpClient> ended;
    private final SelectionKey key;
    private final SocketRelay relay;
    private final AtomicBoolean isCalled = new AtomicBoolean();

    /** Whether some thread uses the relay. */
    private final AtomicBoolean isCarrying = new AtomicBoolean();

    private volatile TcpConnection backend;
    private @Nullable Redial redial;
    private boolean isKeptAlive;
    private boolean isEnded;

    /**
     * Begins to carry.
     *
     * @param first goes to the backend before what the client sends from here on
     * @param backend being connected
     * @param ended is told of its end
     */
    TcpClient(Passage passage, SocketChannel client, byte[] first, TcpConnection backend, Consumer<TcpClient> ended)
            throws IOException {
        this.passage = passage;
        this.client = client;
        this.backend = backend;
        this.ended = ended;
        this.relay = new SocketRelay(passage.overlay(), client, first);
        this.key = passage.sockets().register(client, 0, this);
        client.setOption(StandardSocketOptions.TCP_NODELAY, true); // who wrote the bytes has decided how to cut them
        listen();
    }

    private void listen() {
        passage.overlay().withTcp(_ -> {
            backend.immediate(true);
            backend.keepAlive(SocketRelay.SILENCE);
            backend.onChange(this::changed);
            return true;
        });
        call(); // it may have changed before
    }

    /** Dials from the node's own address if the backend says nothing to the client's. */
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

    /** A timer's task that can let go of its client. Most clients end before it runs, and the budget no longer counts them. */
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

    /** Something about the backend's connection has changed. Any thread, with the overlay's lock. */
    private void changed() {
        if (relay.isConcerned(backend) && !answer()) {
            call();
        }
    }

    /** Returns whether all there is to carry was a short answer, which has gone to the client without waking another thread. One that is awake has it cheaper. */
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
        isCalled.set(false); // before the look: what changes later calls again
        if (isEnded) {
            return;
        }
        if (!isCarrying.compareAndSet(false, true)) {
            call(); // a worker has brought an answer just now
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
            end(); // it broke off on one side, and so it does on the other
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

    /** Breaks off both sides, so that neither takes what it has for everything. */
    @Override
    public void end() {
        if (!isEnded) {
            forget();
            abort(passage, backend);
            refuse(client);
        }
    }

    /** Resets a backend's connection without calling its owner. */
    static void abort(Passage passage, TcpConnection backend) {
        passage.overlay().withTcp(_ -> {
            backend.onChange(() -> {});
            backend.abort();
            return true;
        });
    }

    /** Most clients have gone before the first time. */
    @Override
    public void sweep(long nowNanos) {
        if (!isKeptAlive) {
            isKeptAlive = true;
            try {
                client.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            } catch (IOException e) {
                // it is gone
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

    /** Ends a client's connection by a reset. */
    static void refuse(SocketChannel client) {
        try (client) {
            client.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            // it is gone
        }
    }
}
