package io.dunlin.node.assembly;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.node.Problem;
import io.dunlin.node.background.PendingRebuild;
import io.dunlin.node.managers.Allocations;
import io.dunlin.node.nat.NodeTraversal;
import io.dunlin.node.network.AttachedNetwork;
import io.dunlin.node.network.NodeNetworks;
import io.dunlin.node.packet.NodeRoutes;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.runtime.ShutdownSequence;
import io.dunlin.node.runtime.ShutdownSequence.Component;
import io.dunlin.node.state.identity.Identities;
import io.dunlin.node.state.multicast.GroupDirectory;
import io.dunlin.node.state.peers.ClusterMember.Update;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.peers.LatestRows;
import io.dunlin.node.state.peers.RowConsumer;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.GroupRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.services.KnownServices;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps a node's routes, identities, services, names and groups in line with what other nodes announce (docs/adr/0117).
 * Thread-safe.
 *
 * <ol>
 *   <li>{@link #learn} records a batch of gossip updates in the {@link LatestRows}, and then applies it to the indexes.
 *   <li>The end of the change {@linkplain #publish publishes} new snapshots for the workers.
 *   <li>Any failure in those steps, or while a local change updates the indexes, makes the state stale. From then on, rows are
 *       only recorded, and only the routes and identities of local endpoints are published.
 *   <li>The end of each change, and a thread twice a second, tries to {@linkplain #rebuild rebuild}: it fills empty copies of
 *       the indexes from the rows and the local endpoints, and the indexes adopt their contents.
 *   <li>Each entry is compared with the published snapshots, so flows, connections and watchers see only the difference.
 * </ol>
 */
final class DerivedState {
    /** The components that hold or publish the state. Guarded by the node's lock. */
    record Parts(
            NodeNetworks networks,
            NodeTraversal traversal,
            GroupDirectory groups,
            GossipedPeers peers,
            KnownServices services,
            Identities identities,
            NodeRoutes routes) {}

    private final NodeLock lock;
    private final ShutdownSequence shutdown;
    private final PendingRebuild pending;
    private final Runnable publisher;

    @GuardedBy("lock")
    private final Parts parts;

    @GuardedBy("lock")
    private LatestRows rows = LatestRows.EMPTY;

    @GuardedBy("lock")
    private boolean isRebuilding;

    /** Whether the rebuild thread has been woken, and has yet to finish. Confined to that thread. */
    private boolean isRecovering;

    /**
     * Creates the state of a node without peers.
     *
     * @param publisher publishes all pending changes, and notifies the watchers
     */
    DerivedState(NodeLock lock, ShutdownSequence shutdown, PendingRebuild pending, Parts parts, Runnable publisher) {
        this.lock = lock;
        this.shutdown = shutdown;
        this.pending = pending;
        this.parts = parts;
        this.publisher = publisher;
    }

    /**
     * Starts the thread that retries a rebuild. It starts now, because a full heap would not let it start later.
     *
     * @param onRebuilt runs on that thread after a rebuild, without the node's lock
     */
    void start(NodeEnvironment env, Runnable onRebuilt) {
        Loop loop =
                env.supervisor().loop("dunlin-rebuild-" + env.name(), Loop.OnFailure.RESTART, () -> recover(onRebuilt));
        shutdown.add(Component.REBUILDS, loop::stop);
        loop.start();
    }

    /** Applies a batch of gossip updates as one change. It throws only if it has not recorded the batch, which must be repeated. */
    void learn(List<Update> batch) {
        synchronized (lock) {
            rows = rows.with(batch);
            try (var _ = lock.change()) {
                tryToApply(batch);
            } catch (Throwable e) {
                pending.onFailure(e);
            }
        }
    }

    @GuardedBy("lock")
    private void tryToApply(List<Update> batch) {
        try {
            if (!pending.isStale() && !shutdown.isClosed()) {
                NodeNetworks networks = parts.networks();
                List<AttachedNetwork> affected =
                        AffectedNetworks.of(batch).map(networks::withVnis).orElseGet(networks::all);
                learnPolicies(affected);
                apply(batch, parts.peers(), parts.services(), parts.groups());
                afterRows(affected);
            }
        } catch (Throwable e) {
            pending.onFailure(e);
        }
    }

    /** Replaces all rows, and rebuilds the state from them. */
    void replace(LatestRows latest) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                rows = latest;
                pending.request();
            }
        }
    }

    /** Schedules a rebuild, because a reaction to the updates has failed. */
    void invalidate(Throwable cause) {
        synchronized (lock) {
            pending.onFailure(cause);
        }
    }

    /** Policies come first, so that no endpoint is admitted before the rules that arrived with it. */
    private static void learnPolicies(List<AttachedNetwork> networks) {
        networks.forEach(network -> network.policies().learn());
    }

    private static void apply(List<Update> batch, RowConsumer peers, RowConsumer services, RowConsumer groups) {
        for (Update update : batch) {
            RowConsumer consumer = switch (update.table()) {
                case NodeRecord.TABLE, EndpointRecord.TABLE -> peers;
                case ServiceRecord.TABLE -> services;
                case GroupRecord.TABLE -> groups;
                default -> null; // ServicePolicies reads its table itself, so its updates only wake the node.
            };
            if (consumer != null) {
                consumer.apply(update);
            }
        }
    }

    @GuardedBy("lock")
    private void afterRows(List<AttachedNetwork> networks) {
        parts.traversal().publishPeers();
        GossipedPeers peers = parts.peers();
        parts.groups().publish(peers::vtepOf);
        for (AttachedNetwork network : networks) {
            // The services then compete only with endpoints that stay.
            network.endpoints().routing().resolveConflicts();
            network.services().adoptOlderDefinitions();
            network.services().resolveConflicts();
            network.policies().onServicesDeclared();
        }
        peers.membershipLog().flush();
    }

    /** Ends the outermost change. A failed rebuild is not the fault of that change, so it does not reach the caller. */
    void publish() {
        synchronized (lock) {
            if (!pending.isStale()) {
                publishChanges();
            } else if (isRebuilding || shutdown.isClosed()) {
                parts.routes().publish();
            } else {
                isRebuilding = true;
                try (var _ = lock.change()) {
                    tryToRebuild();
                } catch (Throwable e) {
                    pending.onFailure(e);
                } finally {
                    isRebuilding = false;
                }
            }
        }
    }

    private void publishChanges() {
        try {
            publisher.run();
            pending.onPublished();
        } catch (Throwable e) {
            pending.onFailure(e);
            throw e;
        }
    }

    @GuardedBy("lock")
    private void tryToRebuild() {
        try {
            rebuild();
        } catch (Throwable e) {
            pending.onFailure(e);
        }
    }

    /** The copies are filled aside, so a failed attempt leaves the indexes to those that read them, such as key rotation. */
    @GuardedBy("lock")
    private void rebuild() {
        learnPolicies(parts.networks().all());
        KnownServices services = parts.services().localCopy();
        GossipedPeers peers = parts.peers().emptyCopy(services);
        GroupDirectory groups = parts.groups().emptyCopy();
        apply(rows.replay(), peers, services, groups);

        parts.peers().adopt(peers);
        parts.services().adopt(services);
        parts.groups().adopt(groups, peers::vtepOf);
        parts.identities().rebuild(services.ownEndpoints());
        parts.routes().reviewAll();
        pending.onRebuilt();
        afterRows(parts.networks().all());
    }

    private boolean recover(Runnable onRebuilt) throws InterruptedException {
        pending.wakeup().awaitAndClear(isRecovering ? PendingRebuild.RETRY_INTERVAL.toNanos() : Flag.FOREVER);
        isRecovering = true;
        synchronized (lock) {
            lock.change().close();
        }
        if (!pending.isStale() && !shutdown.isClosed()) {
            onRebuilt.run();
            isRecovering = false;
        }
        return true;
    }

    List<Problem> problems() {
        return pending.problems();
    }

    boolean awaitsRestarts() {
        synchronized (lock) {
            return parts.services().awaitsRestarts();
        }
    }

    /** Ends the grace periods of failed nodes that have expired, and returns the time until the next check. */
    Optional<Duration> expireGracePeriods(Predicate<String> mayBeAlive) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                return shutdown.isClosed() ? Optional.empty() : parts.services().expire(mayBeAlive);
            }
        }
    }

    /** Applies the allocations of a swarm's managers. */
    void allocate(Allocations allocations, Supplier<Allocations> latest) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                parts.identities().setAllocations(parts.peers().self(), allocations, latest);
                parts.services().setEndpointAliases(allocations);
            }
        }
    }

    /** Counts an announcement that contradicts those allocations. */
    void reject(String owner, String reason) {
        synchronized (lock) {
            parts.peers().rejectUnallocated(owner, reason);
        }
    }
}
