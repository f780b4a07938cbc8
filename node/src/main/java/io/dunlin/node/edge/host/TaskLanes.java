package io.dunlin.node.edge.host;

import io.dunlin.common.pacing.FairPool;
import io.dunlin.node.edge.shares.Contention;
import io.dunlin.node.edge.shares.NetworkShares;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;

/** The {@link TaskLane}s of one event loop, one for each network. Thread-safe. */
public final class TaskLanes {
    /** The maximum number of bytes of queued datagrams. Further datagrams are dropped. */
    private static final int MAX_QUEUED_BYTES = 4 << 20;

    private final EventLoop loop;
    private final LongSupplier nanoClock;
    private final FairPool queuedBytes = new FairPool(MAX_QUEUED_BYTES);

    private final Contention contention;
    private int created; // guarded by this

    /** A lane is forgotten with its network. Guarded by this. */
    private final Map<NetworkShares, TaskLane> lanes = new WeakHashMap<>();

    public TaskLanes(EventLoop loop, LongSupplier nanoClock) {
        this.loop = loop;
        this.nanoClock = nanoClock;
        this.contention = new Contention(nanoClock.getAsLong());
    }

    /** Implements {@link EventLoop#laneOf}. */
    public synchronized TaskLane of(NetworkShares network) {
        return lanes.computeIfAbsent(
                network, _ -> new TaskLane(loop, nanoClock, contention, ++created, queuedBytes.newShare()));
    }
}
