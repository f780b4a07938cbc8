package io.dunlin.lb;

import io.dunlin.lb.internal.SavedFlow;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.IntConsumer;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The connection tracking table, which records the backend selected for each flow from a local workload to a service.
 * All worker threads on a node share one table, because the two directions of a flow may be processed by different
 * workers.
 *
 * <p>The table is bounded. It holds up to the configured number of established flows, which have seen traffic in both
 * directions. Another 1/16 of that number is reserved for half-open flows, whose TCP handshake is incomplete or which
 * have received no reply.
 *
 * <p>The table grows on demand to about 110 bytes per flow, mostly in direct memory, and never shrinks. It allocates
 * nothing else. If the JVM has no memory for growth, the table behaves as if it were full and retries a minute later.
 * The failed attempt may stall workers for half a second.
 *
 * <p>Thread-safe. The table has {@value #SHARDS} shards. The shard is selected by the client's address and port,
 * because these appear in packets in both directions. A packet that opens or closes a flow locks one shard, and
 * most others take no lock.
 */
public final class FlowTable {
    /** The default limit on established flows. */
    public static final int DEFAULT_MAX_FLOWS = 1 << 20;

    /** The minimum value that can be configured as the limit on established flows. */
    public static final int MIN_CAPACITY = 1024;

    /** The maximum value that can be configured as the limit on established flows. */
    public static final int MAX_CAPACITY = 1 << 24;

    private static final int SHARDS = 64;
    /** The number of flow records above which the table no longer fits in a typical L2 cache. */
    private static final int LARGE = 1 << 15;
    /**
     * The extra capacity of each shard beyond the mean number of flows per shard, in standard deviations. It is needed
     * because hashing does not distribute flows perfectly evenly.
     */
    private static final int HEADROOM_DEVIATIONS = 6;
    /**
     * The divisor that sizes the half-open flow reserve: one half-open slot is reserved per this many established
     * flows.
     */
    private static final int OPENING_SHARE = 16;

    /** The cache of direct datagram flows has one entry per this many established flows. */
    private static final int DIRECT_SHARE = 16;

    private final long seed;
    private final FlowMemory memory;
    private final FlowShard[] shards = new FlowShard[SHARDS];
    private final FragmentTable fragments = new FragmentTable();
    private final DirectDatagrams directDatagrams;

    /** Every backend ever selected for a flow. Packets from any other address bypass the lookup and fragment tracking. */
    private final AddressFilter backends = new AddressFilter();

    /** Whether a direct flow has ever been translated. Until then, only the first packets of direct flows need a lookup. */
    private volatile boolean hasDirectFlows;

    /** Whether a flow has ever been created. Until then, packets that are not addressed to a VIP skip the lookup. */
    private volatile boolean isUsed;

    private final SuspendedFlows suspended = new SuspendedFlows(this);

    private volatile ClientSockets sockets = (_, _, _, _, _, _) -> false;

    /** The TCP sockets of clients that run in the same process as the table. */
    @FunctionalInterface
    public interface ClientSockets {
        /**
         * Returns whether a client, whose address is passed as {@link IpAddress#high()} and {@link IpAddress#low()}, has this
         * connection. It is called while a part of the table is locked, so it must not wait for a thread that sends packets.
         * Using the locked part, as {@link FlowTable#size} does, throws {@link IllegalStateException}.
         */
        boolean isOpen(int vni, long clientHigh, long clientLow, int clientPort, IpAddress vip, int vipPort);
    }

    /**
     * Creates an empty table.
     *
     * @param maxFlows the maximum number of established flows, from {@value #MIN_CAPACITY} to {@value #MAX_CAPACITY}
     * @param random an unpredictable source for the hash seed, so that an attacker cannot construct colliding flows
     */
    public FlowTable(int maxFlows, RandomGenerator random) {
        this(maxFlows, random, new FlowMemory(Memory::allocate, long[]::new));
    }

    FlowTable(int maxFlows, RandomGenerator random, FlowMemory memory) {
        if (maxFlows < MIN_CAPACITY || maxFlows > MAX_CAPACITY) {
            throw new IllegalArgumentException(
                    "invalid flow table size " + maxFlows + ": expected " + MIN_CAPACITY + " to " + MAX_CAPACITY);
        }
        this.memory = memory;
        seed = random.nextLong();
        directDatagrams = new DirectDatagrams(maxFlows / DIRECT_SHARE);
        int mean = maxFlows / SHARDS;
        int share = mean + (int) (HEADROOM_DEVIATIONS * Math.sqrt(mean));
        for (int i = 0; i < SHARDS; i++) {
            shards[i] = new FlowShard(seed, share, Math.max(1, share / OPENING_SHARE), memory);
        }
    }

    /** Keeps idle TCP flows for as long as their sockets are open, unless their service sets a timeout of its own. */
    public void keepWhileOpen(ClientSockets clients) {
        sockets = Objects.requireNonNull(clients, "clients");
    }

    /**
     * Sets the listener for each open TCP connection that is evicted, and each flow for which there is no memory. It is not
     * told of closed, opening and UDP flows, whose eviction is routine. It replaces the previous listener, and is called
     * while a part of the table is locked, so it must not block, throw or use the table.
     *
     * @param listener gets the VNI of the flow's network
     * @since 0.8.0
     */
    public void onOverflow(IntConsumer listener) {
        Objects.requireNonNull(listener, "listener");
        for (FlowShard shard : shards) {
            shard.onOverflow(listener);
        }
    }

    /** Returns whether a flow has been idle for too long. The caller must have locked its shard. */
    boolean hasExpired(VirtualService service, FlowShard shard, int at, long nowNanos) {
        if (!service.isExpired(shard.records(), at, nowNanos)) {
            return false;
        }
        shard.setCallbackThread(Thread.currentThread());
        try {
            return !renewIfOpen(service.service(), shard.records(), at, nowNanos);
        } finally {
            shard.setCallbackThread(null);
        }
    }

    private boolean renewIfOpen(Service service, Memory records, int at, long nowNanos) {
        long high = FlowRecord.clientHigh(records, at);
        long low = FlowRecord.clientLow(records, at);
        IpAddress vip = service.vip(IpAddress.isIpv4(high, low));
        boolean isOpen = vip != null
                && FlowRecord.protocol(records, at) == IpProtocol.TCP
                && FlowRecord.state(records, at) != FlowState.CLOSED
                && service.timeouts().hasTcpDefaults()
                && sockets.isOpen(
                        FlowRecord.vni(records, at),
                        high,
                        low,
                        FlowRecord.clientPort(records, at),
                        vip,
                        FlowRecord.vipPort(records, at));
        if (isOpen) {
            FlowRecord.setLastSeen(records, at, FlowClock.ticks(nowNanos));
        }
        return isOpen;
    }

    /**
     * Returns the address of the backend that a client's TCP connection to a virtual IP leads to, or null if it has no such
     * connection. Locks a part of the table briefly.
     *
     * @since 0.9.0
     */
    public @Nullable IpAddress backendOf(
            ServiceTable services, int vni, IpAddress client, int clientPort, IpAddress vip, int vipPort) {
        VirtualService service = services.virtualServiceAt(vni, vip.high(), vip.low());
        if (service == null) {
            return null;
        }
        FlowKey key = newKey().set(vni, IpProtocol.TCP, client.high(), client.low(), clientPort);
        FlowShard shard = shard(key);
        shard.lock();
        try {
            int record = shard.findByService(key, service.id(), vipPort);
            if (record == FlowShard.NONE) {
                return null;
            }
            int at = FlowShard.offset(record);
            return new IpAddress(
                    FlowRecord.backendHigh(shard.records(), at), FlowRecord.backendLow(shard.records(), at));
        } finally {
            shard.unlock();
        }
    }

    /**
     * Removes the established flows of some clients without resetting them, and drops their packets until the deadline.
     *
     * @param isClient selects the clients by VNI and address
     * @param max the most flows to remove
     * @hidden
     */
    @SuppressWarnings({"exports", "InvalidBlockTag"})
    public List<SavedFlow> suspend(
            ServiceTable services, BiPredicate<Integer, IpAddress> isClient, int max, long untilNanos) {
        return suspended.suspend(services, isClient, max, untilNanos);
    }

    /**
     * Takes over the flows that another table has suspended, and drops their packets until they are resumed or the deadline
     * has passed.
     *
     * @hidden
     */
    @SuppressWarnings({"exports", "InvalidBlockTag"})
    public void inherit(List<SavedFlow> saved, long untilNanos) {
        isUsed = true;
        suspended.inherit(saved, untilNanos);
    }

    /**
     * Resumes the inherited flows whose backends are in the latest service table.
     *
     * @hidden
     */
    @SuppressWarnings("InvalidBlockTag")
    public void resume(ServiceTable services, long nowNanos) {
        suspended.resume(services, nowNanos);
    }

    SuspendedFlows suspended() {
        return suspended;
    }

    /** Returns the total number of flows, including those that are not yet established. */
    public int size() {
        return (int) sum(FlowShard::size);
    }

    /** Returns the number of established flows, which have seen traffic in both directions. */
    public int settled() {
        return (int) sum(FlowShard::established);
    }

    /** Returns the number of half-open or unreplied flows that were evicted because the table was full. */
    public long evictedOpening() {
        return sum(FlowShard::evictedOpening);
    }

    /** Returns the number of established flows that were evicted because the table was full. */
    public long evictedSettled() {
        return sum(FlowShard::evictedEstablished);
    }

    private long sum(ToLongFunction<FlowShard> count) {
        long sum = 0;
        for (FlowShard shard : shards) {
            shard.lock();
            try {
                sum += count.applyAsLong(shard);
            } finally {
                shard.unlock();
            }
        }
        return sum;
    }

    /** Returns how often an allocation failed while growing the table or adding a flow. */
    public long memoryRefused() {
        return memory.failures();
    }

    /**
     * Returns whether the table has outgrown the CPU cache, so that {@linkplain FlowPrefetcher prefetching} is
     * worthwhile.
     */
    boolean isLarge() {
        return shards[0].groups().capacity() >= LARGE / SHARDS; // All shards have about the same size.
    }

    /**
     * Returns a new lookup key that uses this table's hash seed. The key is mutable, and must be confined to one
     * thread.
     */
    FlowKey newKey() {
        return new FlowKey(seed);
    }

    /** Returns the shard that holds the client's flows. The caller must lock it. */
    FlowShard shard(FlowKey key) {
        return shards[shardNumber(key)];
    }

    static int shardNumber(FlowKey key) {
        return (int) (key.hash >>> 58);
    }

    boolean isUsed() {
        return isUsed;
    }

    int shards() {
        return SHARDS;
    }

    FlowShard shard(int number) {
        return shards[number];
    }

    FragmentTable fragments() {
        return fragments;
    }

    DirectDatagrams directDatagrams() {
        return directDatagrams;
    }

    boolean hasDirectFlows() {
        return hasDirectFlows;
    }

    /** Returns false if the address has never been selected for a flow. */
    boolean mayBeBackend(long high, long low) {
        return backends.mayContain(high, low);
    }

    /**
     * Adds a new flow to a shard that the caller has locked. Returns the index of the flow's record, or
     * {@link FlowShard#NONE} if no memory is available.
     *
     * @param sourcePort the result of {@link PortChoice}
     */
    int insert(
            FlowShard shard,
            FlowKey key,
            int service,
            int vipPort,
            Member member,
            int backendPort,
            int sourcePort,
            int ticks,
            ServiceTable services) {
        if (!isUsed) {
            // The flag is set before the flow's first packet is sent, so it is visible by the time a reply arrives.
            isUsed = true;
        }
        IpAddress backend = member.address(key.isIpv4());
        backends.add(backend);
        makeRoom(shard, key, services);
        int record =
                shard.insert(key, service, vipPort, member.id(), backend.high(), backend.low(), backendPort, ticks);
        return complete(shard, key, record, member, sourcePort, ticks);
    }

    /** Like {@link #insert}, for a flow to a backend's own address whose port another flow has. */
    int insertDirect(
            FlowShard shard,
            FlowKey key,
            long high,
            long low,
            int port,
            int sourcePort,
            int ticks,
            ServiceTable services) {
        if (!hasDirectFlows) {
            hasDirectFlows = true;
        }
        makeRoom(shard, key, services);
        int record = shard.insert(key, DirectFlows.ID, port, DirectFlows.ID, high, low, port, ticks);
        return complete(shard, key, record, DirectFlows.MEMBER, sourcePort, ticks);
    }

    private static void makeRoom(FlowShard shard, FlowKey key, ServiceTable services) {
        int victim = shard.victimBeforeInsert(key.vni);
        if (victim != FlowShard.NONE) {
            remove(shard, victim, services);
        }
    }

    private static int complete(FlowShard shard, FlowKey key, int record, Member member, int sourcePort, int ticks) {
        if (record != FlowShard.NONE) {
            if (sourcePort == key.clientPort || shard.translate(record, sourcePort, ticks)) {
                member.flows().incrementAndGet();
                return record;
            }
            shard.remove(record);
        }
        shard.reportOverflow(key.vni);
        return FlowShard.NONE;
    }

    /**
     * Returns whether a new flow can be created between the given source port and backend port without colliding with
     * an existing flow. The caller must have locked the shard. As in Linux conntrack, a closed or expired flow is
     * removed instead of being treated as a collision. Otherwise, replies to the new connection would be translated
     * using the stale flow.
     */
    boolean isFree(
            FlowShard shard,
            FlowKey key,
            long backendHigh,
            long backendLow,
            int backendPort,
            boolean hairpin,
            long nowNanos,
            ServiceTable services) {
        int record = shard.findByBackend(key, backendHigh, backendLow, backendPort, hairpin);
        if (record == FlowShard.NONE) {
            return true;
        }
        boolean isOver = hasEnded(shard, FlowShard.offset(record), services, nowNanos);
        if (isOver) {
            remove(shard, record, services);
        }
        return isOver;
    }

    /** Returns whether a flow is closed or has expired. The caller must have locked its shard. */
    boolean hasEnded(FlowShard shard, int at, ServiceTable services, long nowNanos) {
        VirtualService service = services.virtualService(FlowRecord.service(shard.records(), at));
        return FlowRecord.state(shard.records(), at) == FlowState.CLOSED
                || service != null && hasExpired(service, shard, at, nowNanos);
    }

    /** Removes a flow from a shard that the caller has locked. Both ends of an open TCP connection will be reset. */
    static void remove(FlowShard shard, int record, ServiceTable services) {
        Member member = services.member(FlowRecord.member(shard.records(), FlowShard.offset(record)));
        if (member != null) {
            member.flows().decrementAndGet();
        }
        Memory records = shard.records();
        int at = FlowShard.offset(record);
        if (isOpenConnection(records, at)) {
            shard.pendingResets().add(records, at);
        }
        shard.remove(record);
    }

    private static boolean isOpenConnection(Memory records, int at) {
        return FlowRecord.protocol(records, at) == IpProtocol.TCP
                && FlowState.isEstablished(FlowRecord.state(records, at));
    }

    /** Updates the flow's last-seen time, and moves the flow to the given connection tracking state. */
    static void advance(FlowShard shard, int record, int state, int ticks, ServiceTable services) {
        int at = FlowShard.offset(record);
        FlowRecord.setLastSeen(shard.records(), at, ticks);
        if (state == FlowRecord.state(shard.records(), at)) {
            return;
        }
        FlowRecord.setState(shard.records(), at, state);
        if (shard.isOpening(record) && FlowState.isEstablished(state)) {
            int victim = shard.victimBeforeEstablish(ticks);
            if (victim != FlowShard.NONE) {
                if (isOpenConnection(shard.records(), FlowShard.offset(victim))) {
                    shard.reportOverflow(shard.vni(victim));
                }
                remove(shard, victim, services);
            }
            shard.markEstablished(record);
        }
    }
}
