package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.node.addresses.AddressAuthority;
import io.dunlin.node.addresses.AddressCluster;
import io.dunlin.node.managers.Allocations;
import io.dunlin.node.managers.Managers;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Connects an overlay node to the managers of its swarm. */
public final class SwarmManagers implements Managers {
    /** The time for gossip to reach all nodes. A node that has discovered no peer by then assumes that it has none. */
    private static final Duration SETTLED = Duration.ofSeconds(2);

    private static final long NEVER = Long.MAX_VALUE;
    private static final Duration LOOK = Duration.ofSeconds(1);

    private final ClusterMember membership;
    private final Host host;
    private volatile @Nullable ManagedAddresses addresses;
    private volatile @Nullable Thread turner;

    public SwarmManagers(ClusterMember membership, Host host) {
        this.membership = membership;
        this.host = host;
    }

    @Override
    public AddressAuthority addresses(IpAddress dataPath, AddressCluster cluster, LongSupplier nanoClock) {
        long settled = nanoClock.getAsLong() + SETTLED.toNanos();
        var started = new ManagedAddresses(
                membership, host, dataPath, () -> cluster.others() > 0 || nanoClock.getAsLong() - settled > 0);
        addresses = started;
        return started;
    }

    @Override
    public Allocations allocations() {
        return SwarmAllocations.of(membership.assignments());
    }

    @Override
    public Runnable watchAllocations(Runnable listener) {
        Consumer<Assignments> added = _ -> listener.run();
        membership.addListener(added);
        return () -> membership.removeListener(added);
    }

    @Override
    public boolean isRemoved(String node) {
        return membership
                .assignments()
                .filter(news -> news.view().removed().contains(node))
                .isPresent();
    }

    @Override
    public void onKeyRotationRequested(Runnable turn) {
        turner = Thread.ofVirtual().name("dunlin-turner-" + membership.node()).start(() -> {
            try {
                while (true) {
                    turnIfDue(turn);
                    host.pause().sleep(LOOK);
                }
            } catch (InterruptedException e) {
                // Interrupted by stop().
            }
        });
    }

    /**
     * Rotates the keys if this node is the leader and a rotation is due. The due time is in the Raft state, so it
     * survives a change of leader. If the leader fails midway, the keys are rotated twice, which is harmless.
     */
    private void turnIfDue(Runnable turn) {
        Optional<? extends ClusterStore> leader =
                membership.manager().filter(manager -> manager.leader().equals(Optional.of(membership.node())));
        try {
            if (leader.isPresent()
                    && leader.get().read(ClusterState::keysDueMillis)
                            <= host.clock().millis()) {
                turn.run();
                var _ = leader.get().change(new Command.ScheduleKeys(NEVER));
            }
        } catch (IOException e) {
            // Leadership or quorum was lost. The next leader, or a later poll, retries.
        }
    }

    @Override
    public void stop() {
        ManagedAddresses granting = addresses;
        if (granting != null) {
            granting.stop();
        }
        Thread turning = turner;
        if (turning != null) {
            turning.interrupt();
        }
    }
}
