package io.dunlin.ipsec.rotation;

import io.dunlin.ipsec.OutboundSa;
import io.dunlin.ipsec.exchange.Fragments;
import io.dunlin.ipsec.exchange.HybridKem;
import io.dunlin.ipsec.rotation.RotationMessage.Fetch;
import io.dunlin.ipsec.rotation.RotationMessage.Grant;
import io.dunlin.ipsec.rotation.RotationMessage.Status;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The per-node state machine for rotating the cluster key. A key rotation has four steps:
 * <ol>
 *   <li>When a rotation is due, the leader generates a new key and announces it. Nodes that lack the key fetch it from
 *       any node that has announced it.
 *   <li>Each node that has the key derives an inbound security association for each peer, and advertises its SPI to
 *       that peer. This advertisement is called an <em>offer</em>, and also serves as an acknowledgement: a node never
 *       sends on an association that the receiver has not offered.
 *   <li>When all live peers have offered the new key, the node makes it the current key, starts encrypting with it, and
 *       announces the switch.
 *   <li>When no live peer encrypts with the old key and the grace period has passed, the old key is retired and wiped.
 * </ol>
 *
 * <p>Each node performs these steps independently, based on each peer's latest status; the leader only generates the
 * key. Any node, including the leader, may therefore fail at any time. A rotation does not wait for dead nodes. A node
 * that recovers fetches the newest key, and cannot send until it receives offers. No single peer can stop a rotation:
 * {@code RotationSchedule} limits each wait, {@code KeyFetcher} limits the keys that enter the ring, and in a swarm,
 * {@code Channels} keeps a peer from speaking for another.
 *
 * <p>Two nodes that both support it run a {@linkplain KeyProtection key exchange} between steps 1 and 2, and derive
 * their associations from its secret. The secret is wiped together with the cluster key.
 *
 * <p>Not thread-safe. Time is passed as arguments: {@code nowNanos} from a monotonic clock, and {@code wallMillis} in
 * milliseconds since the epoch.
 */
@SuppressWarnings("deprecation") // KeyRing is deprecated only for applications.
public final class Rotation implements AutoCloseable {
    // The hard packet limit of a security association, as a multiple of the soft limit. The soft limit triggers a key
    // rotation; the hard limit stops sending.
    private static final int HARD_LIMIT = 2;

    /**
     * The maximum number of messages per tick, not counting replies. It keeps socket buffers from overflowing when all
     * nodes of a large cluster announce a change at once.
     */
    private static final int MAX_MESSAGES_PER_TICK = 256;

    private final RotationConfig config;
    private final LeaderRule rule;
    private final RandomGenerator random;
    private final Outlet outlet;
    private final String name;

    private final PeerAuthenticator authenticator;
    private final PairKeys pairKeys;
    private final Peers peers;

    /** Null if this node takes no part in key exchanges. */
    private final @Nullable KeyExchanges exchanges;

    private final Channels channels;
    private final KeyFetcher fetcher;
    private final RotationSchedule schedule;
    private List<Member> members = List.of();
    private KeyRing ring;
    private Associations associations;
    private final Set<Peer> pendingPeers = new LinkedHashSet<>();
    private AssociationTable table = AssociationTable.EMPTY;
    private Map<String, KeyProtection> protection = Map.of();
    private boolean isTableStale;

    /**
     * Whether the advertised state must be recomputed for every peer. A received status message does not set this flag,
     * because it affects only the state advertised to its sender.
     */
    private boolean areAdvertisementsStale;

    /** Whether all peers were found steady, and none has been touched since. */
    private boolean arePeersSteady;

    private boolean isSetBack;
    private long lastPollNanos;

    /** Whether the member list is believed to be complete. */
    private boolean areAllKnown;

    private boolean isStarted;
    private long tickedNanos;
    private long tickedWallMillis;
    private long leaderEligibleNanos;
    private boolean isRotationRequested;
    private boolean wantsRotation;
    private long malformed;
    private long identityRevision;

