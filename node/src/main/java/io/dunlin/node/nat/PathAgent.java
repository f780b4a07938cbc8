package io.dunlin.node.nat;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipsec.rotation.internal.GenerationWatch;
import io.dunlin.links.Link;
import io.dunlin.links.routing.Routing;
import io.dunlin.node.PathStatus;
import io.dunlin.node.background.Agent;
import io.dunlin.node.nat.traversal.NatReport;
import io.dunlin.node.nat.traversal.PathFinder;
import io.dunlin.node.nat.traversal.Peer;
import io.dunlin.node.nat.traversal.Self;
import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.PeerRoute;
import io.dunlin.node.packet.routes.RelayTarget;
import io.dunlin.node.packet.workers.DataPaths;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.peers.AnnouncedPeer;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a node's {@link PathFinder} on a dedicated thread. A packet reaches a node behind NAT in these steps:
 *
 * <ol>
 *   <li>Gossip's dial-back check makes that node outbound-only, and it opens links to its home nodes.
 *   <li>Its node record and its home nodes arrive here through gossip, and become a {@link Peer}.
 *   <li>The path finder publishes a route at once: the link if there is one, or else a home node as the relay.
 *   <li>The first route that is not direct, or the first authentic frame, installs the security associations.
 *   <li>A worker reports the first packet on the route. The path finder then exchanges control frames with the peer,
 *       and publishes a better route when one answers.
 * </ol>
 *
 * <p>While all routes are direct, the agent only keeps them current, so that it can relay. Thread-safe.
 */
public final class PathAgent {
    private static final PrintableLog LOG = PrintableLog.of(PathAgent.class);

    /** The number of polls between two listings of the host's interfaces, which can be many. */
    private static final int POLLS_PER_LISTING = 10;

    /** A jump of the wall clock by this much, relative to the monotonic clock, may be a restore from a snapshot. */
    private static final Duration CLOCK_STEP = Duration.ofSeconds(5);

    /** What the agent needs from its node. Called on the agent's thread. */
    public interface Node {
        /** Returns gossip's routing, or null while gossip is starting. */
        @Nullable
        Routing routing();

        boolean isOutboundOnly();

        /** Returns whether an address is in a subnet of one of the node's overlay networks. */
        boolean isOverlay(IpAddress address);

        /** Installs the security associations, even without an encrypted network. Called at most once. */
        void requireEncryption();

        /** Reports the addresses other than the configured one at which the data path listens. */
        void onAddressesChanged(List<IpAddress> extra);

        /** Reports that the host has a new address, so that its connections are stale. */
        void onRoamed();

        /** Reports that the {@link PathAgent#publicKey} or the result of {@link PathAgent#nat} has changed. */
        void onRecordChanged();
    }

    private record Frame(NextHop from, long viaRelay, Bytes bytes) {}

    private final String name;
    private final NodeEnvironment env;
    private final LongSupplier vmGeneration;
    private final NodeMembership membership;
    private final Node node;
    private final DataPaths dataPaths;
    private final Agent<Frame> agent;
    private final AtomicLong changes = new AtomicLong();

    // Confined to the agent's thread.
    private final PathFinder finder;
    private final GenerationWatch restores = new GenerationWatch(CLOCK_STEP);
    private final PathSockets sockets;
    private final SilentPaths silentPaths;
    private final Map<String, Link> links = new HashMap<>();
    private Set<String> silent = Set.of();
    private boolean isEncrypting;
    private boolean hasIndirectRoute;
    private boolean hasListed;
    private boolean isReportStale;
    private boolean isAlarmSet;
    private long alarmNanos;
    private long readNanos;
    private int polls;

    private volatile byte[] publicKey;
    private volatile List<AnnouncedPeer> peers = List.of();
    private volatile Map<Long, String> names = Map.of();
    private volatile boolean hasIndirectPeer;
    private volatile boolean isInputStale = true;
    private volatile Map<String, PathSnapshot> paths = Map.of();
    private volatile NatReport nat = new NatReport(NatReport.Type.UNKNOWN, List.of());

    /** Creates an agent, whose thread starts with {@link #start}. */
    PathAgent(NodeEnvironment env, NodeMembership membership, Node node, DataPaths dataPaths) {
        this.name = env.name();
        this.env = env;
        this.vmGeneration = env.platform().vmGeneration();
        this.membership = membership;
        this.node = node;
        this.dataPaths = dataPaths;
        this.finder = new PathFinder(name, env.entropy(), new Effects(), now());
        this.publicKey = finder.publicKey();
        this.readNanos = now();
        this.silentPaths = new SilentPaths(
                (peer, timeout, result) -> finder.ping(peer, timeout, path -> result.accept(path.isPresent()), now()),
                env.nanoClock());
        this.sockets = new PathSockets(name, env.dataPath(), dataPaths, node::isOverlay);
        this.agent = new Agent<>(
                "paths",
                env.supervisor().timer("dunlin-nat-traversal-" + name),
                this::receive,
                this::settle,
                env.errors());
    }

