package io.dunlin.node.packet.flows;

import io.dunlin.common.pacing.FairSlots;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A node's table of calls, which has a fixed size. Thread-safe; only {@link #snapshot} allocates.
 *
 * <p>The table is set-associative. A row's set depends only on its caller and target, its <em>pair</em>. Three rules keep
 * scans and other networks from displacing real callers:
 * <ol>
 *   <li>A pair has a limited number of rows. Further ports are summed up in a row with {@link Flow#MANY_PORTS}.
 *   <li>A full set gives up an unanswered row, unless it has only a few. A scan of many targets therefore replaces its
 *       own rows.
 *   <li>A full set gives up a row of the network that holds the most, unless the caller's has many unanswered ones.
 * </ol>
 *
 * <p>Rows do not expire, because a connection is seen only when it opens, and may then last for months.
 */
public final class RecentFlows {
    static final int CAPACITY = 4096;
    static final int MAX_UNANSWERED_PER_PAIR = 16;
    static final int MAX_ROWS_PER_PAIR = 32;

    private static final int WAYS = 64;

    /** The number of unanswered rows that a full set keeps, so that old callers cannot crowd out all refused calls. */
    private static final int RESERVED_UNANSWERED = 8;

    /** By how much a repeated call outlives a single one when a row must be replaced. */
    private static final long REPEATED_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** How long a scan may have been running when it is detected, and how long it may pause. */
    private static final long SCAN_LEAD_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** How long a reply to a scanner may take. */
    private static final long SCAN_REPLY_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int FREE = 0;
    private static final int NONE = -1;

    /** Each lock guards the rows and the pair hashes of one set, so that workers seldom meet. */
    private final Object[] locks = new Object[CAPACITY / WAYS];

    private final FlowRow[] rows = new FlowRow[CAPACITY];

    /** The pair hash of each row, or {@link #FREE}. A lookup reads only the rows whose hash matches. */
    private final int[] pairs = new int[CAPACITY];

    /** The network of each row, so that an eviction can count them without reading the rows. */
    private final int[] vnis = new int[CAPACITY];

    private volatile boolean hasEvicted;
    private volatile boolean isSampled;

    public RecentFlows() {
        Arrays.setAll(rows, _ -> new FlowRow());
        Arrays.setAll(locks, _ -> new Object());
    }

    /**
     * Records a call.
     *
     * @param isNew false for a further datagram of a flow that has been counted
     */
    void add(FlowRow call, boolean isNew, long nowNanos) {
        int pair = call.pairHash();
        synchronized (lockOf(firstSlot(pair))) {
            addToSet(pair, call, isNew, nowNanos);
        }
    }

    private void addToSet(int pair, FlowRow call, boolean isNew, long nowNanos) {
        int slot = find(pair, call, call.port);
        if (slot == NONE) {
            slot = vacate(pair, call);
            pairs[slot] = pair;
            vnis[slot] = call.vni;
            rows[slot].count = 0;
            rows[slot].redispatched = 0;
            rows[slot].isAnswered = false;
            rows[slot].firstNanos = nowNanos;
        }
        FlowRow row = rows[slot];
        row.describe(call);
        if (call.isRedispatched) {
            row.redispatched++;
        } else if (isNew || row.count == 0) {
            row.count++;
        }
        row.lastNanos = nowNanos;
    }

    /**
     * Records a reply to a call, and returns whether the call is known. The call's verdict is ignored.
     *
     * @param isPassed whether the node has passed the reply on
     */
    boolean answer(FlowRow call, boolean isPassed, long nowNanos) {
        int pair = call.pairHash();
        synchronized (lockOf(firstSlot(pair))) {
            return answerInSet(pair, call, isPassed, nowNanos);
        }
    }

    private boolean answerInSet(int pair, FlowRow call, boolean isPassed, long nowNanos) {
        boolean isKnown = false;
        for (int slot = firstSlot(pair), end = slot + WAYS; slot < end; slot++) {
            FlowRow row = rows[slot];
            if (pairs[slot] != pair || row.protocol != call.protocol || !row.hasPairOf(call)) {
                continue;
            }
            if (row.port == call.port) {
                row.isAnswered |= isPassed && !row.verdict.isRefused();
                isKnown = true;
            } else if (row.port == Flow.MANY_PORTS) {
                isKnown |= nowNanos - row.lastNanos < SCAN_REPLY_NANOS;
            }
        }
        return isKnown;
    }

    /** Notes that a worker has left datagrams unexamined. */
    void markSampled() {
        isSampled = true;
    }

    private Object lockOf(int slot) {
        return locks[slot / WAYS];
    }

    private static int firstSlot(int pair) {
        return (pair >>> 16) * WAYS % CAPACITY;
    }

    private int find(int pair, FlowRow call, int port) {
        for (int slot = firstSlot(pair), end = slot + WAYS; slot < end; slot++) {
            FlowRow row = rows[slot];
            if (pairs[slot] == pair && row.port == port && row.hasOutcomeOf(call) && row.hasPairOf(call)) {
                return slot;
            }
        }
        return NONE;
    }

    /** Returns the slot for a new row of a pair. */
    private int vacate(int pair, FlowRow call) {
        int own = 0;
        int unanswered = 0;
        int weakest = NONE;
        int latestProbe = NONE;
        for (int slot = firstSlot(pair), end = slot + WAYS; slot < end; slot++) {
            FlowRow row = rows[slot];
            if (pairs[slot] == pair && row.port != Flow.MANY_PORTS && row.hasPairOf(call)) {
                own++;
                weakest = weaker(weakest, slot);
                if (!row.isAnswered) {
                    unanswered++;
                    latestProbe = latestProbe == NONE || row.firstNanos - rows[latestProbe].firstNanos > 0
                            ? slot
                            : latestProbe;
                }
            }
        }
        if (unanswered >= MAX_UNANSWERED_PER_PAIR || own >= MAX_ROWS_PER_PAIR) {
            // The new call does not prolong the scan: it may be a real one, long afterwards.
            sumUp(pair, weakest, rows[latestProbe == NONE ? weakest : latestProbe].firstNanos);
        }
        return vacateInSet(firstSlot(pair), call.vni);
    }

    /** Adds a row to the pair's sum of many ports, or turns it into that sum. */
    private void sumUp(int pair, int slot, long probeNanos) {
        FlowRow row = rows[slot];
        if (row.isAnswered) {
            hasEvicted = true;
        }
        int sum = find(pair, row, Flow.MANY_PORTS);
        long start = probeNanos - Math.min(probeNanos - row.firstNanos, SCAN_LEAD_NANOS);
        if (sum == NONE) {
            row.port = Flow.MANY_PORTS;
            row.isAnswered = false;
            row.firstNanos = start;
            row.lastNanos = probeNanos;
        } else {
            if (probeNanos - rows[sum].lastNanos > SCAN_LEAD_NANOS) {
                rows[sum].firstNanos = start; // The calls between two scans are real.
            }
            rows[sum].count += row.count;
            rows[sum].redispatched += row.redispatched;
            rows[sum].lastNanos += Math.max(0, probeNanos - rows[sum].lastNanos);
            pairs[slot] = FREE;
        }
    }

    /** Sets of rows are bit masks, whose lowest bit stands for the first slot of the set. */
    private int vacateInSet(int first, int vni) {
        long unanswered = 0;
        for (int way = 0; way < WAYS; way++) {
            if (pairs[first + way] == FREE) {
                return first + way;
            }
            unanswered |= rows[first + way].isAnswered ? 0 : 1L << way;
        }
        hasEvicted = true;
        long candidates = FairSlots.ofNetwork(vnis, first, WAYS, vni);
        if (Long.bitCount(candidates & unanswered) < RESERVED_UNANSWERED) {
            candidates = FairSlots.ofLargestNetworks(vnis, first, WAYS, vni, 0);
        }
        if (Long.bitCount(candidates & unanswered) < RESERVED_UNANSWERED && (candidates & ~unanswered) != 0) {
            candidates &= ~unanswered;
        }
        int weakest = NONE;
        for (; candidates != 0; candidates &= candidates - 1) {
            weakest = weaker(weakest, first + Long.numberOfTrailingZeros(candidates));
        }
        return weakest;
    }

    /** Returns the slot whose row should be given up first. */
    private int weaker(int one, int other) {
        if (one == NONE) {
            return other;
        }
        if (rows[one].isAnswered != rows[other].isAnswered) {
            return rows[one].isAnswered ? other : one;
        }
        return worth(rows[other]) - worth(rows[one]) < 0 ? other : one;
    }

    private static long worth(FlowRow row) {
        return row.lastNanos + (isRepeated(row) ? REPEATED_NANOS : 0);
    }

    private static boolean isRepeated(FlowRow row) {
        return row.lastNanos != row.firstNanos;
    }

    /** Removes the rows of a network that the node has left, because another network may get its VNI. */
    public void forget(int vni) {
        for (int slot = 0; slot < CAPACITY; slot++) {
            synchronized (lockOf(slot)) {
                if (rows[slot].vni == vni) {
                    pairs[slot] = FREE;
                }
            }
        }
    }

    /**
     * Returns a copy of the table.
     *
     * @param networks the names of the node's networks, by VNI
     * @param since the time at which the node started
     * @param now the wall-clock time that corresponds to {@code nowNanos}
     */
    public TableSnapshot snapshot(
            String node, Map<Integer, String> networks, Instant since, long nowNanos, Instant now) {
        var flows = new ArrayList<Flow>();
        var row = new FlowRow();
        for (int slot = 0; slot < CAPACITY; slot++) {
            String network;
            synchronized (lockOf(slot)) { // Workers wait for one row at most.
                network = copy(slot, row, networks);
            }
            if (network != null) {
                flows.add(new Flow(
                        node,
                        network,
                        FlowParty.of(row.caller, null, new IpAddress(row.callerHigh, row.callerLow)),
                        FlowParty.of(row.target, row.service, new IpAddress(row.targetHigh, row.targetLow)),
                        row.protocol,
                        row.port,
                        row.verdict,
                        Optional.ofNullable(row.reason),
                        row.count,
                        row.redispatched,
                        row.isAnswered,
                        false,
                        before(now, nowNanos - row.firstNanos),
                        before(now, nowNanos - row.lastNanos)));
            }
        }
        Set<Gap> gaps = isSampled ? EnumSet.of(Gap.SAMPLED) : EnumSet.noneOf(Gap.class);
        if (hasEvicted) {
            gaps.add(Gap.EVICTED);
        }
        return new TableSnapshot(node, flows, since, gaps);
    }

    /** Copies a row and returns its network, or null if there is none. */
    private @Nullable String copy(int slot, FlowRow into, Map<Integer, String> networks) {
        if (pairs[slot] == FREE) {
            return null;
        }
        FlowRow row = rows[slot];
        into.describe(row);
        into.count = row.count;
        into.redispatched = row.redispatched;
        into.isAnswered = row.isAnswered;
        into.firstNanos = row.firstNanos;
        into.lastNanos = row.lastNanos;
        return networks.get(row.vni);
    }

    private static Instant before(Instant now, long nanos) {
        return now.minusNanos(Math.max(0, nanos)).truncatedTo(ChronoUnit.MILLIS);
    }
}