    /**
     * Creates a state machine without key exchanges, which derives security associations only from the cluster key.
     *
     * @param name the name of this node
     * @param boot the current boot ID of this node
     * @param ring the key ring loaded from {@link KeyRingFile}, or the empty ring; this object takes ownership of it
     * @param random the source of key material, which must be cryptographically secure in production
     */
    public Rotation(
            String name,
            BootId boot,
            KeyRing ring,
            RotationConfig config,
            LeaderRule rule,
            RandomGenerator random,
            Outlet outlet) {
        this(name, boot, ring, config, rule, random, outlet, null, PeerAuthenticator.NONE);
    }

    /**
     * Creates a state machine that runs a key exchange with every peer that supports it.
     *
     * @param authenticator signs and verifies the exchanges; {@link PeerAuthenticator#NONE} if there are no certificates
     */
    public Rotation(
            String name,
            BootId boot,
            KeyRing ring,
            RotationConfig config,
            LeaderRule rule,
            SecureRandom random,
            Outlet outlet,
            PeerAuthenticator authenticator) {
        this(name, boot, ring, config, rule, random, outlet, new HybridKem(random), authenticator);
    }

    private Rotation(
            String name,
            BootId boot,
            KeyRing ring,
            RotationConfig config,
            LeaderRule rule,
            RandomGenerator random,
            Outlet outlet,
            @Nullable HybridKem kem,
            PeerAuthenticator authenticator) {
        this.name = name;
        this.ring = ring;
        this.config = config;
        this.rule = rule;
        this.random = random;
        this.outlet = outlet;
        this.authenticator = authenticator;
        this.pairKeys = new PairKeys(kem != null, authenticator);
        this.peers = new Peers(pairKeys);
        this.channels = new Channels(name, authenticator, kem, outlet);
        this.fetcher = new KeyFetcher(peers, channels, config, random);
        this.schedule = new RotationSchedule(peers, config, random);
        this.exchanges =
                kem == null ? null : new KeyExchanges(name, peers, pairKeys, kem, authenticator, channels, config);
        this.associations = new Associations(
                new Incarnation(name, marked(boot)), HARD_LIMIT * config.packetLimit(), random.nextInt());
    }

    private BootId marked(BootId boot) {
        return exchanges == null ? boot : boot.withKeyExchange();
    }

    // ------------------------------------------------------------------ inputs

    /** Sets the live members, including this node. */
    public void members(Collection<Member> living) {
        members = List.copyOf(living);
        Set<String> names = new HashSet<>();
        for (Member member : members) {
            if (!member.name().equals(name)) {
                names.add(member.name());
            }
        }
        peers.setAlive(names);
        for (Peer peer : peers) {
            if (!peer.isAlive()) {
                ring.keys().stream()
                        .filter(key -> peer.sendingKey(key.id()))
                        .forEach(key -> peer.watchInbound(associations.inbound(key, peer)));
            }
        }
        areAdvertisementsStale = true;
        isTableStale = true;
        publish();
    }

    /**
     * Declares that the member list is believed to be complete, so that the cluster's first key can be generated
     * without waiting for the grace period. This is safe for the first key, because no member can still be using an
     * older key.
     */
    public void knowsAllMembers() {
        areAllKnown = true;
    }

    /**
     * Removes a member that has left the cluster permanently. Members that have merely been declared failed are
     * retained, because they may still be reachable on the data path.
     */
    public void forget(String peer) {
        peers.remove(peer);
        fetcher.forget(peer);
        pendingPeers.removeIf(each -> each.name().equals(peer));
        isTableStale = true;
        publish();
    }

    /**
     * Requests a key rotation as soon as possible. If this node is not the leader, the request is passed on to the
     * leader.
     */
    public void rotate() {
        isRotationRequested = true;
    }

