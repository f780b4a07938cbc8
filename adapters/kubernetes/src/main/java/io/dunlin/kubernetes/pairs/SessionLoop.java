package io.dunlin.kubernetes.pairs;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.AcceptLoop;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.links.streams.SocketStream;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.StandardSocketOptions;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.stream.Stream;

/**
 * The thread that accepts connections on the pairing port, reads the messages of all sessions, and runs a periodic task. It
 * also starts the threads of handshakes, so that they inherit nothing from the program's. Thread-safe.
 */
final class SessionLoop implements Closeable {
    private static final PrintableLog LOG = PrintableLog.of(SessionLoop.class);
    private static final Duration TICK = Duration.ofSeconds(1);

    /** Anybody can start a handshake. A further one replaces the oldest, so that idle clients cannot keep peers out. */
    private static final int MAX_HANDSHAKES = 64;

    /** Long enough for a JVM that is starting under a CPU limit. */
    static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(20);

    private final ServerSocketChannel listener;
    private final SessionHandshake handshake;
    private final SessionTable table;
    private final PortGrants grants;
    private final DataPath dataPath;
    private final LongSupplier nanoClock;
    private final Supervisor supervisor;
    private final AcceptLoop<SocketChannel> acceptor;
    private final Selector selector = Selector.open();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();

    private volatile ObjIntConsumer<InetAddress> missListener = (_, _) -> {};
    private volatile Runnable answerListener = () -> {};

    // Confined to the loop's thread.
    private final Map<SocketChannel, Long> handshakes = new LinkedHashMap<>();
    private Message.Offer offered = Message.Offer.NONE;
    private boolean isDraining;
    private boolean hasClient;
    private long tickedAt = System.nanoTime();

    SessionLoop(
            ServerSocketChannel listener,
            SessionHandshake handshake,
            SessionTable table,
            PortGrants grants,
            DataPath dataPath,
            LongSupplier nanoClock,
            Supervisor supervisor)
            throws IOException {
        this.listener = listener;
        this.handshake = handshake;
        this.table = table;
        this.grants = grants;
        this.dataPath = dataPath;
        this.nanoClock = nanoClock;
        this.supervisor = supervisor;
        this.acceptor = new AcceptLoop<>(listener::isOpen, listener::accept, this::admit);
        listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    }

    void start(Runnable periodic) {
        supervisor
                .loop("dunlin-sessions", Loop.OnFailure.RESTART, () -> step(periodic))
                .wakeWith(selector::wakeup)
                .onExit(() -> handshakes.keySet().forEach(channel -> SocketStream.close(channel)))
                .start();
    }

    /** Accepting comes last, so that the existing sessions are served while there is no descriptor for a new one. */
    private boolean step(Runnable periodic) throws IOException, InterruptedException {
        try {
            hasClient = false;
            var _ = selector.select(this::onReady, TICK.toMillis());
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
            if (System.nanoTime() - tickedAt >= TICK.toNanos()) {
                tickedAt = System.nanoTime();
                expireHandshakes();
                announce();
                periodic.run();
            }
            return !hasClient || acceptor.run();
        } catch (ClosedSelectorException _) {
            return false;
        }
    }

    private void post(Runnable task) {
        tasks.add(task);
        selector.wakeup();
    }

    /** Runs a blocking task on a new thread. The other argument is called if that cannot start, or the task throws. */
    void spawn(Runnable task, Consumer<Throwable> onFailure) {
        // The loop must allocate nothing before the guard, or a full heap would lose the task without a report.
        Runnable guardedTask = () -> guarded(onFailure, task);
        Runnable start = () -> supervisor.spawn("dunlin-handshake", guardedTask);
        post(() -> guarded(onFailure, start));
    }

