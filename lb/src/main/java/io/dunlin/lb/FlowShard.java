package io.dunlin.lb;

import io.dunlin.vxlan.wire.Memory;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One shard of the flow table, which holds the flows for a subset of the clients. Callers must hold the shard's
 * {@linkplain #lock lock}, except for {@link SteadyFlows}, which validates what it reads with a {@linkplain #stamp stamp}.
 *
 * <p>A flow is <em>established</em> once it has seen traffic in both directions. It is <em>half-open</em> while its TCP
 * handshake is incomplete or it has received no reply. A shard limits the number of established flows, and has a small
 * additional capacity for half-open flows. A new flow takes a free slot or evicts the oldest half-open flow. It never
 * evicts an established flow, so a SYN flood cannot break established connections. If a flow becomes established while
 * the shard is full, the lowest-priority flow in a small sample is evicted. Both kinds of eviction spare
 * the networks that hold less than another.
 *
 * <p>The shard grows on demand. If it cannot allocate memory, it is limited to its current capacity.
 *
 * <p>A lookup searches the client's {@linkplain FlowGroups hash bucket} first. If any bucket has overflowed, it then
 * searches the overflow index for the packet's direction.
 */
final class FlowShard {
    /** The record index that a lookup returns when no flow matches. */
    static final int NONE = -1;

    private static final int INITIAL_GROUPS = 4;

    private static final VarHandle STAMP;

    static {
        try {
            STAMP = MethodHandles.lookup().findVarHandle(FlowShard.class, "stamp", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    /**
     * The number of spin iterations before a waiting thread yields the CPU, so that a descheduled lock holder can run.
     */
    private static final int SPINS = 100;

    /** Counts each acquisition and release of the lock, so it is odd while the lock is held. Written through {@link #STAMP}. */
    private volatile long stamp;

    /** The lock's holder while it runs application code. Read without the lock, since a thread looks only for itself. */
    private @Nullable Thread callbackThread;

    private volatile @Nullable IntConsumer onOverflow;

    private final PendingResets pendingResets = new PendingResets();
    private final FlowSample sample = new FlowSample();
    private final FlowKey scratchKey;
    private final Handshakes handshakes;
    private final FlowMemory memory;
    private final int configuredMaxEstablished;
    private final int configuredMaxRecords;
    private final int maxGroups;
    /**
     * The effective limit on established flows. This limit and {@code maxRecords} are lowered below their configured
     * values if an allocation fails.
     */
    private int maxEstablished;

    private int maxRecords;
    private FlowGroups groups;
    private OpeningQueue opening;
    private FlowIndex overflowByService;
    private FlowIndex overflowByBackend;

    private int size;
    private int established;
    private int clockHand;
    private int portBlock;
    private long evictedOpening;
    private long evictedEstablished;

    /**
     * Creates an empty shard.
     *
     * @param seed the seed with which flow keys are hashed
     */
    FlowShard(long seed, int maxEstablished, int maxOpening, FlowMemory memory) {
        this.scratchKey = new FlowKey(seed);
        this.handshakes = new Handshakes(seed);
        this.memory = memory;
        this.configuredMaxEstablished = maxEstablished;
        this.configuredMaxRecords = maxEstablished + maxOpening;
        this.maxGroups = FlowGroups.countFor(configuredMaxRecords);
        this.maxEstablished = configuredMaxEstablished;
        this.maxRecords = configuredMaxRecords;
        this.groups = new FlowGroups(Math.min(INITIAL_GROUPS, maxGroups), memory);
        this.opening = new OpeningQueue(groups.capacity());
        this.overflowByService = new FlowIndex(memory);
        this.overflowByBackend = new FlowIndex(memory);
    }

    /**
     * Acquires the shard's spin lock. The lock is held only for the duration of a lookup. A monitor would cost a second
     * atomic operation, and would discard the CPU's speculative work on the next lookup.
     */
    @SuppressWarnings("ThreadPriorityCheck") // Correctness does not depend on the yield.
    void lock() {
        for (int spins = 0; !tryLock(); spins++) {
            if (spins < SPINS) {
                Thread.onSpinWait();
            } else if (Thread.currentThread().equals(callbackThread)) {
                throw new IllegalStateException("ClientSockets.isOpen must not use the flow table, which is locked");
            } else {
                Thread.yield();
            }
        }
    }

    private boolean tryLock() {
        long free = stamp();
        if (!STAMP.compareAndSet(this, free, free + 1)) {
            return false;
        }
        VarHandle.storeStoreFence(); // A reader that sees one of the holder's writes must also see the stamp.
        return true;
    }

    /** Begins a read without the lock. The values read may be inconsistent until {@link #isUnchanged} confirms them. */
    long stamp() {
        return stamp & ~1;
    }

    /** Returns whether nobody has held the lock since {@link #stamp} returned this value. */
    boolean isUnchanged(long since) {
        VarHandle.acquireFence(); // Keeps the caller's reads ahead of this one.
        return stamp == since;
    }

    void setCallbackThread(@Nullable Thread thread) {
        callbackThread = thread;
    }

    void onOverflow(IntConsumer listener) {
        onOverflow = listener;
    }

    void reportOverflow(int vni) {
        IntConsumer listener = onOverflow;
        if (listener != null) {
            listener.accept(vni);
        }
    }

    void unlock() {
        long held = stamp;
        assert (held & 1) != 0 : "the shard was used without its lock";
        STAMP.setRelease(this, held + 1); // Pairs with the read in stamp().
    }

    /**
     * Returns the hash buckets, which may be searched without the lock. The returned object may then be stale, but is safely
     * published because the fields that a search reads are final.
     */
    FlowGroups groups() {
        return groups;
    }

    /**
     * Returns the memory that holds the flow records, at the offsets given by {@link #offset}. Any {@link #insert} may
     * reallocate this memory.
     */
    Memory records() {
        return groups.records();
    }

    /** Returns the offset of a record in {@link #records}. */
    static int offset(int record) {
        return record * FlowRecord.BYTES;
    }

    Handshakes handshakes() {
        return handshakes;
    }

    /** Returns whether a {@link Redispatcher} is still looking for the flow's backend. */
    boolean isRedispatching(int record) {
        int at = offset(record);
        Handshake handshake = handshakes.find(
                FlowRecord.key(records(), at, scratchKey),
                FlowRecord.service(records(), at),
                FlowRecord.vipPort(records(), at));
        return handshake != null && !handshake.isAccepted;
    }

    PendingResets pendingResets() {
        return pendingResets;
    }

    int size() {
        return size;
    }

    int established() {
        return established;
    }

    /**
     * Returns the number of slots, which is the exclusive upper bound of record indexes. Indexes change when the shard
     * grows.
     */
    int capacity() {
        return groups.capacity();
    }

    long evictedOpening() {
        return evictedOpening;
    }

    long evictedEstablished() {
        return evictedEstablished;
    }

    /**
     * Looks up a flow by client, service and VIP port. Returns its record index, or {@link #NONE} if there is no match.
     */
    int findByService(FlowKey key, int service, int vipPort) {
        int record = groups.findByService(key, service, vipPort);
        return record != NONE || !hasOverflow() ? record : findOverflowByService(key, service, vipPort);
    }

    /** Returns whether any flow is stored outside its client's bucket. */
    boolean hasOverflow() {
        return !overflowByService.isEmpty();
    }

    private int findOverflowByService(FlowKey key, int service, int vipPort) {
        int hash = hashByService(key, service, vipPort);
        for (int slot = overflowByService.find(hash, hash);
                slot != FlowIndex.NONE;
                slot = overflowByService.find(hash, slot + 1)) {
            int record = overflowByService.record(slot);
            if (FlowRecord.matchesService(records(), offset(record), key, service, vipPort)) {
                return record;
            }
        }
        return NONE;
    }

    /**
     * Looks up a flow by client, backend address and backend port. Returns its record index, or {@link #NONE} if there
     * is no match.
     */
    int findByBackend(FlowKey key, long backendHigh, long backendLow, int backendPort, boolean hairpin) {
        int record = groups.findByBackend(key, backendHigh, backendLow, backendPort, hairpin);
        return record != NONE || !hasOverflow()
                ? record
                : findOverflowByBackend(key, backendHigh, backendLow, backendPort, hairpin);
    }

    private int findOverflowByBackend(
            FlowKey key, long backendHigh, long backendLow, int backendPort, boolean hairpin) {
        int hash = hashByBackend(key, backendHigh, backendLow, backendPort);
        for (int slot = overflowByBackend.find(hash, hash);
                slot != FlowIndex.NONE;
                slot = overflowByBackend.find(hash, slot + 1)) {
            int record = overflowByBackend.record(slot);
            if (FlowRecord.matchesBackend(
                    records(), offset(record), key, backendHigh, backendLow, backendPort, hairpin)) {
                return record;
            }
        }
        return NONE;
    }

    /**
     * Inserts a new half-open flow. The caller must first evict the flow returned by {@link #victimBeforeInsert}. Returns
     * the record index, or {@link #NONE} if the hash bucket is full and there is no memory to grow the overflow
     * indexes.
     */
    int insert(
            FlowKey key,
            int service,
            int vipPort,
            int member,
            long backendHigh,
            long backendLow,
            int backendPort,
            int ticks) {
        if (size >= groups.growThreshold() && groups.count() < maxGroups) {
            grow(ticks);
        }
        int record = groups.claim(key.hash);
        if (groups.isOverflow(record) && !canIndex(ticks)) {
            groups.free(record);
            return NONE;
        }
        FlowRecord.write(
                records(), offset(record), key, service, vipPort, member, backendHigh, backendLow, backendPort, ticks);
        if (groups.isOverflow(record)) {
            indexOverflow(key, record);
        }
        opening.add(record);
        size++;
        return record;
    }

    /** Gives a flow a source port from {@link PortChoice}. Returns false if there is no memory for that. */
    boolean translate(int record, int sourcePort, int ticks) {
        if (!canIndex(ticks)) {
            return false;
        }
        groups.translated().remove(record, scratchKey);
        FlowRecord.setSourcePort(records(), offset(record), sourcePort);
        groups.translated().add(record, scratchKey);
        return true;
    }

    /** Advances the position of the search for a source port, and returns it. */
    int nextPortBlock(int blocks) {
        portBlock = (portBlock + 1) % blocks;
        return portBlock;
    }

    /** Returns the flow to evict before one of a network is inserted, or {@link #NONE} if there is free capacity. */
    int victimBeforeInsert(int vni) {
        if (size < maxRecords) {
            return NONE;
        }
        evictedOpening++;
        int oldest = opening.oldest();
        if (oldest == NONE || vni(oldest) == vni) {
            return oldest;
        }
        sample.clear();
        for (int record = oldest; record != NONE && !sample.isFull(); record = opening.next(record)) {
            sample.add(record, vni(record));
        }
        return sample.record(Long.numberOfTrailingZeros(sample.inLargestNetworks()));
    }

    int vni(int record) {
        return FlowRecord.vni(records(), offset(record));
    }

    /**
     * Selects a flow to evict in order to make room for a newly established flow. Returns {@link #NONE} if the limit on
     * established flows has not been reached.
     */
    int victimBeforeEstablish(int ticks) {
        if (established < maxEstablished) {
            return NONE;
        }
        evictedEstablished++;
        sample.clear();
        for (int scanned = 0; scanned < capacity() && !sample.isFull(); scanned++) {
            clockHand = clockHand + 1 < capacity() ? clockHand + 1 : 0;
            if (FlowRecord.state(records(), offset(clockHand)) != FlowState.FREE && !opening.contains(clockHand)) {
                sample.add(clockHand, vni(clockHand));
            }
        }
        int victim = NONE;
        long lowestPriority = Long.MAX_VALUE;
        long inLargestNetworks = sample.inLargestNetworks();
        for (int i = 0; i < sample.size(); i++) {
            int offset = offset(sample.record(i));
            int state = FlowRecord.state(records(), offset);
            if (state != FlowState.CLOSED && (inLargestNetworks >>> i & 1) == 0) {
                continue;
            }
            long idle = Integer.toUnsignedLong(ticks - FlowRecord.lastSeen(records(), offset));
            int retention = FlowState.retentionPriority(
                    state, FlowRecord.protocol(records(), offset), FlowRecord.isDirect(records(), offset));
            long priority = ((long) retention << 32) - idle;
            if (priority < lowestPriority) {
                lowestPriority = priority;
                victim = sample.record(i);
            }
        }
        return victim;
    }

    boolean isOpening(int record) {
        return opening.contains(record);
    }

    /** Marks a half-open flow as established. The limit on established flows must not have been reached. */
    void markEstablished(int record) {
        opening.remove(record);
        established++;
    }

    void remove(int record) {
        groups.translated().remove(record, scratchKey);
        if (groups.isOverflow(record)) {
            unindexOverflow(FlowRecord.key(records(), offset(record), scratchKey), record);
        }
        if (opening.contains(record)) {
            opening.remove(record);
        } else {
            established--;
        }
        FlowRecord.setState(records(), offset(record), FlowState.FREE);
        groups.free(record);
        size--;
    }

    /** Doubles the capacity, or keeps the current capacity if no memory is available. */
    private void grow(int ticks) {
        if (!memory.recordFailures().allow(ticks)) {
            limitToCapacity();
            return;
        }
        FlowGroups old = groups;
        OpeningQueue queue = opening;
        FlowIndex byService = overflowByService;
        FlowIndex byBackend = overflowByBackend;
        try {
            var grown = new FlowGroups(Math.min(2 * old.count(), maxGroups), memory);
            opening = new OpeningQueue(grown.capacity());
            overflowByService = new FlowIndex(memory);
            overflowByBackend = new FlowIndex(memory);
            groups = grown;
            moveAll(old, queue);
            maxEstablished = configuredMaxEstablished;
            maxRecords = configuredMaxRecords;
        } catch (OutOfMemoryError e) {
            // The flows may be half moved, so the shard returns to its old tables, and limits itself to their size.
            groups = old;
            opening = queue;
            overflowByService = byService;
            overflowByBackend = byBackend;
            memory.recordFailures().add(ticks);
            limitToCapacity();
        }
    }

    /** Lowers the flow limits to fit the memory already allocated, reserving 1/16 of the slots for half-open flows. */
    private void limitToCapacity() {
        maxEstablished = Math.min(configuredMaxEstablished, groups.growThreshold());
        maxRecords = Math.min(configuredMaxRecords, groups.growThreshold() + groups.capacity() / 16);
    }

    private void moveAll(FlowGroups old, OpeningQueue queue) {
        for (int record = queue.oldest(); record != NONE; record = queue.next(record)) {
            opening.add(move(old, record));
        }
        for (int record = 0; record < old.capacity(); record++) {
            if (!queue.contains(record) && FlowRecord.state(old.records(), offset(record)) != FlowState.FREE) {
                move(old, record);
            }
        }
    }

    private int move(FlowGroups old, int oldRecord) {
        FlowKey key = FlowRecord.key(old.records(), offset(oldRecord), scratchKey);
        int record = groups.claim(key.hash);
        old.records().copyTo(records(), offset(oldRecord), offset(record), FlowRecord.BYTES);
        if (groups.isOverflow(record)) {
            overflowByService.ensureCapacity();
            overflowByBackend.ensureCapacity();
            indexOverflow(key, record);
        }
        groups.translated().ensureCapacity();
        groups.translated().add(record, scratchKey);
        return record;
    }

    /**
     * Grows the indexes if necessary, and returns whether they can accept another flow. An index that cannot
     * grow is filled beyond its usual load factor, but never completely.
     */
    private boolean canIndex(int ticks) {
        if (memory.indexFailures().allow(ticks)) {
            try {
                overflowByService.ensureCapacity();
                overflowByBackend.ensureCapacity();
                groups.translated().ensureCapacity();
            } catch (OutOfMemoryError e) {
                // The old indexes still hold all flows. Each attempt costs a garbage collection, so the next one waits.
                memory.indexFailures().add(ticks);
            }
        }
        return !overflowByService.isFull()
                && !overflowByBackend.isFull()
                && !groups.translated().isFull();
    }

    private void indexOverflow(FlowKey key, int record) {
        overflowByService.add(hashByService(key, record), record);
        overflowByBackend.add(hashByBackend(key, record), record);
    }

    private void unindexOverflow(FlowKey key, int record) {
        overflowByService.remove(hashByService(key, record), record);
        overflowByBackend.remove(hashByBackend(key, record), record);
    }

    private int hashByService(FlowKey key, int record) {
        Memory records = records();
        return hashByService(
                key, FlowRecord.service(records, offset(record)), FlowRecord.vipPort(records, offset(record)));
    }

    private int hashByBackend(FlowKey key, int record) {
        Memory records = records();
        int offset = offset(record);
        return hashByBackend(
                key,
                FlowRecord.backendHigh(records, offset),
                FlowRecord.backendLow(records, offset),
                FlowRecord.backendPort(records, offset));
    }

    private static int hashByService(FlowKey key, int service, int vipPort) {
        return folded(FlowHash.mix(key.hash, (long) service << 32 | vipPort));
    }

    static int hashByBackend(FlowKey key, long backendHigh, long backendLow, int backendPort) {
        return folded(FlowHash.mix(key.hash ^ backendHigh, Long.rotateLeft(backendLow, 16) ^ backendPort));
    }

    private static int folded(long hash) {
        return (int) (hash ^ hash >>> 32);
    }
}
