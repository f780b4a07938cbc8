package io.dunlin.node.packet.routes;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The routes to all peers that support paths, with the open links and the relay's limits. Each change publishes a new
 * {@link PathSnapshot} for the workers, which report back the paths that are in use. A new table has no routes and does
 * not relay. Thread-safe.
 */
public final class PathTable {
    private final long self;
    private final RelayBudget relayBudget = new RelayBudget();

    /** The links by node ID. Changed under the lock, but read without it, so that a worker never waits for a rebuild. */
    private final Map<Long, PacketLink> links = new ConcurrentHashMap<>();

    // Guarded by this. The map is keyed by node ID.
    private List<PeerRoute> routes = List.of();
    private final Map<Long, PeerActivity> activities = new HashMap<>();
    private boolean isOutboundOnly;

    private volatile PathSnapshot snapshot;
    private volatile Runnable onFirstUse = () -> {};
    private volatile @Nullable ControlListener listener;

    /**
     * Creates an empty table.
     *
     * @param self this node's ID
     */
    public PathTable(long self) {
        this.self = self;
        this.snapshot = new PathSnapshot(routes, this::activityOf, links, false);
    }

    /** Replaces all routes. There must be one for every peer that supports paths, including the direct ones. */
    public synchronized void replace(Collection<PeerRoute> newRoutes) {
        routes = List.copyOf(newRoutes);
        activities.keySet().retainAll(routes.stream().map(PeerRoute::node).collect(Collectors.toSet()));
        publish();
    }

    /** Sets the link that carries packets to a node, or removes it if {@code link} is null. */
    public synchronized void setLink(long node, @Nullable PacketLink link) {
        if (link == null) {
            links.remove(node);
        } else {
            links.put(node, link);
        }
        publish();
    }

    /** Sets whether this node is outbound-only. Such a node neither sends nor accepts plaintext. */
    public synchronized void setOutboundOnly(boolean outboundOnly) {
        isOutboundOnly = outboundOnly;
        publish();
    }

    private void publish() {
        snapshot = new PathSnapshot(routes, this::activityOf, links, isOutboundOnly);
    }

    private PeerActivity activityOf(long node) {
        return activities.computeIfAbsent(node, _ -> new PeerActivity(() -> onFirstUse.run()));
    }

    public void setRelayLimits(RelayLimits limits) {
        relayBudget.setLimits(limits);
    }

    /** Sets the recipient of control frames and dial-back tokens. Until then they are discarded. */
    public void setControlListener(ControlListener newListener) {
        listener = newListener;
    }

    /**
     * Sets the callback for a peer that becomes active after {@link #drainActive} last found it idle. It runs on a worker
     * thread, must not block, and should arrange for {@code drainActive} to be called.
     */
    public void onFirstUse(Runnable task) {
        onFirstUse = task;
    }

    /**
     * Returns the IDs of the nodes whose paths were used since the last call. These are the peers to or from which a
     * packet took a path that is not direct, their relays, and both ends of everything that this node relayed. Packets
     * that were dropped for lack of a path count; ordinary direct traffic and this node's own control frames do not.
     */
    public synchronized Set<Long> drainActive() {
        var active = new HashSet<Long>();
        activities.forEach((node, activity) -> {
            if (activity.drain()) {
                active.add(node);
            }
        });
        return active;
    }

    /** Returns the open link with a node, or null if there is none. */
    public @Nullable PacketLink link(long node) {
        return links.get(node);
    }

    public long self() {
        return self;
    }

    /** Returns the current routes. Does not allocate. */
    public PathSnapshot snapshot() {
        return snapshot;
    }

    public RelayBudget relayBudget() {
        return relayBudget;
    }

    public @Nullable ControlListener controlListener() {
        return listener;
    }
}
