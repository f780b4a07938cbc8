package io.dunlin.kubernetes.pairs;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.kubernetes.pairs.Answer.Obstacle;
import io.dunlin.links.protocol.RefusedException;
import io.dunlin.links.protocol.Status;
import io.dunlin.links.streams.SocketStream;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** The addresses that this workload calls. It makes the attempts that each {@link Destination} decides on. Thread-safe. */
final class Destinations {
    private static final PrintableLog LOG = PrintableLog.of(Destinations.class);

    /** A kernel accepts at once, however busy its program is. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(250);

    /** A lost packet must not look like a blocked port, behind which the first connection waits for all attempts. */
    private static final int CONNECT_ATTEMPTS = 3;

    /** Covers two lost packets, where there is a session to lose. */
    private static final Duration RENEWAL_CONNECT_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
    private static final int MAX_BACKGROUND_ATTEMPTS = 32;

    private static final Duration PROBE_INTERVAL = Duration.ofMillis(100);

    /** Datagrams count as blocked after this many lost probes in a row, between which the peer has answered at once. */
    private static final int PROBES_OF_PROMPT_PEER = 8;

    private static final int MAX_PROBES = 30;

    private final InetSocketAddress own;
    private final SessionHandshake handshake;
    private final SessionTable table;
    private final SessionLoop loop;
    private final PortProver prover;
    private final DataPath dataPath;
    private final LongSupplier nanoClock;
    private final Map<IpAddress, Destination> destinations = new ConcurrentHashMap<>();

    /** The destinations that are being dialed. */
    private final Set<Destination> attempts = ConcurrentHashMap.newKeySet();

    /** When each handshake began. */
    private final Map<SocketChannel, Long> dialing = new ConcurrentHashMap<>();

    /** Ends an attempt. */
    private static final class Obstructed extends Exception {
        private static final long serialVersionUID = 1;

        private final Obstacle obstacle;

        Obstructed(Obstacle obstacle, String detail) {
            super(detail);
            this.obstacle = obstacle;
        }
    }

    Destinations(
            InetSocketAddress own,
            SessionHandshake handshake,
            SessionTable table,
            SessionLoop loop,
            PortProver prover,
            DataPath dataPath,
            LongSupplier nanoClock) {
        this.own = own;
        this.handshake = handshake;
        this.table = table;
        this.loop = loop;
        this.prover = prover;
        this.dataPath = dataPath;
        this.nanoClock = nanoClock;
    }

    /** Returns the destination for an address, or empty if there are too many. */
    Optional<Destination> of(IpAddress address, String workload) {
        if (destinations.size() >= SessionTable.MAX_PEERS) {
            Destination known = destinations.get(address);
            if (known == null) {
                dataPath.peerRefused(address);
            }
            return Optional.ofNullable(known);
        }
        return Optional.of(destinations.computeIfAbsent(
                address,
                _ -> new Destination(
                        workload, nanoClock.getAsLong(), isUrgent -> start(address, isUrgent), prover::start)));
    }

    Optional<Destination> find(IpAddress address) {
        return Optional.ofNullable(destinations.get(address));
    }

    void tick() {
        long now = nanoClock.getAsLong();
        dialing.forEach((channel, since) -> {
            if (now - since > SessionLoop.HANDSHAKE_TIMEOUT.toNanos()) {
                SocketStream.close(channel);
            }
        });
        destinations.forEach((address, destination) -> {
            if (!destination.tick(now, () -> dataPath.isCalling(address))) {
                destinations.remove(address);
                attempts.remove(destination);
                destination.session().ifPresent(table::remove);
            }
        });
    }

    private boolean start(IpAddress address, boolean isUrgent) {
        Destination destination = destinations.get(address);
        if (destination == null || (!isUrgent && attempts.size() >= MAX_BACKGROUND_ATTEMPTS)) {
            return false;
        }
        attempts.add(destination);
        loop.spawn(() -> attempt(address, destination), failure -> abandon(address, destination, failure));
        return true;
    }

