package io.dunlin.node.assembly;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.managers.Allocations;
import io.dunlin.node.nat.NodeTraversal;
import io.dunlin.node.network.AttachedNetwork;
import io.dunlin.node.network.NodeNetworks;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.runtime.ShutdownSequence;
import io.dunlin.node.state.identity.Identities;
import io.dunlin.node.state.multicast.GroupDirectory;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.peers.RowConsumer;
import io.dunlin.node.state.records.GroupRecord;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.node.state.services.KnownServices;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Applies what other nodes announce, each batch as one change. Thread-safe.
 *
 * <p>A batch that runs out of memory is applied again from its start. Every step on its way must therefore be idempotent, and
 * must keep its record of what is left to do until that is done. {@code NodeShortageTest} checks this.
 */
record GossipUpdates(
        NodeLock lock,
        ShutdownSequence shutdown,
        NodeNetworks networks,
        NodeTraversal traversal,
        GroupDirectory groups,
        @GuardedBy("lock") GossipedPeers peers,
        @GuardedBy("lock") KnownServices services,
        @GuardedBy("lock") Identities identities) {
    void learn(List<ClusterMember.Update> batch) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                try {
                    if (!shutdown.isClosed()) {
                        apply(batch);
                    }
                } catch (RuntimeException | Error e) {
                    if (Supervisor.isOutOfMemory(e)) {
                        lock.deferPublication(); // A service that is being replaced would vanish, and lose its flows.
                    }
                    throw e;
                }
            }
        }
    }

    @GuardedBy("lock")
    private void apply(List<ClusterMember.Update> batch) {
        networks.all().forEach(network -> network.policies().learn());
        batch.forEach(this::learn);
        traversal.publishPeers();
        GossipedPeers known = peers; // The checker cannot see that the callback runs at once.
        groups.publish(known::vtepOf);
        for (AttachedNetwork network : networks.all()) {
            network.services().adoptOlderDefinitions();
            network.services().resolveConflicts();
            network.endpoints().resolveConflicts();
        }
        peers.membershipLog().flush();
    }

    @GuardedBy("lock")
    private void learn(ClusterMember.Update update) {
        switch (update) {
            // ServicePolicies reads its table itself; these updates only wake the node.
            case ClusterMember.Update.Changed(var change)
            when change.row().table().equals(PolicyRecord.TABLE) -> {}
            case ClusterMember.Update.OwnerExpired(var table, var _) when table.equals(PolicyRecord.TABLE) -> {}
            case ClusterMember.Update.Changed(var change) ->
                consumerOf(change.row().table()).apply(change);
            case ClusterMember.Update.OwnerExpired(var table, var owner) ->
                consumerOf(table).discardRetained(table, owner);
        }
    }

    @GuardedBy("lock")
    private RowConsumer consumerOf(String table) {
        if (table.equals(GroupRecord.TABLE)) {
            return groups;
        }
        return table.equals(ServiceRecord.TABLE) ? services : peers;
    }

    /** Ends the grace periods of failed nodes that have expired, and returns the time until the next check. */
    Optional<Duration> expireGracePeriods(Predicate<String> mayBeAlive) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                return shutdown.isClosed()
                        ? Optional.empty()
                        : services.suspected().check(mayBeAlive);
            }
        }
    }

    /** Applies the allocations of a swarm's managers. */
    void allocate(Allocations allocations, Supplier<Allocations> latest) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                identities.setAllocations(peers.self(), allocations, latest);
                services.setEndpointAliases(allocations);
            }
        }
    }

    /** Counts an announcement that contradicts those allocations. */
    void reject(String owner, String reason) {
        synchronized (lock) {
            peers.rejectUnallocated(owner, reason);
        }
    }
}
