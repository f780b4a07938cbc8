package io.dunlin.node.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.endpoints.StaticRemotes;
import io.dunlin.node.network.sockets.NodeSockets;
import io.dunlin.node.packet.NodeEncryption;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.runtime.ShutdownSequence;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.security.KeyPolicy;
import io.dunlin.node.state.services.EndpointHealth;
import io.dunlin.node.state.services.HealthChecks;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Attaches the node to networks, and detaches it from them. Thread-safe. */
public final class NodeNetworks {
    private final String node;
    private final NodeLock lock;
    private final ShutdownSequence shutdown;
    private final NodeMembership membership;
    private final KeyPolicy keyPolicy;
    private final NodeEncryption encryption;
    private final NodeSockets sockets;
    private final Function<NetworkSpec, AttachedNetwork> assemble;

    @GuardedBy("lock")
    private final NetworkRegistry registry;

    @GuardedBy("lock")
    private final HealthChecks health;

    @GuardedBy("lock")
    private final Map<String, AttachedNetwork> networks = new LinkedHashMap<>();

    @GuardedBy("lock")
    private final Map<Vni, AttachedNetwork> byVni = new HashMap<>();

    private volatile List<AttachedNetwork> snapshot = List.of();

    public NodeNetworks(
            String node,
            NodeLock lock,
            ShutdownSequence shutdown,
            NodeMembership membership,
            KeyPolicy keyPolicy,
            NodeEncryption encryption,
            NodeSockets sockets,
            NetworkRegistry registry,
            HealthChecks health,
            Function<NetworkSpec, AttachedNetwork> assemble) {
        this.node = node;
        this.lock = lock;
        this.shutdown = shutdown;
        this.membership = membership;
        this.keyPolicy = keyPolicy;
        this.encryption = encryption;
        this.sockets = sockets;
        this.registry = registry;
        this.health = health;
        this.assemble = assemble;
    }

    /** Returns the networks in creation order, including one that is being set up or whose setup has failed. */
    public List<AttachedNetwork> all() {
        synchronized (lock) {
            return List.copyOf(networks.values());
        }
    }

    /** Returns those of {@link #all} that have one of the VNIs. */
    public List<AttachedNetwork> withVnis(Set<Vni> vnis) {
        synchronized (lock) {
            Map<Vni, AttachedNetwork> open = byVni; // The checker cannot see that the function runs at once.
            return vnis.stream().map(open::get).filter(Objects::nonNull).toList();
        }
    }

    /** Returns the networks that have been set up completely, in creation order. Lock-free. */
    public List<AttachedNetwork> snapshot() {
        return snapshot;
    }

    /** Returns the network with a VNI. Lock-free. */
    public Optional<AttachedNetwork> find(int vni) {
        return snapshot.stream()
                .filter(network -> network.state().vni().value() == vni)
                .findFirst();
    }

    /** Returns the local endpoints of all networks. */
    public List<Attachment> endpoints() {
        return snapshot.stream()
                .flatMap(network -> network.state().endpoints().stream())
                .toList();
    }

    /** Refuses a device in a namespace that reaches the same addresses through another network, which would get all the traffic. */
    public void requireDistinctSubnets(AttachedNetwork network, EndpointSpec endpoint) {
        if (endpoint.place() instanceof EndpointSpec.Place.InMemory) {
            return;
        }
        List<Cidr> subnets = network.state().spec().subnets();
        for (AttachedNetwork other : snapshot()) {
            NetworkState state = other.state();
            if (!other.equals(network)
                    && overlap(subnets, state.spec().subnets())
                    && state.endpoints().stream()
                            .anyMatch(each -> each.spec().place().equals(endpoint.place()))) {
                throw new RefusedException(
                        Reason.ADDRESS_IN_USE,
                        "endpoint \"" + endpoint.name() + "\": its namespace already has an endpoint in network \""
                                + state.name() + "\", whose subnets "
                                + state.spec().subnets() + " overlap " + subnets);
            }
        }
    }

