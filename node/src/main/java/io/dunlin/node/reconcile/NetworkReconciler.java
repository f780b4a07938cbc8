package io.dunlin.node.reconcile;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.vxlan.io.Traffic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Reconciles a node's networks with their {@link DesiredState}. A change affects only the networks, endpoints, services
 * and ports that differ between the old and the new state. Thread-safe; changes are serialized.
 */
public final class NetworkReconciler {
    private static final PrintableLog LOG = PrintableLog.of(NetworkReconciler.class);

    private final OverlayNode node;
    private final ReconcileLoop loop;
    private final Consumer<String> log;
    private final Map<String, JoinedNetwork> networks = new ConcurrentHashMap<>();
    private volatile DesiredState wanted;

    /** The policies of the networks that the current change has closed, by network name. Guarded by this. */
    private final Map<String, AppliedPolicies.Snapshot> closedPolicies = new HashMap<>();

    /** Whether the embedding application also opens and closes networks on the node, bypassing this reconciler. */
    private final boolean isShared;

    /**
     * The networks that are still in use. They are retained even if a configuration reload or a command removes them
     * from the desired state.
     */
    private final Set<Hold> held = ConcurrentHashMap.newKeySet();

    /**
     * A hold that prevents a network from being removed while it is in use.
     *
     * @param user the name of the component that uses the network, such as "Docker", for log messages
     */
    private record Hold(String network, String user) {}

    /**
     * The result of changing the desired state.
     *
     * @param progress the progress of each endpoint, service and port that is being created
     */
    public record Change(StateDiff diff, Map<StateDiff.ResourceId, ReconcileLoop.Progress> progress) {}

    /**
     * Creates a reconciler that has exclusive control over the node's networks. Nothing is applied until {@link #start}
     * is called.
     *
     * @param log receives a log line for each change
     */
    public NetworkReconciler(OverlayNode node, DesiredState initial, ReconcileLoop loop, Consumer<String> log) {
        this(node, initial, loop, log, false);
    }

    private NetworkReconciler(
            OverlayNode node, DesiredState initial, ReconcileLoop loop, Consumer<String> log, boolean isShared) {
        this.node = node;
        this.wanted = initial;
        this.loop = loop;
        this.log = log;
        this.isShared = isShared;
    }

    /**
     * Creates a reconciler for an embedded node. The embedding application may open and close networks at any time, so
     * the reconciler adds the application's networks to the desired state before each change. The reconciler never
     * closes a network that the application opened, or one that contains the application's endpoints.
     *
     * @param log receives a log line for each change
     */
    public static NetworkReconciler shared(OverlayNode node, ReconcileLoop loop, Consumer<String> log) {
        return new NetworkReconciler(
                node, new DesiredState(node.name(), List.of(), DesiredState.Rules.NONE), loop, log, true);
    }

    /**
     * Joins the networks of the initial desired state, and starts reconciling their endpoints, services and published
     * ports.
     *
     * @throws RejectedStateException if a network or a remote endpoint cannot be created; closing the node removes
     *     whatever was created. If the cluster {@linkplain RejectedStateException#isUnavailable is unavailable}, the call can
     *     be repeated
     */
    public synchronized void start() {
        List<DesiredNetwork> all = wanted.networks();
        open(all);
        all.forEach(network -> joined(network).create(network, _ -> true));
        commitPolicies(wanted);
    }

    public DesiredState wanted() {
        return wanted;
    }

    /** Returns the open network, or empty if it is not in the desired state or is still being created. */
    public Optional<OverlayNetwork> network(String name) {
        return Optional.ofNullable(networks.get(name)).map(JoinedNetwork::network);
    }

    /** Returns the open network with the given name, ignoring case. Blocks while a change is in progress. */
    public synchronized Optional<OverlayNetwork> find(String name) {
        adoptApplicationNetworks();
        return wanted.networks().stream()
                .map(DesiredNetwork::name)
                .filter(name::equalsIgnoreCase)
                .findFirst()
                .flatMap(this::network);
    }

