package io.dunlin.kubernetes.pairs;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The open sessions of each peer, and the routes and keys that the data path has for them. Thread-safe.
 *
 * <p>Packets are sent under a peer's newest {@linkplain Session#isConfirmed confirmed} session, and accepted under all. A
 * closed session still accepts the packets that were on their way, so replacing one loses nothing. When a peer's last session
 * ends, as the kernel makes it if the process dies, its connections are reset.
 *
 * <p>A session that is open here may have ended at the peer, because a partition can swallow its FIN. Any later handshake,
 * from either end, repairs that: it replaces the sending key, and makes this end check the sessions that have grown old.
 *
 * <p>After a restore from a snapshot, the data path stops sending under the sessions that it has. No other session from before
 * the restore takes their place, and the next {@link #tick} ends them all.
 *
 * <p>Any change can run out of memory halfway. It therefore begins by noting what the data path has to follow, and the next
 * {@link #tick} completes it.
 */
final class SessionTable {
    private static final PrintableLog LOG = PrintableLog.of(SessionTable.class);

    static final int MAX_PEERS = 2048;

    /** A pair needs four while both ends replace theirs. */
    private static final int MAX_SESSIONS_PER_PEER = 8;

    private static final Duration LINGER = Duration.ofSeconds(5);

    /**
     * How long a session admits new connections, and how long it can outlast the key of its handshake. A caller that has lost
     * its key or its access cannot renew it.
     */
    static final Duration ADMISSION = Duration.ofMinutes(5);

    /** The age at which a session has missed its renewals. A peer that the platform no longer lists is then given up. */
    static final Duration SILENCE = Duration.ofMinutes(1);

    private final DataPath dataPath;
    private final int port;
    private final LongSupplier nanoClock;

    /** Each list is immutable, and ordered by age. Written under this object's monitor, and read without. */
    private final Map<IpAddress, List<Session>> peers = new ConcurrentHashMap<>();

    /** When each lingering session was closed. Guarded by this. */
    private final Map<Session, Long> closed = new HashMap<>();

    // What the data path has yet to follow. Guarded by this.
    private final Set<IpAddress> unsettledRoutes = new HashSet<>();
    private final Set<Session> unwiped = new HashSet<>();
    private boolean areKeysOutdated;

    SessionTable(DataPath dataPath, int port, LongSupplier nanoClock) {
        this.dataPath = dataPath;
        this.port = port;
        this.nanoClock = nanoClock;
    }

    /** Returns whether there is room for a peer that has proven its key, and reports it otherwise. */
    boolean hasRoomFor(IpAddress peer) {
        boolean hasRoom = peers.containsKey(peer) || peers.size() < MAX_PEERS;
        if (!hasRoom) {
            dataPath.peerRefused(peer);
        }
        return hasRoom;
    }

    /** Returns the hello of the peer that may open connections from an address. Does not block. */
    Optional<Message.Hello> callerAt(IpAddress address) {
        long now = nanoClock.getAsLong();
        return of(address).stream()
                .filter(session -> !session.isDialed() && !session.isOlderThan(ADMISSION, now))
                .map(Session::peer)
                .findFirst();
    }

    /** Returns the newest session of each peer. */
    List<Session> newest() {
        return peers.values().stream().map(List::getLast).toList();
    }

    synchronized int countOf(IpAddress address) {
        return of(address).size();
    }

    private List<Session> of(IpAddress address) {
        return peers.getOrDefault(address, List.of());
    }

    synchronized void add(Session session) throws IOException {
        IpAddress address = session.peer().address();
        // The predecessor at this address has ended without a word, as when its host failed.
        of(address).stream()
                .filter(other -> other.peer().boot() != session.peer().boot())
                .forEach(this::remove);
        settleRoute(address);
        unsettledRoutes.add(address);
        try {
            if (of(address).size() >= MAX_SESSIONS_PER_PEER) {
                remove(of(address).getFirst());
            } else if (of(address).isEmpty()) {
                dataPath.addPeer(address);
            }
        } catch (IOException e) {
            session.wipeKeys();
            throw e;
        }
        areKeysOutdated = true;
        peers.put(
                address, Stream.concat(of(address).stream(), Stream.of(session)).toList());
        settleRoute(address);
        settleKeys();
        if (!session.isConfirmed()) {
            session.messages().onNextMessage(() -> confirm(session));
        }
        checkOldSessions(address);
    }

    private synchronized void confirm(Session session) {
        areKeysOutdated = true;
        session.confirm();
        settleKeysOrReport();
    }

    /**
     * Sends a message on each old session, so that the peer's kernel resets those that it no longer has. This waits for a
     * handshake, because during a partition an unacknowledged message would end a session that is still needed.
     */
    private void checkOldSessions(IpAddress address) {
        long now = nanoClock.getAsLong();
        for (Session session : of(address)) {
            if (session.isConfirmed() && session.isOlderThan(SILENCE, now)) {
                var _ = session.ask(SessionLoop.HANDSHAKE_TIMEOUT);
            }
        }
    }

    private static Session sendingOf(List<Session> sessions) {
        return sessions.reversed().stream()
                .filter(Session::isConfirmed)
                .findFirst()
                .orElseGet(sessions::getLast);
    }

    /** Closes a session. Idempotent. */
    synchronized void remove(Session session) {
        session.close();
        IpAddress address = session.peer().address();
        if (!of(address).contains(session)) {
            return;
        }
        areKeysOutdated |= sendingOf(of(address)).equals(session);
        List<Session> others =
                of(address).stream().filter(other -> !other.equals(session)).toList();
        closed.put(session, nanoClock.getAsLong());
        unsettledRoutes.add(address);
        peers.compute(address, (_, _) -> others.isEmpty() ? null : others);
        settleRoute(address);
        if (closed.size() > MAX_PEERS) {
            List.copyOf(closed.keySet()).forEach(this::expire);
        }
        settleKeysOrReport();
    }

    private void settleRoute(IpAddress address) {
        if (unsettledRoutes.contains(address) && !peers.containsKey(address)) {
            dataPath.removePeer(address);
        }
        unsettledRoutes.remove(address);
    }

    /** Removes the sessions that have failed, or whose peer or key is gone, and wipes the keys that have lingered. */
    synchronized void tick(Predicate<IpAddress> isUnlisted) {
        long now = nanoClock.getAsLong();
        for (List<Session> sessions : List.copyOf(peers.values())) {
            Session newest = sessions.getLast();
            boolean isGone = newest.isOlderThan(SILENCE, now)
                    && isUnlisted.test(newest.peer().address());
            for (Session session : sessions) {
                if (isGone || !session.isOpen() || session.messages().isRestored()) {
                    remove(session);
                } else if (session.isOlderThan(ADMISSION, now)
                        && session.messages().isKeyRemoved()) {
                    LOG.warn(
                            "closing a session with {} ({}), because its key has been removed, which can reset"
                                    + " connections: give both pods the same Secret",
                            session.peer().workload().name(),
                            session.peer().address());
                    remove(session);
                }
            }
        }
        List<Session> expired = closed.entrySet().stream()
                .filter(entry -> now - entry.getValue() > LINGER.toNanos())
                .map(Map.Entry::getKey)
                .toList();
        expired.forEach(this::expire);
        List.copyOf(unsettledRoutes).forEach(this::settleRoute);
        settleKeysOrReport();
    }

    /** Closes all sessions and wipes their keys. The data path must have stopped. */
    synchronized void close() {
        peers.values().stream().flatMap(List::stream).forEach(session -> closed.put(session, 0L));
        peers.clear();
        closed.keySet().forEach(Session::close);
        closed.keySet().forEach(Session::wipeKeys);
        closed.clear();
        unwiped.forEach(Session::wipeKeys);
        unwiped.clear();
    }

    private void expire(Session session) {
        areKeysOutdated = true;
        unwiped.add(session);
        closed.remove(session);
    }

    private void settleKeysOrReport() {
        try {
            settleKeys();
        } catch (IOException e) {
            LOG.warn("cannot update the keys of the sessions", e);
        }
    }

    /** Installs the current keys, and then wipes those that the data path has given up. */
    private void settleKeys() throws IOException {
        if (areKeysOutdated) {
            install();
            areKeysOutdated = false;
        }
        unwiped.forEach(Session::wipeKeys);
        unwiped.clear();
    }

    private void install() throws IOException {
        dataPath.associate(new SecurityAssociations(
                peers.values().stream()
                        .map(SessionTable::sendingOf)
                        .filter(session -> !session.messages().isRestored())
                        .map(session -> session.outbound(port))
                        .toList(),
                Stream.concat(peers.values().stream().flatMap(List::stream), closed.keySet().stream())
                        .distinct()
                        .filter(session -> !unwiped.contains(session))
                        .map(Session::inbound)
                        .toList()));
    }
}
