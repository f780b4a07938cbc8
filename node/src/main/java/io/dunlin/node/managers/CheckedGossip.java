package io.dunlin.node.managers;

import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.node.Problem;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.PendingRebuild;
import io.dunlin.node.state.peers.ClusterMember.Update;
import io.dunlin.node.state.peers.LatestRows;
import io.dunlin.node.state.records.NodeRecordSigner;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Runs an {@link AllocationFilter} between gossip and the node. A dedicated thread applies new allocations, because the
 * thread that receives them from the managers must not block on the node's lock. After any failure, that thread fills a new
 * filter from the latest rows, and replaces the node's rows with those that pass.
 *
 * <p>Thread-safe. Updates are delivered while this object's monitor is held, which keeps them in order. The node never
 * acquires that monitor.
 */
public final class CheckedGossip {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);

    /** The receiver of the filter's results. */
    public interface Node {
        /** Receives new allocations, before the updates that they have admitted. */
        void allocate(Allocations allocations);

        /** Receives the accepted gossip updates. */
        void learn(List<Update> batch);

        /** Receives all accepted rows, which replace the earlier ones. */
        void replace(LatestRows rows);

        /** Receives the announcing node and the reason for a rejected announcement. */
        void reject(String owner, String reason);
    }

    private final String self;
    private final Managers managers;
    private final Node node;
    private final LongSupplier nanoClock;
    private final NodeRecordSigner signatures;
    private final PendingRebuild pending;
    private final AtomicBoolean isUpdated = new AtomicBoolean();
    private final Runnable unwatch;
    private final Loop loop;

    // Guarded by this.
    private LatestRows rows = LatestRows.EMPTY;
    private AllocationFilter filter;

    private CheckedGossip(String self, Managers managers, Node node, LongSupplier nanoClock, ErrorLog errors) {
        this.self = self;
        this.managers = managers;
        this.node = node;
        this.nanoClock = nanoClock;
        this.signatures = new NodeRecordSigner(managers.authenticator());
        this.pending = new PendingRebuild("allocation checks", errors, nanoClock);
        Allocations stored = managers.allocations();
        this.filter = new AllocationFilter(self, stored, signatures);
        node.allocate(stored);
        this.unwatch = managers.watchAllocations(() -> {
            isUpdated.set(true);
            pending.wakeup().set();
        });
        this.loop = errors.supervisor().loop("dunlin-allocation-check-" + self, Loop.OnFailure.RESTART, this::step);
    }

    /**
     * Starts the filter with the node's persisted allocations, so that no announcement is accepted unchecked after a
     * restart.
     *
     * @param self the node's name
     */
    public static CheckedGossip start(
            String self, Managers managers, Node node, LongSupplier nanoClock, ErrorLog errors) {
        var checked = new CheckedGossip(self, managers, node, nanoClock, errors);
        checked.loop.start();
        return checked;
    }

    /**
     * Filters a batch of gossip updates, and delivers the accepted updates to the node. It throws only if it has not
     * recorded the batch, which must be repeated.
     */
    public synchronized void learn(List<Update> batch) {
        rows = rows.with(batch);
        if (pending.isStale()) {
            return;
        }
        try {
            boolean hadUnreported = filter.hasUnreported();
            deliver(filter.filter(batch, nanoClock.getAsLong()));
            if (!hadUnreported && filter.hasUnreported()) {
                pending.wakeup().set();
            }
        } catch (Throwable e) {
            pending.onFailure(e);
        }
    }

    private void deliver(List<Update> changes) {
        if (!changes.isEmpty()) {
            node.learn(changes);
        }
    }

    private boolean step() throws InterruptedException {
        pending.wakeup().awaitAndClear(pauseNanos());
        recheck();
        return true;
    }

    private synchronized long pauseNanos() {
        if (pending.isStale()) {
            return PendingRebuild.RETRY_INTERVAL.toNanos();
        }
        return filter.hasUnreported() ? REPORT_INTERVAL.toNanos() : Flag.FOREVER;
    }

    /** Applies new allocations, rebuilds the filter if it has failed, and reports the overdue rejections. */
    synchronized void recheck() {
        try {
            if (isUpdated.getAndSet(false) || pending.isStale()) {
                Allocations latest = managers.allocations();
                node.allocate(latest);
                if (pending.isStale()) {
                    rebuild(latest);
                } else {
                    deliver(filter.update(latest, nanoClock.getAsLong()));
                }
            }
            filter.report(nanoClock.getAsLong(), node::reject);
            pending.onPublished();
        } catch (Throwable e) {
            pending.onFailure(e);
        }
    }

    private void rebuild(Allocations latest) {
        filter = new AllocationFilter(self, latest, signatures);
        node.replace(LatestRows.EMPTY.with(filter.filter(rows.replay(), nanoClock.getAsLong())));
        pending.onRebuilt();
    }

    public List<Problem> problems() {
        return pending.problems();
    }

    /** Stops the thread without waiting for it. Idempotent. */
    public void stop() {
        unwatch.run();
        loop.stop();
    }
}
