package io.dunlin.links.forwarding;

import io.dunlin.links.Link;
import io.dunlin.links.envelope.LinkMessage;
import io.dunlin.links.forwarding.PeerLink.Role;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The open links of a member. There can be several with one peer, for example if both ends dial at once, or if the peer
 * has restarted and its old link has not timed out yet. The newest one that may carry packets is then the current one.
 */
public final class OpenLinks {
    /** The limits on a link's silence, in ticks of one second. */
    private static final int JOIN_TICKS = 15;

    private static final int ON_DEMAND_TICKS = 60;

    /**
     * A home link is given up well before the link's own keepalives would, because the members would declare this one
     * dead in that time if a NAT has forgotten both of its links.
     */
    private static final int HOME_TICKS = 4;

    private final Listener listener;
    private final Map<Link, PeerLink> byLink = new ConcurrentHashMap<>();

    /** The links with each peer, oldest first. */
    private final Map<Long, List<PeerLink>> byPeer = new LinkedHashMap<>();

    private final Map<Long, PeerLink> current = new ConcurrentHashMap<>();
    private final List<PeerLink> homes = new ArrayList<>();

    /** Receives the changes. */
    public interface Listener {
        /** Called when a link becomes the current one for its peer. */
        void up(Link link);

        void down(Link link);

        /** Called when a link of any role has been removed. */
        void removed(PeerLink link);
    }

    public OpenLinks(Listener listener) {
        this.listener = listener;
    }

    public void add(Link link) {
        var added = new PeerLink(link);
        byLink.put(link, added);
        byPeer.computeIfAbsent(added.id(), _ -> new ArrayList<>()).add(added);
    }

    /** Returns the entry of a link, or null if the link has been closed. Thread-safe. */
    public @Nullable PeerLink find(Link link) {
        return byLink.get(link);
    }

    public boolean isOpen(PeerLink link) {
        return byLink.containsKey(link.link());
    }

    public void assign(PeerLink link, Role role) {
        if (link.role() == role || !isOpen(link)) {
            return;
        }
        link.role(role);
        homes.remove(link);
        if (role == Role.HOME) {
            homes.add(link);
        }
        updateCurrent(link.id());
    }

    /** Closes a link, or records that it has been closed. Idempotent. */
    public void close(PeerLink link) {
        if (byLink.remove(link.link()) == null) {
            return;
        }
        link.link().close();
        homes.remove(link);
        byPeer.computeIfPresent(link.id(), (_, links) -> links.remove(link) && links.isEmpty() ? null : links);
        updateCurrent(link.id());
        listener.removed(link);
    }

    private void updateCurrent(long id) {
        PeerLink now = newest(id, link -> link.role() != Role.JOIN);
        PeerLink before = now == null ? current.remove(id) : current.put(id, now);
        if (before != null && !before.equals(now)) {
            listener.down(before.link());
        }
        if (now != null && !now.equals(before)) {
            listener.up(now.link());
        }
    }

    /** Returns the newest link with a peer that passes the filter, or null. */
    public @Nullable PeerLink newest(long id, Predicate<PeerLink> filter) {
        for (PeerLink link : byPeer.getOrDefault(id, List.of()).reversed()) {
            if (filter.test(link)) {
                return link;
            }
        }
        return null;
    }

    /** Returns the current link with a peer, or null. */
    public @Nullable PeerLink current(long id) {
        return current.get(id);
    }

    /** Returns the current link of each peer. Thread-safe. */
    public List<Link> current() {
        return current.values().stream().map(PeerLink::link).toList();
    }

    /** Returns the links with this member's home nodes, oldest first. */
    public List<PeerLink> homes() {
        return List.copyOf(homes);
    }

    public List<PeerLink> all() {
        return byPeer.values().stream().flatMap(List::stream).toList();
    }

    /** Sends heartbeats on quiet home links, and closes the links that are idle or dead. Called once a second. */
    public void tick() {
        for (PeerLink link : all()) {
            int quiet = link.tick();
            int limit = switch (link.role()) {
                case JOIN -> JOIN_TICKS;
                case HOME -> HOME_TICKS;
                // Only the end that dialed knows whether it still wants the link.
                case ON_DEMAND -> link.link().isDialed() ? ON_DEMAND_TICKS : Integer.MAX_VALUE;
                case CLIENT -> Integer.MAX_VALUE;
            };
            if (quiet > limit) {
                close(link);
            } else if (link.role() == Role.HOME && quiet > 1) {
                var _ = link.send(new LinkMessage.Open(true));
            }
        }
    }
}