    /** Starts the thread, in the network namespace of the caller. */
    public void start() {
        agent.repeat(this::pollInterval, this::poll);
        dataPaths.paths().onFirstUse(() -> agent.execute(this::drainActive));
    }

    /** Returns the X25519 public key that the node announces. */
    public byte[] publicKey() {
        return publicKey.clone();
    }

    /** Replaces the key, because the machine may have been restored from a snapshot. */
    public void renewKey() {
        agent.execute(this::renewKeyNow);
    }

    private void renewKeyNow() {
        finder.renewKey(now());
        publicKey = finder.publicKey();
        node.onRecordChanged();
    }

    /** Runs before anything that encrypts a frame, because key rotation notices a restore only later, on its own thread. */
    private void detectRestore() {
        if (restores.isSetBack(now(), env.wallClock().getAsLong(), vmGeneration.getAsLong())) {
            renewKeyNow();
        }
    }

    public void setPeers(List<AnnouncedPeer> announced) {
        var byId = new HashMap<Long, String>();
        announced.forEach(peer -> byId.put(StandInAddress.of(peer.name()).low(), peer.name()));
        names = byId;
        hasIndirectPeer = announced.stream().anyMatch(peer -> !peer.isDirect());
        peers = announced;
        refresh();
    }

    /** Makes the agent read the state of its node and of gossip again. */
    public void refresh() {
        isInputStale = true;
        agent.execute(() -> {});
    }

    /** Sets the peers that do not respond on their direct path. */
    public void setSilent(Set<String> names) {
        agent.execute(() -> {
            Set<String> before = silent;
            silent = names;
            before.stream().filter(peer -> !names.contains(peer)).forEach(peer -> finder.open(peer, now()));
            isInputStale = true;
        });
    }

    void linkUp(Link link) {
        agent.execute(() -> {
            links.put(link.peer(), link);
            finder.linkUp(link.peer(), now());
        });
    }

    void linkDown(Link link) {
        agent.execute(() -> {
            if (links.remove(link.peer(), link)) {
                finder.linkDown(link.peer(), now());
            }
        });
    }

    void frame(NextHop from, long viaRelay, byte[] frame) {
        agent.submit(new Frame(from, viaRelay, Bytes.wrap(frame)));
    }

    /** Measures the round trip to a peer whose path is not direct. The result is empty after the timeout. */
    public CompletableFuture<Optional<PathStatus>> ping(String peer, Duration timeout) {
        var result = new CompletableFuture<Optional<PathStatus>>();
        agent.execute(() -> finder.ping(peer, timeout, path -> result.complete(path.map(this::status)), now()));
        return result;
    }

    /** Returns the path to a peer, or null if the peer does not support paths. It may be a few seconds old. */
    public @Nullable PathSnapshot path(String peer) {
        return paths.get(peer);
    }

    /** Returns whether a peer has a punched path that has not fallen silent, and probes it as if it were in use. */
    boolean holdPunchedPath(String peer) {
        PathSnapshot path = paths.get(peer);
        if (path == null || path.status().kind() != PathStatus.Kind.PUNCHED || path.isSilent()) {
            return false;
        }
        agent.execute(() -> markActive(StandInAddress.of(peer).low()));
        return true;
    }

    public IpAddress localAddress() {
        return sockets.current();
    }

    public NatReport nat() {
        return nat;
    }

    /** Returns how often the path to a peer that was in use has changed. */
    public long changes() {
        return changes.get();
    }

    /** Stops the thread. The caller must not hold the node's lock, for which that thread may be waiting. */
    public void stop() {
        agent.stop();
    }

    private long now() {
        return env.nanoClock().getAsLong();
    }

    private void receive(Frame frame) {
        detectRestore();
        long rejected = finder.rejectedFrames();
        finder.frame(frame.from(), frame.viaRelay(), frame.bytes().array(), now());
        if (finder.rejectedFrames() == rejected) {
            startEncrypting(); // The peer may send ESP, even while this node's own route to it is direct.
        }
    }

    private void startEncrypting() {
        if (!isEncrypting) {
            isEncrypting = true;
            agent.execute(node::requireEncryption);
        }
    }

    private void drainActive() {
        for (long id : dataPaths.paths().drainActive()) {
            markActive(id);
        }
    }

    private void markActive(long id) {
        finder.active(id, now());
        Optional.ofNullable(names.get(id)).flatMap(finder::path).ifPresent(silentPaths::onActive);
    }

    private Duration pollInterval() {
        boolean needsPaths = node.routing() == null
                || hasIndirectRoute
                || needsOtherAddresses()
                || isEncrypting && !silent.isEmpty();
        return PollSchedule.interval(peers.size(), needsPaths, isEncrypting);
    }

