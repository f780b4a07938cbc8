package io.dunlin.node.assembly;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.log.DefaultListener;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.lb.FlowTable;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.node.ClusterListener;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.PortPolicy;
import io.dunlin.node.Problem;
import io.dunlin.node.RefusedException;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.Limits;
import io.dunlin.node.background.PendingRebuild;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.background.Supervision;
import io.dunlin.node.diagnosis.AddressProblems;
import io.dunlin.node.diagnosis.CoreLimits;
import io.dunlin.node.diagnosis.DeviceProblems;
import io.dunlin.node.diagnosis.FlowReports;
import io.dunlin.node.diagnosis.HiddenHosts;
import io.dunlin.node.diagnosis.NodeExplainAdapter;
import io.dunlin.node.diagnosis.NodeProblems;
import io.dunlin.node.diagnosis.explain.LocalCauses;
import io.dunlin.node.edge.dns.NodeDns;
import io.dunlin.node.edge.gateway.NodeGateway;
import io.dunlin.node.edge.mesh.PublishedSenders;
import io.dunlin.node.edge.shares.HostCapacity;
import io.dunlin.node.edge.shares.NetworkShares;
import io.dunlin.node.edge.shares.SharedResources;
import io.dunlin.node.managers.Managers;
import io.dunlin.node.nat.NodeProbeAdapter;
import io.dunlin.node.nat.NodeTraversal;
import io.dunlin.node.nat.PathStatuses;
import io.dunlin.node.nat.PeerStatuses;
import io.dunlin.node.nat.probes.PathProber;
import io.dunlin.node.network.AttachedNetwork;
import io.dunlin.node.network.EndpointRemoval;
import io.dunlin.node.network.EndpointRouting;
import io.dunlin.node.network.LocalEndpoints;
import io.dunlin.node.network.NetworkEgress;
import io.dunlin.node.network.NetworkRegistry;
import io.dunlin.node.network.NodeLostPeersAdapter;
import io.dunlin.node.network.NodeNetworks;
import io.dunlin.node.network.PublishedPorts;
import io.dunlin.node.network.ReplyPathQueries;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.DeviceMonitor;
import io.dunlin.node.network.endpoints.IsolatedEndpoints;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.endpoints.NodeMulticast;
import io.dunlin.node.network.endpoints.Reservations;
import io.dunlin.node.network.endpoints.SelfAssignment;
import io.dunlin.node.network.endpoints.StaticRemotes;
import io.dunlin.node.network.events.ClusterEvents;
import io.dunlin.node.network.events.Refusal;
import io.dunlin.node.network.services.LocalBackends;
import io.dunlin.node.network.services.LocalServices;
import io.dunlin.node.network.services.PolicyTurns;
import io.dunlin.node.network.services.ServiceCatalog;
import io.dunlin.node.network.services.ServicePolicies;
import io.dunlin.node.network.sockets.DialedNames;
import io.dunlin.node.network.sockets.NetworkSockets;
import io.dunlin.node.network.sockets.NodeSockets;
import io.dunlin.node.packet.NodeEncryption;
import io.dunlin.node.packet.NodeRoutes;
import io.dunlin.node.packet.NodeWarmUp;
import io.dunlin.node.packet.capture.Captures;
import io.dunlin.node.packet.flows.RecentFlows;
import io.dunlin.node.packet.path.ExternalClients;
import io.dunlin.node.packet.path.ServiceFlows;
import io.dunlin.node.packet.path.StandIns;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.packet.workers.DataPaths;
import io.dunlin.node.packet.workers.Devices;
import io.dunlin.node.packet.workers.HostLoops;
import io.dunlin.node.platform.HostSurvey;
import io.dunlin.node.platform.NodeOwner;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.platform.PortSearch;
import io.dunlin.node.runtime.FacadeSlot;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.runtime.ShutdownSequence;
import io.dunlin.node.runtime.ShutdownSequence.Component;
import io.dunlin.node.state.NodeKeyAdapter;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.identity.CallerFactory;
import io.dunlin.node.state.identity.Identities;
import io.dunlin.node.state.identity.IdentityTable;
import io.dunlin.node.state.keys.KeyWarmUp;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.GossipedPeers;
import io.dunlin.node.state.peers.PeerVteps;
import io.dunlin.node.state.queries.PeerQueries;
import io.dunlin.node.state.security.FollowedKeys;
import io.dunlin.node.state.security.KeyPolicy;
import io.dunlin.node.state.services.AddressConflicts;
import io.dunlin.node.state.services.HealthChecks;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.node.state.services.PolicyStore;
import io.dunlin.node.state.services.ServiceMembers;
import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.sockets.internal.SocketHosts;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the parts of one node in dependency order, and hands each the collaborators that it needs. Only the exported
 * facades see this class: no part can reach another through it. {@link ShutdownSequence} defines the order in which the
 * parts stop.
 */
