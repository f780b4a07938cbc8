package io.dunlin.node.state.peers;

import io.dunlin.gossip.Row;
import io.dunlin.node.ClusterStats;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.platform.PortSearch;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the VTEP address by which this node knows each peer. An ordinary peer is known by an underlay address from its
 * node record. These peers are known by their {@link StandInAddress} instead:
 *
 * <ul>
 *   <li>Every peer in a swarm. Routes, security associations and source checks then follow the node's name, and an
 *       announced address only says where its packets are sent.
 *   <li>A peer on a free port, which may share its underlay address with other nodes.
 *   <li>A peer that only a path can reach: one that is outbound-only or has the other IP version, or whose address
 *       equals the private address of this outbound-only node.
 * </ul>
 *
 * <p>Guarded by the node's lock.
 */
public final class PeerVteps {
    /**
     * The order of precedence among peers that announce the same address and port. Only one process can listen there,
     * so all others have stopped, even if gossip has not noticed yet.
     */
    private static final Comparator<Listener> PRECEDENCE = Comparator.comparing(Listener::hasFailed)
            .thenComparing(Comparator.comparingLong(Listener::generation).reversed())
            .thenComparing(Listener::standIn);

    private final IpAddress dataPath;
    private final IpAddress reachedAt;
    private final int clusterPort;
    private final int ownPort;
    private final RejectionLog rejections;

    /** The peers that have both a stand-in address and a usable underlay address, by name. */
    private Map<String, Listener> listeners = new HashMap<>();

    private boolean hasChanged;

    /** The peers that support paths, by name. */
    private Map<String, AnnouncedPeer> withPaths = new HashMap<>();

    private boolean havePathsChanged;
    private boolean supportsPaths;
    private boolean identifiesByName;
    private BooleanSupplier isOutboundOnly = () -> false;

    private record Listener(IpAddress standIn, InetSocketAddress address, long generation, boolean hasFailed) {}

    /**
     * Creates an instance that knows no peers.
     *
     * @param dataPath this node's address on the underlay
     * @param reachedAt the address at which other nodes reach this node, which differs from {@code dataPath} behind NAT
     * @param clusterPort the data-path port of ordinary nodes
     * @param ownPort the port on which this node's data path listens
     */
    public PeerVteps(IpAddress dataPath, IpAddress reachedAt, int clusterPort, int ownPort, RejectionLog rejections) {
        this.dataPath = dataPath;
        this.reachedAt = reachedAt;
        this.clusterPort = clusterPort;
        this.ownPort = ownPort;
        this.rejections = rejections;
    }

    /** Returns an instance with the same settings that knows no peers. */
    PeerVteps emptyCopy() {
        var copy = new PeerVteps(dataPath, reachedAt, clusterPort, ownPort, rejections.forReplay());
        copy.supportsPaths = supportsPaths;
        copy.identifiesByName = identifiesByName;
        copy.isOutboundOnly = isOutboundOnly;
        return copy;
    }

    /** Takes over the peers of a copy. */
    void adopt(PeerVteps copy) {
        listeners = copy.listeners;
        withPaths = copy.withPaths;
        hasChanged = true;
        havePathsChanged = true;
    }

    /**
     * Accepts the peers that only a path can reach. Must be called before gossip starts.
     *
     * @param outboundOnly whether this node is outbound-only, which it knows before the first record arrives
     */
    public void enablePaths(BooleanSupplier outboundOnly) {
        isOutboundOnly = outboundOnly;
        supportsPaths = true;
    }

    /** Gives every peer a stand-in address. Must be called before gossip starts. */
    public void identifyByName() {
        identifiesByName = true;
    }

