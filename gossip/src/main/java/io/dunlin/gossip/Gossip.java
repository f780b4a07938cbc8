package io.dunlin.gossip;

import static java.util.Objects.requireNonNull;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.hooks.HookedTransport;
import io.dunlin.gossip.hooks.NonBlocking;
import io.dunlin.gossip.sockets.TransportCounters;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.transport.internal.MemoryNetwork;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.RotatingKeys;
import io.dunlin.gossip.wire.internal.StreamCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An embeddable member of a gossip cluster:
 * <pre>{@code
 * var config = GossipConfig.named("node-01").listen("192.168.39.1").encrypted(KeyRing.of(key));
 * try (var gossip = Gossip.start(config.join("192.168.39.2"))) {
 *     gossip.liveMembers().forEach(member -> System.out.println(member.name() + " at " + member.address()));
 *     gossip.broadcast(Bytes.utf8("hello"));
 *     gossip.leave(Duration.ofSeconds(5)).join();
 * }
 * }</pre>
 *
 * <p>A member runs on its own daemon thread, {@code dunlin-gossip-<name>}, or on a thread of a {@link GossipThreads}
 * pool. Its {@link GossipListener} is called on a second thread. All methods are thread-safe, and only {@link #start},
 * which binds the sockets, and {@link #close} block. Messages and metadata are copied. Each returned
 * {@link CompletableFuture} is completed on a different thread. Several members can run in one JVM.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class Gossip implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(Gossip.class);

    private final GossipConfig config;
    private final ProtocolThread thread;
    private final TransportCounters counters;
    private final PendingSends pendingSends = PendingSends.ofPackets();
    private final PendingSends pendingStreams =
            PendingSends.ofStreams(Runtime.getRuntime().maxMemory());
    private final ReliableSends reliableSends;
    private final UserMessages messages;
    private final @Nullable Tables tables;
    private final @Nullable RotatingKeys keys;
    private final Protocol protocol;
    private volatile boolean hasCalledSeeds;
    private volatile List<HostPort> seeds;

    /** The result of a join. */
    public record Joined(int answered, List<String> errors) {
        /**
         * Creates a join result.
         *
         * @param answered the number of members that responded
         * @param errors an error message for each member that did not respond
         */
        public Joined {
            errors = List.copyOf(errors);
        }
    }

    /** The outcome of sending a message reliably. */
    public enum Delivery {
        /** The message was handed to the recipient's operating system. */
        DELIVERED,
        /** No live member has the given name. */
        NO_SUCH_MEMBER,
        /** The recipient was unreachable, the transfer timed out, or the queue of messages was full. */
        FAILED
    }

    /** Starts a member without a listener. See {@link #start(GossipConfig, GossipListener)}. */
    public static Gossip start(GossipConfig config) throws IOException {
        return start(config, GossipListener.NONE);
    }

    /**
     * Starts a member on its own thread. The member is listening when this method returns, and joins its seeds in the
     * background.
     *
     * @throws IllegalArgumentException if the configuration has no address at which other members can reach this one,
     *     or has no key and is neither on loopback nor {@linkplain GossipConfig#plaintext plaintext}
     * @throws java.net.BindException if the port is in use, for UDP or for TCP
     * @throws IOException if the listen address does not belong to this host, or cannot be bound for another reason
     */
    public static Gossip start(GossipConfig config, GossipListener listener) throws IOException {
        return start(config, listener, null);
    }

    /**
     * Starts a member on a thread that is shared with other members. The caller still owns {@code threads} and must
     * close it after the member.
     */
    public static Gossip start(GossipConfig config, GossipListener listener, @Nullable GossipThreads threads)
            throws IOException {
        return start(config, listener, threads, null, null);
    }

    /**
     * Starts a member that uses no sockets and communicates only with the other members of {@code network} in this JVM.
     *
     * @hidden
     */
    @SuppressWarnings("exports")
    public static Gossip startInMemory(GossipConfig config, GossipListener listener, MemoryNetwork network)
            throws IOException {
        return start(config, listener, null, requireNonNull(network, "network"), null);
    }

    /**
     * Starts a member with the transport of an overlay node, whose type is not exported.
     *
     * @hidden
     */
    @SuppressWarnings("exports")
    public static Gossip startWith(GossipConfig config, GossipListener listener, HookedTransport.Factory transport)
            throws IOException {
        return start(config, listener, null, null, transport);
    }

    private static Gossip start(
            GossipConfig config,
            GossipListener listener,
            @Nullable GossipThreads threads,
            @Nullable MemoryNetwork network,
            HookedTransport.@Nullable Factory routing)
            throws IOException {
        var thread = new ProtocolThread(config.name(), threads, requireNonNull(listener, "listener"));
        try {
            thread.runAfterStop(config.retainKeyRing());
            GossipAssembly parts = GossipAssembly.of(config, listener, thread, network, routing);
            var gossip = new Gossip(config, thread, parts);
            if (listener instanceof NonBlocking node) {
                gossip.writeFirstRow(node);
            }
            thread.start(parts.protocol()::start, parts::stop);
            if (!config.seeds().isEmpty()) {
                thread.run(() -> gossip.protocol.join(addresses(config.seeds()), gossip::logFailedSeeds));
            }
            return gossip;
        } catch (IOException | RuntimeException | Error e) {
            // The caller gets nothing to close, so the thread must end here.
            thread.close();
            throw e;
        }
    }

    private Gossip(GossipConfig config, ProtocolThread thread, GossipAssembly parts) {
        this.config = config;
        this.seeds = config.seeds();
        this.thread = thread;
        this.counters = parts.counters();
        this.messages = parts.messages();
        this.tables = parts.tables();
        this.keys = parts.keys();
        this.protocol = parts.protocol();
        this.reliableSends = new ReliableSends(
                ReliableSends.Peers.of(protocol.membership()), config.profile().streamTimeout());
    }

    private void writeFirstRow(NonBlocking node) {
        Tables own = tables;
        if (own != null) {
            node.firstRow(own.generation()).ifPresent(row -> {
                var _ = own.table(row.table()).put(row.key(), Bytes.wrap(row.value())); // The node writes it again.
            });
        }
    }

    /**
     * Converts the seeds to socket addresses without resolving host names. Host names are resolved on every connection
     * attempt.
     */
    private static List<InetSocketAddress> addresses(List<HostPort> seeds) {
        return seeds.stream().map(HostPort::address).toList();
    }

    private void logFailedSeeds(Protocol.JoinResult result) {
        hasCalledSeeds = true;
        if (result.answered() == 0 && !thread.isClosed()) {
            LOG.warn("gossip {}: no seed has responded yet: {}", config.name(), result.errors());
        }
    }

    public GossipConfig config() {
        return config;
    }

    /**
     * Returns whether the initial join attempt has completed, successfully or not, for every configured seed. Until
     * then, an empty peer list does not mean that this member is alone in the cluster.
     */
    public boolean hasCalledSeeds() {
        return hasCalledSeeds || config.seeds().isEmpty();
    }

    /**
     * Returns why this member is split from its seeds, or an empty list. That is the case if all seeds failed in the join
     * and no other member has appeared since. It is also the case if a seed has failed for 15 s without having left, and
     * either this member is alone, or the address is one of several that a seed's name still has.
     */
    public List<String> seedErrors() {
        return protocol.seedErrors();
    }

    /**
     * Returns the seeds at which no live member, including this one, is known to be. A name that lists this member is silent
     * while another of its addresses has never answered.
     *
     * @since 0.8.0
     * @hidden
     */
    public List<HostPort> silentSeeds() {
        Set<InetSocketAddress> reached = protocol.seedStanding().reached();
        return seeds.stream()
                .distinct()
                .filter(seed -> !reached.contains(seed.address()) && !isAdvertised(seed))
                .toList();
    }

    /**
     * Returns whether there are no seeds, or the first is known to be this member. Of a name's addresses, the lowest counts.
     *
     * @since 0.8.0
     * @hidden
     */
    public boolean isFirstSeed() {
        List<HostPort> all = seeds;
        return all.isEmpty() || protocol.seedStanding().isFirst() || isAdvertised(all.getFirst());
    }

    /** Answers for the member's own address before the protocol thread has begun to join. */
    private boolean isAdvertised(HostPort seed) {
        return member(config.name())
                .filter(self -> self.address().equals(seed.address()))
                .isPresent();
    }

    /**
     * From now on, looks for silent and restarted seeds in every probe interval.
     *
     * @param pursuers returns how many live members do so, of which only a few take each turn. It must not block
     * @since 0.8.0
     * @hidden
     */
    public void pursueSeeds(IntSupplier pursuers) {
        thread.run(() -> protocol.pursueSeeds(pursuers));
    }

    /**
     * Describes each address of a seed or a failed member at which a member of another cluster has responded in the last
     * five minutes. Such a member has the same key and label, but other peers and other seeds, and is not joined.
     */
    public List<String> foreignNodes() {
        return protocol.foreignNodes();
    }

    /**
     * Describes each live member that accepts this member's key, but has been sending with another for 15 s.
     *
     * @since 0.9.0
     * @hidden
     */
    public List<String> unreadableMembers() {
        return protocol.unreadableMembers();
    }

    /**
     * Returns the address of a newer process that has this member's name, for as long as that process responds. A member
     * can be replaced in this way while it is paused or partitioned. It should then stop, because its peers know only one
     * address for each name.
     */
    public Optional<InetSocketAddress> successor() {
        return protocol.conflicts().successor();
    }

    /**
     * Returns all known members, including this one, in no particular order. Members that failed or left are included
     * until they are purged; {@link #liveMembers} omits them.
     */
    public List<Member> members() {
        return protocol.members();
    }

    /** Returns the {@link #members} that are alive or only suspected, as memberlist's {@code Members} does. */
    public List<Member> liveMembers() {
        return members().stream()
                .filter(member -> member.state() == Member.State.ALIVE || member.state() == Member.State.SUSPECT)
                .toList();
    }

    /** Returns the member with the given name, if it is known. */
    public Optional<Member> member(String name) {
        return protocol.member(requireNonNull(name, "name"));
    }

    /**
     * Returns a number that identifies the current run of a member. It changes when the member restarts, and not when it
     * refutes a suspicion, updates its metadata or returns from a partition. Compare it only for equality.
     *
     * @return empty if the member is unknown, or is a memberlist agent. Those also do not relay
     *     the number, so beside them it can arrive some time after the member has joined
     * @since 0.7.0
     */
    public OptionalLong runId(String name) {
        long run = protocol.runOf(requireNonNull(name, "name"));
        return run == 0 ? OptionalLong.empty() : OptionalLong.of(run);
    }

    /** Returns the local member as other members see it. */
    public Member local() {
        return member(config.name()).orElseThrow();
    }

    /** Returns the configured key ring, which may be modified while in use, or empty if encryption is disabled. */
    public Optional<KeyRing> keyRing() {
        return Optional.ofNullable(config.keyRing());
    }

    /**
     * Returns the replicated tables that this member shares with the cluster.
     *
     * @throws IllegalStateException if tables are not enabled in the configuration
     */
    public Tables tables() {
        if (tables == null) {
            throw new IllegalStateException(
                    "gossip \"" + config.name() + "\" has no tables: enable them with GossipConfig.tables");
        }
        return tables;
    }

    /**
     * Returns the address of this member's sockets, which can differ from the one that it advertises.
     *
     * @since 0.8.0
     */
    public InetSocketAddress boundAddress() {
        return protocol.boundAddress();
    }

    /** Returns a snapshot of this member's transport counters, drop counters and local health. */
    public GossipStats stats() {
        var transport = counters.snapshot();
        pendingSends.addDropsTo(transport);
        pendingStreams.addDropsTo(transport);
        var drops = new TreeMap<>(protocol.drops());
        drops.putAll(thread.callbacks().drops());
        return new GossipStats(transport, drops, protocol.health());
    }

    /**
     * Joins a cluster by exchanging the full state (push/pull) with each of the given members. These members replace
     * the previously configured seeds.
     */
    public CompletableFuture<Joined> join(List<HostPort> members) {
        if (members.isEmpty() || members.size() > GossipConfig.MAX_SEEDS) {
            throw new IllegalArgumentException(
                    "cannot join " + members.size() + " members: expected 1 to " + GossipConfig.MAX_SEEDS);
        }
        List<HostPort> given = List.copyOf(members);
        return thread.submit(answer -> {
            seeds = given;
            protocol.join(addresses(given), result -> answer.accept(new Joined(result.answered(), result.errors())));
        });
    }

    /**
     * Announces that this member is leaving, so that other members do not report it as failed. The future completes
     * when the announcement has reached its retransmit limit, or after {@code timeout}. Call {@link #close} afterwards.
     */
    public CompletableFuture<Void> leave(Duration timeout) {
        Duration saturated = Duration.ofNanos(TimeUnit.NANOSECONDS.convert(requireNonNull(timeout, "timeout")));
        return thread.<Boolean>submit(answer -> protocol.leave(saturated, () -> answer.accept(true)))
                .thenApply(left -> null);
    }

    /** Replaces this member's metadata and announces the change to the cluster. */
    public void updateMeta(Bytes meta) {
        config.checkMeta(meta);
        Bytes copy = Bytes.copyOf(meta.array());
        thread.run(() -> protocol.updateMeta(copy));
    }

    /**
     * Rotates the encryption keys. The given keys replace those installed by the previous call, and their fingerprints
     * are announced to the cluster.
     *
     * <p>If a peer announces any of these keys, traffic to it is encrypted with the newest key that both sides have.
     * Traffic to all other members, and to unknown peers, uses the key ring's primary key. Members need not receive a
     * new key at the same time. However, remove an old key only after every member has had the next key for longer than
     * the gossip propagation time.
     *
     * @param newestFirst the keys, 16, 24 or 32 bytes each; they are copied. All members must have the same keys,
     *     except during a rotation
     * @throws IllegalStateException if the configuration has no key ring
     * @since 0.7.0
     */
    public void rotateKeys(List<byte[]> newestFirst) {
        if (keys == null) {
            throw new IllegalStateException("gossip \"" + config.name() + "\" is not encrypted: configure a key ring");
        }
        thread.requireOpen();
        keys.rotate(newestFirst); // install the keys before announcing them
        thread.run(protocol::announceKeys);
    }

    /**
     * Returns how many packets and stream messages this member has encrypted with its newest rotating key (see
     * {@link #rotateKeys}). Returns 0 if no rotating key is installed.
     *
     * @since 0.7.0
     */
    public long encryptedWithNewestKey() {
        return keys == null ? 0 : keys.sealedByNewest();
    }

    /**
     * Sends a user message to all other members on a best-effort basis, in one packet per member.
     *
     * @return false if the message was dropped because too many broadcasts are in progress
     * @throws IllegalArgumentException if the message does not fit in a packet
     */
    public boolean broadcast(Bytes data) {
        Bytes copy = copyForPacket(data);
        if (!messages.reserveBroadcast()) {
            return false;
        }
        thread.run(() -> messages.broadcast(copy));
        return true;
    }

    /**
     * Sends a user message to one member in a single UDP packet, on a best-effort basis. The message is discarded if
     * there is no such member, or if 8 MiB of messages are already waiting to be sent.
     *
     * @throws IllegalArgumentException if the message does not fit in a packet
     */
    public void send(String name, Bytes data) {
        requireNonNull(name, "name");
        Bytes copy = copyForPacket(data);
        if (!pendingSends.reserve(copy)) {
            return;
        }
        thread.run(() -> {
            pendingSends.release(copy);
            Member member = protocol.membership().member(name);
            if (member != null) {
                protocol.membership().send(member, copy.array());
            }
        });
    }

    private Bytes copyForPacket(Bytes data) {
        int maxLength = protocol.membership().maxPacketMessage();
        if (data.length() > maxLength) {
            throw new IllegalArgumentException("user message of " + data.length()
                    + " bytes does not fit in a packet: the maximum is " + maxLength + "; use sendReliably");
        }
        thread.requireOpen();
        return Bytes.copyOf(data.array());
    }

    /**
     * Sends a user message to one member over TCP. The recipient accepts messages of up to one twentieth of its maximum
     * heap size. Messages wait in up to an eighth of this JVM's heap, and at most 256 MiB; further ones fail at once. They can
     * overtake each other, unless the caller waits for each result.
     */
    public CompletableFuture<Delivery> sendReliably(String name, Bytes data) {
        if (data.length() > StreamCodec.MAX_USER_MESSAGE) {
            throw new IllegalArgumentException("user message of " + data.length()
                    + " bytes is too long: the maximum is " + StreamCodec.MAX_USER_MESSAGE);
        }
        requireNonNull(name, "name");
        thread.requireOpen();
        Bytes copy = Bytes.copyOf(data.array());
        if (!pendingStreams.reserve(copy)) {
            return CompletableFuture.completedFuture(Delivery.FAILED);
        }
        return thread.submitUnordered(answer -> reliableSends.send(name, copy.array(), outcome -> {
            pendingStreams.release(copy);
            answer.accept(outcome);
        }));
    }

    /**
     * Stops this member immediately without notifying the cluster. Other members will report it as failed unless it has
     * {@link #leave left}. Idempotent. Completes all futures, and waits until the sockets are closed. Unless a listener or
     * watcher calls it, it also waits up to two seconds for them to receive the remaining events; the rest are discarded.
     * Afterwards, the methods that send anything throw {@link IllegalStateException}.
     */
    @Override
    public void close() {
        thread.close();
    }
}