public final class NodeAssembly {
    private static final int MAX_PACKET_SIZE = 65_535;

    /** The source of randomness for keys and other values that must be unpredictable. */
    private static final Supplier<SecureRandom> ENTROPY = SecureRandom::new;

    public final NodeEnvironment env;
    public final NodeLock lock;
    public final NodeMembership membership;
    public final BufferBudget bufferBudget;
    public final StandIns standIns = new StandIns();
    public final Supplier<IdentityTable> identities;
    public final DataPaths dataPaths;
    public final NodeEncryption encryption;
    public final NodeWarmUp warmUp;
    public final NodeMulticast multicast;
    public final IsolatedEndpoints isolated;
    public final NodeSockets sockets;
    public final NodeNetworks networks;
    public final PeerStatuses peerStatuses;
    public final PathStatuses pathStatuses;
    public final ServiceFlows serviceFlows;
    public final FlowReports flows;
    public final HiddenHosts hiddenHosts;
    public final NodeExplainAdapter explainer;
    public final Optional<FollowedKeys> followedKeys;
    public final List<Supplier<List<Problem>>> problemSources;

    @GuardedBy("lock")
    public final GossipedPeers peers;

    @GuardedBy("lock")
    public final KnownServices services;

    private final boolean isSelfAssigning;
    private final ShutdownSequence shutdown;
    private final PolicyStore policyStore;
    private final SharedResources resources;
    private final Guards guards;
    private final Devices devices;
    private final DeviceMonitor deviceMonitor;
    public final HostLoops hostLoops;
    private final PeerQueries queries;
    private final ReplyPathQueries replyPaths;
    private final DerivedState derived;
    private final NodeCluster cluster;
    private final BiPredicate<Vni, IpAddress> hasOtherNetworks;

    @GuardedBy("lock")
    private final NodeRoutes routes;

    @GuardedBy("lock")
    private final Identities identityUpdates;

    @GuardedBy("lock")
    private final ExternalClients clients;

    @GuardedBy("lock")
    private final NodeDns names;

    @GuardedBy("lock")
    private final NodeGateway gateway;

    private final OrderlyRestart restart;
    private volatile boolean expectsRestart;

    /** Null until the first subscription, so that a node without listeners loads none of their classes. */
    @GuardedBy("lock")
    private @Nullable ClusterEvents events;

