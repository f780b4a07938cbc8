package io.dunlin.node.state.peers;

import io.dunlin.common.log.LogOnce;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.Row;
import io.dunlin.node.ClusterStats;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and endpoints announced by other nodes, and the routes derived from them. {@link #put} and {@link #remove} process changes
 * to the gossip tables, and {@link #writeRoutes} updates the affected routes. Guarded by the node's lock.
 * <ul>
 *   <li>A route requires two announcements from the same node: the node record, which has the VTEP, and the endpoint
 *       record.
 *   <li>An address that a local or statically configured endpoint has is not routed by gossip. A local endpoint that
 *       loses a conflict gives its address up before the routes are written.
 *   <li>If several nodes claim an address, {@link Claim#BEST_FIRST} decides, so all nodes agree. When the winner releases
 *       the address, the next claimant takes over.
 *   <li>The routes of a failed node are retained, because only the control plane may be partitioned while the data path
 *       still works. A live node's claim to an address, however, takes precedence over that of a failed node.
 * </ul>
 */
public final class GossipedPeers implements RowConsumer {
    private static final PrintableLog LOG = PrintableLog.of(GossipedPeers.class);

    private final String localName;
    private final PeerVteps vteps;
    private final EndpointWatcher watcher;

    private Map<String, Peer> peers = new HashMap<>();
    private AddressClaims claims = new AddressClaims();
    private final Map<Vni, Addresses> networks = new HashMap<>();
    private final Set<NetworkAddress> changed = new LinkedHashSet<>();
    private LogOnce warned = new LogOnce();
    private final RejectionLog rejections;
    private final MembershipLog membershipLog;
    private BiConsumer<MembershipLog.Event, String> onMembership;
    private @Nullable ChangeWatcher changeWatcher;
    private long conflicts;

    /** Reports which addresses of a network are assignable, and which are in use on this node. */
    public interface Addresses {
        /** Returns whether the address can be assigned to an endpoint of this network. */
        boolean admits(IpAddress address);

        /** Returns whether a local or statically configured endpoint uses the address. */
        boolean isTaken(IpAddress address);
    }

    /** A listener for endpoints behind other VTEPs. Called under the node's lock. */
    public interface EndpointWatcher {
        /**
         * Called when a remote endpoint is added or its announcement changes. The endpoint's node always has a usable
         * VTEP address, but that node may have failed since the announcement.
         */
        void entered(Claim claim);

        void left(Claim claim);

        /** Called before {@link #left} if the endpoint is replaced or removed only because its node has restarted. */
        default void superseded(Claim claim) {}

        /** Called when a node has left the cluster. */
        default void nodeLeft(String node) {}
    }

    /** A node that has announced itself or an endpoint. */
    private static final class Peer {
        /** The node's VTEP address, or null if the node has not announced a usable address. */
        @Nullable
        IpAddress vtep;

        /**
         * Whether the node has failed, in which case gossip has removed its announcement but its routes are retained.
         */
        boolean hasFailed;

        /** The gossip generation of the node record. */
        long generation;

        final PeerClaims endpoints = new PeerClaims();

        /** The number of those endpoints in the networks that this node is attached to. */
        int sharedEndpoints;
    }

    /**
     * Creates an empty view of the other nodes.
     *
     * @param localName this node's name; its own announcements are ignored
     */
    public GossipedPeers(String localName, PeerVteps vteps, RejectionLog rejections, EndpointWatcher watcher) {
        this.rejections = rejections;
        this.watcher = watcher;
        this.localName = localName;
        this.membershipLog = new MembershipLog(localName);
        this.onMembership = membershipLog::add;
        this.vteps = vteps;
    }

    /** Returns a view of the same networks without rows, which reports no membership changes. */
    public GossipedPeers emptyCopy(EndpointWatcher watcher) {
        var copy = new GossipedPeers(localName, vteps.emptyCopy(), rejections.forReplay(), watcher);
        copy.networks.putAll(networks);
        copy.warned = warned;
        copy.onMembership = (_, _) -> {};
        return copy;
    }

    /** Takes over the contents of an {@link #emptyCopy} that has been filled, and marks all of them as changed. */
    public void adopt(GossipedPeers copy) {
        changed.addAll(copy.changed);
        if (changeWatcher != null) {
            peers.keySet().forEach(changeWatcher::nodeChanged);
            copy.peers.keySet().forEach(changeWatcher::nodeChanged);
        }
        peers = copy.peers;
        claims = copy.claims;
        vteps.adopt(copy.vteps);
    }

    /** Marks each address as changed that has a route in the table, so that those without a claim lose it. */
    public void review(ForwardingTable table) {
        for (Vni vni : networks.keySet()) {
            table.forEachRoute(vni, (address, _) -> changed.add(new NetworkAddress(vni, address)));
        }
    }

    // Changes from the gossip tables.

    @Override
    public String self() {
        return localName;
    }

    @Override
    public void put(Row row) {
        Peer peer = peers.computeIfAbsent(row.owner(), _ -> new Peer());
        if (row.table().equals(NodeRecord.TABLE)) {
            if (row.key().equals(row.owner())) {
                boolean wasHeld = peer.hasFailed;
                boolean wasKnown = peer.vtep != null;
                peer.hasFailed = false;
                peer.generation = row.generation();
                setVtep(peer, vteps.announced(row));
                if (peer.vtep != null && (wasHeld || !wasKnown)) {
                    onMembership.accept(
                            wasHeld ? MembershipLog.Event.RETURNED : MembershipLog.Event.JOINED, row.owner());
                }
            } else {
                rejections.reject(
                        ClusterStats.Refusal.KEY,
                        row.owner(),
                        "the node row \"" + row.key() + "\" belongs to another node");
            }
        } else {
            replace(peer, row.key(), claimIn(row));
        }
        afterChange(row.owner(), peer, networkOf(row));
    }

    @Override
    public void remove(Row row, boolean hasFailed) {
        Peer peer = peers.get(row.owner());
        if (peer == null) {
            vteps.forget(row.owner()); // Its node record was rejected, and it has no endpoints.
            return;
        }
        if (!row.table().equals(NodeRecord.TABLE)) {
            Claim before = peer.endpoints.get(row.key());
            replace(peer, row.key(), hasFailed && before != null ? before.retained() : null);
        } else if (row.key().equals(row.owner())) {
            peer.hasFailed = hasFailed;
            onMembership.accept(hasFailed ? MembershipLog.Event.FAILED : MembershipLog.Event.LEFT, row.owner());
            if (hasFailed) {
                vteps.failed(row.owner());
            } else {
                vteps.forget(row.owner());
                setVtep(peer, null);
                watcher.nodeLeft(row.owner());
            }
        }
        afterChange(row.owner(), peer, networkOf(row));
    }

    @Override
    public void discardRetained(String table, String owner) {
        Peer peer = peers.get(owner);
        if (peer == null) {
            return;
        }
        if (table.equals(EndpointRecord.TABLE)) {
            for (Claim claim : List.copyOf(peer.endpoints.values())) {
                if (claim.isRetained()) {
                    replace(peer, claim.key(), null);
                }
            }
        } else if (peer.hasFailed) {
            vteps.forget(owner);
            setVtep(peer, null);
            peer.hasFailed = false;
        }
        afterChange(owner, peer, null);
    }

    /** Returns a node's VTEP address, or null if the node has not announced a usable address. */
    @Nullable
    public IpAddress vtepOf(String owner) {
        Peer peer = peers.get(owner);
        return peer == null ? null : peer.vtep;
    }

    /** Returns the name of the live node that has a VTEP address. */
    public Optional<String> nodeAt(IpAddress vtep) {
        return peers.entrySet().stream()
                .filter(each -> vtep.equals(each.getValue().vtep) && !each.getValue().hasFailed)
                .map(Map.Entry::getKey)
                .findAny();
    }

    /** Returns the state that determines the peers' VTEP addresses. */
    public PeerVteps vteps() {
        return vteps;
    }

    /** Is told where something may have changed. Called under the node's lock. */
    public interface ChangeWatcher {
        /** The node's record or any of its endpoints may have changed. */
        void nodeChanged(String node);

        void endpointsChanged(String node, Vni network);

        /** The local node has attached to a network, or left it. */
        void networkChanged(Vni network);
    }

    /** Replaces the watcher. Null removes it. */
    public void watchChanges(@Nullable ChangeWatcher changes) {
        changeWatcher = changes;
    }

    /**
     * The current run of a node.
     *
     * @param networks a live view of the networks in which the node has endpoints
     * @param endpoints returns those of one network, which may briefly include those of another run
     */
    public record Run(
            long generation, boolean hasFailed, Set<Vni> networks, Function<Vni, Collection<Claim>> endpoints) {}

    /** Returns the run of one of the {@link #nodes}, or null for any other name. */
    public @Nullable Run runOf(String name) {
        Peer peer = peers.get(name);
        return peer == null || peer.vtep == null
                ? null
                : new Run(peer.generation, peer.hasFailed, peer.endpoints.networks(), peer.endpoints::valuesIn);
    }

    private static @Nullable Vni networkOf(Row row) {
        return row.table().equals(NodeRecord.TABLE)
                ? null
                : RowKey.vni(row.key()).orElse(null);
    }

    private void afterChange(String owner, Peer peer, @Nullable Vni network) {
        if (changeWatcher != null && network == null) {
            changeWatcher.nodeChanged(owner);
        } else if (changeWatcher != null && network != null) {
            changeWatcher.endpointsChanged(owner, network);
        }
        if (peer.vtep == null && peer.endpoints.isEmpty()) {
            peers.remove(owner);
        }
    }

    private @Nullable Claim claimIn(Row row) {
        EndpointRecord endpoint = rejections.decode(row, "endpoint", EndpointRecord::decode);
        if (endpoint == null) {
            return null;
        }
        if (!RowKey.isOf(endpoint.vni(), row.key())) {
            rejections.reject(
                    ClusterStats.Refusal.KEY,
                    row.owner(),
                    "the endpoint row \"" + row.key() + "\" contains a record for VNI " + endpoint.vni());
            return null;
        }
        return new Claim(false, row.generation(), row.owner(), row.key(), endpoint);
    }

    private void setVtep(Peer peer, @Nullable IpAddress vtep) {
        if (Objects.equals(vtep, peer.vtep)) {
            return;
        }
        if (peer.vtep != null) {
            peer.endpoints.values().forEach(this::withdraw);
        }
        peer.vtep = vtep;
        if (vtep != null) {
            peer.endpoints.values().forEach(this::enter);
        }
    }

    private void replace(Peer peer, String key, @Nullable Claim claim) {
        Claim before = peer.endpoints.replace(key, claim);
        peer.sharedEndpoints += (isShared(claim) ? 1 : 0) - (isShared(before) ? 1 : 0);
        if (peer.vtep != null && before != null) {
            // Gossip reports the rows of a new run in any order, but before it removes those of the old one.
            if (Math.max(peer.generation, claim == null ? 0 : claim.generation()) > before.generation()) {
                watcher.superseded(before);
            }
            withdraw(before);
        }
        if (peer.vtep != null && claim != null) {
            enter(claim);
        }
    }

    private boolean isShared(@Nullable Claim claim) {
        return claim != null && networks.containsKey(claim.endpoint().vni());
    }

    private void withdraw(Claim claim) {
        watcher.left(claim);
        for (IpAddress address : claim.endpoint().addresses()) {
            claims.remove(address, claim);
            changed.add(new NetworkAddress(claim.endpoint().vni(), address));
        }
    }

    private void enter(Claim claim) {
        watcher.entered(claim);
        Vni vni = claim.endpoint().vni();
        Addresses network = networks.get(vni);
        for (IpAddress address : claim.endpoint().addresses()) {
            Claim conflicting = claims.add(address, claim);
            if (conflicting != null) {
                conflict(vni, address, conflicting.owner(), claim.owner());
            }
            changed.add(new NetworkAddress(vni, address));
            if (network != null) {
                validate(network, vni, address, claim);
            }
        }
    }

    private void validate(Addresses network, Vni vni, IpAddress address, Claim claim) {
        if (!network.admits(address)) {
            rejections.reject(
                    ClusterStats.Refusal.ADDRESS,
                    claim.owner(),
                    "its endpoint \"" + claim.key() + "\" has the address " + address
                            + ", which is not assignable in VNI " + vni);
        } else if (!claim.isRetained() && network.isTaken(address)) {
            conflict(vni, address, localName, claim.owner());
        }
    }

    // Changes from the local node.

    /**
     * Registers a network that this node has attached to. Routes to the remote endpoints already known in that network
     * are added by the next {@link #writeRoutes}.
     */
    public void opened(Vni vni, Addresses network) {
        if (networks.put(vni, network) == null) {
            peers.values().forEach(peer -> peer.sharedEndpoints += peer.endpoints.countIn(vni));
        }
        if (changeWatcher != null) {
            changeWatcher.networkChanged(vni);
        }
        claims.of(vni).forEach((address, claimants) -> {
            changed.add(new NetworkAddress(vni, address));
            claimants.forEach(claim -> validate(network, vni, address, claim));
        });
    }

    /**
     * Unregisters a network that this node is leaving.
     *
     * @return a forwarding table edit that removes the network's gossiped routes
     */
    public Consumer<ForwardingTable.Edit> closed(Vni vni) {
        Addresses network = networks.remove(vni);
        if (network != null) {
            peers.values().forEach(peer -> peer.sharedEndpoints -= peer.endpoints.countIn(vni));
        }
        if (changeWatcher != null) {
            changeWatcher.networkChanged(vni);
        }
        List<IpAddress> routed = network == null
                ? List.of()
                : Stream.concat(
                                claims.of(vni).keySet().stream(),
                                changed.stream()
                                        .filter(each -> each.vni().equals(vni))
                                        .map(NetworkAddress::address))
                        .filter(address -> network.admits(address) && !network.isTaken(address))
                        .toList();
        return table -> routed.forEach(address -> table.removeRoute(vni, address));
    }

    /**
     * Records that a local or statically configured endpoint now uses these addresses, and counts a conflict for each
     * address that a live node also claims.
     */
    public void taken(Vni vni, List<IpAddress> addresses) {
        for (IpAddress address : addresses) {
            Claim best = claims.best(vni, address);
            if (best != null) {
                changed.add(new NetworkAddress(vni, address));
            }
            if (best != null && !best.isRetained()) {
                conflict(vni, address, localName, best.owner());
            }
        }
    }

    /** Returns whether another node claims the address. */
    public boolean isClaimed(Vni vni, IpAddress address) {
        return claims.best(vni, address) != null;
    }

    /** Returns whether a local or static endpoint has the address, or a node that has not failed claims it. */
    public boolean isLive(Vni vni, IpAddress address) {
        Addresses network = networks.get(vni);
        Claim best = claims.best(vni, address);
        return network != null && network.isTaken(address) || best != null && !best.isRetained();
    }

    /**
     * Records that local addresses were released. If another node claims one of them, the next {@link #writeRoutes}
     * routes the address to that node.
     */
    public void released(Vni vni, List<IpAddress> addresses) {
        addresses.forEach(address -> changed.add(new NetworkAddress(vni, address)));
    }

    public MembershipLog membershipLog() {
        return membershipLog;
    }

    /** Returns whether any route changes have not yet been written to the forwarding table. */
    public boolean hasChanges() {
        return !changed.isEmpty();
    }

    /** Passes each address whose route may have changed since {@link #writeRoutes} to the action. */
    public void forEachChange(BiConsumer<Vni, IpAddress> action) {
        changed.forEach(each -> action.accept(each.vni(), each.address()));
    }

    /** Returns the gossiped endpoint that an address is routed to, or null if there is none. */
    public @Nullable Claim routedClaim(Vni vni, IpAddress address) {
        return isRoutedByGossip(vni, address) ? claims.best(vni, address) : null;
    }

    public boolean isRoutedByGossip(Vni vni, IpAddress address) {
        Addresses network = networks.get(vni);
        return network != null && network.admits(address) && !network.isTaken(address);
    }

    /** Writes the routes that have changed since the previous call. */
    public void writeRoutes(ForwardingTable.Edit table) {
        for (NetworkAddress networkAddress : changed) {
            if (!isRoutedByGossip(networkAddress.vni(), networkAddress.address())) {
                continue;
            }
            Route.Remote route = route(networkAddress);
            if (route == null) {
                table.removeRoute(networkAddress.vni(), networkAddress.address());
            } else {
                table.putRoute(networkAddress.vni(), networkAddress.address(), route);
            }
        }
        changed.clear();
    }

    private Route.@Nullable Remote route(NetworkAddress networkAddress) {
        Claim best = claims.best(networkAddress.vni(), networkAddress.address());
        Peer peer = best == null ? null : peers.get(best.owner());
        if (best == null || peer == null || peer.vtep == null) {
            return null;
        }
        return new Route.Remote(peer.vtep, best.endpoint().mac());
    }

    /**
     * A node with a known VTEP address, including a failed node whose routes are retained.
     *
     * @param hasFailed whether the node has failed
     * @param endpoints the number of its endpoints in networks that this node is attached to
     */
    public record KnownNode(String name, IpAddress vtep, boolean hasFailed, int endpoints) {}

    /** Returns the known nodes, sorted by name. */
    public List<KnownNode> nodes() {
        var known = new ArrayList<KnownNode>();
        peers.forEach((name, peer) -> {
            IpAddress vtep = peer.vtep;
            if (vtep != null) {
                known.add(new KnownNode(name, vtep, peer.hasFailed, peer.sharedEndpoints));
            }
        });
        known.sort(Comparator.comparing(KnownNode::name));
        return known;
    }

    /**
     * Returns the remote endpoints of a network that match the filter, sorted by name, and each name's holder first.
     * The retained endpoints of failed nodes are included.
     */
    public List<Claim> endpoints(Vni vni, Predicate<Claim> filter) {
        return peers.values().stream()
                .filter(peer -> peer.vtep != null)
                .flatMap(peer -> peer.endpoints.valuesIn(vni).stream())
                .filter(filter)
                .sorted(Comparator.comparing(Claim::key).thenComparing(Claim.OLDEST_FIRST))
                .toList();
    }

    /** Returns the number of endpoints that other nodes have in a network. */
    public int count(Vni vni) {
        int count = 0;
        for (Peer peer : peers.values()) {
            if (peer.vtep != null) {
                count += peer.endpoints.countIn(vni);
            }
        }
        return count;
    }

    /** Returns the cluster statistics. */
    public ClusterStats stats(int members) {
        List<KnownNode> nodes = nodes();
        int endpoints = nodes.stream().mapToInt(KnownNode::endpoints).sum();
        return new ClusterStats(members, nodes.size(), endpoints, conflicts, rejections.counts());
    }

    // Rejections and conflicts.

    /**
     * Counts an announcement that was rejected because it contradicts the swarm managers' allocations. Only the first
     * such announcement from each node is logged.
     */
    public void rejectUnallocated(String owner, String detail) {
        rejections.reject(ClusterStats.Refusal.ADDRESS, owner, detail);
    }

    private void conflict(Vni vni, IpAddress address, String one, String other) {
        conflicts++;
        String pair = one.compareTo(other) < 0 ? one + " " + other : other + " " + one;
        if (warned.isNew(pair)) {
            LOG.warn(
                    "node {}: {} of VNI {} is claimed by both {} and {}; further conflicts between these two nodes are only counted",
                    localName,
                    address,
                    vni,
                    one,
                    other);
        }
    }
}
