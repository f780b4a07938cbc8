package io.dunlin.daemon.handlers.plane;

import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.spec.AccessChange;
import io.dunlin.daemon.api.spec.NetworkJson;
import io.dunlin.daemon.api.spec.PublishedChange;
import io.dunlin.daemon.api.spec.ServiceChange;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.OverlayService;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.overlay.input.BadInput;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The control plane of a standalone node. Changes are applied to the node's own desired state, and are lost when the
 * node stops. Thread-safe.
 */
public final class StandaloneControlPlane implements ControlPlane {
    private static final int SERVICE_LOCKS = 64;

    private final NetworkReconciler reconciler;
    private final LocalNetworks localNetworks;
    private final LocalServices localServices;

    /**
     * Serialize the commands for one service, each of which takes several steps and may have to undo them. The
     * reconciler's lock is not held meanwhile, because a step may wait for an address.
     */
    private final List<Object> serviceLocks =
            Stream.generate(Object::new).limit(SERVICE_LOCKS).toList();

    public StandaloneControlPlane(
            NetworkReconciler reconciler, LocalNetworks localNetworks, LocalServices localServices) {
        this.reconciler = reconciler;
        this.localNetworks = localNetworks;
        this.localServices = localServices;
    }

    private Object lockOf(String service) {
        return serviceLocks.get(Math.floorMod(service.toLowerCase(Locale.ROOT).hashCode(), SERVICE_LOCKS));
    }

    @Override
    public NetworksReply networks(@Nullable String name) {
        OverlayNode node = localServices.node();
        Set<String> open =
                node.networks().stream().map(each -> each.spec().name()).collect(Collectors.toSet());
        Stream<NetworksReply.Network> others = node.pools().networks().stream()
                .filter(each -> !open.contains(each.name())
                        && (name == null || each.name().equals(name)))
                .map(NetworksReply.Network::ofOthers);
        return new NetworksReply(Stream.concat(localNetworks.describe(name).networks().stream(), others)
                .toList());
    }

    @Override
    public NetworksReply createNetwork(NetworkJson network) throws IOException {
        NetworkSpec spec = network.toSpec();
        reconciler.applyCommand(
                desired -> desired.create(spec, network.toOptions(), network.gateway()),
                desired -> desired.remove(spec.name()));
        return localNetworks.describe(spec.name());
    }

    @Override
    public NetworksReply removeNetwork(String name, boolean force) {
        if (force) {
            throw new BadInput(
                    "--force applies only to the networks of a swarm: detach the endpoints, then remove the network without it");
        }
        NetworksReply before = localNetworks.describe(name);
        Optional<OverlayNetwork> open = reconciler.network(name);
        var _ = reconciler.change(desired -> desired.remove(name));
        // A network that is still in use stays open, so its counters are not final.
        boolean isClosed = reconciler.network(name).isEmpty();
        return new NetworksReply(
                before.networks(),
                open.filter(_ -> isClosed).map(OverlayNetwork::traffic).orElse(null));
    }

    @Override
    public List<ServicesReply.Service> services() {
        return localServices.describeAll();
    }

    @Override
    public ServicesReply.Service service(@Nullable String network, String name) {
        return localServices.describe(localServices.network(network), name);
    }

    /**
     * Creates a service. If another node has already created an identical service, this node starts announcing it too.
     */
    @Override
    public ServicesReply.Service createService(@Nullable String network, ServiceSpec spec, ServiceChange settings)
            throws IOException {
        rejectTasks(settings.tasks() != null || settings.registryAuth() != null);
        rejectLabels(settings);
        OverlayNetwork overlay = localServices.network(network);
        synchronized (lockOf(spec.name())) {
            try (var _ = awaitTurnIf(!settings.access().equals(AccessChange.NONE), overlay, spec.name())) {
                return create(overlay, spec, settings);
            }
        }
    }

    /** Keeps other hosts' commands from changing a service's rules, if this one may change them. Needs the service's lock. */
    private static Closeable awaitTurnIf(boolean changesRules, OverlayNetwork overlay, String service)
            throws IOException {
        return changesRules ? overlay.policies().awaitTurn(service) : () -> {};
    }

    private ServicesReply.Service create(OverlayNetwork overlay, ServiceSpec spec, ServiceChange settings)
            throws IOException {
        List<PublishedPort> published = settings.ports().added();
        String networkName = overlay.spec().name();
        boolean isReconciled = reconciler.wanted().network(networkName).isPresent() || !published.isEmpty();
        if (isReconciled) {
            var _ = reconciler
                    .wanted()
                    .offer(networkName, spec, published); // Validates the change before anything is created.
        }
        PublishedPort.check(spec, published);
        AccessPolicy policy = settings.access().applyTo(spec.name(), AccessPolicy.OPEN);
        overlay.policies().requireStorable(policy);
        // A request without rules must not remove those that another node has set for the same service.
        OverlayService created = policy.isOpen() ? overlay.service(spec) : overlay.service(spec.policy(policy));
        if (isReconciled) {
            reconciler.applyCommand(
                    desired -> desired.offer(networkName, spec, published),
                    desired -> desired.withdraw(networkName, spec.name()));
        }
        return localServices.describe(overlay, created.name());
    }