    /**
     * Starts a node. If that fails, the parts that have been started are stopped.
     *
     * @param managers the swarm's managers, or null if the nodes coordinate only through gossip
     */
    public NodeAssembly(
            NodeConfig config,
            NodeOptions options,
            @Nullable Managers managers,
            Platform platform,
            LongSupplier nanoClock,
            BufferBudget bufferBudget,
            CallerFactory callers,
            Supplier<List<Problem>> healthReport)
            throws IOException {
        String name = config.name();
        this.env = environment(config, options, platform, nanoClock);
        var keyPolicy = new KeyPolicy(config, options);
        keyPolicy.refusalToStart().ifPresent(refusal -> {
            throw new IllegalArgumentException(refusal);
        });
        this.bufferBudget = bufferBudget;
        this.isSelfAssigning = options.isSelfAssigning() && managers == null;
        this.lock = new NodeLock(name, nanoClock, this::endChange);
        this.shutdown = new ShutdownSequence(name);
        this.membership = new NodeMembership(name, lock, managers);
        Supervisor supervisor = env.supervisor();
        this.policyStore = loadPolicies(config, options, managers != null, supervisor);
        this.followedKeys = Optional.ofNullable(config.gossip())
                .map(GossipConfig::keyRing)
                .flatMap(ring -> FollowedKeys.of(ring, nanoClock, DefaultListener.of(name)));
        SecureRandom entropy = env.entropy();
        ErrorLog errors = env.errors();
        Limits limits = env.limits();
        try {
            shutdown.add(Component.KEY_WARM_UP, KeyWarmUp.start(config, ENTROPY.get()));

            // The tables that the workers read. Their lock-free methods are handed out through local variables.
            var rejections = new RejectionLog(name);
            var table = new AtomicReference<>(ForwardingTable.empty());
            var identityUpdates = new Identities();
            this.identityUpdates = identityUpdates;
            this.identities = identityUpdates::snapshot;
            var rebuild = new PendingRebuild("routes and names", errors, nanoClock);
            this.services = new KnownServices(
                    name, nanoClock, rejections, errors, rebuild, this::sweepFlows, this::updateHealthChecks);
            services.watchOwnEndpoints(identityUpdates);
            var nameHolders = services.names();
            nameHolders.onChanged(identityUpdates::nameChanged);
            identityUpdates.setNameHolders(nameHolders::rivalOf);
            services.suspected()
                    .setGracePeriod(() ->
                            membership.managers().flatMap(Managers::gracePeriod).orElse(options.gracePeriod()));
            AtomicReference<ServiceDirectory> directory = services.directory();
            String owner = NodeOwner.of(config, options);
            var names = new NodeDns(
                    config, options.gateway(), owner, directory::getAcquire, entropy, nanoClock, errors, limits);
            this.names = names;
            this.hasOtherNetworks = names::hasOtherNetworks;
            shutdown.add(Component.NAMES, names::close);
            var flowTable = new FlowTable(config.maxFlows(), entropy);
            CoreLimits.watch(flowTable, config.maxFlows(), limits);
            this.resources = new SharedResources(bufferBudget, HostCapacity.read(), limits);
            this.clients = new ExternalClients(entropy.nextLong(), names.workloads());
            this.guards = new Guards(identities, entropy.nextLong(), limits);
            var recent = new RecentFlows();
            var shared = new ServiceFlows(
                    flowTable, services.table(), services.served(), clients, services.isolation(), guards, recent);
            this.serviceFlows = shared;
            this.restart = new OrderlyRestart(env, shared, flowsFile(config, options));
            restart.inheritFlows();

            // The packet path and the edge.
            var prober = new PathProber(env, this::dataPathPort, standIns);
            shutdown.add(Component.PROBES, prober::stop);
            PortPolicy policy = config.gossip() == null ? PortPolicy.FIXED : options.ports();
            var search = PortSearch.dataPath(name, policy, config.port(), NodeConfig.VXLAN_PORT);
            this.dataPaths = DataPaths.start(env, search, table, standIns, shared, names, prober);
            shutdown.add(Component.WORKERS, dataPaths::close);
            var vteps = new PeerVteps(env.dataPath(), env.reachedAt(), config.port(), dataPaths.port(), rejections);
            if (managers != null) {
                vteps.identifyByName();
                services.setInSwarm();
            }
            this.peers = new GossipedPeers(name, vteps, rejections, services);
            this.routes = new NodeRoutes(table, peers, identityUpdates, services, standIns, dataPaths, rebuild);
            services.onHandover(this::handOver);
            var captures = new Captures(dataPaths.all(), nanoClock, env.wallClock());
            this.devices = new Devices(platform, dataPaths.all(), config.offloads(), captures, owner);
            var gateway = new NodeGateway(
                    gatewayRules(config, options),
                    this::isFreePortInUse,
                    this::isPublished,
                    platform,
                    nanoClock,
                    entropy,
                    limits);
            this.gateway = gateway;
            this.hostLoops = new HostLoops(env, dataPaths, options.settings());
            shutdown.add(Component.HOST_SOCKETS, () -> closeHostSockets(gateway));
            this.encryption = new NodeEncryption(env, lock, shutdown, dataPaths, this::hasEncryptedNetwork);
            this.warmUp = new NodeWarmUp(env, shutdown, dataPaths, hostLoops, guards, encryption);

            // The networks.
            this.deviceMonitor = new DeviceMonitor(name, supervisor, nanoClock);
            shutdown.add(Component.DEVICE_MONITOR, deviceMonitor::stop);
            this.multicast = new NodeMulticast(env, membership, dataPaths, devices, rejections);
            shutdown.add(Component.GROUPS, multicast::stop);
            multicast.deleteAbandonedDevices();
            this.isolated = new IsolatedEndpoints(lock, services.isolation(), names);
            var hosts = new SocketHosts(nanoClock, entropy, bufferBudget, env.supervisor());
            this.sockets = new NodeSockets(
                    name, hosts, table::getAcquire, () -> managers != null && managers.isOutForGood(), options);
            flowTable.keepWhileOpen(sockets.open());
            var health = new HealthChecks(
                    lock,
                    supervisor.timer("dunlin-health-scheduler-" + name),
                    task -> supervisor.spawn("dunlin-health-check", task),
                    errors);
            shutdown.add(Component.HEALTH, health::stop);
            var registry = new NetworkRegistry(
                    limits,
                    peers,
                    identityUpdates,
                    services,
                    names,
                    gateway,
                    clients,
                    multicast,
                    routes,
                    captures,
                    recent,
                    callers);
            this.networks = new NodeNetworks(
                    name, lock, shutdown, membership, keyPolicy, encryption, sockets, registry, health, this::assemble);

            // NAT traversal and diagnosis.
            var traversal = new NodeTraversal(
                    env, lock, options, membership, vteps, dataPaths, prober, encryption, gateway::isOverlay);
            this.peerStatuses = new PeerStatuses(lock, membership, peers, prober, traversal);
            this.pathStatuses = new PathStatuses(env, lock, membership, peers, dataPaths, prober, traversal);
            this.queries = new PeerQueries(
                    name,
                    (to, message) -> membership.member().ifPresent(member -> member.sendReliably(to, message)),
                    membership.newAuthenticator(),
                    entropy,
                    task -> supervisor.spawn("dunlin-peer-query-" + name, task),
                    errors);
            this.replyPaths = new ReplyPathQueries(env, membership, networks, queries);
            queries.handle(PeerQueries.Topic.REPLY_PATH, replyPaths);
            queries.handle(
                    PeerQueries.Topic.POLICY_TURN,
                    PolicyTurns.handler(vni ->
                            networks.find(vni).map(network -> network.policies().turns())));
            this.flows = new FlowReports(env, membership, networks, peerStatuses, recent, queries);
            this.explainer = new NodeExplainAdapter(
                    env,
                    lock,
                    membership,
                    networks,
                    isolated,
                    services,
                    peers,
                    directory::getAcquire,
                    identities,
                    guards,
                    peerStatuses,
                    pathStatuses,
                    queries,
                    dataPaths,
                    encryption,
                    healthReport);
            queries.handle(PeerQueries.Topic.EXPLAIN, explainer.responder());
            var survey = new HostSurvey(
                    platform,
                    config.pools().ranges().pools(),
                    nanoClock,
                    task -> dataPaths.callOnNewThread("dunlin-host-survey", task));
            this.hiddenHosts = new HiddenHosts(env, survey, networks, peerStatuses, managers != null);
            var problems = new NodeProblems(
                    env, membership, networks, peerStatuses, pathStatuses, encryption, dataPaths.port());
            this.problemSources = List.of(
                    problems,
                    traversal::problems,
                    multicast::problems,
                    this::storeProblems,
                    this::keyFileProblems,
                    this::rebuildProblems,
                    () -> Supervision.problems(supervisor),
                    hiddenHosts,
                    new DeviceProblems(networks, nanoClock),
                    new AddressProblems(lock, membership, networks));

            // The cluster starts last, because its threads use all other parts.
            var parts = new DerivedState.Parts(
                    networks, traversal, multicast.directory(), peers, services, identityUpdates, routes);
            this.derived = new DerivedState(lock, shutdown, rebuild, parts, this::publish);
            this.cluster = new NodeCluster(
                    env,
                    membership,
                    shutdown,
                    options,
                    ENTROPY.get(),
                    traversal,
                    prober,
                    queries,
                    derived,
                    new HostSubnetOrder(env, survey));
            cluster.start(
                    new NodeLostPeersAdapter(env, lock, membership, peers, services, networks, sockets, traversal),
                    new NodeKeyAdapter(lock, membership, peers, encryption, traversal::renewKey),
                    new NodeProbeAdapter(env, lock, membership, peers, dataPaths, traversal));
            followedKeys.ifPresent(keys -> keys.start(supervisor));
        } catch (IOException | RuntimeException | Error e) {
            // A node that fails to start, even for lack of threads, must release its ports and devices.
            supervisor.close();
            shutdown.run();
            throw e;
        }
    }

