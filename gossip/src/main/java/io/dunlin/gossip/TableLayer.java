package io.dunlin.gossip;

import io.dunlin.common.text.Excerpt;
import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.hooks.NonBlocking;
import io.dunlin.gossip.table.RowRange;
import io.dunlin.gossip.table.TableCodec;
import io.dunlin.gossip.table.TableMessage;
import io.dunlin.gossip.table.TableMessage.Buckets;
import io.dunlin.gossip.table.TableMessage.Busy;
import io.dunlin.gossip.table.TableMessage.Digests;
import io.dunlin.gossip.table.TableMessage.Fetch;
import io.dunlin.gossip.table.TableMessage.Rows;
import io.dunlin.gossip.table.TableMessage.Summary;
import io.dunlin.gossip.table.TableMessage.Update;
import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.ProtocolException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Implements replicated tables on top of the membership protocol. Received rows are stored in {@link TableStore}.
 * {@link RowGossip} disseminates updates, {@link TableSync} detects missed ones, {@link RowFetch} fetches them, and
 * {@link RowServer} serves fetch requests. Messages and push/pull state from other memberlist applications are ignored.
 */
final class TableLayer implements Layer {
    private static final Duration PRUNE_INTERVAL = Duration.ofSeconds(10);

    /**
     * The minimum interval between generation increments. When this member detects forged row updates in its name, it
     * overrides them by rewriting its rows under a new generation number.
     */
    private static final Duration MIN_GENERATION_INTERVAL = Duration.ofSeconds(1);

    private final String localName;
    private final Clock clock;
    private final RandomGenerator random;
    private final TableStore store;
    private final TableLimits limits;
    private final NonBlocking node;
    private @Nullable Running running;

    private volatile TableStats stats = new TableStats(0, 0, 0, 0, 0, 0);
    private volatile long ownGeneration;
    private long malformed;
    private long refused;
    private long contradictions;
    private long superseded;
    private long generationStartNanos;

    /** The components that communicate with peers, created by {@link #start}. */
    private record Running(TablePeers peers, RowGossip gossip, RowFetch fetch, TableSync sync, RowServer server) {}

    TableLayer(String localName, Clock clock, RandomGenerator random, TableLimits limits, NonBlocking node) {
        int bytes = TableCodec.utf8Length(localName);
        if (bytes < 1 || bytes > TableCodec.MAX_NAME) {
            throw new IllegalArgumentException("invalid member name of " + bytes + " bytes (expected 1 to "
                    + TableCodec.MAX_NAME + "): " + Excerpt.of(localName));
        }
        this.localName = localName;
        this.clock = clock;
        this.random = random;
        this.limits = limits;
        this.node = node;
        this.store = new TableStore(localName, Math.max(1, clock.currentTimeMillis()), limits);
        this.ownGeneration = store.local().generation();
    }

    // ---- called by the application, on any thread

    TableView view(String table) {
        return store.view(table);
    }

    TableStats stats() {
        return stats;
    }

    long generation() {
        return ownGeneration;
    }

    void execute(Runnable task) {
        clock.execute(task);
    }

    // ---- the application's requests, on the protocol thread

    PutResult put(String table, String key, Bytes value) {
        long version = store.local().version();
        PutResult result = store.put(table, key, value, clock.nanoTime());
        if (result instanceof PutResult.Refused) {
            reportFull();
        }
        spreadSince(version);
        return result;
    }

    boolean remove(String table, String key) {
        long version = store.local().version();
        boolean removed = store.remove(table, key, clock.nanoTime());
        spreadSince(version);
        return removed;
    }

    void synchronize(String member, Consumer<Boolean> answer) {
        if (running != null && running.peers.supportsTables(member)) {
            var _ = running.sync.synchronize(member).thenAccept(answer);
        } else {
            answer.accept(true);
        }
    }

    private void spreadSince(long version) {
        if (running != null && store.local().version() > version) {
            running.gossip.localChanged();
        }
        publishStats();
    }

    /**
     * Returns a hash of the table rows of all live members. Members whose replicas have converged return the same hash.
     * Confined to the protocol thread.
     */
    long summary() {
        return store.summary();
    }

    // ---- called by the membership protocol

    @Override
    public void start(Membership membership) {
        var peers = new TablePeers(membership, store, random);
        var gossip = new RowGossip(peers, store);
        var fetch = new RowFetch(peers, store, new RowFetch.Listener() {
            @Override
            public TableStore.ApplyResult apply(RowRange range, boolean reset) {
                return TableLayer.this.apply(range, reset);
            }

            @Override
            public void caughtUp(String owner) {
                gossip.announce(owner);
            }
        });
        var sync = new TableSync(peers, store, fetch, node::hasBacklog, new TableSync.Listener() {
            @Override
            public void apply(RowRange range) {
                TableLayer.this.apply(range, false);
            }

            @Override
            public void superseded(long generation) {
                startNewGeneration(generation);
            }

            @Override
            public void contradicted(String owner, boolean fromOwner) {
                contradictions++;
                if (fromOwner) {
                    store.refetch(owner);
                }
            }

            @Override
            public void confirmed(String owner, long generation) {
                store.confirm(owner, generation);
                store.joined(owner);
            }
        });
        running = new Running(peers, gossip, fetch, sync, new RowServer(peers, store));
        generationStartNanos = clock.nanoTime();
        // Announce the new generation, so that peers discard the rows that this member wrote before it restarted.
        gossip.localChanged();
        prune();
    }