    /**
     * Switches to a new boot ID because this node may have been restored from a snapshot. The node cannot know which
     * ESP sequence numbers it used after the snapshot was taken, so all current security associations are retired. Call
     * this before encrypting any further packet.
     */
    public void beginAnew(BootId boot, long nowNanos) {
        associations = associations.nextIncarnation(marked(boot), nowNanos);
        pairKeys.retireAll();
        leaderEligibleNanos = nowNanos + config.grace().toNanos();
        peers.forEach(Peer::resetNegotiation);
        isTableStale = true;
        isSetBack = false;
        refreshAll();
        publish();
        sendDueStatuses(nowNanos);
    }

    /**
     * Processes a message from a member. Malformed messages are counted, and forged ones and those from non-members are
     * ignored. Call {@link #settle} after processing all pending messages; this batches the work when many nodes of a large
     * cluster send at once.
     */
    public void receive(String from, byte[] message, long nowNanos) {
        Peer peer = peers.get(from);
        if (peer == null) {
            return;
        }
        arePeersSteady = false;
        try {
            Channels.Received received = channels.open(peer, message);
            if (received == null) {
                return;
            }
            if (exchanges != null && Fragments.isFragment(received.content())) {
                if (peer.inbox().add(received.content())) {
                    pendingPeers.add(peer);
                }
                return;
            }
            switch (RotationCodec.decode(received.content())) {
                case Status status -> applyStatus(peer, status, received);
                case Fetch() -> sendNewestKey(peer);
                case Grant(RingKey key, long due) -> {
                    if (fetcher.accept(peer, key.id(), nowNanos)) {
                        install(key, due, nowNanos);
                        pendingPeers.add(peer); // the key exchanges start when this batch is settled
                    } else {
                        key.close();
                    }
                }
            }
        } catch (MalformedMessageException e) {
            malformed++;
        }
    }

    /** Processes the state changes from key rotation messages received since the last call, and sends replies. */
    public void settle(long nowNanos) {
        if (pendingPeers.isEmpty()) {
            return;
        }
        for (Peer peer : pendingPeers) {
            if (peer.isUrgent() && channels.needsIntroduction(peer)) {
                sendStatus(peer, refresh(peer), nowNanos);
            }
        }
        if (pendingPeers.stream().anyMatch(peer -> ring.isBehind(peer.newest()))) {
            fetcher.fetch(ring, nowNanos, tickedWallMillis);
        }
        pendingPeers.addAll(exchangeKeys(false, nowNanos));
        pendingPeers.forEach(this::refresh);
        publish();
        for (Peer peer : pendingPeers) {
            if (peer.isUrgent()) {
                sendStatus(peer, refresh(peer), nowNanos);
            }
        }
        pendingPeers.clear();
    }

    /**
     * Advances key rotation and retransmits unacknowledged messages. Call this a few times per second, unless the state
     * {@linkplain #isSteady is steady}. After the process has been suspended, call it before sending any packet.
     */
    public void tick(long nowNanos, long wallMillis) {
        arePeersSteady = false;
        var _ = detectPause(nowNanos);
        tickedWallMillis = wallMillis;
        if (KeyFetcher.isAbsurd(ring, wallMillis)) {
            discardRing(nowNanos);
        }
        capDueTime(wallMillis);
        if (schedule.isIdle(ring)) {
            fetcher.onIdle();
        }
        if (shouldRotate(nowNanos, wallMillis)) {
            generateKey(wallMillis, nowNanos);
        }
        fetcher.fetch(ring, nowNanos, wallMillis);
        detectNewIdentities();
        exchangeKeys(true, nowNanos).forEach(this::refresh);
        KeyId next = schedule.nextCurrent(ring, nowNanos);
        if (next != null) {
            change(ring.promote(next));
        }
        schedule.expired(ring, nowNanos).forEach(key -> retire(key, nowNanos));
        areAdvertisementsStale |= !schedule.withdrawn().isEmpty();
        associations.wipe(nowNanos, config.grace().toNanos());
        boolean desired = isRotationRequested || needsNewKey();
        areAdvertisementsStale |= desired != wantsRotation;
        wantsRotation = desired;
        pollRandomPeer(nowNanos);
        // recomputing the advertised state for a thousand peers on every tick would dominate the node's CPU time
        if (areAdvertisementsStale) {
            refreshAll();
        }
        publish();
        sendDueStatuses(nowNanos);
    }