    /** Processes a peer's node record, and returns the peer's VTEP address, or null if the record is rejected. */
    @Nullable
    IpAddress announced(Row row) {
        String owner = row.owner();
        forget(owner);
        NodeRecord node = rejections.decode(row, "node", NodeRecord::decode);
        if (node == null || !isCompatible(owner, node)) {
            return null;
        }
        NodeRecord.Paths paths = supportsPaths ? node.paths() : null;
        IpAddress direct = paths != null && paths.isOutboundOnly() ? null : directVtep(row, node);
        if (paths != null && (direct != null || needsPath(node, paths))) {
            IpAddress vtep = direct != null ? direct : StandInAddress.of(owner);
            withPaths.put(owner, new AnnouncedPeer(owner, vtep, paths, listens(node, paths), direct != null, false));
            havePathsChanged = true;
            return vtep;
        }
        if (direct == null) {
            rejections.reject(
                    ClusterStats.Refusal.VTEP,
                    owner,
                    "none of its VTEPs " + addresses(node) + " is usable from " + dataPath);
        }
        return direct;
    }

    private static List<IpAddress> addresses(NodeRecord node) {
        NodeRecord.FreePort free = node.freePort();
        return free == null ? node.vteps() : free.addresses();
    }

    /** Returns whether a peer without a usable address is nevertheless a valid one, which a path can reach. */
    private boolean needsPath(NodeRecord node, NodeRecord.Paths paths) {
        return paths.isOutboundOnly()
                || addresses(node).stream()
                        .anyMatch(address -> isUnicast(address)
                                && (isOutboundOnly.getAsBoolean() || address.isIpv4() != dataPath.isIpv4()));
    }

    private List<InetSocketAddress> listens(NodeRecord node, NodeRecord.Paths paths) {
        if (paths.isOutboundOnly()) {
            return List.of();
        }
        NodeRecord.FreePort free = node.freePort();
        int port = free == null ? node.port() : free.port();
        return Stream.concat(addresses(node).stream(), paths.otherAddresses().stream())
                .filter(address -> isUnicast(address) && hasSameScope(address))
                .map(address -> new InetSocketAddress(address.toInetAddress(), port))
                .toList();
    }

    /** Returns the VTEP of a peer that this node can send to directly, or null if it has no usable address. */
    private @Nullable IpAddress directVtep(Row row, NodeRecord node) {
        String owner = row.owner();
        NodeRecord.FreePort free = node.freePort();
        for (IpAddress address : addresses(node)) {
            if (!isUsable(address, free != null)) {
                continue;
            }
            if (free == null && !identifiesByName) {
                return address;
            }
            IpAddress standIn = StandInAddress.of(owner);
            var listener = new InetSocketAddress(address.toInetAddress(), free == null ? clusterPort : free.port());
            var claim = new Listener(standIn, listener, row.generation(), false);
            reportCollisions(owner, claim);
            listeners.put(owner, claim);
            hasChanged = true;
            return standIn;
        }
        return null;
    }

    /** Reports each live peer that loses its port. That peer has just crashed, or one of the announcements is false. */
    private void reportCollisions(String owner, Listener claim) {
        listeners.forEach((other, listener) -> {
            if (!listener.hasFailed() && listener.address().equals(claim.address())) {
                boolean wins = PRECEDENCE.compare(claim, listener) < 0;
                rejections.reject(
                        ClusterStats.Refusal.VTEP,
                        wins ? other : owner,
                        "node " + (wins ? owner : other) + " has taken over its address "
                                + IpAddress.of(claim.address().getAddress()) + " and port "
                                + claim.address().getPort()
                                + ", which is expected only after a crash; if both nodes are running, check the addresses"
                                + " that they advertise");
            }
        });
    }

    private boolean isCompatible(String owner, NodeRecord node) {
        if (node.port() != clusterPort) {
            rejections.reject(
                    ClusterStats.Refusal.PORT,
                    owner,
                    "data-path port mismatch: that node uses port " + node.port() + ", but this node uses port "
                            + clusterPort + "; all nodes must use the same port");
            return false;
        }
        NodeRecord.FreePort free = node.freePort();
        if (free != null && !PortSearch.isInFreeRange(free.port())) {
            // The port could be a source port of an ordinary node, whose flows would be attributed to this peer.
            rejections.reject(
                    ClusterStats.Refusal.PORT,
                    owner,
                    "invalid free port " + free.port() + ": expected " + PortSearch.FIRST_FREE_PORT + " to "
                            + PortSearch.LAST_FREE_PORT);
            return false;
        }
        return true;
    }

