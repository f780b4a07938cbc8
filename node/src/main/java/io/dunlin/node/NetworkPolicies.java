package io.dunlin.node;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.PutResult;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.Table;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.LegalName;
import io.dunlin.node.packet.policy.OutsideClients;
import io.dunlin.node.packet.policy.ServiceRules;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.services.GossipedPolicies;
import io.dunlin.node.state.services.OutdatedNodes;
import io.dunlin.node.state.services.PolicyStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain AccessPolicy access policies} of a network's services. Each node enforces them for its own backends.
 * Names of services are compared ignoring case. Thread-safe.
 *
 * <p>A policy belongs to the name of a service, and does not depend on the service or on the node that set it. It lasts
 * until it is replaced, as long as any node is attached to the network or has {@linkplain NodeOptions#policyFile(java.nio.file.Path)
 * stored} it. If nodes set different policies concurrently,
 * all converge on the latest one. In a swarm, the managers decide the policies of the swarm's services.
 */
public final class NetworkPolicies {
    private final NodeContext node;
    private final OverlayNetwork network;
    private final GossipedPolicies gossiped;
    private final EndpointGuards guards;

    // Guarded by the node's lock.
    private Map<String, AccessPolicy> managed = Map.of();
    private final Map<Endpoint, OutsideClients> outsideClients = new HashMap<>();
    private @Nullable SortedSet<Row> learnedRows;
    private boolean isClosed;

    /** Written under the node's lock. */
    private volatile ServiceRules snapshot = ServiceRules.NONE;

    NetworkPolicies(NodeContext node, OverlayNetwork network) {
        this.node = node;
        this.network = network;
        this.gossiped = new GossipedPolicies(node.name(), network.vni(), this::announce);
        this.guards = new EndpointGuards(node, network.vni());
    }

    /**
     * Replaces the policy of a service, which need not exist yet. This node enforces it when the method returns, and the
     * other nodes as soon as gossip reaches them. Connections that the new policy does not allow are reset. Setting the
     * current policy again has no effect.
     *
     * @param policy the new policy, or {@link AccessPolicy#OPEN} to remove all rules
     * @throws IllegalArgumentException if the name is invalid
     * @throws IllegalStateException if a node whose version ignores rules is attached to the network, the service
     *     belongs to a swarm, the network has too many rules, or the network is closed
     */
    public void set(String service, AccessPolicy policy) {
        String name = nameOf(service);
        Objects.requireNonNull(policy, "policy");
        node.change(() -> {
            network.requireOpen();
            learn();
            if (policy.equals(policyOf(name))) {
                return;
            }
            if (managed.containsKey(name)) {
                throw new IllegalStateException("service \"" + service
                        + "\" belongs to the swarm: change its rules by updating the service on a manager");
            }
            List<String> outdated = policy.isOpen() ? List.of() : outdatedNodes();
            if (!outdated.isEmpty()) {
                throw new IllegalStateException(
                        "cannot set the rules of service \"" + service + "\": " + describeOutdated(outdated));
            }
            gossiped.set(name, policy, node.wallClock().getAsLong());
            changed();
        });
        if (!Thread.holdsLock(node.lock())) {
            node.policyStore().flush();
        }
    }

    /**
     * Undoes a {@link #set} whose service could not be created, unless the policy has been changed again. The caller must
     * be inside {@link NodeContext#change}.
     */
    void restore(String service, AccessPolicy attempted, AccessPolicy previous) {
        String name = nameOf(service);
        if (!isClosed && !attempted.equals(previous) && gossiped.get(name).equals(attempted)) {
            gossiped.set(name, previous, node.wallClock().getAsLong());
            changed();
        }
    }

    /** Returns the policy that this node knows for a service, which is {@link AccessPolicy#OPEN} if it has no rules. */
    public AccessPolicy get(String service) {
        synchronized (node.lock()) {
            return policyOf(service.toLowerCase(Locale.ROOT));
        }
    }

