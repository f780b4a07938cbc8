package io.dunlin.node.state.peers;

import static java.util.stream.Collectors.toMap;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.GossipListener;
import io.dunlin.gossip.Member;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.Table;
import io.dunlin.gossip.TableLimits;
import io.dunlin.gossip.TableWatcher;
import io.dunlin.gossip.hooks.NonBlocking.FirstRow;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.background.Limits;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.GroupRecord;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.NodeRecordSigner;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.records.SuccessionRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * A node's gossip membership. It announces the node and its endpoints, and delivers the announcements of other nodes.
 *
 * <p>Updates arrive on the gossip thread, which must not wait for the node's lock, because attaching an endpoint holds
 * that lock during system calls. They are therefore queued, and a dedicated thread delivers them in batches, so that a
 * burst produces only one new forwarding table. The queue is bounded only by the changes to the gossip tables, which
 * have their own limits.
 */
public final class ClusterMember implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(ClusterMember.class);

    /**
     * The timeout for announcing a graceful leave. Without the announcement, the other members would detect the
     * departure as a failure.
     */
    static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The maximum number of gossip updates per batch. It is large enough to amortize rebuilding the forwarding table,
     * and small enough that the node's lock is held for only a few milliseconds.
     */
    static final int MAX_BATCH = 4096;

    /** The maximum number of members that {@link #synchronize} contacts. Gossip from that many soon reaches the rest. */
    public static final int MAX_SYNCHRONIZED = 32;

    private static final Duration SYNCHRONIZE_TIMEOUT = Duration.ofSeconds(1);

    /** The table in which each node that {@linkplain #pursueSeeds pursues its seeds} has an empty row. */
    private static final String PURSUERS = "pursuer";

    private final Gossip gossip;
    private final NodeRecordSigner signer;
    private final Table nodes;
    private final Table endpoints;
    private final Table services;
    private final BlockingQueue<Update> updates = new LinkedBlockingQueue<>();
    private final Loop dispatcher;
    private final OwnRows ownRows;
    private final EndpointRows endpointRows;

    /**
     * The updates that the dispatcher is delivering. They stay here if that fails, and are delivered again, because gossip
     * reports each change only once.
     */
    private final List<Update> batch = new ArrayList<>(MAX_BATCH);

    /** The number of updates that have been queued, and that the node has not finished applying. */
    private final AtomicInteger undelivered;

    // This node's record, and the generation for which it was signed. Guarded by this.
    private NodeRecord announced;
    private long announcedGeneration;

    private volatile NodeRows nodeRows = new NodeRows(Set.of(), List.of());

    /** The node table as a list, which several threads poll. */
    private record NodeRows(Set<Row> snapshot, List<Row> list) {}

    /** A change to the gossip tables, queued for delivery to the node. */
    public sealed interface Update {
        String table();

        record Changed(RowChange change) implements Update {
            @Override
            public String table() {
                return change.row().table();
            }
        }

        record OwnerExpired(String table, String owner) implements Update {}
    }

    /** A factory that creates and starts the gossip instance. */
    @FunctionalInterface
    public interface Starter {
        Gossip start(GossipConfig config, GossipListener listener) throws IOException;
    }

    private ClusterMember(
            Gossip gossip,
            AtomicInteger undelivered,
            NodeRecord self,
            NodeRecordSigner signer,
            Consumer<List<Update>> learn,
            Supervisor supervisor) {
        this.gossip = gossip;
        this.undelivered = undelivered;
        this.announced = self;
        this.signer = signer;
        this.nodes = gossip.tables().table(NodeRecord.TABLE);
        this.endpoints = gossip.tables().table(EndpointRecord.TABLE);
        this.services = gossip.tables().table(ServiceRecord.TABLE);
        var timer = supervisor.timer("dunlin-own-rows-" + gossip.config().name());
        this.ownRows = new OwnRows(gossip.config().name(), timer);
        this.endpointRows =
                new EndpointRows(new EndpointGossiper(gossip, endpoints, ownRows, signer, timer, supervisor));
        this.dispatcher = supervisor.loop(
                "dunlin-peer-updates-" + gossip.config().name(), Loop.OnFailure.RESTART, () -> dispatch(learn));
    }

    /**
     * Starts the member and announces the node.
     *
     * @param starter starts gossip on the platform's transport
     * @param learn receives updates in batches, on a thread that may block. If it throws, it gets the same batch again
     * @param messages receives user messages on the gossip thread, and must not block
     * @throws IOException if the gossip port cannot be bound. Unreachable seeds are not an error; they are retried
     *     indefinitely
     */
    public static ClusterMember start(
            Starter starter,
            GossipConfig config,
            NodeRecord self,
            NodeRecordSigner signer,
            Consumer<List<Update>> learn,
            Consumer<Bytes> messages,
            Supervisor supervisor,
            Limits limits)
            throws IOException {
        var withTables = config.tables() == null ? config.tables(TableLimits.DEFAULT) : config;
        LongFunction<FirstRow> nodeRow = generation -> new FirstRow(
                NodeRecord.TABLE,
                config.name(),
                signer.encode(config.name(), generation, self).array());
        var listener = new MemberListener(nodeRow, messages, new AtomicInteger(), limits, supervisor);
        var member = new ClusterMember(
                starter.start(withTables, listener), listener.undelivered(), self, signer, learn, supervisor);
        member.announce(self);
        member.watch(member.nodes);
        member.watch(member.table(GroupRecord.TABLE));
        member.watch(member.endpoints);
        member.watch(member.services);
        member.watch(member.table(PolicyRecord.TABLE));
        member.watch(member.table(SuccessionRecord.TABLE));
        member.dispatcher.start();
        return member;
    }

    private void watch(Table table) {
        table.watch(new TableWatcher() {
            @Override
            public void changed(RowChange change) {
                enqueue(new Update.Changed(change));
            }

            @Override
            public void forgot(String owner) {
                enqueue(new Update.OwnerExpired(table.name(), owner));
            }
        });
    }

    private void enqueue(Update update) {
        undelivered.incrementAndGet();
        try {
            updates.add(update);
        } catch (OutOfMemoryError e) {
            undelivered.decrementAndGet(); // Gossip reports the change again.
            throw e;
        }
    }

    private boolean dispatch(Consumer<List<Update>> learn) throws InterruptedException {
        if (batch.isEmpty()) {
            batch.add(updates.take());
            updates.drainTo(batch, MAX_BATCH - 1);
        }
        if (batch.stream().anyMatch(ClusterMember::addsNode)) {
            awaitCurrentMessage();
        }
        renewSignature();
        learn.accept(batch);
        undelivered.addAndGet(-batch.size());
        batch.clear();
        return true;
    }

    private static boolean addsNode(Update update) {
        return update instanceof Update.Changed(RowChange.Added(Row row))
                && row.table().equals(NodeRecord.TABLE);
    }

    /**
     * Waits until the gossip thread has stored the message that it is working on. The node then finds a new peer's access
     * policies in their table before it accepts packets from that peer's endpoints.
     */
    private void awaitCurrentMessage() throws InterruptedException {
        try {
            // No row has an empty key, so this only takes a turn on the gossip thread.
            nodes.remove("").get(SYNCHRONIZE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException | IllegalStateException e) {
            LOG.debug("node {}: gossip is busy or has stopped", gossip.config().name(), e);
        }
    }

    /** Implements {@link io.dunlin.node.NodePeers#synchronize}. */
    public Map<String, Boolean> synchronize() throws InterruptedException {
        String self = gossip.config().name();
        return synchronize(livePeers().stream()
                .sorted(Comparator.comparingInt(name -> name.hashCode() ^ self.hashCode()))
                .limit(MAX_SYNCHRONIZED)
                .toList());
    }

    /** Returns for each of the peers whether it has the same rows as this node. */
    public Map<String, Boolean> synchronize(List<String> peers) throws InterruptedException {
        var pending = new HashMap<String, CompletableFuture<Boolean>>();
        peers.forEach(name -> pending.put(name, gossip.tables().synchronize(name)));
        try {
            CompletableFuture.allOf(pending.values().toArray(CompletableFuture<?>[]::new))
                    .get(SYNCHRONIZE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException _) {
            // Gossip has stopped, or its thread is busy. The members without an answer are reported as false.
        }
        var results = new HashMap<String, Boolean>();
        pending.forEach((name, isEqual) -> results.put(
                name, isEqual.state() == Future.State.SUCCESS && isEqual.resultNow() && undelivered.get() == 0));
        return Map.copyOf(results);
    }

    /** Returns the names of the other members that are alive and not suspected. */
    public List<String> livePeers() {
        return gossip.members().stream()
                .filter(member -> member.state() == Member.State.ALIVE)
                .map(Member::name)
                .filter(name -> !name.equals(gossip.config().name()))
                .toList();
    }

    /** Starts to exchange the rows in which this node and a member differ. Does not block. */
    public void synchronizeWith(String name) {
        var _ = gossip.tables().synchronize(name);
    }

    /** Replaces the announcement of this node. */
    public synchronized void announce(NodeRecord self) {
        String name = gossip.config().name();
        long generation = gossip.tables().generation();
        if (generation != announcedGeneration) {
            endpointRows.renewSignatures();
        }
        put(nodes, name, signer.encode(name, generation, self));
        announced = self;
        announcedGeneration = generation;
    }

    /** Gossip overrides rows that others have written in this node's name with a new generation, which must be signed. */
    private synchronized void renewSignature() {
        if (announcedGeneration != gossip.tables().generation()) {
            announce(announced);
        }
    }

    public void announce(String name, EndpointRecord endpoint) {
        endpointRows.announce(RowKey.of(endpoint.vni(), name), endpoint);
    }

    public void withdraw(Vni vni, String name) {
        endpointRows.withdraw(RowKey.of(vni, name));
    }

    /** Announces that this node has members of a multicast group, or withdraws that announcement. */
    public void announce(GroupRecord group, boolean hasMembers) {
        if (hasMembers) {
            put(table(GroupRecord.TABLE), group.key(), group.encode());
        } else {
            remove(table(GroupRecord.TABLE), group.key());
        }
    }

    public void announce(ServiceRecord service) {
        put(services, service.key(), service.encode());
    }

    public void withdrawService(String key) {
        remove(services, key);
    }

    /** Writes one of this node's rows, now or as soon as the tables have room for it. */
    public void put(Table table, String key, Bytes value) {
        ownRows.put(table, key, value);
    }

    /** Removes a row that {@link #put} has written, or is still trying to write. */
    public void remove(Table table, String key) {
        ownRows.remove(table, key);
    }

    /** Returns a gossip table for direct access, bypassing the update queue. */
    public Table table(String name) {
        return gossip.tables().table(name);
    }

    /** Announces a network that the node is attached to. */
    public void announce(String network, NetworkRecord record) {
        put(table(NetworkRecord.TABLE), network, record.encode());
    }

    /** Returns the gossip configuration, with the port that the member listens on unless that was left to the system. */
    public GossipConfig config() {
        return gossip.config();
    }

    /** Returns the generation with which other nodes see this node's rows. */
    public long generation() {
        return gossip.tables().generation();
    }

    /** Returns whether all gossip traffic is encrypted. */
    public boolean isEncrypted() {
        return gossip.keyRing().isPresent();
    }

    /** Returns the gossip table rows that hold the node records of all live nodes. */
    @SuppressWarnings("ReferenceEquality") // A table returns the same snapshot until it changes.
    public List<Row> nodes() {
        Set<Row> snapshot = nodes.rows();
        NodeRows cached = nodeRows;
        if (cached.snapshot() != snapshot) {
            cached = new NodeRows(snapshot, List.copyOf(snapshot));
            nodeRows = cached;
        }
        return cached.list();
    }

    /** Returns a member, including one that has failed or left and has not been purged yet. */
    public Optional<Member> member(String name) {
        return gossip.member(name);
    }

    /** Returns whether a member has shown no run, as an agent of memberlist, which has no rows either. */
    public boolean isMemberlistAgent(String name) {
        return gossip.runId(name).isEmpty();
    }

    /** Returns whether a member has left the cluster or is no longer in the member list. */
    public boolean hasDeparted(String name) {
        return gossip.member(name)
                .map(member -> member.state() == Member.State.LEFT)
                .orElse(true);
    }

    /** Returns whether a member is alive and not suspected. */
    public boolean isAlive(String name) {
        return gossip.member(name)
                .filter(member -> member.state() == Member.State.ALIVE)
                .isPresent();
    }

    /** Sends a user message on a best-effort basis. The message is dropped if the member is unknown. */
    public void send(String name, Bytes message) {
        try {
            gossip.send(name, message);
        } catch (IllegalStateException e) {
            LOG.debug("node {}: cannot send a message: {}", gossip.config().name(), e.getMessage());
        }
    }

    /**
     * Installs the rotated gossip encryption keys. A rotated key is used only for messages to members that also have
     * it.
     */
    public void installKeys(List<byte[]> newestFirst) {
        try {
            gossip.rotateKeys(newestFirst);
        } catch (IllegalStateException e) {
            LOG.debug("node {}: gossip has stopped: {}", gossip.config().name(), e.getMessage());
        }
    }

    public long encryptedWithNewestKey() {
        return gossip.encryptedWithNewestKey();
    }

    /** Sends a user message over a stream. The message is lost if the member is unreachable. */
    @SuppressWarnings("FutureReturnValueIgnored") // the caller detects a lost message when no response arrives
    public void sendReliably(String name, Bytes message) {
        try {
            gossip.sendReliably(name, message);
        } catch (IllegalStateException e) {
            LOG.debug("node {}: cannot send a message: {}", gossip.config().name(), e.getMessage());
        }
    }

    /** Returns whether a member has left the cluster gracefully and is still in the member list. */
    public boolean hasLeft(String name) {
        return gossip.member(name)
                .filter(member -> member.state() == Member.State.LEFT)
                .isPresent();
    }

    /**
     * Returns whether the first attempt to contact the seed nodes is still in progress. If so, the member list may be
     * incomplete.
     */
    public boolean isJoining() {
        return !gossip.hasCalledSeeds();
    }

    /** Returns why the seeds could not be joined, for as long as this member knows no other. */
    public List<String> seedErrors() {
        return gossip.seedErrors();
    }

    /**
     * Returns the configured seeds at which no live member is known to be. This node counts as one, except that a name
     * that lists it is silent while another of its addresses has never answered.
     */
    public List<String> silentSeeds() {
        return gossip.silentSeeds().stream().map(HostPort::toString).toList();
    }

    /**
     * Returns whether there are no seeds, or the first is this node. Of a name's addresses, the lowest counts. Unless the
     * seed is this node's advertised address, that is known only once it has been resolved or has answered.
     */
    public boolean isFirstSeed() {
        return gossip.isFirstSeed();
    }

    /** From now on, finds a seed within two probe intervals of its start or restart, even if it has no seeds itself. */
    public void pursueSeeds() {
        if (!gossip.config().seeds().isEmpty()) {
            Table pursuers = table(PURSUERS);
            put(pursuers, gossip.config().name(), Bytes.EMPTY);
            gossip.pursueSeeds(() -> pursuers.rows().size());
        }
    }

    /** Describes the nodes of other clusters that have been found at the addresses of seeds or former members. */
    public List<String> foreignNodes() {
        return gossip.foreignNodes();
    }

    /** Describes the live nodes that send with a gossip key which this node lacks. */
    public List<String> unreadableMembers() {
        return gossip.unreadableMembers();
    }

    /** Returns the gossip address of a newer node that has this node's name. */
    public Optional<String> successor() {
        return gossip.successor().map(HostPort::text);
    }

    /** Returns the number of alive or suspected members, including this one. */
    public int members() {
        return gossip.liveMembers().size();
    }

    /** Returns the state of each member by name, including this one. */
    public Map<String, Member.State> states() {
        return gossip.members().stream().collect(toMap(Member::name, Member::state));
    }

    /** Returns the gossip addresses of the other live members, except for those that are outbound-only. */
    public List<InetSocketAddress> dialableAddresses() {
        return gossip.members().stream()
                .filter(member -> member.state() == Member.State.ALIVE
                        && !member.name().equals(gossip.config().name()))
                .map(Member::address)
                .filter(address ->
                        !StandInAddress.is(IpAddress.of(address.getAddress()).high()))
                .toList();
    }

    /** Returns whether any known member, including this one, listens on the given port. */
    public boolean isMemberPort(int port) {
        List<Member> members = gossip.members();
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).address().getPort() == port) {
                return true;
            }
        }
        return false;
    }

    /** Returns the address at which other members reach this one, or the bound address if it is outbound-only. */
    public InetSocketAddress address() {
        InetSocketAddress advertised = gossip.local().address();
        return StandInAddress.is(IpAddress.of(advertised.getAddress()).high()) ? gossip.boundAddress() : advertised;
    }

    /** Stops gossip without announcing a leave, to simulate a crash in tests. */
    public void simulateCrash() {
        gossip.close();
    }

    /** Stops gossip before a restart, so that the peers keep this node's routes, names and backends. */
    public void stopWithoutLeaving() {
        gossip.close();
    }

    /** Leaves the cluster, which takes at most {@link #LEAVE_TIMEOUT}, and stops gossip. */
    @Override
    public void close() {
        try {
            gossip.leave(LEAVE_TIMEOUT).get(2 * LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException | IllegalStateException e) {
            LOG.debug(
                    "node {}: cannot announce its departure from the cluster",
                    gossip.config().name(),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        gossip.close();
        ownRows.close();
        dispatcher.stop();
    }
}
