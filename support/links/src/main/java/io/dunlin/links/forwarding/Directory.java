package io.dunlin.links.forwarding;

import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.hooks.RoutingAnnouncement;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A mirror of the member table, indexed by name, node ID and address. The lookups by name and ID are thread-safe. */
public final class Directory {
    private final String localName;
    private final long localId;
    private final Map<String, Peer> byName = new ConcurrentHashMap<>();
    private final Map<Long, Peer> byId = new ConcurrentHashMap<>();

    /** The members at each address, the most recently updated one last. A new member may take over an old one's. */
    private final Map<InetSocketAddress, List<Peer>> byAddress = new HashMap<>();

    private final Set<String> withoutSupport = new TreeSet<>();
    private final Set<String> departed = new HashSet<>();
    private boolean isOutboundOnly;

    /**
     * A member, which may be the local one.
     *
     * @param announcement what the member announces, or null if it does not support routing
     */
    public record Peer(
            String name,
            long id,
            InetSocketAddress address,
            State state,
            @Nullable RoutingAnnouncement announcement) {
        public boolean isLive() {
            return state == State.ALIVE || state == State.SUSPECT;
        }

        public boolean isOutboundOnly() {
            return NodeIds.isStandIn(address);
        }

        /** Returns whether the member accepts links and envelopes at its address. */
        public boolean isDialable() {
            return announcement != null && !isOutboundOnly();
        }

        public boolean relays() {
            return announcement != null && announcement.relays();
        }

        public List<Long> homes() {
            return announcement == null ? List.of() : announcement.homes();
        }

        /** Returns the addresses at which a dialable member accepts links, its gossip address first. */
        public List<InetSocketAddress> linkAddresses() {
            return announcement == null
                    ? List.of()
                    : Stream.concat(Stream.of(address), announcement.linkAddresses().stream())
                            .toList();
        }

        public List<HostPort> dialAddresses() {
            return linkAddresses().stream().map(Directory::hostPort).toList();
        }
    }

    public Directory(String localName) {
        this.localName = localName;
        this.localId = NodeIds.of(localName);
    }

    /** Converts a socket address without resolving or looking up a name. */
    public static HostPort hostPort(InetSocketAddress address) {
        String host = address.isUnresolved()
                ? address.getHostString()
                : address.getAddress().getHostAddress();
        return new HostPort(host, address.getPort());
    }

    public long localId() {
        return localId;
    }

    /** Returns whether the local member is outbound-only. */
    public boolean isOutboundOnly() {
        return isOutboundOnly;
    }

    /** Records a member's state. Returns whether its announcement has changed. */
    public boolean update(NodeState state) {
        String name = state.name();
        Peer before = byName.get(name);
        long id = before == null ? NodeIds.of(name) : before.id();
        var peer = new Peer(name, id, state.address(), state.state(), RoutingAnnouncement.find(state.meta()));
        byName.put(name, peer);
        byId.put(id, peer);
        if (before != null) {
            removeAddress(before);
        }
        byAddress.computeIfAbsent(peer.address(), _ -> new ArrayList<>(1)).add(peer);
        include(departed, name, !peer.isLive());
        include(withoutSupport, name, peer.isLive() && peer.announcement() == null && !name.equals(localName));
        if (name.equals(localName)) {
            isOutboundOnly = peer.isOutboundOnly();
        }
        return !Objects.equals(before == null ? null : before.announcement(), peer.announcement());
    }

    private void removeAddress(Peer peer) {
        byAddress.computeIfPresent(peer.address(), (_, peers) -> peers.remove(peer) && peers.isEmpty() ? null : peers);
    }

    private static void include(Set<String> set, String name, boolean isIncluded) {
        if (isIncluded) {
            set.add(name);
        } else {
            set.remove(name);
        }
    }

    /** Removes the departed members that the member table has purged. */
    public void prune(Predicate<String> isKnown) {
        for (String name : List.copyOf(departed)) {
            if (!isKnown.test(name)) {
                departed.remove(name);
                Peer peer = Objects.requireNonNull(byName.remove(name));
                byId.remove(peer.id(), peer);
                removeAddress(peer);
            }
        }
    }

    public @Nullable Peer named(String name) {
        return byName.get(name);
    }

    public @Nullable Peer withId(long id) {
        return byId.get(id);
    }

    /** Returns the member that is the most likely to be listening at an address, or null if none has it. */
    public @Nullable Peer at(InetSocketAddress address) {
        Peer best = null;
        for (Peer peer : byAddress.getOrDefault(address, List.of())) {
            if (best == null || liveness(peer) >= liveness(best)) {
                best = peer;
            }
        }
        return best;
    }

    private static int liveness(Peer peer) {
        return peer.state() == State.ALIVE ? 2 : peer.isLive() ? 1 : 0;
    }

    /** Returns whether no other member is alive or suspect. */
    public boolean isAlone() {
        return byName.size() - departed.size() <= 1;
    }

    /** Returns the names of the other live members that do not support routing, in alphabetical order. */
    public Stream<String> withoutSupport() {
        return withoutSupport.stream();
    }

    /** Returns whether another member is alive and dialable. */
    public boolean hasDialable() {
        return byId.values().stream().anyMatch(this::isCandidate);
    }

    private boolean isCandidate(Peer peer) {
        return peer.state() == State.ALIVE && peer.isDialable() && peer.id() != localId;
    }

    /** Returns the other members that are alive and dialable, in random order. */
    public List<Peer> dialable(RandomGenerator random) {
        var peers = new ArrayList<Peer>();
        for (Peer peer : byId.values()) {
            if (isCandidate(peer)) {
                peers.add(peer);
            }
        }
        Collections.shuffle(peers, random);
        return peers;
    }
}
