package io.dunlin.node.nat.traversal;

import static io.dunlin.node.nat.traversal.SimulatedInternet.MILLI;

import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.NextHop.Udp;
import io.dunlin.node.packet.routes.PeerRoute;
import io.dunlin.node.packet.routes.PeerRoute.Kind;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A {@link PathFinder} with a model of the data path: routes, links, relaying and activity reports. */
final class SimulatedNode implements PathFinder.Output {
    private static final int DEFAULT_TTL = 64;
    private static final long DRAIN_INTERVAL = 1000;

    /** A relay header. The receiver forwards the packet if {@code relaysLeft} is positive. */
    record Header(int relaysLeft, long ticket, long destination) {}

    /** A control frame, or a workload's packet if {@code frame} is null. */
    @SuppressWarnings("ArrayRecordComponent") // Packets are never compared.
    record Packet(SimulatedNode origin, @Nullable Header header, byte @Nullable [] frame) {
        int length() {
            return (frame == null ? 100 : frame.length) + (header == null ? 0 : 16);
        }
    }

    final String name;
    final long id;
    final boolean isOutboundOnly;
    final Map<Long, SimulatedNode> links = new LinkedHashMap<>();

    PathFinder finder;

    @Nullable
    SimulatedNat nat;

    List<Udp> addresses = List.of();
    List<SimulatedNode> homes = List.of();
    boolean offersRelay = true;

    /** Whether the node drops what it is asked to relay, as at its limit of pairs. */
    boolean refuses;

    boolean isRunning = true;
    boolean seemsAlive = true;
    int framesSent;
    int pathChanges;

    /** Sees each control frame that the node receives. */
    Consumer<byte[]> frameTap = _ -> {};

    private final SimulatedInternet net;
    private final StringBuilder history = new StringBuilder();
    private final Map<Long, PeerRoute> routes = new HashMap<>();
    private final Set<Long> active = new HashSet<>();
    private final Map<SimulatedNode, Long> lastReceived = new HashMap<>();
    private final Map<SimulatedNode, Long> longestPause = new HashMap<>();
    private final List<LongConsumer> backlog = new ArrayList<>();
    private boolean isStalled;
    private long nextTick = Long.MAX_VALUE;

    /** Every node has its own origin of time, and some clocks wrap around during a run. */
    private final long clockOffset;

    SimulatedNode(SimulatedInternet net, String name, boolean isOutboundOnly) {
        this.net = net;
        this.name = name;
        this.id = StandInAddress.of(name).low();
        this.isOutboundOnly = isOutboundOnly;
        this.clockOffset = Long.MAX_VALUE - net.random.nextLong(20_000 * MILLI);
        this.finder = new PathFinder(name, net.random.split(), this, clock());
    }

    private long clock() {
        return net.time.now() + clockOffset;
    }

    SimulatedNode withHomes(SimulatedNode... chosen) {
        homes = List.of(chosen);
        return this;
    }

    Peer asPeer() {
        return new Peer(
                name,
                isOutboundOnly ? StandInAddress.of(name) : addresses.getFirst().address(),
                ByteBuffer.wrap(finder.publicKey()),
                isOutboundOnly ? List.of() : addresses,
                isOutboundOnly,
                homeNames(),
                offersRelay,
                seemsAlive,
                1500);
    }

    private List<String> homeNames() {
        return homes.stream().map(home -> home.name).toList();
    }

    void learn(List<Peer> peers) {
        call(now -> {
            finder.setSelf(new Self(isOutboundOnly, addresses, homeNames(), 1500), now);
            finder.setPeers(peers, now);
        });
    }

    /** Calls the path finder on the node's thread, and then ticks it. */
    void call(LongConsumer input) {
        if (isStalled) {
            backlog.add(input);
        } else if (isRunning) {
            input.accept(clock());
            long due = finder.tick(clock()) - clockOffset;
            if (due <= net.time.now()) {
                throw new AssertionError(name + " asks for a tick that is not in the future");
            }
            if (due < nextTick) {
                nextTick = due;
                net.time.at(due, () -> {
                    if (nextTick == due) {
                        nextTick = Long.MAX_VALUE;
                        call(_ -> {});
                    }
                });
            }
        }
    }

    /** Stops the path finder's thread for a while, as CPU load does. */
    void stall(long millis) {
        isStalled = true;
        net.after(millis, () -> {
            isStalled = false;
            // The timer fires first, which is the worst order.
            call(_ -> {});
            List.copyOf(backlog).forEach(this::call);
            backlog.clear();
        });
    }

    /** Stops the node without closing its connections. Links time out after 3 seconds, and gossip notices after 5. */
    void crash() {
        isRunning = false;
        net.after(3000, () -> List.copyOf(links.values()).forEach(this::unlink));
        net.after(5000, () -> {
            seemsAlive = false;
            net.gossip();
        });
    }

    /** Starts a new run of the node, with a new key. */
    void restart() {
        List.copyOf(links.values()).forEach(this::unlink);
        routes.clear();
        finder = new PathFinder(name, net.random.split(), this, clock());
    }

    void link(SimulatedNode other) {
        if (isRunning && other.isRunning && links.put(other.id, other) == null) {
            other.links.put(id, this);
            call(now -> finder.linkUp(other.name, now));
            other.call(now -> other.finder.linkUp(name, now));
        }
    }