    // ------------------------------------------------------------------ queries

    /**
     * Returns whether no rotation, key exchange or retransmission is pending. It then suffices to call {@link #tick}
     * every few seconds, and it or {@link #detectPause} well within the {@linkplain RotationConfig#pause pause threshold}.
     */
    public boolean isSteady() {
        if (ring.isEmpty() || !ring.hasSingleKey() || isRotationRequested || isSetBack || areAdvertisementsStale) {
            return false;
        }
        arePeersSteady = arePeersSteady || peers.areSteady(ring.newest());
        return arePeersSteady && !isNearlyExhausted() && authenticator.revision() == identityRevision;
    }

    public KeyRing ring() {
        return ring;
    }

    PairKeys pairKeys() {
        return pairKeys;
    }

    public AssociationTable table() {
        return table;
    }

    /**
     * Returns the names of the peers that are blocking the current key rotation. At first, these are the peers that do
     * not accept the newest key yet. Once all peers accept it, they are the peers that still encrypt with an older key.
     */
    public List<String> waitingFor() {
        return peers.lagging(ring);
    }

    /** Returns how the keys are protected for each peer that this node can send to. */
    public Map<String, KeyProtection> protection() {
        return protection;
    }

    /**
     * Returns the names of the live peers that are refused a key: their messages are invalid, or lack a valid
     * signature that their {@link PeerIdentity} requires.
     */
    public List<String> unauthenticated() {
        return peers.unauthenticated();
    }

    /**
     * Returns whether this machine is known to have been restored from a snapshot. A restore is detected when two peers,
     * or the only one, acknowledge a status message that this node has not sent yet. The caller must then call
     * {@link #beginAnew} immediately.
     */
    public boolean isSetBack() {
        return isSetBack;
    }

    /** Returns the number of malformed messages received. */
    public long malformed() {
        return malformed;
    }

    /**
     * Wipes all keys. After this call, worker threads must not create ciphers for this node's security associations.
     */
    @Override
    public void close() {
        table = AssociationTable.EMPTY;
        outlet.publish(table);
        associations.retireAll(0);
        associations.wipe(0, 0);
        pairKeys.retireAll();
        peers.forEach(peer -> peer.channel().reset());
        ring.close();
    }

    // ------------------------------------------------------------------ rotation steps

    private boolean isLeader() {
        return rule.leader(members).equals(name);
    }

    /**
     * Returns whether to generate a new key. That is the leader's task, once it is sure that it has not missed a newer
     * key. If no key arrives for a long time, any node does it.
     */
    private boolean shouldRotate(long nowNanos, long wallMillis) {
        boolean isFirst = ring.isEmpty() && areAllKnown && peers.haveAllReported();
        boolean isWanted = (nowNanos - leaderEligibleNanos >= 0 || isFirst)
                && schedule.isIdle(ring)
                && (ring.isEmpty() || wantsRotation || wallMillis >= ring.dueMillis() || peers.wantRotation(ring));
        return schedule.isLeaderOverdue(isWanted, nowNanos) || isWanted && isLeader() && peers.areInSyncWith(ring);
    }

    private void generateKey(long wallMillis, long nowNanos) {
        KeyId newest = ring.newest();
        long interval = config.interval().toMillis();
        boolean isOnTime = newest != null && ring.dueMillis() <= wallMillis && wallMillis - ring.dueMillis() < interval;
        // Keep to the schedule if this rotation is on time, but do not catch up on missed rotations.
        long due = (isOnTime ? ring.dueMillis() : wallMillis) + interval;
        var id = new KeyId(newest == null ? 1 : newest.epoch() + 1, random.nextLong());
        install(RingKey.random(id, config.keyLength(), random), due, nowNanos);
    }

