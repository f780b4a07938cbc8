package io.dunlin.node.packet.flows;

import io.dunlin.common.pacing.FairPool;
import io.dunlin.node.packet.policy.NetworkRates;
import java.util.Arrays;

/**
 * Selects one datagram per second from each direction of a flow, so that all others cost only two comparisons. If there
 * are too many flows for that, it selects a fixed number per second, which networks share by the rule of
 * {@link FairPool}. Confined to the worker's thread. Does not allocate.
 */
final class DatagramFilter {
    /** Recording this many datagrams takes a few milliseconds. */
    static final int MAX_PER_PERIOD = 20_000;

    /** A period has 2^30 nanoseconds, which is about a second. */
    private static final int PERIOD_BITS = 30;

    private static final int SET_BITS = 11;

    /** A two-way cache. Each stamp has a flow's key, and below it the generation in which it was last selected. */
    private final long[] stamps = new long[2 << SET_BITS];

    private final RecentFlows table;
    private final int[] selectedByNetwork = new int[NetworkRates.BUCKETS];
    private long period = -1;
    private int generation;
    private int selected;
    private boolean hasSkipped;

    DatagramFilter(RecentFlows table) {
        this.table = table;
    }

    /** Returns whether to examine a datagram. Further ones of its flow are selected too, until it is {@link #mark}ed. */
    boolean selects(int vni, int key, long nowNanos) {
        if (nowNanos >>> PERIOD_BITS != period) {
            period = nowNanos >>> PERIOD_BITS;
            generation++;
            selected = 0;
            Arrays.fill(selectedByNetwork, 0);
        }
        int slot = slot(key);
        long stamp = stamp(key);
        if (stamps[slot] == stamp || stamps[slot + 1] == stamp) {
            return false;
        }
        int network = NetworkRates.bucketOf(vni);
        int held = selectedByNetwork[network];
        if (held >= FairPool.limit(MAX_PER_PERIOD, selected - held)) {
            if (!hasSkipped) {
                hasSkipped = true;
                table.markSampled();
            }
            return false;
        }
        selectedByNetwork[network]++;
        selected++;
        return true;
    }

    /** Skips the flow for the rest of the period, and returns whether it is new. */
    boolean mark(int key) {
        int slot = slot(key);
        boolean isFirst = stamps[slot] >> Integer.SIZE == key;
        boolean isNew = !isFirst && stamps[slot + 1] >> Integer.SIZE != key;
        if (!isFirst) {
            stamps[slot + 1] = stamps[slot];
        }
        stamps[slot] = stamp(key);
        return isNew;
    }

    void endPeriod() {
        period = -1;
    }

    private static int slot(int key) {
        return (key * 0x9E37_79B9 >>> (Integer.SIZE - SET_BITS)) * 2;
    }

    private long stamp(int key) {
        return (long) key << Integer.SIZE | Integer.toUnsignedLong(generation);
    }
}