    private static boolean overlap(List<Cidr> some, List<Cidr> others) {
        for (Cidr one : some) {
            for (Cidr other : others) {
                if (one.overlaps(other)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Attaches the node to all of the networks, or to none. */
    public List<AttachedNetwork> open(List<NetworkSpec> specs, Map<String, NetworkOptions> options) {
        synchronized (lock) {
            shutdown.requireOpen();
            specs.forEach(this::requireNew);
        }
        options.forEach((name, each) -> each.egress().ifPresent(_ -> NetworkRules.requireAvailable(membership, name)));
        AddressAuthority authority = membership.addresses();
        List<NetworkSpec> decided = membership.managers().isPresent()
                ? specs
                : specs.stream()
                        .map(spec -> keyPolicy.decide(spec, encryption.hasStaticKeys()))
                        .toList();
        decided.forEach(this::requireKeys);
        List<NetworkSpec> resolved = authority.open(decided, options); // outside the lock, because it may block
        var created = new ArrayList<AttachedNetwork>();
        try {
            synchronized (lock) {
                try (var _ = lock.change()) {
                    shutdown.requireOpen();
                    for (NetworkSpec spec : resolved) {
                        requireNew(spec);
                        requireKeys(spec); // The network may have inherited encryption.
                        created.add(add(spec, options.getOrDefault(spec.name(), NetworkOptions.DEFAULT)));
                    }
                    return List.copyOf(created);
                }
            }
        } catch (RuntimeException e) {
            created.reversed().forEach(this::abandon);
            synchronized (lock) {
                for (NetworkSpec spec : specs) {
                    // Another thread may have attached the node to this network in the meantime.
                    if (!networks.containsKey(spec.name())) {
                        authority.abandonNetwork(spec.name());
                    }
                }
            }
            throw e;
        }
    }

    private void requireKeys(NetworkSpec spec) {
        keyPolicy.refusalToAttach(spec, encryption.hasStaticKeys()).ifPresent(refusal -> {
            throw new IllegalArgumentException(refusal);
        });
    }

    @GuardedBy("lock")
    private void requireNew(NetworkSpec spec) {
        if (networks.containsKey(spec.name())) {
            throw new RefusedException(
                    Reason.NAME_IN_USE, "node \"" + node + "\" already has a network \"" + spec.name() + "\"");
        }
        AttachedNetwork other = byVni.get(spec.vni());
        if (other != null) {
            throw new RefusedException(
                    Reason.ADDRESS_IN_USE,
                    "network \"" + spec.name() + "\": VNI " + spec.vni() + " is already used by network \""
                            + other.state().name() + "\"");
        }
    }

    @GuardedBy("lock")
    private AttachedNetwork add(NetworkSpec spec, NetworkOptions requested) {
        if (requested.hasMulticast()
                && !membership.addresses().options(spec.name()).hasMulticast()) {
            throw new RefusedException(
                    Reason.MISMATCH,
                    "network \"" + spec.name() + "\" exists without multicast, which cannot be"
                            + " enabled later: omit the option, or create another network with it");
        }
        AttachedNetwork network = assemble.apply(spec);
        network.endpoints().rules().open(requested.egress().orElse(null));
        if (spec.isEncrypted()) {
            var _ = encryption.engine(); // fail early if the configured engine is not available on this machine
        }
        networks.put(spec.name(), network);
        byVni.put(network.state().vni(), network);
        if (spec.isEncrypted()) {
            installClusterKeys(spec);
        }
        registry.opened(network.state());
        network.policies().open();
        snapshot = all();
        return network;
    }

    /** Installs the cluster's keys, which the node may have received before it had an encrypted network. */
    @GuardedBy("lock")
    private void installClusterKeys(NetworkSpec spec) {
        try {
            encryption.install();
        } catch (IOException e) {
            networks.remove(spec.name());
            byVni.remove(spec.vni());
            throw new IllegalStateException("network \"" + spec.name() + "\": " + e.getMessage(), e);
        }
    }

    /** Recomputes which local backends of some networks are health-checked. */
    public void updateHealthChecks(Set<Vni> vnis) {
        synchronized (lock) {
            for (AttachedNetwork network : withVnis(vnis)) {
                var checks = new HashMap<EndpointHealth, HealthCheck>();
                network.backends().collectHealthChecks(checks);
                health.update(network.state().vni(), checks);
            }
        }
    }

    /** Drains the sockets of a network's endpoints, detaches them in reverse order, and removes the network. */
    public void close(AttachedNetwork network) throws IOException {
        try {
            sockets.awaitQueuedStreams(network.state().endpoints());
            sockets.shutDown(network.state().endpoints());
        } finally {
            closeWithoutDraining(network);
        }
    }

    /** Closes a network that has no endpoints yet. */
    private void abandon(AttachedNetwork network) {
        membership.addresses().abandonNetwork(network.state().name());
        try {
            closeWithoutDraining(network);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // only closing a device can throw this
        }
    }

    private void closeWithoutDraining(AttachedNetwork network) throws IOException {
        try {
            remove(network);
        } finally {
            network.endpoints().removal().closeDetachedDevices();
        }
    }

    private void remove(AttachedNetwork network) throws IOException {
        NetworkState state = network.state();
        synchronized (lock) {
            try (var _ = lock.change()) {
                if (state.isClosed()) {
                    return;
                }
                state.markClosed();
                network.services().close();
                network.endpoints().routing().close();
                network.policies().close();
                network.remotes().all().forEach(StaticRemotes.Remote::close);
                try {
                    network.endpoints().removal().detach(state.endpoints().reversed());
                } finally {
                    registry.closed(state);
                    networks.remove(state.name(), network);
                    byVni.remove(state.vni(), network);
                    health.update(state.vni(), Map.of());
                    snapshot = all();
                    membership.addresses().close(state.name());
                }
            }
        }
    }

    /** Closes all networks in reverse creation order, even if one fails, because the node is being closed. */
    public void closeAll() throws IOException {
        IOException failure = null;
        for (AttachedNetwork network : all().reversed()) {
            network.state().endpoints().forEach(Attachment::keep);
            try {
                closeWithoutDraining(network);
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