    private void install(RingKey key, long due, long nowNanos) {
        boolean isNewer = ring.isBehind(key.id());
        KeyId dispensable = isNewer && ring.isFull() ? schedule.dispensable(ring) : null;
        if (dispensable != null) {
            retire(dispensable, nowNanos);
        }
        if (!isNewer || ring.isFull()) {
            key.close();
            return;
        }
        change(ring.with(key, due));
        isRotationRequested = false;
        wantsRotation = false;
        refreshAll();
        publish();
        sendDueStatuses(nowNanos);
    }

    /** Advances the key exchanges, and returns the peers with a new pair key. */
    private List<Peer> exchangeKeys(boolean isTick, long nowNanos) {
        List<Peer> completed = exchanges == null
                ? List.of()
                : exchanges.advance(associations.self().boot(), ring, isTick, pendingPeers, nowNanos);
        isTableStale |= !completed.isEmpty();
        return completed;
    }

    /** A peer whose identity has changed may gain or lose its security associations. */
    private void detectNewIdentities() {
        long revision = authenticator.revision();
        if (revision != identityRevision) {
            identityRevision = revision;
            for (Peer peer : peers) {
                if (peer.isParticipating() && channels.isRequired(peer) && !channels.isEstablished(peer)) {
                    peer.requestAck(); // The signed status and its answer establish the message key.
                }
            }
            areAdvertisementsStale = true;
            isTableStale = true;
        }
    }

    private void retire(KeyId key, long nowNanos) {
        schedule.forget(key);
        associations.retire(key, nowNanos);
        pairKeys.retire(key);
        change(ring.retire(key));
    }

    /** Starts over without keys. The new boot ID keeps nonces unique if a key of the discarded ring is fetched again. */
    private void discardRing(long nowNanos) {
        KeyRing discarded = ring;
        discarded.keys().forEach(key -> schedule.forget(key.id()));
        change(KeyRing.EMPTY);
        beginAnew(BootId.random(random), nowNanos);
        discarded.close();
    }

    private void change(KeyRing next) {
        ring = next;
        areAdvertisementsStale = true;
        isTableStale = true;
        outlet.store(ring);
    }

    // ------------------------------------------------------------------ clocks and counters

    /**
     * Records that the process is running, which is much cheaper than a {@link #tick}. Returns true if the process has
     * been suspended since the last call of either method. The caller must then tick at once.
     */
    public boolean detectPause(long nowNanos) {
        boolean wasPaused = isStarted && nowNanos - tickedNanos > config.pause().toNanos();
        if (wasPaused) {
            peers.forEach(Peer::requireConfirmation);
            areAdvertisementsStale = true;
        }
        if (wasPaused || !isStarted) {
            leaderEligibleNanos = nowNanos + config.grace().toNanos();
        }
        isStarted = true;
        tickedNanos = nowNanos;
        return wasPaused;
    }

    /**
     * Caps the next key rotation time at one rotation interval from now. Otherwise, a deadline computed from a faulty
     * clock could postpone rotation for years.
     */
    private void capDueTime(long wallMillis) {
        long latest = wallMillis + config.interval().toMillis();
        if (!ring.isEmpty() && ring.dueMillis() > latest) {
            change(ring.withDue(latest));
        }
    }

    /**
     * Periodically requests a status message from a random peer. The reply reveals whether this node was restored from
     * a snapshot.
     */
    private void pollRandomPeer(long nowNanos) {
        if (nowNanos - lastPollNanos >= config.grace().toNanos()) {
            lastPollNanos = nowNanos;
            peers.random(random).ifPresent(Peer::requestAck);
        }
    }

    private boolean needsNewKey() {
        KeyId newest = ring.newest();
        return isNearlyExhausted() || newest != null && peers.needSuccessorOf(newest);
    }

    private boolean isNearlyExhausted() {
        for (OutboundSa sa : table.outbound().values()) {
            if (sa.used() >= config.packetLimit()) {
                return true;
            }
        }
        KeyId newest = ring.newest();
        return newest != null && pairKeys.isHalfFull(newest);
    }

    // ------------------------------------------------------------------ messages

