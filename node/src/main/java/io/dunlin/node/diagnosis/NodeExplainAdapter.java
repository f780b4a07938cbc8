package io.dunlin.node.diagnosis;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.Backend;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.lb.internal.AvoidedPort;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.Explanation;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OpenPort;
import io.dunlin.node.PeerEndpoint;
import io.dunlin.node.PoolsStatus;
import io.dunlin.node.Problem;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.diagnosis.explain.EspCounts;
import io.dunlin.node.diagnosis.explain.Explainer;
import io.dunlin.node.diagnosis.explain.LocalEndpoint;
import io.dunlin.node.diagnosis.explain.NodeView;
import io.dunlin.node.diagnosis.explain.Responder;
import io.dunlin.node.nat.NodeTraversal;
import io.dunlin.node.nat.PathStatuses;
import io.dunlin.node.nat.PeerStatuses;
import io.dunlin.node.network.AttachedNetwork;
import io.dunlin.node.network.NodeNetworks;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.IsolatedEndpoints;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.packet.NodeEncryption;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.packet.policy.ServiceRules;
import io.dunlin.node.packet.workers.DataPaths;
import io.dunlin.node.platform.MemoryPlatform;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.node.state.identity.IdentityTable;
import io.dunlin.node.state.multicast.RateLimit;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.queries.PeerQueries;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.tcp.Loopback;
import io.dunlin.vxlan.internal.InnerMtu;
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
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Adapts a node to the package {@code explain}. Thread-safe. */
public record NodeExplainAdapter(
        NodeEnvironment env,
        NodeLock lock,
        NodeMembership membership,
        NodeNetworks attached,
        IsolatedEndpoints isolated,
        @GuardedBy("lock") KnownServices services,
        @GuardedBy("lock") GossipedPeers peers,
        Supplier<ServiceDirectory> directories,
        Supplier<IdentityTable> identities,
        Guards guards,
        PeerStatuses nodes,
        PathStatuses paths,
        PeerQueries queries,
        DataPaths dataPaths,
        NodeEncryption encryption,
        Supplier<List<Problem>> health)
        implements NodeView {
    private static final List<DropReason> KEY_DROPS = List.of(
            DropReason.NO_SECURITY_ASSOCIATION,
            DropReason.SECURITY_ASSOCIATION_USED_UP,
            DropReason.ESP_UNKNOWN_SPI,
            DropReason.ESP_NOT_AUTHENTIC);

    /** The number of connections per second, and in a burst, that other nodes' queries can make this node open. */
    private static final int MAX_ATTEMPTS = 10;

    private static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(2);

    public Responder responder() {
        var attempts = new RateLimit(MAX_ATTEMPTS, MAX_ATTEMPTS);
        return new Responder(this, () -> attempts.tryAcquire(1, env.nanoClock().getAsLong()), SOURCE_TIMEOUT);
    }

    /** Explains a connection from an endpoint, which must still be attached. */
    public Explanation explain(AttachedNetwork network, Attachment from, String target) throws InterruptedException {
        if (!network.state().endpoints().contains(from)) {
            throw new RefusedException(Reason.CLOSED, "endpoint \"" + from.name() + "\" is closed");
        }
        return new Explainer(this).explain(snapshot(network, from), target);
    }

    @Override
    public Optional<Problem> fatalProblem() {
        return health.get().stream()
                .filter(problem -> problem.kind().equals(Problem.FATAL))
                .findFirst();
    }

    @Override
    public boolean runsPlaintext(String node, String network) {
        return membership.addresses().plaintextMembers(network).contains(node);
    }

    @Override
    public Optional<String> addressLoss(int vni, String name) {
        return attached.find(vni).flatMap(network -> {
            NetworkState state = network.state();
            return network.reservations()
                    .assignment()
                    .lossOfService(name)
                    .map(loss -> "service " + name + " has lost its virtual IP: " + loss)
                    .or(() -> state.peerEndpoints(name::equalsIgnoreCase).stream()
                            .filter(peer -> !peer.isHeld() && !state.isRoutedTo(peer))
                            .findFirst()
                            .map(peer -> "endpoint " + name
                                    + (state.spec()
                                                    .subnetOf(peer.addresses().getFirst())
                                                    .isPresent()
                                            ? " has lost its address to another workload: "
                                            : " is in another subnet: ")
                                    + peer.addresses()));
        });
    }

    private LocalEndpoint snapshot(AttachedNetwork network, Attachment endpoint) {
        NetworkState state = network.state();
        int maxMtu = InnerMtu.of(
                env.underlayMtu(), env.dataPath().isIpv4(), state.spec().isEncrypted());
        return new LocalEndpoint(
                state.spec(),
                state.plan().gateways(),
                state.mtu() + env.underlayMtu() - maxMtu,
                endpoint.spec(),
                isolated.contains(state, endpoint.name()),
                network.reservations().refusal(endpoint).orElse(null),
                endpoint.startedSockets().orElse(null));
    }

    @Override
    public String name() {
        return env.name();
    }

    @Override
    public List<NetworkSpec> networks() {
        return attached.snapshot().stream()
                .map(network -> network.state().spec())
                .toList();
    }

    @Override
    public Map<Backend, List<AvoidedPort>> avoided(int vni, String service) {
        return directory().table().avoided(vni, service, env.nanoClock().getAsLong());
    }

    @Override
    public ServiceDirectory directory() {
        return directories.get();
    }

    @Override
    public Optional<Identity> identity(int vni, IpAddress address) {
        return Optional.ofNullable(identities.get().get(vni, address.high(), address.low()));
    }

    @Override
    public Optional<Identity> awaitIdentity(int vni, IpAddress address, String owner, Duration timeout)
            throws InterruptedException {
        return lock.await(
                () -> identity(vni, address).filter(identity -> identity.node().equals(owner)), timeout);
    }

    @Override
    public ServiceRules rules(int vni) {
        return attached.find(vni).map(network -> network.policies().snapshot()).orElse(ServiceRules.NONE);
    }

    @Override
    public Optional<LocalEndpoint> endpoint(int vni, String name) {
        return attached.find(vni)
                .flatMap(network -> Optional.ofNullable(network.state().endpoint(name))
                        .map(endpoint -> snapshot(network, endpoint)));
    }

    @Override
    public List<PeerEndpoint> remoteEndpoints(int vni) {
        return attached.find(vni)
                .map(network -> network.state().peerEndpoints(_ -> true))
                .orElse(List.of());
    }

    @Override
    public List<OpenPort> ports(int vni) {
        return attached.find(vni).map(network -> network.ports().all()).orElse(List.of());
    }

    @Override
    public Optional<String> networkWith(String name) {
        return membership.addresses().status().networks().stream()
                .filter(network -> isAnnounced(new Vni(network.vni()), name))
                .map(PoolsStatus.Network::name)
                .findFirst();
    }

    private boolean isAnnounced(Vni vni, String name) {
        synchronized (lock) {
            return services.definitions().oldest(NameInNetwork.of(vni, name)) != null
                    || !peers.endpoints(vni, claim -> RowKey.name(claim.key()).equalsIgnoreCase(name))
                            .isEmpty();
        }
    }

    @Override
    public Optional<String> nodeCalled(String text) {
        var names = new HashMap<String, String>();
        nodes.hostAddresses().forEach((address, peer) -> names.put(address.toString(), peer));
        nodes.all().forEach(peer -> names.put(peer.name().toLowerCase(Locale.ROOT), peer.name()));
        Stream.of(name(), "localhost", Loopback.IPV4, Loopback.IPV6, env.dataPath(), env.reachedAt())
                .forEach(own -> names.put(own.toString().toLowerCase(Locale.ROOT), name()));
        // Gossip accepts any name, and this one ends up in commands that operators paste.
        return Optional.ofNullable(names.get(text.toLowerCase(Locale.ROOT))).filter(LegalName::isLegal);
    }

    @Override
    public Optional<IpAddress> addressOf(String peer) {
        if (env.platform() instanceof MemoryPlatform || nodes.isOutboundOnly(peer)) {
            return Optional.empty(); // The address is not real, so it must not be dialed.
        }
        return peer.equals(name())
                ? Optional.of(paths.localAddress())
                : nodes.find(peer).map(status -> status.path().vtep());
    }

    @Override
    public Optional<ClusterProblem> clusterProblem() {
        return paths.traversal()
                .lostRelay()
                .map(cause -> new ClusterProblem(cause, NodeTraversal.RESTORE_RELAY))
                .or(() -> membership.joinProblems(/* isLastHost= */ false).stream()
                        .findFirst()
                        .map(problem -> new ClusterProblem(
                                problem.detail(),
                                "check that the members are up, can be reached, and have the same gossip key;"
                                        + " \"overlay-node netcheck\" says more")));
    }

    @Override
    public CompletableFuture<Bytes> ask(String peer, Bytes query, Duration timeout) {
        return queries.ask(peer, PeerQueries.Topic.EXPLAIN, query, timeout);
    }

    @Override
    public int dataPathPort() {
        return dataPaths.port();
    }

    @Override
    public boolean hasKeysWith(String peer) {
        return membership
                .keys()
                .filter(keys -> keys.protection().containsKey(peer))
                .isPresent();
    }

    @Override
    public EspCounts espCounts(String peer) {
        Map<DropReason, Long> drops = dataPaths.stats(env.errors()).drops();
        long dropped = KEY_DROPS.stream()
                .mapToLong(reason -> drops.getOrDefault(reason, 0L))
                .sum();
        synchronized (lock) {
            IpAddress vtep = peers.vtepOf(peer);
            return vtep == null
                    ? new EspCounts(0, 0, dropped)
                    : new EspCounts(encryption.sentTo(vtep), encryption.receivedFrom(vtep), dropped);
        }
    }

    @Override
    public <T> T callInNamespace(EndpointSpec.Place place, Callable<T> code) throws IOException {
        return env.platform().callInNamespace(place, code);
    }

    @Override
    public <T> T callOnHost(Callable<T> code) throws IOException {
        return dataPaths.callInNamespace(code);
    }
}