    private static NodeEnvironment environment(
            NodeConfig config, NodeOptions options, Platform platform, LongSupplier nanoClock) throws IOException {
        IpAddress dataPath = config.dataPath();
        IpAddress reachedAt = options.reachedAt(config);
        if (dataPath == null || reachedAt == null) {
            throw new IllegalArgumentException("node \"" + config.name()
                    + "\" has no data-path address: specify the address at which other nodes reach it");
        }
        int mtu = config.underlayMtu() != 0
                ? config.underlayMtu()
                : Math.min(platform.underlayMtu(dataPath), MAX_PACKET_SIZE); // a loopback interface reports 65,536
        LongSupplier wallClock = System::currentTimeMillis;
        var errors = new ErrorLog(config.name(), nanoClock);
        return new NodeEnvironment(
                config,
                dataPath,
                reachedAt,
                mtu,
                platform,
                nanoClock,
                wallClock,
                ENTROPY.get(),
                errors,
                new Limits(nanoClock));
    }

    /**
     * Reads the stored policies. Clusters are distinguished only by their gossip label, and by being a swarm or not.
     */
    private static PolicyStore loadPolicies(
            NodeConfig config, NodeOptions options, boolean isInSwarm, Supervisor supervisor) throws IOException {
        GossipConfig gossip = config.gossip();
        String cluster = (isInSwarm ? "swarm/" : "gossip/") + (gossip == null ? "" : gossip.label());
        return PolicyStore.load(policyFile(config, options).orElse(null), cluster, supervisor);
    }

