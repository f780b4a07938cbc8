package io.dunlin.daemon.cni;

import io.dunlin.daemon.errors.OneLine;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.reconcile.DesiredState;
import io.dunlin.node.reconcile.Difference;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.Participation;
import io.dunlin.node.reconcile.RejectedStateException;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Attaches containers to overlay networks and detaches them. */
final class CniAttachments {
    private final NetworkReconciler networks;
    private final Participation participation;
    private final CniState state;

    /** The networks that were created only for containers. */
    private final Set<String> made = new HashSet<>(); // guarded by this

    CniAttachments(NetworkReconciler networks, Participation participation, CniState state) {
        this.networks = networks;
        this.participation = participation;
        this.state = state;
    }

    /** Restores the interfaces of containers that kept running while the node restarted. */
    synchronized void restore(Consumer<String> lines) {
        for (CniAttachment each : state.all()) {
            if (!each.hasNamespace()) {
                forget(each, lines); // the container no longer exists, for example after a reboot
                continue;
            }
            if (isWanted(networks.wanted(), each)) {
                continue; // the node was restarted within the same process and kept its desired state
            }
            try {
                join(each.network());
                // the reconciler retries if the endpoint cannot be created yet
                var _ = networks.change(wanted -> with(wanted, each));
            } catch (RejectedStateException e) {
                lines.accept("container " + each.container() + " has lost its interface " + each.device() + ": "
                        + e.getMessage());
                leave(each.network());
            }
        }
    }

    private void forget(CniAttachment attachment, Consumer<String> lines) {
        try {
            state.remove(attachment);
        } catch (IOException e) { // a full disk must not prevent the other containers from being restored
            lines.accept("cannot update the CNI state file: " + OneLine.of(e));
        }
    }

    /**
     * Joins a network, creating it if necessary; networks created under the same name on several hosts are one network.
     * Whether the network is internal is known only after joining.
     */
    private void join(String network) {
        if (networks.wanted().network(network).isEmpty()) {
            var _ = networks.change(wanted -> joined(wanted, network));
            made.add(network);
        }
    }

    /** Leaves a network after attaching an endpoint to it has failed. */
    private void leave(String network) {
        takeDown(wanted -> left(wanted, network));
    }

    private void takeDown(UnaryOperator<DesiredState> step) {
        var _ = networks.change(step);
        made.removeIf(network -> networks.wanted().network(network).isEmpty());
    }

    private DesiredState joined(DesiredState wanted, String network) {
        DesiredState inSwarm = participation.joined(wanted, network);
        return inSwarm.network(network).isPresent() ? inSwarm : inSwarm.create(NetworkSpec.named(network));
    }

    private DesiredState with(DesiredState wanted, CniAttachment attachment) {
        boolean isInternal = networks.network(attachment.network())
                .filter(there -> there.spec().isInternal())
                .isPresent();
        return joined(wanted, attachment.network())
                .attach(attachment.network(), attachment.spec(), attachment.hasGateway() && !isInternal);
    }

    private static boolean isWanted(DesiredState wanted, CniAttachment attachment) {
        return wanted.network(attachment.network()).stream()
                .flatMap(there -> there.endpoints().stream())
                .anyMatch(endpoint -> endpoint.name().equalsIgnoreCase(attachment.name()));
    }

    private DesiredState without(DesiredState wanted, CniAttachment attachment) {
        if (!isWanted(wanted, attachment)) {
            return wanted; // a command has already detached the endpoint
        }
        return left(wanted.detach(attachment.network(), attachment.name()), attachment.network());
    }

    /**
     * Returns the desired state after a container has left the network. The network is kept if a command created it or
     * added services to it.
     */
    private DesiredState left(DesiredState wanted, String network) {
        DesiredState left = participation.left(wanted, network);
        boolean isForContainersAlone = made.contains(network)
                && left.network(network).stream()
                        .allMatch(there -> there.services().isEmpty());
        return isForContainersAlone ? left.release(network) : left;
    }

    /**
     * An attachment whose endpoint exists.
     *
     * @param spec the endpoint, with its allocated addresses
     */
    record Attached(CniAttachment attachment, EndpointSpec spec, OverlayNetwork network) {}

    /** Creates a container's interface. A failure rolls back all changes. */
    synchronized Attached add(CniAttachment attachment) throws IOException, CniException {
        Optional<CniAttachment> before = find(attachment.configuration(), attachment.container(), attachment.device());
        if (before.isPresent()) {
            remove(before.get()); // left over from an earlier call whose response was lost
        }
        join(attachment.network());
        try {
            networks.ask(wanted -> with(wanted, attachment), wanted -> without(wanted, attachment));
        } catch (IOException | RuntimeException e) {
            leave(attachment.network());
            throw e;
        }
        Optional<Attached> there = attached(attachment);
        if (there.isEmpty()) {
            String why = networks.waitsFor(
                            new Difference.Item(Difference.Kind.ENDPOINT, attachment.network(), attachment.name()))
                    .orElse("it was removed immediately after it was created");
            takeDown(wanted -> without(wanted, attachment));
            throw new CniException(CniException.TRY_AGAIN_LATER, "endpoint " + attachment.name() + ": " + why);
        }
        try {
            state.add(attachment.addresses(there.get().spec().addresses().stream()
                    .map(IpAddress::toString)
                    .toList()));
        } catch (IOException e) {
            takeDown(wanted -> without(wanted, attachment));
            throw e;
        }
        return there.get();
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
                .filter(each -> each.isOf(configuration, container, device))
                .findFirst();
    }

    /** Returns a container's attachment, or throws if its endpoint does not exist. */
    synchronized Attached check(String configuration, String container, String device) throws CniException {
        return find(configuration, container, device)
                .flatMap(this::attached)
                .orElseThrow(() -> new CniException(
                        CniException.NOT_AS_ATTACHED,
                        "container " + container + " has no interface " + device + " in network " + configuration));
    }

    /** Removes a container's interface, if it exists. */
    synchronized void remove(String configuration, String container, String device) throws IOException {
        Optional<CniAttachment> there = find(configuration, container, device);
        if (there.isPresent()) {
            remove(there.get());
        }
    }

    private void remove(CniAttachment attachment) throws IOException {
        takeDown(wanted -> without(wanted, attachment));
        state.remove(attachment);
    }

    /**
     * An attachment that the runtime reports as still in use.
     *
     * @param container the container ID
     */
    record Valid(String container, String device) {}

    /** Removes the attachments of a network configuration that the runtime does not list as valid (CNI GC). */
    synchronized void collect(String configuration, List<Valid> valid) throws IOException {
        for (CniAttachment each : state.all()) {
            if (each.configuration().equals(configuration)
                    && !valid.contains(new Valid(each.container(), each.device()))) {
                remove(each);
            }
        }
    }
}
