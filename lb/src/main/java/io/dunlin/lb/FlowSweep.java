package io.dunlin.lb;

import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Scans the flow table incrementally, and removes flows that have been idle too long or whose backend has failed, was
 * removed or has reached its drain deadline. When a TCP connection loses its backend, both sides receive a RST. A scan
 * starts once per second, and immediately after services change.
 *
 * <p>Not thread-safe: a node has one instance, which one of its workers runs.
 */
public final class FlowSweep {
    /** The interval between the starts of two scans. */
    private static final long ROUND_NANOS = 1_000_000_000L;
    /** The number of records examined per call, which takes about 0.1 ms. */
    private static final int SLICE = 4096;
    /** The number of records examined per acquisition of a shard's lock. */
    private static final int CHUNK = 256;
    /** One RST is sent to the client and one to the backend. */
    private static final int RESETS_PER_FLOW = 2;

    private final FlowTable flows;
    private final AtomicReference<ServiceTable> services;
    private final int[] vni;

    private final FiveTuple ends = new FiveTuple();
    private int shardNumber;
    private int shardCapacity;
    private int record;
    private @Nullable ServiceTable swept;
    private @Nullable ServiceTable sweeping;
    private long nextRoundNanos;
    private boolean isScheduled;

    /**
     * Creates a sweeper for a flow table.
     *
     * @param capacity the capacity of the batches passed to {@link #run}
     */
    public FlowSweep(FlowTable flows, AtomicReference<ServiceTable> services, int capacity) {
        this.flows = flows;
        this.services = services;
        this.vni = new int[capacity];
    }

    /**
     * Returns when {@link #run} should next be called, on the same clock as {@code nowNanos}. That is immediately if a
     * scan is in progress or needs to start.
     */
    public long dueNanos(long nowNanos) {
        boolean waits = sweeping == null
                && isScheduled
                && swept != null
                && services.getAcquire().hasSameServices(swept);
        return waits ? nextRoundNanos : nowNanos;
    }

    /**
     * Scans the next slice of the table, if a scan is due.
     *
     * @param batch an empty batch that receives the RSTs; send each like a workload's packet, in the network given by
     *     {@link #vni}
     * @return the number of RSTs
     */
    public int run(PacketBatch batch, long nowNanos) {
        if (dueNanos(nowNanos) - nowNanos > 0) {
            return 0;
        }
        ServiceTable now = services.getAcquire();
        if (sweeping == null) {
            sweeping = now;
            isScheduled = true;
            nextRoundNanos = nowNanos + ROUND_NANOS;
        }
        for (int scanned = 0; scanned < SLICE && hasCapacity(batch); scanned += CHUNK) {
            if (shardNumber == flows.shards()) {
                // If services changed during this scan, another one starts.
                swept = sweeping;
                sweeping = null;
                shardNumber = 0;
                break;
            }
            sweepChunk(batch, now, nowNanos);
        }
        return batch.count();
    }

    /** Returns the network in which to send a RST produced by the last {@link #run}. */
    public int vni(int index) {
        return vni[index];
    }

    private static boolean hasCapacity(PacketBatch batch) {
        return batch.slots() - batch.slotsUsed() >= RESETS_PER_FLOW;
    }

    private void sweepChunk(PacketBatch batch, ServiceTable now, long nowNanos) {
        FlowShard shard = flows.shard(shardNumber);
        shard.lock();
        try {
            if (shard.capacity() != shardCapacity) {
                shardCapacity = shard.capacity();
                record = 0; // The shard has grown and moved its records, so scan it again.
            }
            int end = Math.min(record + CHUNK, shardCapacity);
            while (record < end && hasCapacity(batch)) {
                if (FlowRecord.state(shard.records(), FlowShard.at(record)) != FlowState.FREE) {
                    sweep(batch, shard, now, nowNanos);
                }
                record++;
            }
            if (record >= shardCapacity) {
                record = 0;
                shardCapacity = 0;
                shardNumber++;
            }
        } finally {
            shard.unlock();
        }
    }

    private void sweep(PacketBatch batch, FlowShard shard, ServiceTable now, long nowNanos) {
        Memory records = shard.records();
        int at = FlowShard.at(record);
        VirtualService service = now.virtualService(FlowRecord.service(records, at));
        Member member = now.member(FlowRecord.member(records, at));
        if (member == null || member.isLost(nowNanos)) {
            if (service != null) {
                resetBoth(batch, records, at, service);
            }
            FlowTable.remove(shard, record, now);
        } else if (service != null && service.isExpired(records, at, nowNanos)) {
            FlowTable.remove(shard, record, now);
        }
    }

    private void resetBoth(PacketBatch batch, Memory records, int at, VirtualService service) {
        boolean ipv4 = IpAddress.isIpv4(FlowRecord.clientHigh(records, at), FlowRecord.clientLow(records, at));
        int state = FlowRecord.state(records, at);
        if (FlowRecord.protocol(records, at) != IpProtocol.TCP || state == FlowState.CLOSED || !service.hasVip(ipv4)) {
            return;
        }
        int toClient = FlowRecord.toClient(records, at);
        int toBackend = FlowRecord.toBackend(records, at);
        Addresses addresses = ends.addresses;
        addresses.source(service.vipHigh(ipv4), service.vipLow(ipv4));
        addresses.destination(FlowRecord.clientHigh(records, at), FlowRecord.clientLow(records, at));
        ends.sourcePort = FlowRecord.vipPort(records, at);
        ends.destinationPort = FlowRecord.clientPort(records, at);
        append(batch, records, at, toClient, toBackend);

        boolean hairpin = FlowRecord.isHairpin(records, at);
        addresses.source(
                hairpin ? service.vipHigh(ipv4) : FlowRecord.clientHigh(records, at),
                hairpin ? service.vipLow(ipv4) : FlowRecord.clientLow(records, at));
        addresses.destination(FlowRecord.backendHigh(records, at), FlowRecord.backendLow(records, at));
        ends.sourcePort = FlowRecord.clientPort(records, at);
        ends.destinationPort = FlowRecord.backendPort(records, at);
        append(batch, records, at, toBackend, toClient);
    }

    private void append(PacketBatch batch, Memory records, int at, int sequence, int acknowledgment) {
        vni[TcpReset.append(batch, ends, sequence, acknowledgment)] = FlowRecord.vni(records, at);
    }
}
