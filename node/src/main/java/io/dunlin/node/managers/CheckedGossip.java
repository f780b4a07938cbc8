package io.dunlin.node.managers;

import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.state.peers.ClusterMember.Update;
import io.dunlin.node.state.records.NodeRecordSigner;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs an {@link AllocationFilter} between gossip and the node. A dedicated thread applies new allocations, because the
 * thread that receives them from the managers must not block on the node's lock.
 *
 * <p>Thread-safe. Updates are delivered while this object's monitor is held, which keeps them in order. The node never
 * acquires that monitor.
 */
public final class CheckedGossip {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);

    private final Managers managers;
    private final Consumer<Allocations> onAllocations;
    private final BiConsumer<String, String> onRejected;
    private final LongSupplier nanoClock;
    private final AllocationFilter filter;
    private final Flag wakeup = new Flag();
    private final AtomicBoolean isUpdated = new AtomicBoolean();
    private final Runnable unwatch;
    private final Loop loop;

    /** Whether a step has failed to apply new allocations, so that the next must repeat that. Confined to the loop. */
    private boolean isApplying;

    private CheckedGossip(
            String self,
            Managers managers,
            Consumer<List<Update>> node,
            Consumer<Allocations> onAllocations,
            BiConsumer<String, String> onRejected,
            LongSupplier nanoClock,
            ErrorLog errors) {
        this.managers = managers;
        this.onAllocations = onAllocations;
        this.onRejected = onRejected;
        this.nanoClock = nanoClock;
        Allocations stored = managers.allocations();
        this.filter = new AllocationFilter(self, stored, new NodeRecordSigner(managers.authenticator()), node);
        onAllocations.accept(stored);
        this.unwatch = managers.watchAllocations(() -> {
            isUpdated.set(true);
            wakeup.set();
        });
        this.loop = errors.supervisor().loop("dunlin-allocation-check-" + self, Loop.OnFailure.RESTART, this::step);
    }

    /**
     * Starts the filter with the node's persisted allocations, so that no announcement is accepted unchecked after a
     * restart.
     *
     * @param self the node's name
     * @param node receives the accepted gossip updates
     * @param onAllocations receives the allocations before the updates that they have admitted
     * @param onRejected receives the announcing node and the reason for each rejected announcement
     */
    public static CheckedGossip start(
            String self,
            Managers managers,
            Consumer<List<Update>> node,
            Consumer<Allocations> onAllocations,
            BiConsumer<String, String> onRejected,
            LongSupplier nanoClock,
            ErrorLog errors) {
        var checked = new CheckedGossip(self, managers, node, onAllocations, onRejected, nanoClock, errors);
        checked.loop.start();
        return checked;
    }

    /** Filters a batch of gossip updates, and delivers the accepted updates to the node. */
    public synchronized void learn(List<Update> batch) {
        boolean hadUnreported = filter.hasUnreported();
        try {
            filter.filter(batch, nanoClock.getAsLong());
        } finally {
            if (!hadUnreported && filter.hasUnreported()) {
                wakeup.set();
            }
        }
    }

    private synchronized boolean hasUnreported() {
        return filter.hasUnreported();
    }

    private boolean step() throws InterruptedException {
        if (!isApplying) {
            wakeup.awaitAndClear(hasUnreported() ? REPORT_INTERVAL.toNanos() : Long.MAX_VALUE);
        }
        recheck();
        return true;
    }

    private synchronized void recheck() {
        isApplying |= isUpdated.getAndSet(false);
        if (isApplying) {
            Allocations latest = managers.allocations();
            onAllocations.accept(latest);
            filter.update(latest, nanoClock.getAsLong());
            isApplying = false;
        }
        filter.report(nanoClock.getAsLong(), onRejected);
    }

    /** Stops the thread without waiting for it. Idempotent. */
    public void stop() {
        unwatch.run();
        loop.stop();
    }
}
