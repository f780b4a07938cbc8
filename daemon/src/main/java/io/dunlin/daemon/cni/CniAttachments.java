package io.dunlin.daemon.cni;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.DesiredState;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.Origin;
import io.dunlin.node.reconcile.RejectedStateException;
import io.dunlin.node.reconcile.StateDiff;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Attaches containers to overlay networks and detaches them. */
final class CniAttachments {
    private static final PrintableLog LOG = PrintableLog.of(CniAttachments.class);

    private final NetworkReconciler networks;
    private final JoinPolicy joinPolicy;
    private final CniState state;

    /** The names of the networks that were created implicitly when a container was attached. */
    private final Set<String> created = new HashSet<>(); // guarded by this

    CniAttachments(NetworkReconciler networks, JoinPolicy joinPolicy, CniState state) {
        this.networks = networks;
        this.joinPolicy = joinPolicy;
        this.state = state;
    }

    /** Restores the interfaces of containers that kept running while the node restarted. */
    synchronized void restore(Consumer<String> log) {
        for (CniAttachment each : state.all()) {
            if (!each.hasNamespace()) {
                discard(each, log); // the container no longer exists, for example after a reboot
                continue;
            }
            if (isDesired(networks.wanted(), each)) {
                continue; // the node was restarted within the same process and kept its desired state
            }
            try {
                join(each.networkSpec());
                // the reconciler retries if the endpoint cannot be created yet
                var _ = networks.change(desired -> with(desired, each));
            } catch (RejectedStateException e) {
                if (e.isUnavailable()) {
                    throw e; // The daemon repeats its start until the cluster answers.
                }
                LOG.warn(
                        log,
                        "container " + each.container() + " has lost its interface " + each.device() + ": "
                                + e.getMessage());
                leave(each.network());
            }
        }
    }

    private void discard(CniAttachment attachment, Consumer<String> log) {
        try {
            state.remove(attachment);
        } catch (IOException e) { // a full disk must not prevent the other containers from being restored
            LOG.warn(log, "cannot update the CNI state file: " + OneLine.of(e));
        }
    }

    /**
     * Joins the node to a network, creating the network if necessary. Networks created with the same name on different
     * hosts form a single network. This step precedes the attach, because the node learns whether a network is internal
     * only after joining it.
     */
    private void join(NetworkSpec network) {
        if (networks.wanted().network(network.name()).isEmpty()) {
            var _ = networks.change(desired -> joined(desired, network));
            created.add(network.name());
        }
    }

    /** Leaves a network after a failed attempt to attach an endpoint. */
    private void leave(String network) {
        applyRemoval(desired -> left(desired, network));
    }

    private void applyRemoval(UnaryOperator<DesiredState> step) {
        var _ = networks.change(step);
        created.removeIf(network -> networks.wanted().network(network).isEmpty());
    }

    private DesiredState joined(DesiredState desired, NetworkSpec network) {
        DesiredState inSwarm = joinPolicy.joinedNetwork(desired, network.name());
        return inSwarm.network(network.name()).isPresent() ? inSwarm : inSwarm.create(network);
    }

    private DesiredState with(DesiredState desired, CniAttachment attachment) {
        boolean isInternal = networks.network(attachment.network())
                .filter(existing -> existing.spec().isInternal())
                .isPresent();
        var endpoint = new DesiredNetwork.Endpoint(
                Origin.COMMAND, attachment.spec(), attachment.hasGateway() && !isInternal, Map.of(), true);
        return joined(desired, attachment.networkSpec()).attach(attachment.network(), endpoint);
    }

    private static boolean isDesired(DesiredState desired, CniAttachment attachment) {
        return desired.network(attachment.network()).stream()
                .flatMap(existing -> existing.endpoints().stream())
                .anyMatch(endpoint -> endpoint.name().equalsIgnoreCase(attachment.name()));
    }

    private DesiredState without(DesiredState desired, CniAttachment attachment) {
        if (!isDesired(desired, attachment)) {
            return desired; // the endpoint was already detached through the control API
        }
        return left(desired.detach(attachment.network(), attachment.name()), attachment.network());
    }

