package io.dunlin.daemon.swarm;

import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.reconcile.DesiredState;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.Participation;
import io.dunlin.node.reconcile.RejectedStateException;
import io.dunlin.swarm.tasks.TaskNetworks;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** Has a node take part in networks for as long as it runs tasks there. Any thread. */
final class TasksNetworks implements TaskNetworks {
    private static final String USER = "tasks";

    private final NetworkReconciler networks;
    private final Participation participation;

    /** The number of tasks by network. */
    private final Map<String, Integer> used = new HashMap<>(); // under this

    TasksNetworks(NetworkReconciler networks, Participation participation) {
        this.networks = networks;
        this.participation = participation;
    }

    @Override
    public synchronized OverlayNetwork join(String network) throws IOException {
        networks.hold(network, USER);
        OverlayNetwork joined = find(network);
        used.merge(network, 1, Integer::sum);
        return joined;
    }

    @Override
    public synchronized OverlayNetwork find(String network) throws IOException {
        if (networks.network(network).isEmpty()) {
            try {
                var _ = networks.change(wanted -> participation.joined(wanted, network));
            } catch (RejectedStateException e) {
                throw new IOException(DesiredState.toCommand(e).getMessage(), e);
            }
        }
        return networks.network(network).orElseThrow(() -> new IOException("network " + network + " is being left"));
    }

    @Override
    public synchronized void leave(String network) {
        if (used.merge(network, -1, Integer::sum) == 0) {
            used.remove(network);
            networks.letGo(network, USER);
            var _ = networks.change(wanted -> participation.left(wanted, network));
        }
    }
}