    private void applyStatus(Peer peer, Status status, Channels.Received received) throws MalformedMessageException {
        BootId own = associations.self().boot();
        if (peer.acknowledgesUnsentStatus(status, own)) {
            onRollbackReported(peer, status);
        }
        Incarnation before = peer.incarnation();
        boolean isApplied = peer.apply(status, own);
        Incarnation after = peer.incarnation();
        if (after != null && after.boot().equals(status.from())) {
            byte[] share = received.share();
            if (share != null) {
                channels.acceptShare(peer, share);
            } else if (!received.isAuthentic() && !after.equals(before)) {
                peer.channel().reset(); // The new run may be of an earlier version.
            }
        }
        BootId claimant = peer.unverifiedBootId();
        if (!isApplied && claimant != null && claimant.equals(status.from())) {
            channels.sendChallenge(peer, peer.challenge(own, claimant), received);
        } else if (isApplied || status.answer()) {
            // reply even to an outdated status message, so that a peer restored from a snapshot can detect the restore
            if (status.answer()) {
                peer.scheduleReply();
            }
            pendingPeers.add(peer);
        }
    }

    /**
     * One peer's report of a rollback may be false, so it suspends only the traffic to that peer, until a rotation has
     * replaced every association without loss. The other peers are asked at once, and a second report is believed.
     */
    private void onRollbackReported(Peer witness, Status status) {
        boolean isNew = !witness.isRollbackWitness();
        witness.suspectRollback(status, ring);
        pendingPeers.add(witness);
        if (!isNew) {
            return;
        }
        boolean isAuthenticated = false;
        for (Peer peer : peers) {
            isAuthenticated |= channels.isRequired(peer);
            if (peer.isParticipating()) {
                peer.poll();
                pendingPeers.add(peer);
            }
        }
        // A member can forge a second report in the name of a peer that does not authenticate its messages.
        List<Peer> witnesses = peers.rollbackWitnesses();
        long credible = isAuthenticated
                ? witnesses.stream().filter(channels::isRequired).count()
                : witnesses.size();
        isSetBack |= credible > 1 || peers.size() == 1;
    }

    private void sendNewestKey(Peer peer) {
        if (!ring.isEmpty()) {
            channels.send(peer, RotationCodec.encode(new Grant(ring.keys().getLast(), ring.dueMillis())));
        }
    }

    private void refreshAll() {
        areAdvertisementsStale = false;
        peers.forEach(this::refresh);
    }

    private Peer.Advertisement refresh(Peer peer) {
        arePeersSteady = false;
        Incarnation incarnation = peer.incarnation();
        var advertisement = new Peer.Advertisement(
                incarnation == null ? null : incarnation.boot(),
                wantsRotation,
                ring.newest(),
                peer.selectKey(ring),
                associations.offers(ring, peer, schedule.withdrawn()));
        peer.setAdvertisement(advertisement);
        isTableStale |= peer.updateTableEntry(associations.selectOutbound(ring, peer));
        return advertisement;
    }

    /** Sends a status message to each live peer that has not acknowledged the latest one. */
    private void sendDueStatuses(long nowNanos) {
        long retry = config.retry().toNanos();
        long backoff = peers.backoffNanos(retry);
        int remaining = MAX_MESSAGES_PER_TICK;
        for (Peer peer : peers.after(name)) {
            if (remaining > 0 && peer.isAlive() && peer.isDue(nowNanos, retry, backoff)) {
                sendStatus(peer, refresh(peer), nowNanos);
                remaining--;
            }
        }
    }

    private void sendStatus(Peer peer, Peer.Advertisement advertisement, long nowNanos) {
        channels.sendStatus(peer, peer.nextStatus(associations.self().boot(), advertisement, nowNanos));
    }

    private void publish() {
        if (!isTableStale) {
            return;
        }
        isTableStale = false;
        AssociationTable next = associations.table(ring, peers);
        protection = peers.protection(next);
        if (!next.equals(table)) {
            table = next;
            outlet.publish(next);
        }
    }
}
