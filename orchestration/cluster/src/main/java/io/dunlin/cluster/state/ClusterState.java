package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Command.PlanTasks;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Command.ClaimSubnet;
import io.dunlin.ipam.Command.RequestSubnet;
import io.dunlin.ipam.Family;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.MalformedStateException;
import io.dunlin.ipam.Requester;
import io.dunlin.ipam.Result;
import io.dunlin.ipam.Subnet;
import io.dunlin.ipam.Usage;
import io.dunlin.ipam.UsageListener;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The replicated state machine of a swarm. {@link #apply} is deterministic, so all managers reach the same state from
 * the same requests. Not thread-safe.
 *
 * <p>This class is a facade: {@link StateData} holds and serializes the data, and {@link Transitions} modifies it.
 */
public final class ClusterState {
    /** The highest {@linkplain #level() state format level} that this version supports. */
    public static final int NEWEST_LEVEL = 11;

    /**
     * The lowest state format level at which managers schedule tasks and accept users' changes. Lower levels exist only
     * in stored Raft logs and snapshots, until the swarm has been {@linkplain #levelToRaise raised}.
     */
    public static final int MIN_LEVEL = 9;

    /** The lowest state format level that supports tasks. */
    public static final int TASKS_LEVEL = 4;

    /** The lowest state format level that supports secrets. */
    public static final int SECRETS_LEVEL = 5;

    /** The lowest state format level that binds each node's ID to its public key. */
    public static final int NODE_KEYS_LEVEL = 6;

    /**
     * The lowest state format level that supports extended task specifications, several networks per service, configs,
     * task details and history, node descriptions, and temporary nodes.
     */
    public static final int EXTENDED_LEVEL = 7;

    /** The lowest state format level that supports scoped tokens and {@link #requiresVerified}. */
    public static final int VERIFIED_LEVEL = 8;

    /** The lowest state format level at which several services with tasks may publish the same port in host mode. */
    public static final int SHARED_PORTS_LEVEL = 8;

    /** The lowest state format level whose nodes can read a volume name that only a plugin accepts. */
    public static final int VOLUME_NAMES_LEVEL = 8;

    /** The lowest state format level in which the {@link #heartbeat} can be set. */
    public static final int HEARTBEAT_LEVEL = 9;

    /**
     * The lowest state format level at which every network is encrypted unless it is marked as plaintext. Raising a swarm
     * to it encrypts the existing networks, and needs all nodes, because a node below it cannot switch while it runs.
     */
    public static final int ENCRYPTED_LEVEL = 10;

    /**
     * The lowest state format level at which a scoped token can reserve endpoint names, admit a node that keeps its state, and
     * take over the nodes of another token.
     */
    public static final int NAMES_LEVEL = 11;

    /** The prefix of a node's ingress endpoint name, which is followed by the node's name. */
    static final String INGRESS_PREFIX = "ingress-";

    private final StateData data;
    private final Transitions transitions;

    private ClusterState(StateData data) {
        this.data = data;
        this.transitions = new Transitions(data);
    }

    /** Returns the state before a swarm is initialized. */
    public static ClusterState empty() {
        return new ClusterState(new StateData(
                IpamState.of(IpamConfig.defaults(), UsageListener.NONE).orElseThrow()));
    }

    // ------------------------------------------------------------------ changes

    /** Applies a request atomically. A retried request returns its original outcome and has no further effect. */
    public Outcome apply(Request request) {
        return transitions.apply(request);
    }

    /**
     * Makes the given manager the only manager, after the other managers have been lost permanently. They are demoted
     * to workers and keep their endpoints.
     *
     * @param manager the ID of the remaining manager
     */
    public void takeOver(String manager) {
        transitions.takeOver(manager);
    }

    /**
     * Installs a new node as the only manager after the cluster state has been restored from a backup. The new node
     * replaces any node with the same name, and inherits that node's endpoints. All scoped tokens are revoked,
     * because the backup cannot tell which of them have been revoked since.
     *
     * @param manager the new node
     */
    public Outcome restore(NodeEntry manager) {
        return transitions.restore(manager);
    }

    // ------------------------------------------------------------------ queries

    /** Returns the swarm's ID; empty before it is initialized. */
    public String swarm() {
        return data.swarm;
    }

    /**
     * Returns the state format level, a version number that determines which commands and state fields may be used. It
     * is raised only when every manager supports the new level, because an older manager could not apply the Raft log.
     */
    public int level() {
        return data.level;
    }

    /** Returns whether the swarm is at {@link #EXTENDED_LEVEL} or higher. */
    public boolean isExtended() {
        return data.isExtended();
    }

    /**
     * Returns the level to which the swarm should be raised, or empty if its level suffices. That is
     * {@link #MIN_LEVEL} until all nodes support {@link #ENCRYPTED_LEVEL}, and then the highest level that all managers support.
     */
    public OptionalInt levelToRaise() {
        int ofManagers = nodes().stream()
                .filter(node -> node.role() == Role.MANAGER)
                .mapToInt(NodeEntry::level)
                .reduce(NEWEST_LEVEL, Math::min);
        int wanted = nodes().stream().allMatch(node -> node.level() >= ENCRYPTED_LEVEL) ? ofManagers : MIN_LEVEL;
        return wanted > data.level && !data.swarm.isEmpty() ? OptionalInt.of(wanted) : OptionalInt.empty();
    }

    /** Returns the managers that keep the swarm below {@link #MIN_LEVEL}, because they last reported a lower level. */
    public List<NodeEntry> outdatedManagers() {
        return nodes().stream()
                .filter(node -> node.role() == Role.MANAGER && node.level() < MIN_LEVEL)
                .toList();
    }

    /** Returns the time of the next data-path key rotation, in milliseconds since the epoch. */
    public long keysDueMillis() {
        return data.keysDueMillis;
    }

    /** Returns the default UDP port of the nodes' data path. */
    public int dataPathPort() {
        return data.dataPathPort;
    }

    /** Returns the configuration of the address pools from which network subnets are allocated. */
    public IpamConfig poolConfig() {
        return data.pools.config();
    }

    /** Returns the free subnets in the order in which the pools would allocate them, without changing this state. */
    public Stream<Subnet> nextSubnets(Family family) {
        IpamState copy = copyOfPools();
        var request = new RequestSubnet(Requester.ANONYMOUS, family, data.nowMillis);
        return Stream.iterate(copy.apply(request), Result.Granted.class::isInstance, _ -> copy.apply(request))
                .map(Result::orElseThrow);
    }

    /** Returns the first of the subnets that is neither allocated, quarantined nor excluded. */
    public Optional<Subnet> firstFree(Stream<Subnet> candidates) {
        IpamState copy = copyOfPools();
        return candidates
                .filter(subnet -> poolConfig().exclusions().stream().noneMatch(subnet::overlaps))
                .filter(subnet ->
                        copy.apply(new ClaimSubnet(Requester.ANONYMOUS, AddressPlan.of(subnet), data.nowMillis))
                                instanceof Result.Granted)
                .findFirst();
    }

    private IpamState copyOfPools() {
        try {
            return IpamState.read(data.pools.toBytes(), UsageListener.NONE);
        } catch (MalformedStateException e) {
            throw new IllegalStateException("the address pools cannot be copied", e);
        }
    }

    public List<Usage> usage() {
        return data.pools.usage();
    }

    public List<Usage> usage(NetworkEntry network) {
        return network.subnets().stream()
                .flatMap(plan -> data.pools.usage(plan.subnet()).stream())
                .toList();
    }

    /** Returns all nodes, ordered by ID. */
    public Collection<NodeEntry> nodes() {
        return data.nodes.all();
    }

    public Optional<NodeEntry> node(String id) {
        return data.nodes.find(id);
    }

    /** Returns the names by which users know the nodes. The result reflects later changes to this state. */
    public NodeNames nodeNames() {
        return new NodeNames(data.nodes.all(), data.tasks.capacities());
    }

    /** Returns whether a node with this ID has been removed, and therefore must not be admitted again. */
    public boolean wasRemoved(String node) {
        return data.nodes.wasRemoved(node) || hasDeparted(node);
    }

    /** Returns whether the node was temporary, and has left or was dropped without an operator removing it. */
    public boolean hasDeparted(String node) {
        return data.temporary.hasDeparted(node);
    }

    public TemporaryNodes temporaryNodes() {
        return data.temporary;
    }

    public ScopedTokens tokens() {
        return data.tokens;
    }

    /** Returns what a node may use, given its ID. Returns empty unless it is a member that has joined with a scoped token. */
    public Optional<Scope> scope(String node) {
        return data.tokens.ofNode(node).map(TokenEntry::scope);
    }

    boolean onlyAttaches(String node) {
        return data.onlyAttaches(node);
    }

    /** Returns why a {@link Command.MoveToToken} would be rejected, or empty if it would not. */
    public Optional<Outcome> refusalOfMove(String node, String token) {
        return Permissions.checkMove(data, node, token);
    }

    /** Returns whether the swarm refuses nodes and identities that cannot be verified. This is never turned off again. */
    public boolean requiresVerified() {
        return data.requiresVerified;
    }

    /** Returns the period of the dispatcher {@link Heartbeat}. */
    public Duration heartbeat() {
        return data.heartbeat;
    }

    /** Returns the generation of the gossip key: one for each removed node, and for each batch of departed ones. */
    public int removals() {
        return data.nodes.removals() + data.temporary.rotations();
    }

    /** Returns the names of the most recently removed nodes, except names that are in use again. */
    public List<String> removed() {
        return data.nodes.removed(data.temporary);
    }

    /** Returns the trusted root CA certificates, in PEM format. */
    public List<String> roots() {
        return data.trust.roots();
    }

    /**
     * Returns the private key of a root CA, encrypted with the previous root CA's key, or an empty string if the
     * cluster state does not contain it.
     */
    public String encryptedKey(String root) {
        return data.trust.encryptedKey(root);
    }

    /**
     * Returns the nodes that are blocking a root CA rotation: nodes without a certificate from the next root CA, and
     * managers without its private key.
     */
    public List<String> uncertified() {
        return data.trust.awaited(data.managerIds());
    }

    /** Returns whether a node still has to switch to a certificate issued by the new root CA during a CA rotation. */
    public boolean needsCertificate(String node) {
        return data.trust.uncertified().contains(node);
    }

    /**
     * Returns the certificate of the next root CA while a CA rotation is proposed or in progress, or an empty string
     * otherwise.
     */
    public String nextRoot() {
        return data.trust.next();
    }

    /** Returns the managers that have not confirmed the current step of a root CA rotation. */
    public List<String> managersWithoutNextRoot() {
        return data.trust.next().isEmpty() ? List.of() : data.trust.withoutNext(data.managerIds());
    }

    public boolean hasMajorityNextRoot() {
        return data.trust.hasMajority(data.managerIds());
    }

    public NodeKeys nodeKeys() {
        return data.trust.nodeKeys();
    }

    public boolean isManager(String node) {
        return data.nodes
                .find(node)
                .filter(entry -> entry.role() == Role.MANAGER)
                .isPresent();
    }

    /**
     * Returns whether any request from the given node has been applied with a sequence number of at least
     * {@code number}.
     */
    public boolean hasApplied(String node, long number) {
        return data.outcomes.hasApplied(node, number);
    }

    /** Returns whether this very request has been applied, or can no longer be. */
    public boolean isSettled(Request request) {
        return data.outcomes.isSettled(request);
    }

    public Duration certificateValidity() {
        return Duration.ofSeconds(data.trust.validitySeconds());
    }

    /** Returns the number of times that the join token of a role has been rotated. */
    public int tokenRotations(Role role) {
        return data.trust.tokenRotations(role);
    }

    /** Returns all networks, ordered by ID. */
    public Collection<NetworkEntry> networks() {
        return data.networks.all();
    }

    /** Returns the removed networks that keep their subnets and VNI until their last task has stopped. */
    public Collection<NetworkEntry> retiredNetworks() {
        return data.networks.retired();
    }

    /** Finds a network by its case-insensitive name, or by its ID. */
    public Optional<NetworkEntry> network(String name) {
        return data.networks.namedOrWithId(name);
    }

    /** Returns the addresses of an endpoint, given the IDs of its network and node; empty if it is not attached. */
    public List<Address> addresses(String network, String node, String endpoint) {
        return data.networks.addresses(network, node, endpoint);
    }

    /** An attached endpoint, with the ID of its node and its allocated addresses. */
    public record Attached(String node, String endpoint, List<Address> addresses) {
        public Attached {
            addresses = List.copyOf(addresses);
        }
    }

    /** Returns all endpoints with addresses in a network, ordered by node and name. */
    public List<Attached> attached(String network) {
        return data.networks.attached(network);
    }

    /** Returns the IDs of the nodes that have endpoints in a network. */
    public Set<String> nodesIn(String network) {
        return data.networks.nodesIn(network);
    }

    List<NodeView.Endpoint> endpoints(String network, String node) {
        return data.networks.endpoints(network, node);
    }

    /** Returns all services, ordered by ID. */
    public Collection<ServiceEntry> services() {
        return data.services.all();
    }

    public Optional<ServiceEntry> service(String id) {
        return data.services.find(id);
    }

    /** Returns all tasks that have not ended, ordered by ID. */
    public Collection<TaskEntry> tasks() {
        return data.tasks.all();
    }

    /**
     * Returns the most recently ended tasks of the existing services, oldest first. Each has the phase {@code ENDED},
     * the time of its end, and a {@linkplain TaskEntry#result() result}. The history is empty below
     * {@link #EXTENDED_LEVEL}, and keeps five tasks per slot and a limited number in total.
     */
    public List<TaskEntry> history() {
        return data.tasks.history().all();
    }

    /** Returns the part of the {@link #history()} that belongs to the service with the given ID, newest first. */
    public List<TaskEntry> history(String service) {
        return data.tasks.history().of(service);
    }

    /** Returns what a node has reported about its host, or {@link NodeDescription#NONE}. */
    public NodeDescription description(String node) {
        NodeCapacity capacity = capacities().get(node);
        return capacity == null ? NodeDescription.NONE : capacity.description();
    }

    /** Returns the IDs of a task's networks, in the order of its specification; empty if its service has been removed. */
    public List<String> networksOf(TaskEntry task) {
        return data.networksOf(task);
    }

    Services serviceTable() {
        return data.services;
    }

    /** Returns the ID of the own network in a service's {@linkplain ServiceVersions#previous previous definition}. */
    public String previousNetwork(ServiceEntry service) {
        return data.services.previousNetwork(service);
    }

    /** Returns the size of one of the {@link #services}. */
    public ServiceSize size(ServiceEntry service) {
        return data.services.derived(service).size();
    }

    public Revisions revisions() {
        return data.revisions;
    }

    Tasks taskTable() {
        return data.tasks;
    }

    /** Returns the capacity that each node has reported, keyed by node ID. */
    public Map<String, NodeCapacity> capacities() {
        return data.tasks.capacities();
    }

    /** Returns the number of {@linkplain PlanTasks scheduling plans} applied so far. */
    public int taskPlans() {
        return data.tasks.plans();
    }

    /**
     * Returns whether an attach request is for a task's endpoint. The request must name the task's node and one of its
     * networks.
     */
    boolean isTaskEndpoint(Attach attach) {
        return data.isTaskEndpoint(attach);
    }

    List<TaskEntry> tasksOn(String node) {
        return data.tasks.on(node);
    }

    public Secrets secrets() {
        return data.secrets;
    }

    /**
     * Returns a modification counter that increases whenever the state may have changed. It is not replicated, and is
     * reset when the state is loaded.
     */
    public long changes() {
        return data.changes;
    }

    /** Returns the latest timestamp of any applied request, in milliseconds since the epoch. */
    public long nowMillis() {
        return data.nowMillis;
    }

    // ------------------------------------------------------------------ encoding

    /** Encodes the whole state. Equal states have equal encodings. */
    public byte[] toBytes() {
        return data.toBytes();
    }

    /**
     * Parses the output of {@link #toBytes}.
     *
     * @throws MalformedBytesException if the bytes are malformed, or have a format level that this version does not support
     */
    public static ClusterState read(byte[] bytes) {
        return new ClusterState(StateData.read(bytes));
    }
}