    /** Returns a snapshot of the policies that have rules, sorted by the service's name in lower case. */
    public Map<String, AccessPolicy> all() {
        synchronized (node.lock()) {
            var services = new TreeSet<>(gossiped.services());
            services.addAll(managed.keySet());
            return Collections.unmodifiableMap(withRules(services));
        }
    }

    /**
     * Atomically replaces the policies that a swarm's managers gave this node. They are not announced to other nodes.
     * For the services in the map, including those that are {@link AccessPolicy#OPEN}, gossiped policies are ignored. A
     * swarm node calls this method itself.
     *
     * @param policies the policy of each of the swarm's services in this network, by name
     * @throws IllegalArgumentException if a name is invalid
     * @throws IllegalStateException if the network is closed
     */
    public void setManaged(Map<String, AccessPolicy> policies) {
        var byName = new HashMap<String, AccessPolicy>();
        policies.forEach((service, policy) -> byName.put(nameOf(service), policy));
        Map<String, AccessPolicy> replacement = Map.copyOf(byName);
        node.change(() -> {
            network.requireOpen();
            if (!replacement.equals(managed)) {
                managed = replacement;
                guardAll();
            }
        });
    }

    /** Returns the number of packets to this node's backends of a service that its policy has denied. */
    public long denied(String service) {
        synchronized (node.lock()) {
            return node.guards().denied(network.vni(), service);
        }
    }

    /** Returns the number of packets to this node's backends of a service that its policy in audit mode would deny. */
    public long audited(String service) {
        synchronized (node.lock()) {
            return node.guards().audited(network.vni(), service);
        }
    }

    /**
     * Returns the rules of an attached endpoint, for the clients that reach its program through the host. Applications
     * cannot call this method.
     */
    @SuppressWarnings("exports")
    public OutsideClients outsideClients(Endpoint endpoint) {
        synchronized (node.lock()) {
            return outsideClients.computeIfAbsent(
                    endpoint,
                    _ -> new OutsideClients(
                            node.guards(),
                            network.vni(),
                            endpoint.spec().addresses().getFirst()));
        }
    }

    /**
     * Applies the stored policies, and then those that gossip has delivered, before the network has endpoints. The caller
     * must be inside {@link NodeContext#change}.
     */
    void open() {
        node.policyStore().restore(network.spec().name(), gossiped);
        snapshot = new ServiceRules(all());
        learn();
    }

    /**
     * Applies the policies that gossip has delivered. It reads the gossip table itself, which is never behind the queue
     * of updates, so an endpoint is not learned before the policies that arrived with it. The caller must be inside
     * {@link NodeContext#change}.
     */
    @SuppressWarnings("ReferenceEquality") // the table returns the same snapshot until a row changes
    void learn() {
        Table table = table();
        if (table == null || isClosed) {
            return;
        }
        SortedSet<Row> rows = table.rows();
        if (rows != learnedRows) {
            learnedRows = rows;
            if (gossiped.learn(rows, this::hasLocalBackend)) {
                changed();
            }
        }
    }

    /**
     * Guards an endpoint whose services are about to be announced. For a new endpoint, call this before its route is
     * published. The caller must be inside {@link NodeContext#change}.
     */
    void guard(Endpoint endpoint) {
        if (gossiped.hasSkipped()) {
            learnedRows = null; // The endpoint may need a policy that was left out.
        }
        learn();
        guards.update(endpoint, policiesOf(endpoint));
    }

    /** Forgets an endpoint whose device the workers have released. The caller must hold the node's lock. */
    void detached(Endpoint endpoint) {
        OutsideClients clients = outsideClients.remove(endpoint);
        if (clients != null) {
            clients.freeze();
        }
        guards.remove(endpoint);
    }

    /**
     * Stops announcing the policies, because the node leaves the network. Its endpoints stay guarded until they are
     * detached. The caller must hold the node's lock.
     */
    void close() {
        isClosed = true;
        gossiped.withdraw();
        node.policyStore().detached(network.spec().name());
    }

