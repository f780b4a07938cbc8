package io.dunlin.lb;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.Memory;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Prefetches the flow table entries that are about to be looked up. In a large table every lookup incurs a cache miss,
 * and the CPU's out-of-order window of about 300 instructions covers little more than one lookup. This class loads the
 * entries back to back, so that their cache misses overlap. With a million flows, that reduces the lookup time by 40%
 * ({@code FlowTableBenchmark}).
 *
 * <p>No lock is taken: the entries may change concurrently, but the loaded values are never used. Each worker has its
 * own instance.
 */
final class FlowPrefetcher {
    /**
     * The maximum number of flow records prefetched at once. With a larger batch, the earliest records would be evicted
     * from the L1 cache before they are used.
     */
    private static final int MAX_BATCH = 64;

    private final FlowTable flows;
    private final AtomicReference<ServiceTable> services;
    private final FiveTuple packet = new FiveTuple();
    private final FlowKey key;

    private final FlowGroups[] groups = new FlowGroups[MAX_BATCH];
    private final long[] hashes = new long[MAX_BATCH];
    private final Memory[] records = new Memory[MAX_BATCH];
    private final int[] offsets = new int[MAX_BATCH];
    private int count;

    /** A sink for the prefetched values, which prevents the JIT compiler from eliminating the loads as dead code. */
    @SuppressWarnings("unused")
    private int blackhole;

    FlowPrefetcher(FlowTable flows, AtomicReference<ServiceTable> services) {
        this.flows = flows;
        this.services = services;
        key = flows.newKey();
    }

    /** Queues a prefetch for a packet from a local endpoint. The packet must have passed {@code IpCheck}. */
    void expectOutbound(PacketBatch batch, int index, int vni) {
        if (!flows.isLarge() || packet.read(batch, index) != FiveTuple.Kind.FLOW) {
            return;
        }
        Addresses from = packet.addresses;
        if (services.getAcquire().virtualServiceAt(vni, from.destinationHigh, from.destinationLow) == null) {
            add(fromBackend(vni));
        } else {
            add(key.set(vni, packet.protocol, from.sourceHigh, from.sourceLow, packet.sourcePort));
        }
    }

    /** Queues a prefetch for a packet to a local endpoint. The packet must have passed {@code IpCheck}. */
    void expectInbound(PacketBatch batch, int index, int vni) {
        if (flows.isLarge() && packet.read(batch, index) == FiveTuple.Kind.FLOW) {
            add(fromBackend(vni));
        }
    }

    private FlowKey fromBackend(int vni) {
        Addresses from = packet.addresses;
        return key.set(vni, packet.protocol, from.destinationHigh, from.destinationLow, packet.destinationPort);
    }

    void add(FlowKey expected) {
        groups[count] = flows.shard(expected).groups();
        hashes[count] = expected.hash;
        if (++count == MAX_BATCH) {
            run();
        }
    }

    /** Loads the flow records queued since the last call into the CPU cache. */
    void run() {
        if (count == 0) {
            return;
        }
        for (int i = 0; i < count; i++) {
            records[i] = groups[i].records();
            offsets[i] = FlowShard.offset(groups[i].likely(hashes[i]));
        }
        int all = 0;
        for (int i = 0; i < count; i++) {
            all |= records[i].hostI32(offsets[i]);
        }
        blackhole = all;
        count = 0;
    }
}
