package io.dunlin.node.peers;

import static io.dunlin.node.background.NodeLog.LOG;

import io.dunlin.gossip.Row;
import io.dunlin.node.ClusterStats;
import io.dunlin.node.background.LogOnce;
import io.dunlin.node.background.Refusals;
import io.dunlin.node.records.EndpointRecord;
import io.dunlin.node.records.NodeRecord;
import io.dunlin.node.records.RowKey;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and endpoints announced by other nodes, and the routes derived from them. {@link #apply} takes in row
 * changes, and {@link #writeRoutes} writes the affected routes. Guarded by the node's lock.
 * <ul>
 *   <li>A route needs two rows of its owner: the node row, which has the VTEP, and the endpoint row.
 *   <li>Local and statically configured endpoints take precedence over gossiped ones.
 *   <li>If several nodes claim an address, the one with the oldest generation wins, with ties broken by name, so all
 *       nodes agree. When it releases the address, the next claimant takes over.
 *   <li>The routes of a failed node are retained, because only the control plane may be partitioned while the data path
 *       still works. A live claimant, however, takes an address over from a failed one.
 * </ul>
 */
public final class GossipedPeers implements RowConsumer {
    private final String localName;
    private final IpAddress dataPath;
    private final IpAddress reachedAt;
    private final int port;
    private final EndpointWatcher watcher;

    private final Map<String, Peer> peers = new HashMap<>();
    private final AddressClaims claims = new AddressClaims();
    private final Map<Vni, Addresses> networks = new HashMap<>();
    private final Set<NetworkAddress> changed = new LinkedHashSet<>();
    private final LogOnce warned = new LogOnce();
    private final Refusals refusals;
    private final MembershipLog membershipLog;
    private long conflicts;

    /** A local network's view of its addresses. */
    public interface Addresses {
        /** Returns whether the address can be assigned to an endpoint of this network. */
        boolean admits(IpAddress address);

        /** Returns whether a local or statically configured endpoint uses the address. */
        boolean isTaken(IpAddress address);
    }

    /** A listener for endpoints behind other VTEPs. Called under the node's lock. */
    public interface EndpointWatcher {
        /** Called when an endpoint appears or its claim changes. Its node is reachable, or was before it failed. */
        void entered(Claim claim);

        void left(Claim claim);
    }

    private record NetworkAddress(Vni vni, IpAddress address) {}

    /** A node that has announced itself or an endpoint. */
    private static final class Peer {
        /** The node's VTEP, or null if it has announced no usable one. */
        @Nullable
        IpAddress vtep;

        /** Whether the node has failed, which also removed its node row. */
        boolean isHeld;

        final Map<String, Claim> endpoints = new HashMap<>();
    }

    /**
     * @param localName this node's name, whose own rows are ignored
     * @param dataPath this node's address on the underlay
     * @param reachedAt the address at which other nodes reach this node, which differs behind NAT
     * @param port the data-path port
     */
    public GossipedPeers(
            String localName,
            IpAddress dataPath,
            IpAddress reachedAt,
            int port,
            Refusals refusals,
            EndpointWatcher watcher) {
        this.refusals = refusals;
        this.watcher = watcher;
        this.localName = localName;
        this.membershipLog = new MembershipLog(localName);
        this.dataPath = dataPath;
        this.reachedAt = reachedAt;
        this.port = port;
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
                boolean wasHeld = peer.isHeld;
                boolean wasKnown = peer.vtep != null;
                peer.isHeld = false;
                moveTo(peer, vtepIn(row));
                if (peer.vtep != null && (wasHeld || !wasKnown)) {
                    membershipLog.add(wasHeld ? MembershipLog.Event.RETURNED : MembershipLog.Event.JOINED, row.owner());
                }
            } else {
                refusals.refuse(
                        ClusterStats.Refusal.KEY,
                        row.owner(),
                        "the node row \"" + row.key() + "\" belongs to another node");
            }
        } else {
            replace(peer, row.key(), claimIn(row));
        }
        forgetIfEmpty(row.owner(), peer);
    }

    @Override
    public void remove(Row row, boolean hasFailed) {
        Peer peer = peers.get(row.owner());
        if (peer == null) {
            return;
        }
        if (!row.table().equals(NodeRecord.TABLE)) {
            Claim before = peer.endpoints.get(row.key());
            replace(peer, row.key(), hasFailed && before != null ? before.held() : null);
        } else if (row.key().equals(row.owner())) {
            peer.isHeld = hasFailed;
            membershipLog.add(hasFailed ? MembershipLog.Event.FAILED : MembershipLog.Event.LEFT, row.owner());
            if (!hasFailed) {
                moveTo(peer, null);
            }
        }
        forgetIfEmpty(row.owner(), peer);
    }

    @Override
    public void discardRetained(String table, String owner) {
        Peer peer = peers.get(owner);
        if (peer == null) {
            return;
        }
        if (table.equals(EndpointRecord.TABLE)) {
            for (Claim claim : List.copyOf(peer.endpoints.values())) {
                if (claim.isHeld()) {
                    replace(peer, claim.key(), null);
                }
            }
        } else if (peer.isHeld) {
            peer.isHeld = false;
            moveTo(peer, null);
        }
        forgetIfEmpty(owner, peer);
    }

    /** Returns a node's VTEP, or null if it has announced no usable one. */
    @Nullable
    public IpAddress vtepOf(String owner) {
        Peer peer = peers.get(owner);
        return peer == null ? null : peer.vtep;
    }

    private void forgetIfEmpty(String owner, Peer peer) {
        if (peer.vtep == null && peer.endpoints.isEmpty()) {
            peers.remove(owner);
        }
    }

    private @Nullable IpAddress vtepIn(Row row) {
        NodeRecord node = refusals.read(row, "node", NodeRecord::decode);
        if (node == null) {
            return null;
        }
        if (node.port() != port) {
            refusals.refuse(
                    ClusterStats.Refusal.PORT,
                    row.owner(),
                    "its data path is on port " + node.port() + " and this node's on " + port
                            + ": they must be the same");
            return null;
        }
        for (IpAddress vtep : node.vteps()) {
            if (isReachable(vtep)) {
                return vtep;
            }
        }
        refusals.refuse(
                ClusterStats.Refusal.VTEP,
                row.owner(),
                "none of its VTEPs " + node.vteps() + " is usable from " + dataPath);
        return null;
    }

    private boolean isReachable(IpAddress vtep) {
        InetAddress address = vtep.toInetAddress();
        return vtep.isIpv4() == dataPath.isIpv4()
                && !vtep.equals(dataPath)
                && !vtep.equals(reachedAt)
                && !address.isAnyLocalAddress()
                && !address.isMulticastAddress()
                && address.isLoopbackAddress() == dataPath.toInetAddress().isLoopbackAddress();
    }

    private @Nullable Claim claimIn(Row row) {
        EndpointRecord endpoint = refusals.read(row, "endpoint", EndpointRecord::decode);
        if (endpoint == null) {
            return null;
        }
        if (!RowKey.isOf(endpoint.vni(), row.key())) {
            refusals.refuse(
                    ClusterStats.Refusal.KEY,
                    row.owner(),
                    "the endpoint row \"" + row.key() + "\" contains a record for VNI " + endpoint.vni());
            return null;
        }
        return new Claim(false, row.generation(), row.owner(), row.key(), endpoint);
    }

    private void moveTo(Peer peer, @Nullable IpAddress vtep) {
        if (vtep == null ? peer.vtep == null : vtep.equals(peer.vtep)) {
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
        Claim before = claim == null ? peer.endpoints.remove(key) : peer.endpoints.put(key, claim);
        if (peer.vtep == null) {
            return;
        }
        if (before != null) {
            withdraw(before);
        }
        if (claim != null) {
            enter(claim);
        }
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
            Claim rival = claims.add(address, claim);
            if (rival != null) {
                conflict(vni, address, rival.owner(), claim.owner());
            }
            changed.add(new NetworkAddress(vni, address));
            if (network != null) {
                validate(network, vni, address, claim);
            }
        }
    }

    private void validate(Addresses network, Vni vni, IpAddress address, Claim claim) {
        if (!network.admits(address)) {
            refusals.refuse(
                    ClusterStats.Refusal.ADDRESS,
                    claim.owner(),
                    "its endpoint \"" + claim.key() + "\" has the address " + address
                            + ", which is not assignable in VNI " + vni);
        } else if (!claim.isHeld() && network.isTaken(address)) {
            conflict(vni, address, localName, claim.owner());
        }
    }

    // Changes from the local node.

    /** Registers a local network. The claims already known for it take effect with the next {@link #writeRoutes}. */
    public void opened(Vni vni, Addresses network) {
        networks.put(vni, network);
        claims.of(vni).forEach((address, claimants) -> {
            changed.add(new NetworkAddress(vni, address));
            claimants.forEach(claim -> validate(network, vni, address, claim));
        });
    }

    /**
     * Unregisters a local network, which must have no unwritten route changes.
     *
     * @return an edit that removes the network's gossiped routes
     */
    public Consumer<ForwardingTable.Edit> closed(Vni vni) {
        Addresses network = networks.remove(vni);
        List<IpAddress> routed = network == null
                ? List.of()
                : claims.of(vni).keySet().stream()
                        .filter(address -> network.admits(address) && !network.isTaken(address))
                        .toList();
        return table -> routed.forEach(address -> table.removeRoute(vni, address));
    }

    /** Records that a local or statically configured endpoint has taken these addresses. */
    public void taken(Vni vni, List<IpAddress> addresses) {
        for (IpAddress address : addresses) {
            Claim best = claims.best(vni, address);
            if (best != null && !best.isHeld()) {
                conflict(vni, address, localName, best.owner());
            }
        }
    }

    /** Returns whether another node claims the address. */
    public boolean isClaimed(Vni vni, IpAddress address) {
        return claims.best(vni, address) != null;
    }

    /**
     * Records that local addresses were released. Any other claimant takes them over with the next
     * {@link #writeRoutes}.
     */
    public void released(Vni vni, List<IpAddress> addresses) {
        addresses.forEach(address -> changed.add(new NetworkAddress(vni, address)));
    }

    MembershipLog membershipLog() {
        return membershipLog;
    }

    /** Logs the membership changes since the previous call. */
    public void logMembershipChanges() {
        membershipLog.flush();
    }

    /** Returns whether there are unwritten route changes. */
    public boolean hasChanges() {
        return !changed.isEmpty();
    }

    /** Writes the routes that have changed since the previous call. */
    public void writeRoutes(ForwardingTable.Edit table) {
        for (NetworkAddress place : changed) {
            Addresses network = networks.get(place.vni());
            if (network == null || !network.admits(place.address()) || network.isTaken(place.address())) {
                continue;
            }
            Route.Remote route = route(place);
            if (route == null) {
                table.removeRoute(place.vni(), place.address());
            } else {
                table.putRoute(place.vni(), place.address(), route);
            }
        }
        changed.clear();
    }

    private Route.@Nullable Remote route(NetworkAddress place) {
        Claim best = claims.best(place.vni(), place.address());
        Peer peer = best == null ? null : peers.get(best.owner());
        if (best == null || peer == null || peer.vtep == null) {
            return null;
        }
        return new Route.Remote(peer.vtep, best.endpoint().mac());
    }

    /**
     * A node whose endpoints are reachable, or were before it failed.
     *
     * @param isHeld whether the node has failed
     * @param endpoints the number of its endpoints in networks that this node is attached to
     */
    public record KnownNode(String name, IpAddress vtep, boolean isHeld, int endpoints) {}

    /** Returns the known nodes, sorted by name. Takes time proportional to the number of endpoints. */
    public List<KnownNode> nodes() {
        var known = new ArrayList<KnownNode>();
        peers.forEach((name, peer) -> {
            IpAddress vtep = peer.vtep;
            if (vtep != null) {
                known.add(new KnownNode(name, vtep, peer.isHeld, endpointsHere(peer)));
            }
        });
        known.sort(Comparator.comparing(KnownNode::name));
        return known;
    }

    private int endpointsHere(Peer peer) {
        return (int) peer.endpoints.values().stream()
                .filter(claim -> networks.containsKey(claim.endpoint().vni()))
                .count();
    }

    /**
     * Returns the matching endpoints of a network that are reachable, or were before their nodes failed, sorted by name
     * and then by node.
     */
    public List<Claim> endpoints(Vni vni, Predicate<Claim> filter) {
        return peers.values().stream()
                .filter(peer -> peer.vtep != null)
                .flatMap(peer -> peer.endpoints.values().stream())
                .filter(claim -> claim.endpoint().vni().equals(vni) && filter.test(claim))
                .sorted(Comparator.comparing(Claim::key).thenComparing(Claim::owner))
                .toList();
    }

    /** Returns the number of endpoints that other nodes have in a network. */
    public int count(Vni vni) {
        int count = 0;
        for (Peer peer : peers.values()) {
            if (peer.vtep != null) {
                for (Claim claim : peer.endpoints.values()) {
                    count += claim.endpoint().vni().equals(vni) ? 1 : 0;
                }
            }
        }
        return count;
    }

    /** Returns the cluster statistics. Takes time proportional to the number of endpoints. */
    public ClusterStats stats(int members) {
        List<KnownNode> nodes = nodes();
        int endpoints = nodes.stream().mapToInt(KnownNode::endpoints).sum();
        return new ClusterStats(members, nodes.size(), endpoints, conflicts, refusals.counts());
    }

    // Rejections and conflicts.

    /**
     * Counts an announcement that contradicts the allocations of the swarm's managers, and logs the first one of each
     * owner.
     */
    public void refuseUnallocated(String owner, String detail) {
        refusals.refuse(ClusterStats.Refusal.ADDRESS, owner, detail);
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