    private static void guarded(Consumer<Throwable> onFailure, Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
            LOG.warn("a handshake has failed unexpectedly", e);
        }
    }

    /** Takes over a session whose handshake is complete. */
    void adopt(Session session) throws IOException {
        SocketChannel channel = session.messages().channel();
        channel.configureBlocking(false);
        post(() -> {
            handshakes.remove(channel);
            try {
                channel.register(selector, SelectionKey.OP_READ, session);
            } catch (ClosedChannelException _) {
                table.remove(session);
            }
        });
    }

    private void onReady(SelectionKey key) {
        if (key.attachment() instanceof Session session) {
            read(session);
        } else {
            hasClient = true;
        }
    }

    private void admit(SocketChannel accepted) {
        handshakes.put(accepted, nanoClock.getAsLong());
        expireHandshakes();
        spawn(() -> accept(accepted), _ -> SocketStream.close(accepted));
    }

    private void expireHandshakes() {
        long now = nanoClock.getAsLong();
        for (var oldest = handshakes.entrySet().iterator(); oldest.hasNext(); ) {
            Map.Entry<SocketChannel, Long> entry = oldest.next();
            if (handshakes.size() <= MAX_HANDSHAKES && now - entry.getValue() < HANDSHAKE_TIMEOUT.toNanos()) {
                return;
            }
            SocketStream.close(entry.getKey());
            oldest.remove();
        }
    }

    private void accept(SocketChannel channel) {
        try {
            var client = (InetSocketAddress) Objects.requireNonNull(channel.getRemoteAddress());
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            adopt(handshake.accept(channel, () -> table.hasRoomFor(IpAddress.of(client.getAddress())), table::add));
        } catch (IOException e) {
            LOG.debug("a client's handshake has failed", e); // A peer reports this as the reason for its clear text.
            SocketStream.close(channel);
            post(() -> handshakes.remove(channel));
        }
    }

    private void read(Session session) {
        try {
            switch (session.messages().receive().orElse(null)) {
                case Message.Ask(int port) -> answer(session, port);
                case Message.Offer offer -> session.onOffer(offer);
                case Message.Claim claim -> answer(session, claim);
                case Message.Verdict verdict -> session.onVerdict(verdict);
                case Message.Hello _, Message.Rejection _ ->
                    throw new ProtocolException("the peer repeated its handshake");
                case null -> {}
            }
        } catch (IOException e) {
            LOG.debug("a session with {} has ended: {}", session.peer().address(), e.toString());
            table.remove(session);
        }
        onAnswer();
    }

    private void answer(Session session, int port) {
        Message.Offer offer = offer(true);
        if (port != 0 && !offer.ports().contains(port)) {
            missListener.accept(session.peer().address().toInetAddress(), port);
        }
        session.send(offer);
    }

    private void answer(Session session, Message.Claim claim) {
        session.send(new Message.Verdict(claim.sourcePort(), grants.onClaim(session.peer(), claim)));
    }

    void notifyOfMisses(ObjIntConsumer<InetAddress> listener) {
        missListener = listener;
    }

    void notifyOfAnswers(Runnable listener) {
        answerListener = listener;
    }

    /** Reports that a peer's answer may have changed. */
    void onAnswer() {
        answerListener.run();
    }

    private Message.Offer offer(boolean isReply) {
        Message.Offer current = new Message.Offer(dataPath.listeningPorts(), isDraining, isReply);
        if (isReply && !current.ports().equals(offered.ports())) {
            announce(); // Otherwise, a port that closes again before the next tick would never be withdrawn.
        }
        return current;
    }

    /** Tells the callers if the program's listeners have changed. */
    private void announce() {
        Message.Offer current = offer(false);
        if (!current.equals(offered)) {
            offered = current;
            callers().forEach(session -> session.send(current));
        }
    }

    private List<Session> callers() {
        return selector.keys().stream()
                .map(SelectionKey::attachment)
                .flatMap(attached ->
                        attached instanceof Session session && !session.isDialed() ? Stream.of(session) : null)
                .toList();
    }

    /** Tells the callers to prefer other peers, and waits until they have confirmed it. Returns whether there were any. */
    boolean drain(Duration patience) {
        var sent = new Pending(patience);
        var confirmations = new ConcurrentLinkedQueue<Pending>();
        post(() -> {
            isDraining = true;
            announce();
            callers().forEach(session -> confirmations.add(session.ask(patience)));
            sent.complete();
        });
        var _ = sent.await();
        confirmations.forEach(Pending::await);
        return !confirmations.isEmpty();
    }

    @Override
    public void close() throws IOException {
        try (listener) {
            selector.close();
        }
    }
}
