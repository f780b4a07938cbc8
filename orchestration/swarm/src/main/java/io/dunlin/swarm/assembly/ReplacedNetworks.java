package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Makes a node leave the networks that the swarm has removed and then created again under the same name. A node knows
 * its networks by name, and it is still in the old one while the tasks of a removed stack are stopping. The tasks of
 * the next deployment would otherwise be attached to the old network. Thread-safe.
 */
final class ReplacedNetworks {
    private static final PrintableLog LOG = PrintableLog.of(ReplacedNetworks.class);

    private final ClusterMember membership;
    private final NetworkReconciler reconciler;
    private final Consumer<String> log;

    /** The swarm's ID of each open network. It tells a network from a successor that was given the same VNI. */
    private final Map<OverlayNetwork, String> ids = new ConcurrentHashMap<>();

    ReplacedNetworks(ClusterMember membership, NetworkReconciler reconciler, Consumer<String> log) {
        this.membership = membership;
        this.reconciler = reconciler;
        this.log = log;
    }

    /** Leaves every network whose successor is in this node's assignments. */
    void leaveAll() {
        ids.keySet().removeIf(open -> !reconciler.network(open.spec().name()).equals(Optional.of(open)));
        assigned().forEach(network -> leaveIfAssigned(network.name()));
    }

    /** Leaves a network if its successor is in this node's assignments. */
    void leaveIfAssigned(String name) {
        // The network is looked up first, so that it is never newer than the entry that it is compared with.
        reconciler.find(name).ifPresent(open -> assigned(name).ifPresent(entry -> compare(open, entry)));
    }

    /** Leaves a network if it has a successor. Asks a manager unless the name is in this node's assignments. */
    void leave(String name) {
        reconciler
                .network(name)
                .ifPresent(open -> assigned(name).or(() -> fetch(name)).ifPresent(entry -> compare(open, entry)));
    }

    /** Returns false if a manager answers that there is no such network. */
    boolean mayExist(String name) {
        try {
            if (assigned(name).isEmpty()) {
                var _ = membership.network(name);
            }
            return true;
        } catch (IOException e) {
            return !(e instanceof RejectedException rejection && rejection.code() == RejectionCode.UNKNOWN_NETWORK);
        }
    }

    private Optional<NetworkEntry> fetch(String name) {
        try {
            return Optional.of(membership.network(name));
        } catch (IOException _) {
            return Optional.empty(); // The request for an address, which follows, reports the same error.
        }
    }

    private List<NetworkEntry> assigned() {
        return membership.assignments().map(all -> all.view().networks()).orElse(List.of());
    }

    private Optional<NetworkEntry> assigned(String name) {
        return assigned().stream()
                .filter(network -> network.name().equalsIgnoreCase(name))
                .findFirst();
    }

    private void compare(OverlayNetwork open, NetworkEntry current) {
        boolean isSame = new Vni(current.vni()).equals(open.spec().vni())
                && ids.computeIfAbsent(open, _ -> current.id()).equals(current.id());
        if (!isSame) {
            LOG.info(log, "network " + current.name() + " was removed and created again: leaving the old one");
            reconciler.evict(open);
        }
    }
}