    @Override
    public ServicesReply.Service updateService(
            @Nullable String network, String name, ServiceChange change, boolean rollback) throws IOException {
        rejectTasks(change.tasks() != null || change.registryAuth() != null || rollback);
        rejectLabels(change);
        if (change.strategy() != null) {
            throw new BadInput("only a swarm can change the strategy of a service, and this node is not part of one:"
                    + " remove the service and create it again");
        }
        OverlayNetwork overlay = localServices.network(network);
        synchronized (lockOf(name)) {
            ServiceSpec spec = localServices.status(overlay, name).spec();
            var ports = new PortUpdate(overlay.spec().name(), spec, change.ports());
            var _ = ports.applyTo(reconciler.wanted()); // Validates before anything is changed.
            // The rules come first, so that a new port is never open to clients that they exclude.
            if (!change.access().equals(AccessChange.NONE)) {
                try (var _ = overlay.policies().awaitTurn(spec.name())) {
                    changeAccess(overlay, spec.name(), change.access());
                }
            }
            if (!change.ports().equals(PublishedChange.NONE)) {
                reconciler.applyCommand(ports::applyTo, ports::undo);
            }
            return localServices.describe(overlay, spec.name());
        }
    }

    /** Changes a service's rules for the whole cluster. The reconciler's lock keeps a reload from coming in between. */
    private void changeAccess(OverlayNetwork overlay, String service, AccessChange change) {
        synchronized (reconciler) {
            AccessPolicy policy = overlay.policies().isLost(service)
                    ? change.applyToLost(service)
                    : change.applyTo(service, overlay.policies().get(service));
            overlay.policies().requireStorable(policy);
            overlay.policies().set(service, policy);
            var _ = reconciler.change(desired -> desired.restrict(overlay.spec().name(), service, policy));
        }
    }

    @Override
    public boolean removeOrphanedRules(@Nullable String network, String name) throws IOException {
        OverlayNetwork overlay = localServices.network(network);
        synchronized (lockOf(name)) {
            if (overlay.services().status(name).isPresent()
                    || overlay.policies().get(name).isOpen()) {
                return false;
            }
            try (var _ = overlay.policies().awaitTurn(name)) {
                overlay.policies().set(name, AccessPolicy.OPEN);
            }
            return true;
        }
    }

    /**
     * Stops announcing a service. The service continues to exist if another node announces it. Its access rules also
     * stay if it has backends, because those remain reachable at their own addresses.
     */
    @Override
    public ServicesReply.Service removeService(@Nullable String network, String name) throws IOException {
        OverlayNetwork overlay = localServices.network(network);
        synchronized (lockOf(name)) {
            try (var _ = awaitTurnIf(!overlay.policies().get(name).isOpen(), overlay, name)) {
                return remove(overlay, name);
            }
        }
    }

    private ServicesReply.Service remove(OverlayNetwork overlay, String name) {
        String networkName = overlay.spec().name();
        ServicesReply.Service before = localServices.describe(overlay, name);
        OverlayService own = overlay.services()
                .own(name)
                .orElseThrow(() -> new BadInput("service \"" + name + "\" is announced by " + before.nodes()
                        + ", not by node " + localServices.node().name() + ": remove it there"));
        own.close();
        if (reconciler.wanted().offers(networkName, name)) {
            var _ = reconciler.change(desired -> desired.withdraw(networkName, name));
        }
        if (before.backends().isEmpty()
                && before.nodes().stream().allMatch(localServices.node().name()::equals)) {
            overlay.policies().set(name, AccessPolicy.OPEN);
        }
        return before;
    }

    @Override
    public ServicesReply.Service revertService(@Nullable String network, String name) {
        throw new BadInput("only a swarm keeps the previous definition of a service, and this node is not part of one:"
                + " undo the change with \"overlay-node service update\"");
    }

    private static void rejectLabels(ServiceChange change) {
        if (!change.labels().isEmpty() || !change.withoutLabels().isEmpty()) {
            throw new BadInput(
                    "only the services of a swarm have labels, and this node is not part of one: remove the labels");
        }
    }

    private static void rejectTasks(boolean hasTasks) {
        if (hasTasks) {
            throw new BadInput(
                    "only a swarm can run tasks, and this node is not part of one: initialize one with \"overlay-node swarm init\"");
        }
    }
}
