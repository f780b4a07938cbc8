package io.dunlin.lb;

import io.dunlin.lb.internal.SavedFlow;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The flows that are outside the table while their node restarts (docs/adr/0150). A packet that missed its flow would be
 * answered with a RST, by the balancer or by the client's kernel. Such packets are therefore dropped, and their senders repeat
 * them when the flow is back. Thread-safe, and {@link #holds} does not allocate.
 */
final class SuspendedFlows {
    /** The sorted {@linkplain FlowKey#hash hashes} of the clients' ports. */
    private static final class Hold {
        final long[] hashes;
        final long untilNanos;

        Hold(long[] hashes, long untilNanos) {
            this.hashes = hashes;
            this.untilNanos = untilNanos;
        }
    }

    private final FlowTable flows;
    private volatile @Nullable Hold hold;

    /** The flows that wait for their backends. Guarded by this. */
    private final Map<SavedFlow.Path, List<SavedFlow>> waiting = new HashMap<>();

    SuspendedFlows(FlowTable flows) {
        this.flows = flows;
    }

    /** Returns false if no packet needs to be checked with {@link #holds}. */
    boolean isActive(long nowNanos) {
        Hold current = hold;
        return current != null && nowNanos - current.untilNanos < 0;
    }

    /** Returns whether a client's port belongs to a suspended flow. */
    boolean holds(FlowKey key) {
        Hold current = hold;
        return current != null && Arrays.binarySearch(current.hashes, key.hash) >= 0;
    }

    /** Implements {@link FlowTable#suspend}. */
    synchronized List<SavedFlow> suspend(
            ServiceTable services, BiPredicate<Integer, IpAddress> isClient, int max, long untilNanos) {
        var saved = new ArrayList<>(allWaiting());
        waiting.clear();
        for (int number = 0; number < flows.shards() && saved.size() < max; number++) {
            FlowShard shard = flows.shard(number);
            shard.lock();
            try {
                int before = saved.size();
                for (int record = 0; record < shard.capacity() && saved.size() < max; record++) {
                    SavedFlow flow = read(shard.records(), FlowShard.offset(record), services);
                    if (flow != null
                            && isClient.test(flow.path().vni(), flow.path().client())) {
                        saved.add(flow);
                        FlowRecord.setState(shard.records(), FlowShard.offset(record), FlowState.CLOSED); // No RST.
                        FlowTable.remove(shard, record, services);
                    }
                }
                if (saved.size() > before) {
                    hold(saved, untilNanos); // A packet that waits for this shard finds the hold in place of its flow.
                }
            } finally {
                shard.unlock();
            }
        }
        return saved;
    }

    private static @Nullable SavedFlow read(Memory records, int at, ServiceTable services) {
        int state = FlowRecord.state(records, at);
        VirtualService service =
                FlowState.isEstablished(state) ? services.virtualService(FlowRecord.service(records, at)) : null;
        // A substituted source port is tied to this table's hash seed.
        if (service == null || FlowRecord.isTranslated(records, at)) {
            return null;
        }
        var client = new IpAddress(FlowRecord.clientHigh(records, at), FlowRecord.clientLow(records, at));
        var backend = new IpAddress(FlowRecord.backendHigh(records, at), FlowRecord.backendLow(records, at));
        IpAddress vip = service.service().vip(client.isIpv4());
        return vip == null
                ? null
                : new SavedFlow(
                        new SavedFlow.Path(FlowRecord.vni(records, at), client, vip, backend),
                        FlowRecord.protocol(records, at),
                        FlowRecord.clientPort(records, at),
                        FlowRecord.vipPort(records, at),
                        FlowRecord.backendPort(records, at),
                        state,
                        FlowRecord.toClient(records, at),
                        FlowRecord.toBackend(records, at));
    }

    /** Implements {@link FlowTable#inherit}. */
    synchronized void inherit(List<SavedFlow> saved, long untilNanos) {
        for (SavedFlow flow : saved) {
            if (FlowState.isEstablished(flow.state())) {
                waiting.computeIfAbsent(flow.path(), _ -> new ArrayList<>()).add(flow);
            }
        }
        hold(allWaiting(), untilNanos);
    }

    /** Implements {@link FlowTable#resume}. */
    synchronized void resume(ServiceTable services, long nowNanos) {
        Hold current = hold;
        if (current == null || waiting.isEmpty()) {
            return;
        }
        boolean isOver = !isActive(nowNanos);
        if (waiting.values().removeIf(group -> isOver || restore(group, services, nowNanos))) {
            hold(allWaiting(), current.untilNanos);
        }
    }

    /** Returns false if the backend of these flows, which have one path, cannot serve them yet. */
    private boolean restore(List<SavedFlow> group, ServiceTable services, long nowNanos) {
        SavedFlow.Path path = group.getFirst().path();
        VirtualService service = services.virtualServiceAt(
                path.vni(), path.vip().high(), path.vip().low());
        if (service == null) {
            return false;
        }
        for (Member member : service.members()) {
            if (path.backend().equals(member.backend().address(path.client().isIpv4())) && !member.isLost(nowNanos)) {
                group.forEach(flow -> insert(flow, member, services, FlowClock.ticks(nowNanos)));
                return true;
            }
        }
        return false;
    }

    private void insert(SavedFlow flow, Member member, ServiceTable services, int ticks) {
        FlowKey key = setKey(flows.newKey(), flow, flow.clientPort());
        FlowShard shard = flows.shard(key);
        shard.lock();
        try {
            int record = shard.findByService(key, member.serviceId(), flow.vipPort()) != FlowShard.NONE
                    ? FlowShard.NONE
                    : flows.insert(
                            shard,
                            key,
                            member.serviceId(),
                            flow.vipPort(),
                            member,
                            flow.backendPort(),
                            flow.clientPort(),
                            ticks,
                            services);
            if (record != FlowShard.NONE) {
                FlowRecord.setToClient(shard.records(), FlowShard.offset(record), flow.toClient());
                FlowRecord.setToBackend(shard.records(), FlowShard.offset(record), flow.toBackend());
                FlowTable.advance(shard, record, flow.state(), ticks, services);
            }
        } finally {
            shard.unlock();
        }
    }

    private List<SavedFlow> allWaiting() {
        return waiting.values().stream().flatMap(List::stream).toList();
    }

    private void hold(Collection<SavedFlow> suspended, long untilNanos) {
        FlowKey key = flows.newKey();
        LongStream.Builder hashes = LongStream.builder();
        for (SavedFlow flow : suspended) {
            hashes.add(setKey(key, flow, flow.clientPort()).hash);
            if (flow.path().client().equals(flow.path().backend())) {
                hashes.add(setKey(key, flow, flow.backendPort()).hash); // The replies of a hairpin flow go to the VIP.
            }
        }
        hold = suspended.isEmpty() ? null : new Hold(hashes.build().sorted().toArray(), untilNanos);
    }

    private static FlowKey setKey(FlowKey key, SavedFlow flow, int port) {
        IpAddress client = flow.path().client();
        return key.set(flow.path().vni(), flow.protocol(), client.high(), client.low(), port);
    }
}
