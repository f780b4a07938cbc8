package io.dunlin.daemon.cni;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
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
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Attaches containers to overlay networks and detaches them. */
final class CniAttachments {
    private static final PrintableLog LOG = PrintableLog.of(CniAttachments.class);

    private final NetworkReconciler networks;
    private final JoinPolicy joinPolicy;
    private final CniState state;

    /** The names of the networks that were created implicitly when a container was attached. */
    private final Set<String> created = new HashSet<>(); // guarded by this

    /** The containers that ended while no node ran, until the node joins their network and releases their addresses. */
    private final List<CniAttachment> ended = new ArrayList<>(); // guarded by this

    CniAttachments(NetworkReconciler networks, JoinPolicy joinPolicy, CniState state) {
        this.networks = networks;
        this.joinPolicy = joinPolicy;
        this.state = state;
    }

    /**
     * Restores the interfaces and ports of containers that kept running while the node restarted, and releases the
     * addresses of the others.
     */
    synchronized void restore(Consumer<String> log) {
        for (CniAttachment each : state.all()) {
            boolean isKept = isDesired(networks.wanted(), each); // The node has restarted within the same process.
            if (!each.hasNamespace() || !isKept && hasLostDevice(each, log)) {
                applyRemoval(desired -> without(desired, each));
                ended.add(each);
                discard(each, log);
            } else if (!isKept) {
                reattach(each, log);
            }
        }
        for (String network :
                ended.stream().map(CniAttachment::network).distinct().toList()) {
            if (networks.network(network).isPresent()) {
                releaseEnded(network);
            } else if (joinPolicy
                    .isInSwarm()) { // Without managers, leaving would also drop other workloads' stored addresses.
                try {
                    join(NetworkSpec.named(network), NetworkOptions.DEFAULT);
                    leave(network);
                } catch (RejectedStateException e) {
                    LOG.warn(
                            log,
                            "cannot release the addresses of ended containers in network " + network + ": "
                                    + e.getMessage());
                }
            }
        }
    }

    private static boolean hasLostDevice(CniAttachment attachment, Consumer<String> log) {
        try {
            return attachment.hasLostDevice();
        } catch (IOException e) {
            LOG.warn(log, "cannot list the interfaces of container " + attachment.container() + ": " + OneLine.of(e));
            return false;
        }
    }

    /** Adds a running container to the desired state. The reconciler retries whatever cannot be created yet. */
    private void reattach(CniAttachment attachment, Consumer<String> log) {
        String lost = "interface " + attachment.device();
        try {
            join(attachment.networkSpec(), attachment.networkOptions());
            var _ = networks.change(desired -> withEndpoint(desired, attachment));
            lost = "mapped ports";
            var _ = networks.change(desired -> withPorts(desired, attachment));
        } catch (RejectedStateException e) {
            if (e.isUnavailable()) {
                throw e; // The daemon repeats its start until the cluster answers.
            }
            LOG.warn(log, "container " + attachment.container() + " has lost its " + lost + ": " + e.getMessage());
            leave(attachment.network());
        }
    }