    private static Optional<Path> policyFile(NodeConfig config, NodeOptions options) {
        return options.policyFile()
                .or(() -> Optional.ofNullable(config.pools().stateFile())
                        .map(state -> state.resolveSibling(state.getFileName() + ".policies")));
    }

    private static @Nullable Path flowsFile(NodeConfig config, NodeOptions options) {
        return policyFile(config, options)
                .map(file -> file.resolveSibling(config.name() + ".flows"))
                .orElse(null);
    }

    private boolean isPublished(int protocol, IpAddress address, int port) {
        return networks.snapshot().stream().anyMatch(network -> network.ports().isListening(protocol, address, port));
    }

    private void closeHostSockets(NodeGateway gateways) {
        hostLoops.close();
        try {
            gateways.close();
        } catch (IOException e) {
            env.errors().record("egress gateway", e);
        }
    }

    /** Returns the gateway rules with the node's data-path, gossip and TLS ports blocked. */
    private static GatewayRules gatewayRules(NodeConfig config, NodeOptions options) {
        GatewayRules rules = options.gateway().closePort(config.port());
        GossipConfig gossip = config.gossip();
        int tlsPort = options.links().tlsListen().map(HostPort::port).orElse(0);
        if (tlsPort != 0) {
            rules = rules.closeHostPort(tlsPort); // On other hosts, the port usually belongs to a web server.
        }
        return gossip == null ? rules : rules.closePort(gossip.listen().port());
    }

