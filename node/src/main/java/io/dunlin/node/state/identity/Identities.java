package io.dunlin.node.state.identity;

import io.dunlin.node.NetworkSpec;
import io.dunlin.node.managers.Allocations;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.wire.Vni;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Maintains a node's {@link IdentityTable}.
 * <ol>
 *   <li>Changes are collected as they happen: {@link #entered} and {@link #left} report local and static endpoints,
 *       {@link #setLabels} reports the labels of services, and {@link GossipedPeers} tracks gossiped endpoints.
 *   <li>{@link #publish} resolves each affected address in the same way as its route, and publishes a new snapshot.
 *   <li>The node then publishes the routes. A packet that passes the source address check therefore never comes from
 *       an endpoint that the table does not know yet.
 * </ol>
 *
 * <p>In a swarm, announcements arrive here after the allocation filter, and the same {@link Allocations} say who
 * vouches for each identity. Local endpoints get the identity that other nodes see. Guarded by the node's lock, except that any thread may call {@link #snapshot}.
 */
public final class Identities implements GossipedPeers.EndpointWatcher {
    private final Map<Vni, NetworkIdentities> networks = new HashMap<>();

    /** The networks that may have unpublished changes. It is replaced instead of cleared, which would keep its capacity. */
    private Set<NetworkIdentities> changed = new HashSet<>();

    /** Written under the node's lock; workers and callers read it without the lock. */
    private volatile IdentityTable table = IdentityTable.EMPTY;

    private Admissions admissions = Admissions.UNCHECKED;
    private Function<Claim, Optional<Claim>> rivals = _ -> Optional.empty();
    private @Nullable BiConsumer<Vni, String> serviceWatcher;

    /** Returns the current snapshot. Thread-safe and lock-free. */
    public IdentityTable snapshot() {
        return table;
    }

    /** Registers a network that this node has attached to. The next {@link #publish} adds its known endpoints. */
    public void opened(NetworkSpec network, GossipedPeers.Addresses addresses, CallerFactory callers) {
        var identities =
                new NetworkIdentities(network, addresses, callers, claim -> rivals.apply(claim), this::onChanged);
        networks.put(Objects.requireNonNull(network.vni()), identities);
    }

    /** Sets the lookup of the endpoint to which another has lost its name. */
    public void setNameHolders(Function<Claim, Optional<Claim>> lookup) {
        rivals = lookup;
    }

    /** Sets who is told of the services of each identity that is published. Null removes the watcher. */
    public void watchServices(@Nullable BiConsumer<Vni, String> watcher) {
        serviceWatcher = watcher;
    }

    private void onChanged(Vni vni, Identity identity) {
        if (serviceWatcher != null) {
            for (String service : identity.services()) {
                serviceWatcher.accept(vni, service);
            }
        }
    }

    /** Notes that an endpoint may have gained or lost its name. */
    public void nameChanged(Claim claim) {
        NetworkIdentities network = networks.get(claim.endpoint().vni());
        if (network != null) {
            changed.add(network);
            claim.endpoint().addresses().forEach(network::changed);
        }
    }

    /** Unregisters a network that this node is leaving, and removes its identities immediately. */
    public void closed(Vni vni) {
        NetworkIdentities network = networks.remove(vni);
        if (network != null) {
            changed.remove(network);
            AddressMap.Edit<Identity> edit = table.edit();
            network.removeAll(edit);
            table = new IdentityTable(edit.commit());
        }
    }

    /**
     * Replaces the allocations of a swarm. The allocation filter then passes on the gossiped endpoints that they affect.
     *
     * @param filtering the allocations that the filter applies from now on
     * @param latest returns the newest allocations, without blocking
     */
    public void setAllocations(String self, Allocations filtering, Supplier<Allocations> latest) {
        Allocations before = admissions.filtering();
        admissions = new Admissions(filtering, latest);
        if (filtering.requiresVerified() != before.requiresVerified()) {
            changed.addAll(networks.values());
            networks.values().forEach(NetworkIdentities::allChanged);
        } else if (!filtering.agreesOnEndpoints(before, self)) {
            changed.addAll(networks.values());
            networks.values().forEach(NetworkIdentities::ownChanged);
        }
    }

    /** Adds a local or static endpoint of an open network. */
    @Override
    public void entered(Claim claim) {
        edit(claim.endpoint().vni()).addOwn(claim);
    }

    /** Removes a local or static endpoint of an open network. */
    @Override
    public void left(Claim claim) {
        edit(claim.endpoint().vni()).removeOwn(claim);
    }

    /**
     * Replaces the labels that the backends of a service inherit in an open network. The service need not exist, and an
     * empty map removes its labels.
     */
    public void setLabels(Vni vni, String service, Map<String, String> labels) {
        edit(vni).setLabels(service, labels);
    }

    /** Replaces the local and static endpoints, and makes the next {@link #publish} check each published identity. */
    public void rebuild(Collection<Claim> own) {
        changed.addAll(networks.values());
        networks.forEach((vni, network) -> network.rebuild(own, table.copyOf(vni)));
    }

    /** Publishes only the identities of the local and static endpoints, while the gossiped ones await a rebuild. */
    public void publishOwn() {
        AddressMap.Edit<Identity> edit = table.edit();
        networks.values().forEach(network -> network.writeOwn(edit, admissions));
        table = new IdentityTable(edit.commit());
    }

    /** Publishes the pending changes. Must be called before {@link GossipedPeers#writeRoutes}. */
    public void publish(GossipedPeers peers) {
        peers.forEachChange((vni, address) -> {
            NetworkIdentities network = networks.get(vni);
            if (network != null) {
                changed.add(network);
                network.changed(address);
            }
        });
        if (!changed.isEmpty()) {
            AddressMap.Edit<Identity> edit = table.edit();
            boolean isModified = false;
            for (NetworkIdentities network : changed) {
                isModified |= network.write(edit, peers, admissions);
            }
            if (isModified) {
                table = new IdentityTable(edit.commit());
            }
            changed = new HashSet<>();
        }
    }

    /** Returns an open network, which the next {@link #publish} will visit. */
    private NetworkIdentities edit(Vni vni) {
        NetworkIdentities network = Objects.requireNonNull(networks.get(vni), () -> "VNI " + vni + " is not open");
        changed.add(network);
        return network;
    }
}
