package io.dunlin.node;

import io.dunlin.gossip.Member;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.LegalName;
import io.dunlin.lb.dns.ServiceDirectory;
import io.dunlin.node.diagnosis.explain.EspCounts;
import io.dunlin.node.diagnosis.explain.LocalEndpoint;
import io.dunlin.node.diagnosis.explain.NodeView;
import io.dunlin.node.diagnosis.explain.Responder;
import io.dunlin.node.packet.path.PathMtus;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.packet.policy.ServiceRules;
import io.dunlin.node.platform.MemoryPlatform;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.node.state.multicast.RateLimit;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.queries.PeerQueries;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.tcp.Loopback;
import io.dunlin.vxlan.InnerMtu;
import io.dunlin.vxlan.packet.DropReason;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Adapts a node to the package {@code explain}. Thread-safe. */
record NodeExplainAdapter(OverlayNode node, NodeContext context, NodeCluster cluster) implements NodeView {
    private static final List<DropReason> KEY_DROPS = List.of(
            DropReason.NO_SECURITY_ASSOCIATION,
            DropReason.SECURITY_ASSOCIATION_USED_UP,
            DropReason.ESP_UNKNOWN_SPI,
            DropReason.ESP_NOT_AUTHENTIC);

    /** The number of connections per second, and in a burst, that other nodes' queries can make this node open. */
    private static final int MAX_ATTEMPTS = 10;

    static Responder responder(NodeContext context) {
        var attempts = new RateLimit(MAX_ATTEMPTS, MAX_ATTEMPTS);
        return new Responder(
                context.view(), () -> attempts.tryAcquire(1, context.nanoClock().getAsLong()));
    }

    static LocalEndpoint snapshot(OverlayNetwork network, Endpoint endpoint) {
        NodeContext context = network.node();
        int underlayMtu = context.underlayMtu();
        int maxMtu = InnerMtu.of(
                underlayMtu, context.dataPath().isIpv4(), network.spec().isEncrypted());
        return new LocalEndpoint(
                network.spec(),
                network.gateways(),
                network.mtu() + underlayMtu - maxMtu,
                endpoint.spec(),
                network.isIsolated(endpoint.spec().name()),
                endpoint.refusal().orElse(null),
                endpoint.startedSockets().orElse(null));
    }

    private Optional<OverlayNetwork> network(int vni) {
        return node.networks().stream()
                .filter(network -> network.vni().value() == vni)
                .findFirst();
    }

    @Override
    public String name() {
        return context.name();
    }

    @Override
    public List<NetworkSpec> networks() {
        return node.networks().stream().map(OverlayNetwork::spec).toList();
    }

    @Override
    public ServiceDirectory directory() {
        return context.services().directory().getAcquire();
    }

    @Override
    public Optional<Identity> identity(int vni, IpAddress address) {
        return Optional.ofNullable(context.identities().snapshot().get(vni, address.high(), address.low()));
    }

    @Override
    public Optional<Identity> awaitIdentity(int vni, IpAddress address, String owner, Duration timeout)
            throws InterruptedException {
        return context.await(
                () -> identity(vni, address).filter(identity -> identity.node().equals(owner)), timeout);
    }

    @Override
    public ServiceRules rules(int vni) {
        return network(vni).map(network -> network.policies().snapshot()).orElse(ServiceRules.NONE);
    }

    @Override
    public Guards guards() {
        return context.guards();
    }

    @Override
    public Optional<LocalEndpoint> endpoint(int vni, String name) {
        return network(vni)
                .flatMap(network -> network.endpoints().stream()
                        .filter(endpoint -> endpoint.spec().name().equals(name))
                        .findFirst()
                        .map(endpoint -> snapshot(network, endpoint)));
    }

    @Override
    public List<PeerEndpoint> remoteEndpoints(int vni) {
        return network(vni).map(network -> network.peers().all()).orElse(List.of());
    }

    @Override
    public List<OpenPort> ports(int vni) {
        return network(vni).map(network -> network.ports().all()).orElse(List.of());
    }

    @Override
    public Optional<String> networkWith(String name) {
        return node.pools().networks().stream()
                .filter(network -> isAnnounced(new Vni(network.vni()), name))
                .map(PoolsStatus.Network::name)
                .findFirst();
    }