    /** Creates the parts of one network, from its complete specification. */
    private AttachedNetwork assemble(NetworkSpec spec) {
        synchronized (lock) {
            var state =
                    new NetworkState(env, lock, membership.addresses(), routes, peers, services.definitions(), spec);
            var conflicts = new AddressConflicts(
                    services.holders(), services.definitions(), state.vni(), spec.subnets(), state.addresses());
            var assignment = new SelfAssignment(env.name(), isSelfAssigning, lock, membership, state, conflicts);
            var reservations = new Reservations(lock, membership, state, assignment);
            var remotes = new StaticRemotes(
                    env, lock, membership, encryption::hasStaticKeysFor, state, services, multicast.directory());
            var policies = new ServicePolicies(
                    env, lock, membership, state, guards, services.definitions(), policyStore, queries);
            var catalog = new ServiceCatalog(
                    lock, state, services, identityUpdates, services.table(), services.directory(), env.nanoClock());
            var own = new LocalServices(env, lock, membership, state, policies, assignment, services);
            var backends =
                    new LocalBackends(env, lock, membership, state, policies, services, clients, hasOtherNetworks);
            NetworkShares shares = resources.forNetwork(state.name());
            var senders = new PublishedSenders();
            var egress = new NetworkEgress(
                    env.platform(), lock, state, gateway, routes, devices, hostLoops, shares, senders);
            var causes = new LocalCauses(explainer, spec);
            var dialed = new DialedNames(state, catalog, services.holders(), env.nanoClock());
            var stacks = new NetworkSockets(
                    sockets.hosts().forNetwork(shares.buffers()),
                    sockets,
                    state,
                    catalog,
                    remotes,
                    isolated,
                    causes,
                    dialed);
            var routing = new EndpointRouting(
                    env,
                    lock,
                    membership,
                    state,
                    assignment,
                    multicast,
                    isolated,
                    policies,
                    sockets,
                    clients,
                    names,
                    services,
                    endpoint -> onCutOff(state.name(), endpoint));
            var removal = new EndpointRemoval(
                    env,
                    lock,
                    membership,
                    state,
                    routing,
                    egress,
                    devices,
                    isolated,
                    policies,
                    sockets,
                    clients,
                    services,
                    routes);
            var endpoints = new LocalEndpoints(
                    env,
                    lock,
                    membership,
                    state,
                    reservations,
                    routing,
                    removal,
                    egress,
                    devices,
                    deviceMonitor,
                    multicast,
                    backends,
                    stacks,
                    services);
            var ports = new PublishedPorts(
                    env,
                    lock,
                    state,
                    endpoints,
                    reservations,
                    catalog,
                    dataPaths,
                    hostLoops,
                    replyPaths,
                    shares,
                    senders,
                    networks::snapshot);
            return new AttachedNetwork(
                    state,
                    endpoints,
                    reservations,
                    remotes,
                    catalog,
                    own,
                    backends,
                    policies,
                    ports,
                    dialed,
                    new FacadeSlot());
        }
    }

    /** Takes the first step of a handover, as {@link NodeRoutes} describes it. */
    private void handOver(Vni vni, Set<IpAddress> addresses) {
        synchronized (lock) {
            routes.suspend(vni, addresses);
            networks.find(vni.value())
                    .ifPresent(network -> sockets.onReassigned(network.state().endpoints(), addresses));
        }
    }

    private void onCutOff(String network, Attachment endpoint) {
        synchronized (lock) {
            if (events != null) {
                events.onRefused(
                        new Refusal(network, endpoint.name(), endpoint.loss().orElseThrow()));
            }
        }
    }

    /** Publishes a change. The services follow the routes, because their watchers may call back into the node. */
    private void publish() {
        synchronized (lock) {
            routes.publish();
            services.publishAndNotify();
            if (events != null) {
                events.publish();
            }
        }
    }

    /** Implements {@link io.dunlin.node.NodePeers#subscribe}. */
    public Closeable subscribe(ClusterListener listener) {
        synchronized (lock) {
            requireOpen();
            if (events == null) {
                var members = new ClusterEvents.Members(members(), services, identityUpdates);
                events = new ClusterEvents(env.name(), lock, peers, members, this::networkName, env.errors());
            }
            List<Refusal> refused = networks.snapshot().stream()
                    .map(AttachedNetwork::state)
                    .flatMap(network -> network.endpoints().stream()
                            .flatMap(each ->
                                    each.loss().map(loss -> new Refusal(network.name(), each.name(), loss)).stream()))
                    .toList();
            return events.subscribe(listener, refused);
        }
    }