    private void attempt(IpAddress address, Destination destination) {
        try {
            Session session = open(address, destination.session().isPresent());
            attempts.remove(destination);
            destination.onSuccess(session, nanoClock.getAsLong()).ifPresent(table::remove);
            loop.onAnswer();
        } catch (Obstructed e) {
            fail(address, destination, e.obstacle, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            fail(address, destination, Obstacle.FAILED, "its handshake has failed: " + e.getMessage());
        }
    }

    /** Ends an attempt after an unexpected failure. With a full heap, describing it fails too, so that comes last. */
    private void abandon(IpAddress address, Destination destination, Throwable failure) {
        attempts.remove(destination);
        destination.endAttempt(nanoClock.getAsLong());
        fail(address, destination, Obstacle.FAILED, failure.toString());
    }

    private void fail(IpAddress address, Destination destination, Obstacle obstacle, String detail) {
        LOG.debug("cannot pair with {}: {}", address, detail);
        attempts.remove(destination);
        destination.onFailure(obstacle, detail, nanoClock.getAsLong());
        loop.onAnswer();
    }

    private Session open(IpAddress address, boolean isRenewal) throws Obstructed, IOException {
        SocketChannel channel = connect(address, isRenewal);
        Session session = null;
        boolean isOpened = false;
        try {
            dialing.put(channel, nanoClock.getAsLong());

            session = handshake.dial(channel, table::add);
            loop.adopt(session);
            Pending offer = session.ask(SessionLoop.HANDSHAKE_TIMEOUT);
            if (!passesDatagrams(session)) {
                throw new Obstructed(
                        Obstacle.UDP_BLOCKED, "datagrams of the full size do not pass on UDP port " + own.getPort());
            }
            if (!offer.await() || !session.isOpen()) {
                throw new ClosedChannelException();
            }
            isOpened = true;
            return session;
        } catch (RefusedException e) {
            throw e.status() == Status.WRONG_KEY
                    ? new Obstructed(Obstacle.WRONG_KEY, "it has another key")
                    : new Obstructed(Obstacle.FAILED, "it has too many peers, or an incompatible version");
        } catch (ClosedChannelException _) {
            throw new Obstructed(Obstacle.SILENT, "it did not complete the handshake");
        } finally {
            dialing.remove(channel);
            if (!isOpened) {
                channel.close();
                if (session != null) {
                    table.remove(session); // Packets return to the previous session before the peer wipes this one.
                }
            }
        }
    }

    /** Slowness is not a firewall, so a lost probe counts little unless the peer answers on the session at the same time. */
    private boolean passesDatagrams(Session session) throws IOException {
        int bytes = Math.min(dataPath.mtu(), session.peer().mtu());
        Duration patience = PROBE_INTERVAL;
        for (int sent = 0, prompt = 0; sent < MAX_PROBES && prompt < PROBES_OF_PROMPT_PEER; sent++) {
            if (dataPath.probe(session.peer().address(), bytes, patience)) {
                return true;
            }
            long askedAt = nanoClock.getAsLong();
            if (!session.ask(SessionLoop.HANDSHAKE_TIMEOUT).await() || !session.isOpen()) {
                throw new ClosedChannelException();
            }
            Duration twice = Duration.ofNanos(2 * (nanoClock.getAsLong() - askedAt));
            prompt = twice.compareTo(PROBE_INTERVAL) < 0 ? prompt + 1 : 0;
            patience = PROBE_INTERVAL.plus(twice);
        }
        return false;
    }

    private SocketChannel connect(IpAddress address, boolean isRenewal) throws Obstructed, IOException {
        for (int left = isRenewal ? 1 : CONNECT_ATTEMPTS; left > 0; left--) {
            try {
                return connect(address, isRenewal ? RENEWAL_CONNECT_TIMEOUT : CONNECT_TIMEOUT);
            } catch (ConnectException _) {
                throw new Obstructed(Obstacle.NO_AGENT, "it refuses connections to port " + own.getPort());
            } catch (SocketTimeoutException | NoRouteToHostException e) {
                LOG.debug("cannot connect to {}: {}", address, e.toString());
            }
        }
        // A firewall lets the datagrams of an existing pair pass, but a partition does not.
        throw isRenewal && !dataPath.probe(address, 0, PROBE_TIMEOUT)
                ? new Obstructed(Obstacle.SILENT, "it is unreachable")
                : new Obstructed(
                        Obstacle.TCP_BLOCKED, "connections to its TCP port " + own.getPort() + " get no response");
    }

    private SocketChannel connect(IpAddress address, Duration timeout) throws IOException {
        SocketChannel channel =
                SocketChannel.open(address.isIpv4() ? StandardProtocolFamily.INET : StandardProtocolFamily.INET6);
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true).bind(new InetSocketAddress(own.getAddress(), 0));
            channel.socket()
                    .connect(new InetSocketAddress(address.toInetAddress(), own.getPort()), (int) timeout.toMillis());
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }
}