    /**
     * Returns the named network for use by the embedding application, joining it if necessary. The network stays open
     * until the application closes it.
     *
     * @throws IllegalStateException as {@link OverlayNode#network} does
     */
    public synchronized OverlayNetwork claim(String name) {
        OverlayNetwork network = find(name).orElseGet(() -> node.network(NetworkSpec.named(name)));
        adoptApplicationNetworks();
        wanted = wanted.networks(wanted.networks().stream()
                .map(each -> each.name().equals(network.spec().name()) ? each.origin(Origin.APPLICATION) : each)
                .toList());
        return network;
    }

    /**
     * Synchronizes the desired state with the application: removes the networks that the application has closed, and
     * adds the networks that it has opened.
     */
    private void adoptApplicationNetworks() {
        if (!isShared) {
            return;
        }
        List<OverlayNetwork> open = node.networks();
        var desired = new ArrayList<DesiredNetwork>();
        for (DesiredNetwork network : wanted.networks()) {
            JoinedNetwork joined = joined(network);
            if (open.contains(joined.network())) {
                desired.add(network);
            } else {
                networks.remove(network.name());
                joined.removeAll();
            }
        }
        for (OverlayNetwork network : open) {
            String name = network.spec().name();
            if (networks.putIfAbsent(name, new JoinedNetwork(network, loop, log)) == null) {
                desired.add(DesiredNetwork.empty(Origin.APPLICATION, NetworkSpec.named(name)));
            }
        }
        wanted = wanted.networks(desired);
    }

    /**
     * Returns the endpoints, services and ports that are not ready, with the reason for each, in the order in which
     * they were added.
     */
    public List<ReconcileLoop.Waiting> waiting() {
        return loop.waiting();
    }

    /**
     * Returns the reason why an endpoint, service or port is not ready, or empty if it is ready or is not in the
     * desired state.
     */
    public Optional<String> pendingReason(StateDiff.ResourceId item) {
        return Optional.ofNullable(networks.get(item.network())).flatMap(network -> network.pendingReason(item));
    }

    /** Returns a view of the traffic of all a desired endpoint's attachments. It stays readable after the endpoint has been removed. */
    public Supplier<Traffic> traffic(String network, String endpoint) {
        JoinedNetwork joined = networks.get(network);
        return joined == null ? () -> Traffic.NONE : joined.counters().of(endpoint);
    }

    /** Logs the final counters of the networks and endpoints that were open when the node was closed. */
    public void onNodeClosed() {
        networks.values().forEach(network -> network.counters().onNetworkClosed());
    }

    public OverlayNode node() {
        return node;
    }

    /**
     * Changes the desired state. Blocks until obsolete resources are removed; new resources are created in the
     * background.
     *
     * @param step derives the new state from the current one
     * @throws RejectedStateException if the new state cannot be applied; the previous state is restored
     */
    public synchronized Change change(UnaryOperator<DesiredState> step) {
        adoptApplicationNetworks();
        DesiredState before = wanted;
        DesiredState after = withRetainedNetworks(before, step.apply(before), step);
        var diff = StateDiff.between(before.networks(), after.networks());
        try {
            remove(diff);
            open(after.networks());
            after.networks().forEach(network -> updateEgress(network, diff));
            var progress = new LinkedHashMap<StateDiff.ResourceId, ReconcileLoop.Progress>();
            Set<StateDiff.ResourceId> toCreate = diff.toCreate();
            for (DesiredNetwork network : after.networks()) {
                progress.putAll(joined(network).create(network, toCreate::contains));
            }
            wanted = after;
            commitPolicies(after);
            logRemovedServices(diff);
            return new Change(diff, progress);
        } catch (RejectedStateException e) {
            rollBack(before, StateDiff.between(after.networks(), before.networks()));
            throw e;
        } finally {
            closedPolicies.clear();
        }
    }

    /**
     * Prepares the removal of a service: withdraws it from gossip, and frees its published ports. Its connections continue
     * until it leaves the desired state. Idempotent, and does not wait for a change in progress.
     *
     * @return whether the service has connections through this node
     */
    public boolean drainService(String network, String service) {
        return networks.entrySet().stream()
                .filter(each -> each.getKey().equalsIgnoreCase(network))
                .anyMatch(each -> each.getValue().drain(service));
    }