    /** Releases the addresses of an open network's ended containers, unless another endpoint has taken over their name. */
    private void releaseEnded(String network) {
        for (CniAttachment each : List.copyOf(ended)) {
            if (each.network().equals(network)) {
                ended.remove(each);
                if (endpointsNamedLike(networks.wanted(), each).findAny().isEmpty()) {
                    networks.network(network).ifPresent(open -> open.unreserve(each.name()));
                }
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
    private void join(NetworkSpec network, NetworkOptions options) {
        if (networks.wanted().network(network.name()).isEmpty()) {
            var _ = networks.change(desired -> joined(desired, network, options));
            created.add(network.name());
        }
        releaseEnded(network.name());
    }

    /** Leaves a network after a failed attempt to attach an endpoint. */
    private void leave(String network) {
        applyRemoval(desired -> left(desired, network));
    }

    private void applyRemoval(UnaryOperator<DesiredState> step) {
        var _ = networks.change(step);
        created.removeIf(network -> networks.wanted().network(network).isEmpty());
    }

    private DesiredState joined(DesiredState desired, NetworkSpec network, NetworkOptions options) {
        DesiredState inSwarm = joinPolicy.joinedNetwork(desired, network.name());
        return inSwarm.network(network.name()).isPresent() ? inSwarm : inSwarm.create(network, options, false);
    }

    private DesiredState withEndpoint(DesiredState desired, CniAttachment attachment) {
        boolean isInternal = networks.network(attachment.network())
                .filter(existing -> existing.spec().isInternal())
                .isPresent();
        var endpoint = new DesiredNetwork.Endpoint(
                Origin.COMMAND,
                attachment.spec(),
                attachment.hasGateway() && !isInternal,
                Map.of(),
                true,
                attachment.services(),
                attachment.rates());
        return joined(desired, attachment.networkSpec(), attachment.networkOptions())
                .attach(attachment.network(), endpoint);
    }

    private static DesiredState withPorts(DesiredState desired, CniAttachment attachment) {
        return attachment.ports().isEmpty()
                ? desired
                : desired.offer(
                        attachment.network(),
                        ServiceSpec.named(attachment.portService()).dnsRoundRobin(),
                        attachment.ports());
    }

    private static Stream<DesiredNetwork.Endpoint> endpointsNamedLike(DesiredState desired, CniAttachment attachment) {
        return desired.network(attachment.network()).stream()
                .flatMap(existing -> existing.endpoints().stream())
                .filter(endpoint -> endpoint.name().equalsIgnoreCase(attachment.name()));
    }

    /** A container's endpoint is the only desired one that outlives the node. */
    private static boolean isDesired(DesiredState desired, CniAttachment attachment) {
        return endpointsNamedLike(desired, attachment).anyMatch(DesiredNetwork.Endpoint::outlivesNode);
    }

    /** Removes a container's ports and endpoint, either of which may have been removed through the control API. */
    private DesiredState without(DesiredState desired, CniAttachment attachment) {
        String network = attachment.network();
        DesiredState withoutPorts = !attachment.ports().isEmpty() && desired.offers(network, attachment.portService())
                ? desired.withdraw(network, attachment.portService())
                : desired;
        return isDesired(desired, attachment)
                ? left(withoutPorts.detach(network, attachment.name()), network)
                : withoutPorts;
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

    /** Creates a container's interface, and opens its ports. A failure rolls back all changes. */
    synchronized Attached add(CniAttachment attachment) throws IOException, CniException {
        Optional<CniAttachment> before = find(attachment.configuration(), attachment.container(), attachment.device());
        if (before.isPresent()) {
            remove(before.get()); // remove the stale attachment from an earlier ADD call whose response was lost
        }
        join(attachment.networkSpec(), attachment.networkOptions());
        try {
            networks.applyCommand(
                    desired -> withPorts(withEndpoint(desired, attachment), attachment),
                    desired -> without(desired, attachment));
        } catch (IOException | RuntimeException e) {
            leave(attachment.network());
            throw e;
        }
        Optional<Attached> existing = attached(attachment);
        Optional<String> fault = existing.isPresent()
                ? portFault(attachment)
                : networks.pendingReason(new StateDiff.ResourceId(
                                StateDiff.Kind.ENDPOINT, attachment.network(), attachment.name()))
                        .or(() -> Optional.of("its endpoint was removed immediately after it was created"));
        if (fault.isPresent()) {
            applyRemoval(desired -> without(desired, attachment));
            throw new CniException(CniException.TRY_AGAIN_LATER, "cannot attach the container: " + fault.get());
        }
        try {
            state.add(attachment
                    .egress(existing.get().network().options().egress().orElse(null))
                    .addresses(existing.get().spec().addresses().stream()
                            .map(IpAddress::toString)
                            .toList()));
        } catch (IOException e) {
            applyRemoval(desired -> without(desired, attachment));
            throw e;
        }
        return existing.get();
    }

    /** Returns why one of a container's mapped ports is not open, or empty if all are. */
    private Optional<String> portFault(CniAttachment attachment) {
        String network = attachment.network();
        List<PublishedPort> desired = networks.wanted().published(network, attachment.portService());
        for (PublishedPort each : attachment.ports()) {
            var port = new DesiredNetwork.Port(Origin.COMMAND, attachment.portService(), each);
            Optional<String> reason = desired.contains(each)
                    ? networks.pendingReason(StateDiff.ResourceId.of(network, port))
                            .or(() -> networks.pendingReason(new StateDiff.ResourceId(
                                    StateDiff.Kind.SERVICE, network, attachment.portService())))
                            .or(() -> networks.node().filteredSockets().isHeld(attachment.portService(), each)
                                    ? Optional.of(
                                            "the rules of DOCKER-USER cannot be applied to it: see overlay-node status")
                                    : Optional.empty())
                    : Optional.of("it is no longer published for this container");
            if (reason.isPresent()) {
                return Optional.of("port " + port.name() + ": " + reason.get());
            }
        }
        return Optional.empty();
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
     * exist, or one of its ports is not open.
     */
    synchronized Attached check(String configuration, String container, String device) throws CniException {
        Attached attached = find(configuration, container, device)
                .flatMap(this::attached)
                .orElseThrow(() -> new CniException(
                        CniException.ATTACHMENT_MISMATCH,
                        "container " + container + " has no interface " + device + " in network " + configuration));
        Optional<String> fault = portFault(attached.attachment());
        if (fault.isPresent()) {
            throw new CniException(CniException.ATTACHMENT_MISMATCH, fault.get());
        }
        return attached;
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
     *
     * @throws IOException if some cannot be removed; the others are still removed
     */
    synchronized void collectGarbage(String configuration, List<ValidAttachment> valid) throws IOException {
        var failures = new ArrayList<String>();
        for (CniAttachment each : state.all()) {
            if (each.configuration().equals(configuration)
                    && !valid.contains(new ValidAttachment(each.container(), each.device()))) {
                try {
                    remove(each);
                } catch (IOException | RejectedStateException e) {
                    failures.add("container " + each.container() + ": " + OneLine.of(e));
                }
            }
        }
        if (!failures.isEmpty()) {
            throw new IOException(String.join("; ", failures));
        }
    }
}
