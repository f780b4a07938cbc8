package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.reconcile.DesiredState;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.OfferedService;
import io.dunlin.node.reconcile.RejectedStateException;
import io.dunlin.swarm.overlay.SwarmServices;
import io.dunlin.swarm.tasks.agent.TaskNetworks;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Applies the swarm's services and published ports to a node's network reconciler. The node stays attached to a swarm
 * network as long as it has an endpoint, a task or a published port in that network. Thread-safe.
 */
public final class NetworkAgent implements JoinPolicy, TaskNetworks, AutoCloseable {
    private static final String HOLDER = "tasks";

    private final NetworkReconciler reconciler;
    private final boolean publishesPorts;
    private final ReplacedNetworks replaced;
    private final AcceptedServices accepted;
    private final SwarmServices services;

    /** The number of local tasks in each network. Guarded by {@code this}. */
    private final Map<String, Integer> taskCounts = new HashMap<>();

    /**
     * Starts applying the swarm's services.
     *
     * @param publishesPorts whether to open the services' published ports on this host
     */
    public NetworkAgent(
            Supervisor supervisor,
            ClusterMember membership,
            NetworkReconciler reconciler,
            boolean publishesPorts,
            Consumer<String> log) {
        this.reconciler = reconciler;
        this.publishesPorts = publishesPorts;
        this.replaced = new ReplacedNetworks(membership, reconciler, log);
        this.accepted = new AcceptedServices(all -> {
            var _ = reconciler.change(state -> state.withSwarmServices(all));
        });
        this.services = new SwarmServices(supervisor, membership, this::apply, reconciler::drainService, log);
    }

    private void apply(Map<String, List<OfferedService>> all) {
        replaced.leaveAll();
        accepted.offer(applicable(all));
    }

    /**
     * Returns the services as they apply to this node. If the node is configured not to open published ports, those
     * ports are stripped from each service.
     */
    private Map<String, List<OfferedService>> applicable(Map<String, List<OfferedService>> all) {
        if (publishesPorts) {
            return all;
        }
        var withoutPorts = new HashMap<>(all);
        withoutPorts.replaceAll((_, offered) -> offered.stream()
                .map(each -> new OfferedService(each.spec(), List.of(), each.aliases()))
                .toList());
        return withoutPorts;
    }

    /** Returns the swarm's current services by network name, including those that this node has rejected. */
    public Map<String, List<OfferedService>> services() {
        return services.current();
    }

    /**
     * Returns the desired state with the swarm's current services added. A newly added network thus gets its services
     * immediately, rather than with the next update from the managers.
     */
    public DesiredState withServices(DesiredState state) {
        return state.withSwarmServices(accepted.withoutRejected(applicable(services())));
    }

    /** Returns the current errors that prevent this node from applying a swarm service, one line per error. */
    public List<String> failures() {
        return services.failures();
    }

    @Override
    public DesiredState joinedNetwork(DesiredState state, String network) {
        return withServices(state.network(network).isPresent() ? state : state.create(NetworkSpec.named(network)));
    }

    @Override
    public DesiredState left(DesiredState state, String network) {
        return state.release(network);
    }

    @Override
    public boolean isInSwarm() {
        return true;
    }

    @Override
    public boolean mayExistInSwarm(String network) {
        return replaced.mayExist(network);
    }

    @Override
    public void leaveIfReplaced(String network) {
        replaced.leave(network);
    }

    @Override
    public synchronized OverlayNetwork join(String network) throws IOException {
        reconciler.hold(network, HOLDER);
        taskCounts.merge(network, 1, Integer::sum);
        try {
            return find(network);
        } catch (IOException | RuntimeException e) {
            try {
                leave(network); // The caller does not leave a network that it could not join.
            } catch (RuntimeException suppressed) {
                e.addSuppressed(suppressed);
            }
            throw e;
        }
    }

    @Override
    public synchronized OverlayNetwork find(String network) throws IOException {
        replaced.leaveIfAssigned(network);
        if (reconciler.find(network).isEmpty()) {
            try {
                var _ = reconciler.change(state -> joinedNetwork(state, network));
            } catch (RejectedStateException e) {
                throw new IOException(DesiredState.withoutCommandPrefix(e).getMessage(), e);
            }
        }
        return reconciler.find(network).orElseThrow(() -> new IOException("this node is leaving network " + network));
    }

    @Override
    public synchronized void leave(String network) {
        if (taskCounts.merge(network, -1, Integer::sum) == 0) {
            taskCounts.remove(network);
            reconciler.release(network, HOLDER);
            var _ = reconciler.change(state -> left(state, network));
        }
    }

    @Override
    public void close() {
        services.close();
    }
}