    /** A service may still exist on other nodes. Leaving a network is logged as a whole, without its services. */
    private void logRemovedServices(StateDiff diff) {
        diff.removed().stream()
                .filter(item -> item.kind() == StateDiff.Kind.SERVICE && networks.containsKey(item.network()))
                .forEach(item -> LOG.info(log, "stopped routing to service " + item.name()));
    }

    /**
     * Prevents a network from being removed until {@link #release} is called. Use this for workloads that this
     * reconciler does not manage.
     *
     * @param user the name of the component that uses the network, for log messages
     */
    public void hold(String network, String user) {
        held.add(new Hold(network, user));
    }

    /** Undoes a call to {@link #hold}, so that a later change can remove the network. */
    public void release(String network, String user) {
        held.remove(new Hold(network, user));
    }

    /**
     * Leaves a network that has ceased to exist, even if it is in use, so that its name is free for a successor. The
     * holds on the name remain. Does nothing if the node has already left this instance.
     */
    public synchronized void evict(OverlayNetwork network) {
        String name = network.spec().name();
        JoinedNetwork joined = networks.get(name);
        if (joined != null && joined.network().equals(network)) {
            networks.remove(name);
            wanted = wanted.networks(wanted.networks().stream()
                    .filter(each -> !each.name().equals(name))
                    .toList());
            joined.close();
        }
    }

    /**
     * Returns the new desired state, after restoring any networks that the change removed but that are still in use.
     *
     * @param after the result of applying {@code step} to {@code before}
     */
    private DesiredState withRetainedNetworks(
            DesiredState before, DesiredState after, UnaryOperator<DesiredState> step) {
        DesiredState result = after;
        for (DesiredNetwork network : before.networks()) {
            Optional<String> user = after.network(network.name()).isEmpty() ? userOf(network) : Optional.empty();
            if (user.isPresent()) {
                // Keep the network, but still apply the requested changes to its services and ports.
                DesiredNetwork retained = step.apply(before.retaining(network.name()))
                        .network(network.name())
                        .orElse(network.endpoints(List.of()));
                result = result.with(retained.origin(network.origin()));
                if (joined(network).markRetained()) {
                    LOG.info(
                            log,
                            "network " + network.name() + " is retained: " + user.get() + " need"
                                    + (user.get().endsWith("s") ? "" : "s") + " it");
                }
            }
        }
        return result;
    }

    /**
     * Returns the name of a component that still uses the network, such as Docker or the embedding application. Returns
     * empty if the network can be removed.
     */
    private Optional<String> userOf(DesiredNetwork network) {
        return held.stream()
                .filter(each -> each.network().equalsIgnoreCase(network.name()))
                .map(Hold::user)
                .findFirst()
                .or(() -> isShared && joined(network).hasUnknownEndpoints(network)
                        ? Optional.of("the application")
                        : Optional.empty());
    }

