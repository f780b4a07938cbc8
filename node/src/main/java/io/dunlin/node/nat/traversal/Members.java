package io.dunlin.node.nat.traversal;

import io.dunlin.node.packet.routes.NextHop;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** This node, its peers and its links, and the relays that follow from them. */
final class Members {
    /** The number of home nodes that are considered for each node, whatever it announces. */
    private static final int MAX_HOMES = 3;

    /** The number of relays other than home nodes that a pair tries at a time. */
    private static final int OTHER_RELAYS = 3;

    final long id;
    final Map<String, Pair> byName = new LinkedHashMap<>();
    final Map<Long, Pair> byId = new HashMap<>();
    final Set<String> links = new HashSet<>();

    Self self = new Self(false, List.of(), List.of(), 0);

    /** The peers that offer to relay, in the order of their IDs. */
    private List<Pair> relays = List.of();

    Members(long id) {
        this.id = id;
    }

    /** Must be called after the peers have changed. */
    void index() {
        byId.clear();
        byName.values().forEach(pair -> byId.put(pair.id, pair));
        relays = byName.values().stream()
                .filter(pair -> offersRelay(pair) && pair.peer.alive())
                .sorted(Comparator.comparingLong(pair -> pair.id))
                .toList();
    }

    static boolean offersRelay(Pair pair) {
        return pair.peer.relays() && !pair.peer.outboundOnly();
    }

    /** Returns whether ordinary VXLAN can reach a peer, unless a firewall blocks it. */
    boolean canBeDirect(Peer peer) {
        if (self.outboundOnly() || peer.outboundOnly() || peer.addresses().isEmpty()) {
            return false;
        }
        return self.addresses().isEmpty()
                || self.addresses().getFirst().address().isIpv4()
                        == peer.addresses().getFirst().address().isIpv4();
    }

    boolean isHome(Pair pair) {
        return self.homes().contains(pair.name());
    }

    /** Returns whether the peer chooses among the UDP paths for both ends, like the controlling agent of RFC 8445. */
    boolean follows(Pair pair) {
        return self.outboundOnly() == pair.peer.outboundOnly() ? pair.id < id : pair.peer.outboundOnly();
    }

    /** Returns the first relay of a path, or null if it has none or the relay has left. */
    @Nullable
    Pair relayOf(Path path) {
        return path instanceof Path.Relay(var name) ? byName.get(name) : null;
    }

    /** Returns the first hop of a path, or null if the path cannot be used at present. */
    @Nullable
    NextHop hop(Pair pair, Path path) {
        return switch (path) {
            case Path.Udp(var address) -> self.canSendTo(address) ? address : null;
            case Path.Link _ -> links.contains(pair.name()) ? new NextHop.OverLink(pair.id) : null;
            case Path.Relay _ -> {
                Pair relay = relayOf(path);
                yield relay == null || !offersRelay(relay) ? null : hopTo(relay);
            }
        };
    }

    /** Returns the hop that reaches a member without a relay, or null if there is none. */
    @Nullable
    NextHop hopTo(Pair member) {
        NextHop.Udp address = member.address();
        return address != null ? address : hop(member, new Path.Link());
    }

    /** Returns the known nodes among the given home nodes. */
    List<Pair> homes(List<String> names) {
        var homes = new ArrayList<Pair>();
        for (String name : names.subList(0, Math.min(names.size(), MAX_HOMES))) {
            Pair home = byName.get(name);
            if (home != null && !home.peer.outboundOnly()) {
                homes.add(home);
            }
        }
        return homes;
    }

    /**
     * Returns the relays to try for a pair, best first: the peer's home nodes, which reach it in one hop, then this
     * node's, then a few other members. Home nodes that gossip suspects come last.
     *
     * @param attempt 0 to add other members only if no home node relays; each higher number adds different ones
     */
    List<Pair> relaysFor(Pair pair, int attempt) {
        var chosen = new ArrayList<Pair>();
        var homes = homes(pair.peer.homes());
        homes.addAll(homes(self.homes()));
        for (Pair home : homes) {
            if (home != pair && offersRelay(home) && !chosen.contains(home)) {
                chosen.add(home);
            }
        }
        if (chosen.isEmpty() || attempt > 0) {
            addOthers(chosen, pair, Math.max(0, attempt - 1));
        }
        chosen.sort(Comparator.comparing(relay -> !relay.peer.alive()));
        return chosen;
    }

    private void addOthers(List<Pair> chosen, Pair pair, int page) {
        // Both ends start at about the same relay, and different pairs spread over all relays.
        long start = ((id ^ pair.id) >>> Integer.SIZE) + (long) page * OTHER_RELAYS;
        int limit = chosen.size() + OTHER_RELAYS;
        for (int i = 0; i < relays.size() && chosen.size() < limit; i++) {
            Pair relay = relays.get(Math.floorMod(start + i, relays.size()));
            if (relay != pair && !chosen.contains(relay) && mayConnect(relay, pair.peer)) {
                chosen.add(relay);
            }
        }
    }

    /** Returns whether a relay has the IP versions that it takes to reach both this node and the peer. */
    private boolean mayConnect(Pair relay, Peer peer) {
        boolean reachesSelf = links.contains(relay.name());
        boolean reachesPeer = peer.outboundOnly();
        for (NextHop.Udp address : relay.peer.addresses()) {
            reachesSelf |= self.canSendTo(address);
            for (NextHop.Udp other : peer.addresses()) {
                reachesPeer |= other.address().isIpv4() == address.address().isIpv4();
            }
        }
        return reachesSelf && reachesPeer;
    }
}
