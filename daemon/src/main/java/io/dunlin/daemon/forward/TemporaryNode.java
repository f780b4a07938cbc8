package io.dunlin.daemon.forward;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerPath;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.PoolsStatus;
import io.dunlin.node.PortPolicy;
import io.dunlin.node.Problem;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A short-lived cluster node with one in-memory endpoint. {@link #close} releases its address and leaves the cluster
 * or the swarm. Thread-safe.
 */
public final class TemporaryNode implements ForwardingNode {
    private static final long PATH_POLL_SECONDS = 1;
    private static final int NETWORK_POLL_MILLIS = 50;
    private static final int MAX_NETWORK_POLLS = 60;

    private final OverlayNode node;

    /** The node's membership in a swarm, or null in a cluster without managers. */
    private final @Nullable TemporaryMember member;

    private final CountDownLatch closed = new CountDownLatch(1);

    // guarded by this
    private @Nullable Endpoint endpoint;
    private @Nullable Forwarding forwarding;

    private TemporaryNode(OverlayNode node, @Nullable TemporaryMember member) {
        this.node = node;
        this.member = member;
    }

    /**
     * What a node needs to join a swarm.
     *
     * @param address the local underlay address
     * @param members the addresses of managers or other members
     */
    public record SwarmAccess(String name, String address, List<HostPort> members, String token) {
        /** Omits the token. */
        @Override
        public String toString() {
            return "node " + name + " at " + address + ", through " + members;
        }
    }

    /** Waits until a node has discovered its peers and established keys with them. */
    @FunctionalInterface
    public interface Readiness {
        void await(OverlayNode node) throws InterruptedException;
    }

    /**
     * Joins a cluster and attaches an endpoint with the same name as the node.
     *
     * @param gossip the node's name, seeds and local listen address, which the data path also uses
     * @param links the proxy through which the node may dial members
     * @param network the network to attach to, or null if the cluster has only one
     * @param progress receives a progress message for each slow step
     * @throws BadInput if the cluster rejects the node, or the network does not exist or has no free address
     * @throws IOException if no node that can allocate an address responds
     */
    public static TemporaryNode join(
            GossipConfig gossip,
            LinkOptions links,
            @Nullable String network,
            Readiness readiness,
            Consumer<String> progress)
            throws IOException, InterruptedException {
        ClusterDiscovery discovery = ClusterDiscovery.find(gossip, links, progress);
        var started = new TemporaryNode(
                OverlayNode.start(
                        NodeConfig.named(gossip.name())
                                .dataPath(gossip.listen().host())
                                .port(discovery.dataPathPort())
                                .workers(1)
                                .gossip(discovery.gossip()),
                        NodeOptions.DEFAULT.ports(PortPolicy.PREFERRED).links(links)),
                null);
        try {
            readiness.await(started.node);
            started.attach(network, started.networks());
            readiness.await(started.node); // wait for keys if the network is encrypted
            return started;
        } catch (IOException | RuntimeException | InterruptedException e) {
            started.close();
            throw e;
        }
    }

    /**
     * Joins a swarm as a temporary worker, and attaches an endpoint with the node's name and the labels of its token.
     *
     * @param network the network to attach to, or null if the swarm has only one that is attachable
     * @throws BadInput if the token is rejected, or the network cannot be used
     */
    public static TemporaryNode join(
            SwarmAccess access, @Nullable String network, Readiness readiness, Consumer<String> progress)
            throws IOException, InterruptedException {
        TemporaryMember member = TemporaryMember.join(access, network, progress);
        var started = new TemporaryNode(member.node().node(), member);
        try {
            started.attach(
                    () -> member.node().network(member.network()),
                    member.membership().scopeLabels());
            readiness.await(started.node);
            return started;
        } catch (IOException | RuntimeException | InterruptedException e) {
            started.close();
            throw e;
        }
    }

    /**
     * Returns the networks of the cluster. It waits briefly, because a node may learn of its peers before it learns of
     * their networks.
     */
    private List<PoolsStatus.Network> networks() throws InterruptedException {
        List<PoolsStatus.Network> known = node.pools().networks();
        for (int i = 0; known.isEmpty() && i < MAX_NETWORK_POLLS; i++) {
            if (closed.await(NETWORK_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                break;
            }
            known = node.pools().networks();
        }
        return known;
    }

    private void attach(@Nullable String requested, List<PoolsStatus.Network> knownNetworks) throws IOException {
        PoolsStatus.Network known = choose(requested, knownNetworks);
        if (known.isEncrypted() && node.keys().isEmpty()) {
            throw new BadInput("network " + known.name()
                    + " is encrypted with static keys: omit --join and run the command on one of its nodes");
        }
        attach(() -> node.network(NetworkSpec.named(known.name())), Map.of());
    }

    private synchronized void attach(Supplier<OverlayNetwork> network, Map<String, String> labels) throws IOException {
        try {
            endpoint = network.get()
                    .attach(EndpointSpec.named(node.name()).sockets(), EndpointOptions.DEFAULT.labels(labels));
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new BadInput(OneLine.of(e), e);
        }
    }

    private static PoolsStatus.Network choose(@Nullable String requested, List<PoolsStatus.Network> known) {
        String names = known.stream().map(PoolsStatus.Network::name).collect(Collectors.joining(", "));
        if (known.isEmpty()) {
            throw new BadInput("the cluster has no network yet: create one with \"overlay-node network create\"");
        }
        if (requested == null) {
            if (known.size() > 1) {
                throw new BadInput("the cluster has several networks, choose one with --network: " + names);
            }
            return known.getFirst();
        }
        return known.stream()
                .filter(each -> each.name().equals(requested))
                .findFirst()
                .orElseThrow(() ->
                        new BadInput("the cluster has no network \"" + requested + "\": expected one of " + names));
    }

    /** Returns a human-readable message with the node's name and addresses. */
    public synchronized String joinMessage() {
        Endpoint attached = Optional.ofNullable(endpoint).orElseThrow();
        return (member == null ? "joined the cluster as node " : "joined the swarm as temporary node ") + node.name()
                + ", with "
                + attached.spec().addresses().stream().map(IpAddress::toString).collect(Collectors.joining(" and "));
    }

    @Override
    public void forward(
            @Nullable String listen,
            @Nullable String target,
            boolean isUdp,
            BiConsumer<String, String> onStart,
            Consumer<String> errors)
            throws IOException {
        var desired = ForwardingSpec.parse(listen, target, isUdp);
        synchronized (this) {
            if (endpoint == null) {
                return; // already closed
            }
            forwarding = desired.open(endpoint, errors);
            onStart.accept(
                    forwarding.listenAddress(),
                    node.networks().getFirst().spec().name());
        }
        try {
            watchPaths(errors);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Logs each unreachable peer once. Without this message, the only symptom of a firewall or router that drops the
     * packets would be connection timeouts.
     *
     * @throws IOException if the swarm has removed the node
     */
    private void watchPaths(Consumer<String> errors) throws IOException, InterruptedException {
        var reported = new HashSet<String>();
        while (!closed.await(PATH_POLL_SECONDS, TimeUnit.SECONDS)) {
            if (member != null && member.membership().isRemoved()) {
                throw new IOException(member.membership().status().error());
            }
            for (PeerStatus peer : node.peers().all()) {
                if (peer.path().state() == PeerPath.State.BLOCKED && reported.add(peer.name())) {
                    errors.accept("data path traffic is blocked between this host and node " + peer.name() + " at "
                            + peer.path().vtep() + ": allow " + ports(peer) + " in both directions");
                }
            }
            for (Problem problem : problemsOfRejectedPeers()) {
                if (reported.add(problem.subject())) {
                    errors.accept(problem.subject() + ": " + problem.detail());
                }
            }
        }
    }

    /** Returns the problems of members that are not listed as peers, because they cannot reach a free port. */
    private List<Problem> problemsOfRejectedPeers() {
        List<Problem> problems = node.health().problems();
        List<String> listed =
                node.peers().all().stream().map(peer -> "node " + peer.name()).toList();
        return problems.stream()
                .filter(problem -> problem.kind().equals(Problem.NODE) && !listed.contains(problem.subject()))
                .toList();
    }

    private String ports(PeerStatus peer) {
        int own = node.dataPathPort();
        int other = node.peers().freePort(peer.name()).orElse(node.config().port());
        return own == other ? "UDP port " + own : "UDP ports " + own + " and " + other;
    }

    /**
     * Stops forwarding, releases the address and leaves the cluster. Idempotent; a concurrent call blocks until the
     * first has finished.
     */
    @Override
    public synchronized void close() throws IOException {
        closed.countDown();
        try (Closeable _ = member == null ? node::close : member.node()) {
            if (forwarding != null) {
                forwarding.close();
                forwarding = null;
            }
            if (endpoint != null) {
                endpoint.close();
                endpoint = null;
            }
        }
    }
}