    private boolean isUsable(IpAddress vtep, boolean isPeerOnFreePort) {
        boolean isOwn = vtep.equals(dataPath) || vtep.equals(reachedAt);
        return vtep.isIpv4() == dataPath.isIpv4()
                && (!isOwn || !isOutboundOnly.getAsBoolean() && (ownPort != clusterPort || isPeerOnFreePort))
                && isUnicast(vtep)
                && hasSameScope(vtep);
    }

    private static boolean isUnicast(IpAddress vtep) {
        InetAddress address = vtep.toInetAddress();
        return !StandInAddress.is(vtep.high()) && !address.isAnyLocalAddress() && !address.isMulticastAddress();
    }

    private boolean hasSameScope(IpAddress vtep) {
        return vtep.toInetAddress().isLoopbackAddress()
                == dataPath.toInetAddress().isLoopbackAddress();
    }

    /** Records that a peer has failed. It keeps its port until another peer announces that port. */
    void failed(String owner) {
        havePathsChanged |= withPaths.computeIfPresent(owner, (_, peer) -> peer.failed()) != null;
        Listener before = listeners.get(owner);
        if (before != null) {
            listeners.put(owner, new Listener(before.standIn(), before.address(), before.generation(), true));
            hasChanged = true;
        }
    }

    void forget(String owner) {
        hasChanged |= listeners.remove(owner) != null;
        havePathsChanged |= withPaths.remove(owner) != null;
    }

    /** Returns a peer that supports paths, or null for any other peer. */
    public @Nullable AnnouncedPeer withPaths(String owner) {
        return withPaths.get(owner);
    }

    /** Passes on the peers that support paths, if they have changed since the last call. */
    public void publishPaths(Consumer<List<AnnouncedPeer>> listener) {
        if (havePathsChanged) {
            havePathsChanged = false;
            listener.accept(List.copyOf(withPaths.values()));
        }
    }

    /** Returns where a peer's data path listens, or null if only a path can reach it. */
    public @Nullable InetSocketAddress listenerOf(String owner, IpAddress vtep) {
        if (!StandInAddress.is(vtep.high())) {
            return new InetSocketAddress(vtep.toInetAddress(), clusterPort);
        }
        Listener listener = listeners.get(owner);
        return listener == null ? null : listener.address();
    }

    /** Returns the address and port of a peer that listens on a free port, or null for any other peer. */
    public @Nullable InetSocketAddress freePortOf(String owner) {
        Listener listener = listeners.get(owner);
        return listener == null || listener.address().getPort() == clusterPort ? null : listener.address();
    }

    /**
     * Passes the listener of each stand-in address to the data path, in order of precedence, if they have changed since
     * the last call. Port 0 stands for the cluster's port. A peer that loses that port to another stays listed, so that a
     * false announcement cannot stop the encrypted traffic to it.
     */
    public void publish(Consumer<Map<IpAddress, InetSocketAddress>> dataPath) {
        if (!hasChanged) {
            return;
        }
        hasChanged = false;
        var taken = new HashSet<InetSocketAddress>();
        var standIns = new LinkedHashMap<IpAddress, InetSocketAddress>();
        listeners.values().stream().sorted(PRECEDENCE).forEach(listener -> {
            InetSocketAddress address = listener.address();
            if (address.getPort() == clusterPort) {
                standIns.put(listener.standIn(), new InetSocketAddress(address.getAddress(), 0));
            } else if (taken.add(address)) {
                standIns.put(listener.standIn(), address);
            }
        });
        dataPath.accept(standIns);
    }
}