    /**
     * Applies a change requested by a command, and blocks until one attempt has been made to create each new resource.
     *
     * @param undo reverts {@code step} if creating a resource fails permanently
     * @throws RejectedStateException if the change is rejected or fails permanently
     */
    public void applyCommand(UnaryOperator<DesiredState> step, UnaryOperator<DesiredState> undo) throws IOException {
        try {
            Change change = change(step);
            try {
                ReconcileLoop.await(change.progress().values().stream()
                        .map(ReconcileLoop.Progress::tried)
                        .toList());
            } catch (RuntimeException e) {
                var _ = change(undo);
                throw e;
            }
        } catch (RejectedStateException e) {
            throw DesiredState.withoutCommandPrefix(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the node is shutting down", e);
        }
    }

    private void remove(StateDiff diff) {
        Set<StateDiff.ResourceId> obsolete = diff.toRemove();
        for (StateDiff.ResourceId item : obsolete) {
            JoinedNetwork left = item.kind() == StateDiff.Kind.NETWORK ? networks.remove(item.name()) : null;
            if (left != null) {
                List<DesiredNetwork.Service> services = wanted.network(item.name())
                        .map(DesiredNetwork::services)
                        .orElse(List.of());
                closedPolicies.putIfAbsent(item.name(), left.policies().snapshot(services));
                left.close();
            }
        }
        networks.values().forEach(network -> network.remove(obsolete));
    }

    /**
     * Joins each of the given networks that the node has not joined yet. The networks are joined concurrently, so this
     * takes about as long as joining one.
     */
    private void open(List<DesiredNetwork> some) {
        List<DesiredNetwork> missing = some.stream()
                .filter(network -> !networks.containsKey(network.name()))
                .toList();
        if (missing.isEmpty()) {
            return;
        }
        Map<String, NetworkOptions> options = new HashMap<>();
        missing.forEach(network -> options.put(network.name(), network.networkOptions()));
        try {
            for (OverlayNetwork network :
                    node.networks(missing.stream().map(DesiredNetwork::spec).toList(), options)) {
                var spec = network.spec();
                networks.put(spec.name(), new JoinedNetwork(network, loop, log));
                LOG.info(
                        log,
                        "network " + spec.name() + ": VNI " + spec.vni() + ", " + spec.subnets() + ", MTU "
                                + network.mtu() + (spec.isEncrypted() ? ", encrypted" : "")
                                + (spec.isInternal() ? ", internal" : "")
                                + (network.options().hasMulticast() ? ", multicast" : ""));
                if (spec.isEncrypted()) {
                    node.cipherEngine().ifPresent(name -> LOG.info("node {}: AES-GCM engine: {}", node.name(), name));
                }
            }
        } catch (IllegalArgumentException | IllegalStateException e) {
            String message = String.valueOf(e.getMessage());
            String place = missing.stream()
                    .filter(each -> message.startsWith("network \"" + each.name() + "\""))
                    .findFirst()
                    .map(DesiredNetwork::errorPrefix)
                    .orElse(missing.getFirst().errorPrefix());
            throw new RejectedStateException(place + message, e);
        }
        for (DesiredNetwork network : missing) {
            AppliedPolicies.Snapshot previous = closedPolicies.get(network.name());
            if (previous != null) {
                joined(network).policies().inherit(previous, network.errorPrefix());
            }
        }
    }

    /** Replaces the egress rules of a network and of its endpoints in place, where nothing else of them has changed. */
    private void updateEgress(DesiredNetwork network, StateDiff diff) {
        joined(network).updateEgress(network, diff.newEgress());
        if (diff.newEgress().contains(StateDiff.ResourceId.of(network))) {
            OverlayNetwork open = joined(network).network();
            try {
                open.setEgress(network.networkOptions().egress().orElse(null));
            } catch (IllegalArgumentException | IllegalStateException e) {
                throw new RejectedStateException(network.errorPrefix() + e.getMessage(), e);
            }
        }
    }

    private void commitPolicies(DesiredState state) {
        state.networks().forEach(network -> joined(network).policies().commit(network));
    }

    private JoinedNetwork joined(DesiredNetwork network) {
        return Objects.requireNonNull(networks.get(network.name()), network.name());
    }

    /**
     * Restores the previous state after a partly applied change. A network that cannot be rejoined is dropped from the
     * desired state until the next reload.
     */
    private void rollBack(DesiredState before, StateDiff undo) {
        networks.values().forEach(network -> network.policies().revert());
        remove(undo);
        Set<StateDiff.ResourceId> toCreate = undo.toCreate();
        var restored = new ArrayList<DesiredNetwork>();
        for (DesiredNetwork network : before.networks()) {
            try {
                open(List.of(network));
                updateEgress(network, undo);
                var _ = joined(network).create(network, toCreate::contains);
                restored.add(network);
            } catch (RejectedStateException e) {
                LOG.warn(log, "network " + network.name() + " cannot be restored: " + e.getMessage());
                JoinedNetwork left = networks.remove(network.name());
                if (left != null) {
                    left.close();
                }
            }
        }
        wanted = before.networks(restored);
        commitPolicies(wanted);
    }
}
