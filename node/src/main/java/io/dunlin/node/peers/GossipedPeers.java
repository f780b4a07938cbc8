package io.dunlin.node.peers;

import static io.dunlin.node.background.NodeLog.LOG;

import io.dunlin.gossip.Row;
import io.dunlin.node.ClusterStats;
import io.dunlin.node.background.Refusals;
import io.dunlin.node.background.SaidOnce;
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
 * What other nodes tell of themselves and of their endpoints, and the routes that follow. Rows go in by {@link #apply}; {@link #writeRoutes}
 * writes the routes that changed since. Under the node's lock.
 *
 * <ul>
 *   <li>A route needs both rows of its owner: the node's, for the VTEP, and the endpoint's.
 *   <li>An endpoint of this node, or one that was made known by hand, goes before what is gossiped.
 *   <li>Of several owners that claim an address the longest-standing has it, by the generation of its row, then by name: the same at every
 *       node. When it gives the address up the next one has it.
 *   <li>What a failed node had stays: it may be our own control plane that is cut off, and the data path may be whole. But whoever is there
 *       and claims the address takes it from one that failed.
 * </ul>
 */
public final class GossipedPeers implements RowKeeper {
    private final String localName;
    private final IpAddress dataPath;
    private final IpAddress reachedAt;
    private final int port;
    private final EndpointWatcher watcher;

    private final Map<String, Peer> peers = new HashMap<>();
    private final AddressClaims claims = new AddressClaims();
    private final Map<Vni, Addresses> networks = new HashMap<>();
    private final Set<Place> changed = new LinkedHashSet<>();
    private final SaidOnce said = new SaidOnce();
    private final Refusals refusals;
    private final PeerNews news;
    private long conflicts;

    /** What a network of this node says of an address. */
    public interface Addresses {
        /** Whether an endpoint of this network can have it. */
        boolean admits(IpAddress address);

        /** Whether an endpoint here has it, or one that was made known by hand. */
        boolean isTaken(IpAddress address);
    }

    /** Who wants to know of endpoints behind other VTEPs. Under the node's lock. */
    public interface EndpointWatcher {
        /** There is an endpoint, or what was said of one is taken up in another way; its node can be reached, or could before it failed. */
        void entered(Claim claim);

        void left(Claim claim);
    }

    private record Place(Vni vni, IpAddress address) {}

    /** A node that told something of itself or its endpoints. */
    private static final class Peer {
        /** Where its endpoints are reached; null: it did not say, or nothing that can be used. */
        @Nullable
        IpAddress vtep;

        /** It failed, and its own row with it. */
        boolean isHeld;

        final Map<String, Claim> endpoints = new HashMap<>();
    }

    /**
     * @param localName the node's own name, whose rows are passed over
     * @param dataPath the node's own address on the underlay
     * @param reachedAt by which other nodes know it: another address behind NAT
     * @param port of its data path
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
        this.news = new PeerNews(localName);
        this.dataPath = dataPath;
        this.reachedAt = reachedAt;
        this.port = port;
    }

    // ------------------------------------------------------------------ from the tables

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
                    news.add(wasHeld ? PeerNews.Event.RETURNED : PeerNews.Event.JOINED, row.owner());
                }
            } else {
                refusals.refuse(
                        ClusterStats.Refusal.KEY, row.owner(), "the node row \"" + row.key() + "\" is not its own");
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
            news.add(hasFailed ? PeerNews.Event.FAILED : PeerNews.Event.LEFT, row.owner());
            if (!hasFailed) {
                moveTo(peer, null);
            }
        }
        forgetIfEmpty(row.owner(), peer);
    }

    @Override
    public void forgot(String table, String owner) {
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

    /** Where a node's endpoints are reached; null if it did not say, or nothing that can be used. */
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
                    "its data path is on port " + node.port() + " and ours on " + port + ": they must be the same");
            return null;
        }
        for (IpAddress vtep : node.vteps()) {
            if (isReachable(vtep)) {
                return vtep;
            }
        }
        refusals.refuse(
                ClusterStats.Refusal.VTEP, row.owner(), "no VTEP of " + node.vteps() + " suits ours, " + dataPath);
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
                    "the endpoint row \"" + row.key() + "\" is of VNI " + endpoint.vni());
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
            changed.add(new Place(claim.endpoint().vni(), address));
        }
    }

    private void enter(Claim claim) {
        watcher.entered(claim);
        Vni vni = claim.endpoint().vni();
        Addresses here = networks.get(vni);
        for (IpAddress address : claim.endpoint().addresses()) {
            Claim rival = claims.add(address, claim);
            if (rival != null) {
                conflict(vni, address, rival.owner(), claim.owner());
            }
            changed.add(new Place(vni, address));
            if (here != null) {
                examine(here, vni, address, claim);
            }
        }
    }

    private void examine(Addresses here, Vni vni, IpAddress address, Claim claim) {
        if (!here.admits(address)) {
            refusals.refuse(
                    ClusterStats.Refusal.ADDRESS,
                    claim.owner(),
                    "no endpoint of VNI " + vni + " can have " + address + ", as its \"" + claim.key() + "\" has");
        } else if (!claim.isHeld() && here.isTaken(address)) {
            conflict(vni, address, localName, claim.owner());
        }
    }

    // ------------------------------------------------------------------ from the node

    /** The node takes part in a network: what is known of it takes effect with the next {@link #writeRoutes}. */
    public void opened(Vni vni, Addresses network) {
        networks.put(vni, network);
        claims.of(vni).forEach((address, claimants) -> {
            changed.add(new Place(vni, address));
            claimants.forEach(claim -> examine(network, vni, address, claim));
        });
    }

    /**
     * The node leaves a network, none of whose routes is unwritten.
     *
     * @return removes the network's gossiped routes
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

    /** An endpoint of the node took these addresses, or one made known by hand. */
    public void taken(Vni vni, List<IpAddress> addresses) {
        for (IpAddress address : addresses) {
            Claim best = claims.best(vni, address);
            if (best != null && !best.isHeld()) {
                conflict(vni, address, localName, best.owner());
            }
        }
    }

    /** Whether somebody else claims the address. */
    public boolean isClaimed(Vni vni, IpAddress address) {
        return claims.best(vni, address) != null;
    }

    /** They are free again: whoever claims them has them with the next {@link #writeRoutes}. */
    public void released(Vni vni, List<IpAddress> addresses) {
        addresses.forEach(address -> changed.add(new Place(vni, address)));
    }

    PeerNews news() {
        return news;
    }

    /** Logs which nodes came and went since the last time. */
    public void tellNews() {
        news.tell();
    }

    /** Whether there are routes to be written. */
    public boolean hasChanges() {
        return !changed.isEmpty();
    }

    /** Writes the routes that changed since the last time. */
    public void writeRoutes(ForwardingTable.Edit table) {
        for (Place place : changed) {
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

    private Route.@Nullable Remote route(Place place) {
        Claim best = claims.best(place.vni(), place.address());
        Peer peer = best == null ? null : peers.get(best.owner());
        if (best == null || peer == null || peer.vtep == null) {
            return null;
        }
        return new Route.Remote(peer.vtep, best.endpoint().mac());
    }

    /**
     * A node whose endpoints can be reached, or could before it failed.
     *
     * @param isHeld whether it failed
     * @param endpoints in networks that this node takes part in
     */
    public record Known(String name, IpAddress vtep, boolean isHeld, int endpoints) {}

    /** By name. Takes some time where there are many endpoints. */
    public List<Known> nodes() {
        var known = new ArrayList<Known>();
        peers.forEach((name, peer) -> {
            IpAddress vtep = peer.vtep;
            if (vtep != null) {
                known.add(new Known(name, vtep, peer.isHeld, endpointsHere(peer)));
            }
        });
        known.sort(Comparator.comparing(Known::name));
        return known;
    }

    private int endpointsHere(Peer peer) {
        return (int) peer.endpoints.values().stream()
                .filter(claim -> networks.containsKey(claim.endpoint().vni()))
                .count();
    }

    /** Lists endpoints of a network that can be reached, or could before their nodes failed; by name, then by node. */
    public List<Claim> endpoints(Vni vni, Predicate<Claim> isMeant) {
        return peers.values().stream()
                .filter(peer -> peer.vtep != null)
                .flatMap(peer -> peer.endpoints.values().stream())
                .filter(claim -> claim.endpoint().vni().equals(vni) && isMeant.test(claim))
                .sorted(Comparator.comparing(Claim::key).thenComparing(Claim::owner))
                .toList();
    }

    /** How many endpoints other nodes have in a network. */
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

    /** Takes some time where there are many endpoints. */
    public ClusterStats stats(int members) {
        List<Known> nodes = nodes();
        int endpoints = nodes.stream().mapToInt(Known::endpoints).sum();
        return new ClusterStats(members, nodes.size(), endpoints, conflicts, refusals.counts());
    }

    // ------------------------------------------------------------------ what goes wrong

    /** Counts an announcement that contradicts the allocations of the swarm's managers, and logs the owner's first. */
    public void refuseUnallocated(String owner, String why) {
        refusals.refuse(ClusterStats.Refusal.ADDRESS, owner, why);
    }

    private void conflict(Vni vni, IpAddress address, String one, String other) {
        conflicts++;
        String pair = one.compareTo(other) < 0 ? one + " " + other : other + " " + one;
        if (said.isNew(pair)) {
            LOG.warn(
                    "node {}: {} of VNI {} is claimed by both {} and {}; further conflicts of these two are only counted",
                    localName,
                    address,
                    vni,
                    one,
                    other);
        }
    }
}