    /** Returns a reader of the services' members, which may be used only under the node's lock. */
    public ServiceMembers members() {
        synchronized (lock) {
            return new ServiceMembers(
                    services,
                    (vni, address) -> identities.get().caller(vni.value(), address.toInetAddress()),
                    () -> membership.member().map(ClusterMember::generation).orElse(0L));
        }
    }

    private @Nullable String networkName(Vni vni) {
        List<AttachedNetwork> found = networks.withVnis(Set.of(vni));
        return found.isEmpty() ? null : found.getFirst().state().name();
    }

    /** Throws a {@link RefusedException} if the node has been closed. */
    public void requireOpen() {
        shutdown.requireOpen();
    }

    /**
     * Returns whether this node or a peer listens on this free port, for gossip or for the data path. Like the
     * configured ports, it is closed to egress.
     */
    public boolean isFreePortInUse(int port) {
        return PortSearch.isInFreeRange(port)
                && (port == dataPaths.port() || standIns.hasPort(port) || membership.isMemberPort(port));
    }

    private List<Problem> storeProblems() {
        return policyStore.failure().stream()
                .map(detail -> new Problem(Problem.ERROR, "policy file", detail))
                .toList();
    }

    private List<Problem> keyFileProblems() {
        return followedKeys.map(FollowedKeys::problems).orElse(List.of());
    }

    // The next methods let a part call another that is created after it.

    private void endChange() {
        derived.publish();
    }

    private List<Problem> rebuildProblems() {
        return cluster.rebuildProblems();
    }

    private void sweepFlows() {
        restart.resumeFlows();
        dataPaths.sweep();
    }

    private int dataPathPort() {
        return dataPaths.port();
    }

    private void updateHealthChecks(Set<Vni> vnis) {
        networks.updateHealthChecks(vnis);
    }

    private boolean hasEncryptedNetwork() {
        return networks.all().stream()
                .anyMatch(network -> network.state().spec().isEncrypted());
    }

    /** Implements {@link io.dunlin.node.OverlayNode#removeLeftovers}. */
    public int removeLeftovers() throws IOException {
        synchronized (lock) {
            shutdown.requireOpen();
            networks.all().forEach(network -> network.policies().endRecovery());
            names.removeLeftovers();
        }
        membership.addresses().removeLeftovers();
        return devices.deleteLeftovers();
    }

    /** Implements {@link io.dunlin.node.NodePeers#expectRestart}. */
    public void expectRestart() {
        expectsRestart = true;
    }

    /** Stops the node. The steps that wait for other threads come first, without the lock. Idempotent. */
    public void close() throws IOException {
        try (Closeable _ = this::stop) {
            hostLoops.drain(networks.endpoints().stream()
                    .map(Attachment::pendingStreams)
                    .toList());
            sockets.shutDown(networks.endpoints());
        }
    }

    private void stop() throws IOException {
        List<Attachment> surviving =
                networks.endpoints().stream().filter(Attachment::outlivesNode).toList();
        boolean keepsDevices = surviving.stream()
                .anyMatch(each -> expectsRestart || each.options().isPersistent());
        if (keepsDevices) {
            membership.member().ifPresent(member -> restart.announce(member, surviving));
            restart.leaveFlows(surviving);
        }
        followedKeys.ifPresent(FollowedKeys::close);
        env.supervisor().close();
        cluster.stop(keepsDevices);
        policyStore.close();
        if (keepsDevices) {
            membership.member().ifPresent(ClusterMember::stopWithoutLeaving);
        }
        synchronized (lock) {
            if (shutdown.isClosed()) {
                return;
            }
            shutdown.markClosed();
            if (events != null) {
                events.close();
            }
            try {
                networks.closeAll();
            } finally {
                shutdown.run();
            }
        }
    }
}