    void unlink(SimulatedNode other) {
        links.remove(other.id);
        other.links.remove(id);
        call(now -> finder.linkDown(other.name, now));
        other.call(now -> other.finder.linkDown(name, now));
    }

    PathFinder.Report pathTo(SimulatedNode peer) {
        return finder.path(peer.name).orElseThrow();
    }

    PeerRoute routeTo(SimulatedNode peer) {
        return Objects.requireNonNull(routes.get(peer.id));
    }

    /** Starts measuring the pauses between the packets from a peer. */
    void measureFrom(SimulatedNode peer) {
        lastReceived.put(peer, net.now());
        longestPause.put(peer, 0L);
    }

    boolean hasHeardFrom(SimulatedNode peer) {
        return lastReceived.containsKey(peer);
    }

    long longestPauseFrom(SimulatedNode peer) {
        return Math.max(longestPause.getOrDefault(peer, 0L), net.now() - lastReceived.getOrDefault(peer, 0L));
    }

    /** Sends one packet of a workload. */
    void sendData(SimulatedNode peer) {
        PeerRoute route = routes.get(peer.id);
        if (route == null || !isRunning) {
            return;
        }
        Header header = null;
        if (route.kind() == Kind.RELAYED) {
            header = new Header(
                    2, Objects.requireNonNull(routes.get(route.relay())).ticketOut(), peer.id);
            markActive(route.relay());
        }
        if (route.kind() != Kind.DIRECT) {
            markActive(peer.id);
        }
        transmit(route.hop(), 0, new Packet(this, header, null));
    }

    private void markActive(long node) {
        if (active.add(node)) {
            net.after(0, () -> call(now -> finder.active(node, now)));
            net.after(DRAIN_INTERVAL, () -> active.remove(node));
        }
    }

    private void transmit(@Nullable NextHop hop, int ttl, Packet packet) {
        if (hop instanceof Udp target) {
            net.send(this, target, ttl == 0 ? DEFAULT_TTL : ttl, packet);
        } else if (hop instanceof NextHop.OverLink(long node) && links.containsKey(node)) {
            SimulatedNode other = links.get(node);
            net.after(net.delay, () -> other.receive(new NextHop.OverLink(id), packet));
        }
    }

    void receive(NextHop from, Packet packet) {
        if (!isRunning) {
            return;
        }
        Header header = packet.header;
        if (header == null) {
            deliver(from, 0, packet);
            return;
        }
        PeerRoute sender = routes.values().stream()
                .filter(route -> route.ticketIn() == header.ticket)
                .findFirst()
                .orElse(null);
        if (sender != null && header.relaysLeft == 0) {
            deliver(from, sender.node(), packet);
        } else if (sender != null && offersRelay && !refuses && isFrom(sender, from)) {
            relay(sender, header, packet);
        }
    }

    private static boolean isFrom(PeerRoute sender, NextHop from) {
        return switch (from) {
            case NextHop.OverLink(long node) -> node == sender.node();
            case Udp udp ->
                sender.sources().contains(udp.address())
                        || (sender.kind() != Kind.RELAYED
                                && sender.hop() instanceof Udp hop
                                && hop.address().equals(udp.address()));
        };
    }

    private void relay(PeerRoute sender, Header header, Packet packet) {
        PeerRoute onward = routes.get(header.destination);
        if (onward == null) {
            return;
        }
        markActive(sender.node());
        markActive(onward.node());
        if (onward.kind() != Kind.RELAYED) {
            transmit(
                    onward.hop(),
                    0,
                    new Packet(packet.origin, new Header(0, onward.ticketOut(), onward.node()), packet.frame));
        } else if (header.relaysLeft == 2) {
            long ticket = Objects.requireNonNull(routes.get(onward.relay())).ticketOut();
            transmit(onward.hop(), 0, new Packet(packet.origin, new Header(1, ticket, onward.node()), packet.frame));
        }
    }

    private void deliver(NextHop from, long viaRelay, Packet packet) {
        byte[] frame = packet.frame;
        if (frame != null) {
            frameTap.accept(frame);
            call(now -> finder.frame(from, viaRelay, frame, now));
            return;
        }
        markActive(packet.origin.id);
        Long last = lastReceived.put(packet.origin, net.now());
        longestPause.merge(packet.origin, last == null ? 0 : net.now() - last, Math::max);
    }

    @Override
    public void routes(List<PeerRoute> all) {
        routes.clear();
        all.forEach(route -> routes.put(route.node(), route));
    }

    @Override
    public void send(NextHop hop, byte[] frame, int ttl) {
        framesSent++;
        transmit(hop, ttl, new Packet(this, null, frame));
    }

    @Override
    public void sendRelayed(NextHop hop, long ticket, long destination, byte[] frame) {
        framesSent++;
        transmit(hop, 0, new Packet(this, new Header(2, ticket, destination), frame));
    }

    @Override
    public void wantLink(String peer) {
        SimulatedNode other = net.node(peer);
        if (other.isOutboundOnly) {
            throw new AssertionError(name + " asks for a link to " + peer + ", which cannot be dialed");
        }
        net.after(6 * net.delay, () -> link(other));
    }

    @Override
    public void pathChanged(PathFinder.Report path) {
        pathChanges++;
        history.append("\n  %d ms: %s to %s is %s, relay %s, at %s"
                .formatted(net.now(), name, path.peer(), path.kind(), path.relay(), path.address()));
    }

    /** Returns the changes of this node's paths, one on each line. */
    String history() {
        return history.toString();
    }
}