    private Running running() {
        if (running == null) {
            throw new IllegalStateException("not started");
        }
        return running;
    }

    private void prune() {
        try {
            store.prune(clock.nanoTime());
            // The report of a join or a departure may have run out of memory.
            store.outOfStep(running().peers::isMember).forEach(this::follow);
            publishStats();
        } finally { // reschedule even after a failure
            clock.schedule(PRUNE_INTERVAL.toNanos(), this::prune);
        }
    }

    @Override
    public void message(byte[] data) {
        if (!TableCodec.isTableMessage(data)) {
            return;
        }
        store.repair();
        try {
            handle(TableCodec.decode(data), data);
        } catch (ProtocolException e) {
            malformed++;
        }
        publishStats();
    }

    private void handle(TableMessage message, byte[] data) {
        Running to = running();
        switch (message) {
            case Update(var range) -> update(range, data);
            case Summary summary -> to.sync.summary(summary);
            case Buckets buckets -> to.sync.buckets(buckets);
            case Digests digests -> to.sync.digests(digests);
            case Fetch fetch -> to.server.fetch(fetch);
            case Rows rows -> to.fetch.rows(rows);
            case Busy busy -> to.fetch.busy(busy);
        }
    }

    private void update(RowRange range, byte[] data) {
        if (range.owner().equals(localName)) {
            OwnerRows own = store.local();
            if (range.generation() > own.generation()
                    || (range.generation() == own.generation() && range.to() > own.version())) {
                startNewGeneration(range.generation());
            }
            return;
        }
        if (apply(range, false) == TableStore.ApplyResult.NEWS) {
            running().gossip.relay(data);
        }
        running().sync.updated(range);
    }

    private TableStore.ApplyResult apply(RowRange range, boolean reset) {
        if (!isPlausible(range.generation())) {
            refused++;
            return TableStore.ApplyResult.REFUSED;
        }
        var applied = store.apply(range, reset, clock.nanoTime());
        if (applied == TableStore.ApplyResult.REFUSED) {
            refused++;
            reportFull();
        } else if (!store.isPresent(range.owner())) {
            follow(range.owner());
        }
        return applied;
    }

    /** Shows a member's rows if it is live and its current run has written them, and hides them otherwise. */
    private void follow(String name) {
        TablePeers peers = running().peers;
        if (!peers.isMember(name)) {
            store.failed(name, clock.nanoTime());
            return;
        }
        boolean hasRestarted = store.setRun(name, peers.runOf(name));
        if (hasRestarted && !node.tellsRunsByGeneration()) {
            store.failed(name, clock.nanoTime());
        }
        store.joined(name);
        if (hasRestarted || store.isHidden(name)) {
            running().sync.askOwner(name);
        }
    }

    private void reportFull() {
        node.rowsRefused(limits.rowsPerOwner(), limits.rows(), limits.bytes());
    }

    /** A generation is a wall-clock time. One that is too far ahead could never be overridden by its owner. */
    private boolean isPlausible(long generation) {
        return generation <= Incarnations.latestPlausibleMillis(clock.currentTimeMillis());
    }

    private void startNewGeneration(long generation) {
        long now = clock.nanoTime();
        if ((superseded > 0 && now - generationStartNanos < MIN_GENERATION_INTERVAL.toNanos())
                || !isPlausible(generation)) {
            return;
        }
        generationStartNanos = now;
        superseded++;
        ownGeneration = Math.max(generation + 1, clock.currentTimeMillis());
        try {
            store.supersede(ownGeneration, now);
        } finally {
            ownGeneration = store.local().generation();
        }
        running().gossip.localChanged();
    }

    @Override
    public void gossip(@Nullable String to, int overhead, int space, Consumer<byte[]> out) {
        if (to != null && running().peers.supportsTables(to)) {
            int left = running().gossip.fill(overhead, space, out);
            running().sync.piggyback(left - overhead, out);
        }
    }

    @Override
    public boolean hasGossip() {
        return !running().gossip.isEmpty();
    }

    @Override
    public byte[] localState(boolean join, List<Member> to) {
        boolean isRead = !to.isEmpty() && to.stream().allMatch(running().peers::supportsTables);
        return !isRead ? new byte[0] : TableCodec.encode(running().sync.buckets());
    }

    @Override
    public void remoteState(byte[] state, boolean join, @Nullable InetSocketAddress from) {
        message(state);
    }

    @Override
    public void compareWith(String member) {
        running().fetch.hurry();
        clock.execute(() -> synchronize(member, _ -> {}));
    }

    @Override
    public void joined(Member member) {
        follow(member.name());
        running().sync.compareSoon();
        // An outbound-only node is often a program that a person has just started, and is waiting for.
        if (NodeIds.isStandIn(member.address()) && running().peers.isSmallCluster()) {
            compareWith(member.name());
        }
    }

    @Override
    public void updated(Member member) {
        follow(member.name());
    }

    @Override
    public void departed(Member member) {
        if (member.state() == Member.State.LEFT) {
            store.left(member.name());
        } else {
            store.failed(member.name(), clock.nanoTime());
        }
    }

    private void publishStats() {
        stats = new TableStats(store.rows(), store.bytes(), malformed, refused, contradictions, superseded);
    }
}
