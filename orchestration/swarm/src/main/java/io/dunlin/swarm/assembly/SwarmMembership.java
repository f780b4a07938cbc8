package io.dunlin.swarm.assembly;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.JoinAbortedException;
import io.dunlin.cluster.manager.Membership;
import io.dunlin.cluster.manager.Memberships;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeView;
import io.dunlin.common.host.JdkModule;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PortPolicy;
import io.dunlin.node.managers.LinkSetup;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.manage.Ingress;
import io.dunlin.swarm.overlay.LinkTunnels;
import io.dunlin.swarm.overlay.SwarmGossip;
import io.dunlin.swarm.overlay.SwarmManagers;
import io.dunlin.swarm.overlay.SwarmSettings;
import io.dunlin.swarm.service.stored.TaskCodec;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's membership in a swarm: its identity, its connection to the managers and, on a manager, the Raft log. The membership outlives the overlay node,
 * which can be restarted on another address. Thread-safe.
 *
 * <p>The embedded {@link io.dunlin.swarm.SwarmNode} and the daemon assemble a swarm node in the same steps:
 *
 * <ol>
 *   <li>{@link #init}, {@link #join}, {@link #resume}, {@link #forceNewCluster} or {@link #restore} opens the membership.
 *   <li>{@link #activate} waits for the first assignments from the managers, which include the gossip key.
 *   <li>{@link #startNode} starts an overlay node whose networks and addresses come from the managers.
 *   <li>{@link #startAgent} starts the {@link SwarmAgent}, which applies the swarm's services, published ports and tasks to that node.
 * </ol>
 *
 * <p>Steps 3 and 4 are repeated for each restart of the overlay node.
 */
public final class SwarmMembership implements Closeable {
    private static final PrintableLog LOG = PrintableLog.of(SwarmMembership.class);

    /** The maximum time to wait for the managers to commit a change or to send assignments. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final Settings settings;
    private final Host host;
    private final Membership membership;

    /** The directory for the membership's files, which a temporary node does not use. */
    private final Path directory;

    /** The components that run while the membership is active, or null until {@link #activate} has succeeded. */
    private volatile @Nullable Active active;

    private record Active(SwarmGossip gossip, ManagerContactMonitor monitor) {}

    /**
     * The settings of a swarm member.
     *
     * @param name the configured name of the node
     * @param directory the directory for the membership's files, or null for a temporary node
     * @param listen the address to listen on while the node is a manager
     * @param advertise the IP address at which other nodes reach this host
     * @param log receives log lines, on any thread
     * @param links selects the proxy through which the node may reach the managers
     */
    public record Settings(
            String name,
            @Nullable Path directory,
            HostPort listen,
            String advertise,
            Consumer<String> log,
            LinkOptions links) {
        boolean isTemporary() {
            return directory == null;
        }
    }

    /** Thrown if no manager of the node's swarm responds. It is not thrown if a manager responds with a rejection. */
    public static final class UnreachableException extends IOException {
        private static final long serialVersionUID = 1;

        UnreachableException(IOException cause) {
            super(cause.getMessage(), cause);
        }
    }

    interface Opener {
        Membership open(Membership.Setup setup, String advertise) throws IOException;
    }

    SwarmMembership(Settings settings, Opener opener) throws IOException {
        JdkModule.LOGGING.require("a swarm");
        this.settings = settings;
        Host system = SystemHost.get().routes(SystemHost::search);
        this.host = system.tunnels(new LinkTunnels(LinkSetup.of(settings.links()), system));
        var listen = new InetSocketAddress(
                settings.listen().host(), settings.listen().port());
        this.directory = Objects.requireNonNullElse(settings.directory(), Path.of(""));
        this.membership = opener.open(
                new Membership.Setup(settings.name(), directory, listen, host, TIMEOUT), settings.advertise());
    }

    /** Returns whether the directory holds a membership that can be resumed. */
    public static boolean exists(Path directory) throws IOException {
        return Files.exists(directory) && Memberships.exists(directory);
    }

    /** Creates a swarm with this node as its only manager. The caller then calls {@link #createIngressNetwork}. */
    public static SwarmMembership init(Settings settings, IpamConfig pools, int dataPathPort) throws IOException {
        return new SwarmMembership(
                settings, (setup, advertise) -> Memberships.init(setup, advertise, pools, dataPathPort));
    }

    /** Throws {@link IllegalArgumentException} if the string is not a well-formed join token. */
    public static void checkToken(String token) {
        var _ = JoinToken.parse(token);
    }

    /** Returns whether a well-formed token is a scoped one. */
    public static boolean isScoped(String token) {
        return JoinToken.parse(token).isScoped();
    }

    /** Joins a swarm through the first manager that responds. */
    public static SwarmMembership join(Settings settings, String token, List<InetSocketAddress> managers)
            throws IOException {
        if (!settings.isTemporary() && isScoped(token)) {
            throw new JoinAbortedException(
                    "a scoped token admits no node that could run tasks: use it with forward, proxy, connect, the agent,"
                            + " an Overlay, or SwarmConfig.temporary. Other nodes need the token that"
                            + " \"swarm join-token worker\" prints");
        }
        return new SwarmJoin(() -> token).attempt(settings, managers);
    }

    /** Resumes the membership that is stored in the directory. */
    public static SwarmMembership resume(Settings settings) throws IOException {
        return new SwarmMembership(settings, Memberships::resume);
    }

    /**
     * Forces a new cluster from the stored state, with this node as its only manager, after the swarm has permanently
     * lost its quorum.
     */
    public static SwarmMembership forceNewCluster(Settings settings) throws IOException {
        return new SwarmMembership(settings, Memberships::forceNewCluster);
    }

    /** Recreates a swarm from a backup, with this node as its only manager. */
    public static SwarmMembership restore(Settings settings, SwarmBackup backup) throws IOException {
        return new SwarmMembership(
                settings, (setup, advertise) -> Memberships.restore(setup, advertise, backup.content()));
    }

    /**
     * Imports the networks and endpoint addresses of a formerly standalone node into the swarm, so that its workloads
     * keep their addresses. Rejected imports are logged.
     */
    public void importNetworks(OverlayNode node) throws IOException {
        new NetworkImporter(membership, host, settings.log()).importState(node);
    }

    /**
     * Creates the ingress network of a new swarm. Call this after {@link #importNetworks}, so that the ingress network
     * is not allocated a subnet or VNI that an imported network needs.
     */
    public void createIngressNetwork() throws IOException {
        Ingress.create(membership.requireManager(), host);
    }

    /**
     * Waits indefinitely for the managers to resend the node's task and network assignments, if the stored copy has
     * been lost.
     */
    public void awaitLostAssignments() throws IOException {
        if (membership.assignments().isEmpty() && !settings.isTemporary()) {
            LOG.warn(
                    settings.log(),
                    "node " + settings.name()
                            + " is waiting for its assignments from the swarm's managers: "
                            + directory.resolve("node/news")
                            + " is missing or corrupt, so they must resend it");
        }
        while (membership.assignments().isEmpty()) {
            host.pause(POLL_INTERVAL);
        }
    }

    /**
     * Waits for the first assignments from the managers, and then starts tracking the gossip keys and monitoring the
     * connection to the managers. Must not be called again after it has succeeded.
     *
     * @throws IOException if no assignments are stored and none arrive within the timeout
     */
    public void activate() throws IOException {
        var _ = membership.await(_ -> true, TIMEOUT);
        active = new Active(
                SwarmGossip.of(membership, host), new ManagerContactMonitor(membership, host, settings.log()));
    }

    /** Returns the gossip configuration of an overlay node with the given data-path and advertised addresses. */
    public GossipConfig gossipConfig(NodeConfig node, String advertise) throws IOException {
        return Objects.requireNonNull(active, "the swarm membership has not been started")
                .gossip()
                .config(String.valueOf(node.dataPath()), advertise);
    }

    /**
     * Starts an overlay node as a swarm member. The node's workloads are blocked from reaching the manager port.
     *
     * @param config the node's configuration; its name and gossip settings are replaced by those of the swarm
     * @param options the node's options. A manager always uses {@link PortPolicy#FIXED}, and a worker on a manager's
     *     address takes free ports unless its policy is {@code FIXED}
     * @param advertise the IP address at which other nodes currently reach this host; the managers are notified if it
     *     has changed
     */
    public OverlayNode startNode(NodeConfig config, NodeOptions options, String advertise) throws IOException {
        membership.updateAddress(advertise);
        NodeConfig complete = SwarmSettings.complete(config, membership, gossipConfig(config, advertise));
        if (complete.keys().ringFile() == null && !settings.isTemporary()) {
            complete = complete.keys(complete.keys().ringFile(SwarmSettings.usableRing(directory, settings.log())));
        }
        var managers = new SwarmManagers(membership, host);
        OverlayNode node = managers.startNode(
                complete,
                options.gateway(options.gateway().closePort(settings.listen().port()))
                        .ports(portPolicy(config, options.ports(), advertise)));
        managers.enforceRulesOn(node, settings.log());
        if (settings.isTemporary()) {
            managers.renewAddressesOn(node, settings.log());
        }
        return node;
    }

    /** Adapts the requested port policy to the node's role and address. */
    private PortPolicy portPolicy(NodeConfig config, PortPolicy requested, String advertise) {
        // A manager must have the default gossip port, because the other nodes join gossip through the managers.
        if (status().isManager() || requested == PortPolicy.FIXED) {
            return PortPolicy.FIXED;
        }
        if (config.port() != dataPathPort()) {
            return requested;
        }
        // A manager on this address could not restart without its ports, so leave them to it even while they are free.
        if (hasManagerAt(advertise)) {
            return PortPolicy.FREE;
        }
        // The swarm's port is the default for its members, whatever its number.
        return requested == PortPolicy.AUTO ? PortPolicy.PREFERRED : requested;
    }

    /** Returns whether another node at this address is a manager. A worker also knows the addresses of former managers. */
    private boolean hasManagerAt(String address) {
        return view().managers().stream()
                .filter(manager -> !manager.equals(membership.node()))
                .flatMap(manager -> membership.find(manager).stream())
                .anyMatch(at -> at.getHostString().equals(address));
    }

    /** Starts the agent for a node that {@link #startNode} has returned. Close the agent before the node. */
    public SwarmAgent startAgent(OverlayNode node, NetworkReconciler reconciler, SwarmAgent.Settings agent) {
        return new SwarmAgent(membership, host, node, reconciler, agent);
    }

    public MemberStatus status() {
        NodeView view = view();
        List<HostPort> managers = membership.managers().stream()
                .map(at -> new HostPort(at.getHostString(), at.getPort()))
                .toList();
        return new MemberStatus(
                view.swarm(),
                membership.node(),
                view.name(),
                view.raftId() > 0,
                managers,
                membership.anyProblem(),
                view.requiresVerified());
    }

    /** Returns the specifications of the tasks that were last assigned to this node, by task ID. */
    public Map<String, TaskSpec> assignedTasks() {
        var tasks = new TreeMap<String, TaskSpec>();
        for (NodeView.Task task : view().tasks().orElse(List.of())) {
            try {
                tasks.put(task.id(), TaskCodec.read(task.run()));
            } catch (IllegalArgumentException e) {
                LOG.warn(settings.log(), "cannot read the settings of task " + task.id() + ": " + e.getMessage());
            }
        }
        return tasks;
    }

    /** Returns the IDs of this node's tasks that are in their service's history. */
    public List<String> finishedTasks() {
        return view().finishedTasks();
    }

    /** Returns the known addresses that lead to the managers, or none while no manager responds. */
    public List<HostPort> contactAddresses() {
        return membership.reachesManagers()
                ? Stream.concat(membership.managers().stream(), membership.entryPoints().stream())
                        .map(at -> new HostPort(at.getHostString(), at.getPort()))
                        .toList()
                : List.of();
    }

    /** Returns the UDP port that the swarm's nodes use for the data path. */
    public int dataPathPort() {
        return view().dataPathPort();
    }

    /**
     * Returns whether the network exists in the swarm. Returns false if the network is not known locally and the
     * managers are unreachable.
     */
    public boolean hasNetwork(String name) {
        try {
            return view().networks().stream().map(NetworkEntry::name).anyMatch(name::equalsIgnoreCase)
                    || !membership.network(name).id().isEmpty();
        } catch (IOException _) {
            return false; // The network does not exist, or the managers are unreachable.
            // Unreachable managers are listed in the node's health report.
        }
    }

    /** Returns why the scope of this node's token does not allow an endpoint, or empty if it does. Waiting does not help. */
    public Optional<String> scopeRefusal(String network, List<String> services, Map<String, String> labels) {
        return view().scope().flatMap(scope -> scope.refusal(network).or(() -> scope.refusal(services, labels)));
    }

    /** Returns whether this node has joined with a scoped token. */
    public boolean hasScope() {
        return membership.assignments().flatMap(each -> each.view().scope()).isPresent();
    }

    /**
     * Moves this node to another scoped token, and returns that token's name. Returns empty if the managers cannot decide now,
     * which this node's health reports separately.
     *
     * @throws IOException if they refuse
     */
    public Optional<String> moveTo(String token) throws IOException {
        try {
            return membership.reachesManagers()
                    ? Optional.of(membership.moveTo(JoinToken.parse(token)))
                    : Optional.empty();
        } catch (RejectedException e) {
            if (e.code() == RejectionCode.OUTAGE) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns the labels that this node's scoped token allows, or none if it has no such token. */
    public Map<String, String> scopeLabels() {
        return view().scope().<Map<String, String>>map(scope -> scope.labels()).orElse(Map.of());
    }

    /** Asks a manager for the names of the networks in which this node may attach endpoints. */
    public List<String> attachableNetworks() throws IOException {
        return membership.attachableNetworks();
    }

    /** Returns whether the managers have removed this node for good. */
    public boolean isRemoved() {
        return membership.isRemoved();
    }

    private NodeView view() {
        return membership.assignments().orElseThrow().view();
    }

    public ClusterView cluster() {
        return new ClusterView(membership);
    }

    /** Returns the swarm's join tokens and certificate authority. */
    public Credentials credentials() {
        return new Credentials(membership);
    }

    /** Takes a backup of the swarm's state. Fails on a worker. */
    public SwarmBackup backup() throws IOException {
        return new SwarmBackup(membership.requireManager().backup());
    }

    /**
     * Rediscovers this swarm's managers by contacting the given addresses. The node keeps its identity, role and
     * labels.
     *
     * @return whether the manager addresses have changed
     * @throws UnreachableException if no manager of this swarm responds at the given addresses
     * @throws IOException if a manager rejects this node
     */
    public boolean findManagers(List<InetSocketAddress> addresses) throws IOException {
        List<InetSocketAddress> before = membership.managers();
        try {
            membership.findManagers(addresses);
        } catch (IOException e) {
            throw e instanceof RejectedException ? e : new UnreachableException(e);
        }
        return !before.equals(membership.managers());
    }

    /** Throws if {@link #forceNewCluster} would fail because this node has no usable Raft log. */
    public void requireRaftLog() throws IOException {
        membership.requireManagerLog();
    }

    /**
     * Leaves the swarm and deletes the node's identity. The caller then stops the tasks, and calls {@link #close} and
     * {@link #deleteKeyRing}.
     *
     * @param isForced whether to leave even if this node is a manager or no manager can be notified
     */
    public void leave(boolean isForced) throws IOException {
        membership.leave(isForced);
    }

    /** Deletes the stored data-path keys after the node has left the swarm. */
    public void deleteKeyRing() throws IOException {
        if (!settings.isTemporary()) {
            Files.deleteIfExists(SwarmSettings.ring(directory));
        }
    }

    /** Disconnects from the swarm. The node remains a member, unless it is temporary. Idempotent. */
    @Override
    public void close() throws IOException {
        Active running = active;
        if (running != null) {
            running.monitor().close();
            running.gossip().close();
        }
        if (settings.isTemporary()) {
            membership.leave(true);
        }
        membership.close();
    }
}