    /** Returns the reasons why the network's policies are not enforced as they were written. */
    List<Problem> problems() {
        var details = new ArrayList<String>();
        boolean hasRules;
        synchronized (node.lock()) {
            details.addAll(gossiped.faults());
            hasRules = !all().isEmpty();
        }
        List<String> outdated = hasRules ? outdatedNodes() : List.of();
        if (!outdated.isEmpty()) {
            details.addFirst(describeOutdated(outdated));
        }
        return details.isEmpty()
                ? List.of()
                : List.of(new Problem(Problem.SERVICE, subject(), String.join("; ", details)));
    }

    private void changed() {
        node.policyStore().save(network.spec().name(), gossiped);
        guardAll();
    }

    /** Returns the current policies. Lock-free. */
    ServiceRules snapshot() {
        return snapshot;
    }

    private void guardAll() {
        snapshot = new ServiceRules(all());
        network.endpoints().forEach(endpoint -> guards.update(endpoint, policiesOf(endpoint)));
    }

    private Map<String, AccessPolicy> policiesOf(Endpoint endpoint) {
        Map<String, AccessPolicy> policies = withRules(servicesOf(endpoint));
        // An endpoint admits the union of its services' rules, so a gossiped policy could loosen a managed one.
        boolean isManaged = policies.entrySet().stream()
                .anyMatch(entry ->
                        managed.containsKey(entry.getKey()) && !entry.getValue().isAudit());
        if (isManaged) {
            policies.keySet().retainAll(managed.keySet());
        }
        return policies;
    }

    private Map<String, AccessPolicy> withRules(Collection<String> services) {
        var policies = new TreeMap<String, AccessPolicy>();
        services.forEach(service -> policies.put(service, policyOf(service)));
        policies.values().removeIf(AccessPolicy::isOpen);
        return policies;
    }

    private AccessPolicy policyOf(String name) {
        return managed.getOrDefault(name, gossiped.get(name));
    }

    private boolean hasLocalBackend(String service) {
        return network.endpoints().stream()
                .anyMatch(endpoint -> servicesOf(endpoint).contains(service));
    }

    private static List<String> servicesOf(Endpoint endpoint) {
        return endpoint.record().services().stream()
                .map(service -> service.toLowerCase(Locale.ROOT))
                .toList();
    }

    private List<String> outdatedNodes() {
        ClusterMember member = node.member();
        return member == null ? List.of() : OutdatedNodes.attachedTo(network.vni(), member);
    }

    private String describeOutdated(List<String> nodes) {
        return "these nodes run a version that ignores rules, so their backends accept everything: "
                + String.join(", ", nodes) + "; upgrade them, or detach them from network \""
                + network.spec().name() + "\"";
    }

    private void announce(String key, @Nullable Bytes value) {
        Table table = table();
        if (table == null) {
            return;
        }
        if (value == null) {
            var _ = table.remove(key);
            return;
        }
        var _ = table.put(key, value).thenAccept(result -> {
            if (result instanceof PutResult.Refused(String reason)) {
                node.errors().record("cannot announce the " + subject(), new IllegalStateException(reason));
            }
        });
    }

    private @Nullable Table table() {
        ClusterMember member = node.member();
        return member == null ? null : member.table(PolicyRecord.TABLE);
    }

    private String subject() {
        return "policies of network " + network.spec().name();
    }

    private static String nameOf(String service) {
        LegalName.check("service", service);
        return service.toLowerCase(Locale.ROOT);
    }

    /** Reads the stored policies. Clusters are distinguished only by their gossip label, and by being a swarm or not. */
    static PolicyStore loadStore(NodeConfig config, NodeOptions options, boolean isInSwarm) throws IOException {
        GossipConfig gossip = config.gossip();
        String cluster = (isInSwarm ? "swarm/" : "gossip/") + (gossip == null ? "" : gossip.label());
        return PolicyStore.load(options.policyFile().orElse(null), cluster);
    }
}