    private boolean isAnnounced(Vni vni, String name) {
        synchronized (context.lock()) {
            return context.services().definitions().oldest(NameInNetwork.of(vni, name)) != null
                    || !context.peers()
                            .endpoints(vni, claim -> RowKey.name(claim.key()).equalsIgnoreCase(name))
                            .isEmpty();
        }
    }

    @Override
    public Optional<PeerStatus> peer(String peer) {
        return node.peers().find(peer);
    }

    @Override
    public Optional<String> outage(String peer) {
        ClusterMember member = context.member();
        if (member != null && !member.isAlive(peer)) {
            boolean isSuspected = member.member(peer)
                    .filter(each -> each.state() == Member.State.SUSPECT)
                    .isPresent();
            return Optional.of("node " + peer + (isSuspected ? " is not responding" : " is down"));
        }
        PeerPath direct = context.prober().paths().get(peer);
        PeerPath.State state =
                cluster.traversal().state(peer, direct == null ? PeerPath.State.UNKNOWN : direct.state());
        return state == PeerPath.State.BLOCKED
                ? Optional.of("the data path to node " + peer + " is blocked")
                : Optional.empty();
    }

    @Override
    public Optional<String> nodeCalled(String text) {
        var names = new HashMap<String, String>();
        node.peers().hostAddresses().forEach((address, peer) -> names.put(address.toString(), peer));
        node.peers().all().forEach(peer -> names.put(peer.name().toLowerCase(Locale.ROOT), peer.name()));
        Stream.of(name(), "localhost", Loopback.IPV4, Loopback.IPV6, context.dataPath(), context.reachedAt())
                .forEach(own -> names.put(own.toString().toLowerCase(Locale.ROOT), name()));
        // Gossip accepts any name, and this one ends up in commands that operators paste.
        return Optional.ofNullable(names.get(text.toLowerCase(Locale.ROOT))).filter(LegalName::isLegal);
    }

    @Override
    public Optional<IpAddress> addressOf(String peer) {
        if (context.platform() instanceof MemoryPlatform || node.peers().isOutboundOnly(peer)) {
            return Optional.empty(); // The address is not real, so it must not be dialed.
        }
        return peer.equals(name())
                ? Optional.of(node.paths().localAddress())
                : peer(peer).map(status -> status.path().vtep());
    }

    @Override
    public Optional<String> clusterProblem() {
        return cluster.joinProblems().stream().map(Problem::detail).findFirst();
    }

    @Override
    public CompletableFuture<Bytes> ask(String peer, Bytes query, Duration timeout) {
        return cluster.queries().ask(peer, PeerQueries.Topic.EXPLAIN, query, timeout);
    }

    @Override
    public Optional<PathStatus> path(String peer) {
        return node.paths().find(peer);
    }

    @Override
    public Optional<PathStatus> ping(String peer, Duration timeout) throws InterruptedException {
        return node.paths().ping(peer, timeout);
    }

    @Override
    public CompletableFuture<Duration> probe(String peer, int size) {
        return context.prober().ping(peer, size);
    }

    @Override
    public int pathMtu(String peer) {
        synchronized (context.lock()) {
            IpAddress vtep = context.peers().vtepOf(peer);
            return vtep == null ? PathMtus.UNLIMITED : context.prober().mtus().mtuTo(vtep.high(), vtep.low());
        }
    }

    @Override
    public int dataPathPort() {
        return node.dataPathPort();
    }

    @Override
    public boolean hasKeysWith(String peer) {
        return node.keyProtection().containsKey(peer);
    }

    @Override
    public EspCounts espCounts(String peer) {
        Map<DropReason, Long> drops = node.stats().drops();
        long dropped = KEY_DROPS.stream()
                .mapToLong(reason -> drops.getOrDefault(reason, 0L))
                .sum();
        synchronized (context.lock()) {
            IpAddress vtep = context.peers().vtepOf(peer);
            return vtep == null
                    ? new EspCounts(0, 0, dropped)
                    : new EspCounts(
                            node.encryption().sentTo(vtep), node.encryption().receivedFrom(vtep), dropped);
        }
    }

    @Override
    public <T> T callInNamespace(EndpointSpec.Place place, Callable<T> code) throws IOException {
        return context.platform().callInNamespace(place, code);
    }

    @Override
    public <T> T callOnHost(Callable<T> code) throws IOException {
        return context.dataPaths().callInNamespace(code);
    }
}