    private void poll() {
        drainActive();
        boolean isListingDue = ++polls % POLLS_PER_LISTING == 0;
        if (node.isOutboundOnly()
                && sockets.hasRoamed(
                        links.values().stream().filter(Link::isDialed).toList())) {
            updateSockets();
            node.onRoamed();
        } else if (isListingDue && needsOtherAddresses()) {
            updateSockets();
        }
        if (isEncrypting || isListingDue || !pollInterval().equals(PollSchedule.ACTIVE)) {
            isInputStale = true;
        }
        isReportStale |= isEncrypting;
    }

    private boolean needsOtherAddresses() {
        return node.isOutboundOnly() || hasIndirectPeer;
    }

    private void updateSockets() {
        hasListed = true;
        if (sockets.update()) {
            node.onAddressesChanged(sockets.extra());
            isInputStale = true;
        }
    }

    /** Runs after each task and each batch of frames. */
    private void settle() {
        Routing routing = node.routing();
        if (routing == null) {
            return;
        }
        detectRestore();
        long nextRead = readNanos + PollSchedule.spacing(pollInterval()).toNanos();
        if (isInputStale && silent.isEmpty() && now() - nextRead < 0) {
            wakeAt(nextRead);
        } else if (isInputStale) {
            readNanos = now();
            isInputStale = false;
            readInputs(routing);
        }
        long deadline = finder.tick(now());
        if (isReportStale) {
            isReportStale = false;
            var reports = new HashMap<String, PathSnapshot>();
            for (PathFinder.Report path : finder.paths()) {
                String peer = path.peer();
                reports.put(peer, PathSnapshot.of(path, status(path), silentPaths.isSilent(path), path(peer)));
            }
            paths = reports;
            NatReport before = nat;
            nat = finder.nat();
            if (!nat.equals(before)) {
                node.onRecordChanged();
            }
        }
        wakeAt(deadline);
    }

    private void readInputs(Routing routing) {
        boolean isOutboundOnly = node.isOutboundOnly();
        if (!hasListed && needsOtherAddresses()) {
            updateSockets();
        }
        List<NextHop.Udp> candidates = sockets.candidates(isOutboundOnly ? List.of() : List.of(env.reachedAt()));
        finder.setSelf(new Self(isOutboundOnly, candidates, routing.homesOf(name), env.underlayMtu()), now());
        // A node that the managers have removed, or do not know, gets no path and no relay.
        finder.setPeers(
                peers.stream()
                        .filter(peer -> !membership.isExcluded(peer.name()))
                        .map(peer -> describe(peer, routing))
                        .toList(),
                now());
        silent.forEach(peer -> finder.blocked(peer, now()));
    }

    private Peer describe(AnnouncedPeer peer, Routing routing) {
        return new Peer(
                peer.name(),
                peer.vtep(),
                ByteBuffer.wrap(peer.paths().publicKey().array()),
                peer.listens().stream()
                        .map(address -> new NextHop.Udp(IpAddress.of(address.getAddress()), address.getPort()))
                        .toList(),
                peer.paths().isOutboundOnly(),
                routing.homesOf(peer.name()),
                peer.paths().relays(),
                !peer.hasFailed() && membership.isAlive(peer.name()),
                peer.paths().mtu());
    }

    /** Schedules a tick, unless a poll or an earlier tick comes first. */
    private void wakeAt(long deadline) {
        long delay = deadline - now();
        if (delay >= pollInterval().toNanos() || isAlarmSet && deadline - alarmNanos >= 0) {
            return;
        }
        isAlarmSet = true;
        alarmNanos = deadline;
        agent.schedule(Duration.ofNanos(delay), () -> isAlarmSet &= alarmNanos != deadline);
    }

    private PathStatus status(PathFinder.Report path) {
        return PathReports.status(path, links::get);
    }

    /** Performs the I/O that the path finder requests. */
    private final class Effects implements PathFinder.Output {
        @Override
        public void routes(List<PeerRoute> routes) {
            dataPaths.paths().replace(routes);
            isReportStale = true;
            hasIndirectRoute = routes.stream().anyMatch(route -> route.kind() != PeerRoute.Kind.DIRECT);
            if (hasIndirectRoute) {
                startEncrypting();
            }
        }

        @Override
        public void send(NextHop hop, byte[] frame, int ttl) {
            dataPaths.sendControl(hop, null, frame, ttl);
        }

        @Override
        public void sendRelayed(NextHop hop, long ticket, long destination, byte[] frame) {
            dataPaths.sendControl(hop, new RelayTarget(ticket, destination), frame, 0);
        }

        @Override
        public void wantLink(String peer) {
            Routing routing = node.routing();
            if (routing != null) {
                routing.connect(peer);
            }
        }

        @Override
        public void pathChanged(PathFinder.Report path) {
            changes.incrementAndGet();
            LOG.info("node {}: the path to {} is {}", name, path.peer(), PathReports.describe(status(path)));
        }

        @Override
        public boolean mayProbe(IpAddress candidate) {
            return sockets.mayProbe(candidate);
        }
    }
}