    /**
     * Returns the desired state after a container has left the network. The node stays in the network if a user created
     * it explicitly, or if it has services.
     */
    private DesiredState left(DesiredState desired, String network) {
        DesiredState left = joinPolicy.left(desired, network);
        boolean isOnlyForContainers = created.contains(network)
                && left.network(network).stream()
                        .allMatch(existing -> existing.services().isEmpty());
        return isOnlyForContainers ? left.release(network) : left;
    }

    /**
     * A CNI attachment together with its attached endpoint and network.
     *
     * @param spec the endpoint, with its allocated addresses
     */
    record Attached(CniAttachment attachment, EndpointSpec spec, OverlayNetwork network) {}

    /** Creates a container's interface. A failure rolls back all changes. */
    synchronized Attached add(CniAttachment attachment) throws IOException, CniException {
        Optional<CniAttachment> before = find(attachment.configuration(), attachment.container(), attachment.device());
        if (before.isPresent()) {
            remove(before.get()); // remove the stale attachment from an earlier ADD call whose response was lost
        }
        join(attachment.networkSpec());
        try {
            networks.applyCommand(desired -> with(desired, attachment), desired -> without(desired, attachment));
        } catch (IOException | RuntimeException e) {
            leave(attachment.network());
            throw e;
        }
        Optional<Attached> existing = attached(attachment);
        if (existing.isEmpty()) {
            String reason = networks.pendingReason(
                            new StateDiff.ResourceId(StateDiff.Kind.ENDPOINT, attachment.network(), attachment.name()))
                    .orElse("it was removed immediately after it was created");
            applyRemoval(desired -> without(desired, attachment));
            throw new CniException(CniException.TRY_AGAIN_LATER, "endpoint " + attachment.name() + ": " + reason);
        }
        try {
            state.add(attachment.addresses(existing.get().spec().addresses().stream()
                    .map(IpAddress::toString)
                    .toList()));
        } catch (IOException e) {
            applyRemoval(desired -> without(desired, attachment));
            throw e;
        }
        return existing.get();
    }

    private Optional<Attached> attached(CniAttachment attachment) {
        return networks.network(attachment.network())
                .flatMap(network -> network.endpoints().stream()
                        .map(Endpoint::spec)
                        .filter(spec -> spec.name().equals(attachment.name()))
                        .findFirst()
                        .map(spec -> new Attached(attachment, spec, network)));
    }

    private Optional<CniAttachment> find(String configuration, String container, String device) {
        return state.all().stream()
                .filter(each -> each.matches(configuration, container, device))
                .findFirst();
    }

    /**
     * Looks up a container's attachment for a CNI CHECK call. Throws an exception if the container's endpoint does not
     * exist.
     */
    synchronized Attached check(String configuration, String container, String device) throws CniException {
        return find(configuration, container, device)
                .flatMap(this::attached)
                .orElseThrow(() -> new CniException(
                        CniException.ATTACHMENT_MISMATCH,
                        "container " + container + " has no interface " + device + " in network " + configuration));
    }

    /** Removes a container's interface, if it exists. */
    synchronized void remove(String configuration, String container, String device) throws IOException {
        Optional<CniAttachment> existing = find(configuration, container, device);
        if (existing.isPresent()) {
            remove(existing.get());
        }
    }

    private void remove(CniAttachment attachment) throws IOException {
        applyRemoval(desired -> without(desired, attachment));
        state.remove(attachment);
    }

    /**
     * An attachment that the runtime reports as still in use.
     *
     * @param container the container ID
     */
    record ValidAttachment(String container, String device) {}

    /**
     * Handles a CNI GC call: removes this network configuration's attachments, except those that the runtime lists as
     * valid.
     */
    synchronized void collectGarbage(String configuration, List<ValidAttachment> valid) throws IOException {
        for (CniAttachment each : state.all()) {
            if (each.configuration().equals(configuration)
                    && !valid.contains(new ValidAttachment(each.container(), each.device()))) {
                remove(each);
            }
        }
    }
}
