package io.dunlin.node.network.services;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.gossip.PutResult;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.Table;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.LegalName;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.Problem;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.packet.policy.OutsideClients;
import io.dunlin.node.packet.policy.ServiceRules;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.records.PolicyRecord;
import io.dunlin.node.state.services.GossipedPolicies;
import io.dunlin.node.state.services.OutdatedNodes;
import io.dunlin.node.state.services.PolicyStore;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Merges the gossiped and the managed access policies of one network, and enforces them for its local endpoints.
 * Thread-safe.
 */
public final class ServicePolicies {
    private final NodeEnvironment env;
    private final NodeLock lock;
    private final NodeMembership membership;
    private final NetworkState network;
    private final PolicyStore policyStore;

    @GuardedBy("lock")
    private final Guards guards;

    @GuardedBy("lock")
    private final GossipedPolicies gossiped;

    @GuardedBy("lock")
    private final EndpointGuards endpointGuards;

    @GuardedBy("lock")
    private final Map<Attachment, OutsideClients> outsideClients = new HashMap<>();

    @GuardedBy("lock")
    private Map<String, AccessPolicy> managed = Map.of();

    @GuardedBy("lock")
    private @Nullable SortedSet<Row> learnedRows;

    @GuardedBy("lock")
    private boolean isClosed;

    private volatile ServiceRules snapshot = ServiceRules.NONE;

    public ServicePolicies(
            NodeEnvironment env,
            NodeLock lock,
            NodeMembership membership,
            NetworkState network,
            Guards guards,
            PolicyStore policyStore) {
        this.env = env;
        this.lock = lock;
        this.membership = membership;
        this.network = network;
        this.guards = guards;
        this.policyStore = policyStore;
        this.gossiped = new GossipedPolicies(env.name(), network.vni(), this::announce);
        this.endpointGuards = new EndpointGuards(env, guards, network.vni());
    }

    /** Replaces the policy of a service, and writes it to disk unless the caller holds the lock. */
    public void set(String service, AccessPolicy policy) {
        String name = nameOf(service);
        Objects.requireNonNull(policy, "policy");
        synchronized (lock) {
            try (var _ = lock.change()) {
                network.requireOpen();
                learn();
                if (!policy.equals(policyOf(name))) {
                    requireSettable(service, policy);
                    gossiped.set(name, policy, env.wallClock().getAsLong());
                    changed();
                }
            }
        }
        if (!Thread.holdsLock(lock)) {
            policyStore.flush();
        }
    }

    @GuardedBy("lock")
    private void requireSettable(String service, AccessPolicy policy) {
        if (managed.containsKey(nameOf(service))) {
            throw new IllegalStateException("service \"" + service
                    + "\" belongs to the swarm: change its rules by updating the service on a manager");
        }
        List<String> outdated = policy.isOpen() ? List.of() : outdatedNodes();
        if (!outdated.isEmpty()) {
            throw new IllegalStateException(
                    "cannot set the rules of service \"" + service + "\": " + describeOutdated(outdated));
        }
    }

    /** Undoes a {@link #set} whose service could not be created, unless the policy has been changed again. */
    void restore(String service, AccessPolicy attempted, AccessPolicy previous) {
        synchronized (lock) {
            String name = nameOf(service);
            if (!isClosed && !attempted.equals(previous) && gossiped.get(name).equals(attempted)) {
                gossiped.set(name, previous, env.wallClock().getAsLong());
                changed();
            }
        }
    }

    public AccessPolicy get(String service) {
        synchronized (lock) {
            return policyOf(service.toLowerCase(Locale.ROOT));
        }
    }

    public Map<String, AccessPolicy> all() {
        synchronized (lock) {
            var services = new TreeSet<>(gossiped.services());
            services.addAll(managed.keySet());
            return Collections.unmodifiableMap(withRules(services));
        }
    }

    public void setManaged(Map<String, AccessPolicy> policies) {
        var byName = new HashMap<String, AccessPolicy>();
        policies.forEach((service, policy) -> byName.put(nameOf(service), policy));
        Map<String, AccessPolicy> replacement = Map.copyOf(byName);
        synchronized (lock) {
            try (var _ = lock.change()) {
                network.requireOpen();
                if (!replacement.equals(managed)) {
                    managed = replacement;
                    guardAll();
                }
            }
        }
    }

    public long denied(String service) {
        synchronized (lock) {
            return guards.denied(network.vni(), service);
        }
    }

    public long audited(String service) {
        synchronized (lock) {
            return guards.audited(network.vni(), service);
        }
    }

    public OutsideClients outsideClients(Attachment endpoint) {
        synchronized (lock) {
            return outsideClients.computeIfAbsent(
                    endpoint,
                    _ -> new OutsideClients(
                            guards, network.vni(), endpoint.spec().addresses().getFirst()));
        }
    }

    /** Applies the stored policies, and then those that gossip has delivered, before the network has endpoints. */
    public void open() {
        synchronized (lock) {
            policyStore.restore(network.name(), gossiped);
            snapshot = new ServiceRules(all());
            learn();
        }
    }

    /**
     * Applies the policies that gossip has delivered. It reads the gossip table itself, which is never behind the queue
     * of updates, so an endpoint is not learned before the policies that arrived with it.
     */
    @SuppressWarnings("ReferenceEquality") // the table returns the same snapshot until a row changes
    public void learn() {
        synchronized (lock) {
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
    }

    /**
     * Guards an endpoint whose services are about to be announced. For a new endpoint, call this before its route is
     * published.
     */
    void guard(Attachment endpoint) {
        synchronized (lock) {
            if (gossiped.hasSkipped()) {
                learnedRows = null; // The endpoint may need a policy that was left out.
            }
            learn();
            endpointGuards.update(endpoint, policiesOf(endpoint));
        }
    }

    /** Guards an endpoint at its new addresses. Call this before their routes are published. */
    public void moved(Attachment endpoint, List<IpAddress> previous) {
        synchronized (lock) {
            List<IpAddress> current = endpoint.spec().addresses();
            Optional<OutsideClients> clients = Optional.ofNullable(outsideClients.get(endpoint));
            guards.move(
                    network.vni(), previous, current, () -> clients.ifPresent(each -> each.moveTo(current.getFirst())));
        }
    }

    /** Forgets an endpoint whose device the workers have released. */
    public void detached(Attachment endpoint) {
        synchronized (lock) {
            OutsideClients clients = outsideClients.remove(endpoint);
            if (clients != null) {
                clients.freeze();
            }
            endpointGuards.remove(endpoint);
        }
    }

    /**
     * Stops announcing the policies, because the node leaves the network. Its endpoints stay guarded until they are
     * detached.
     */
    public void close() {
        synchronized (lock) {
            isClosed = true;
            gossiped.withdraw();
            policyStore.detached(network.name());
        }
    }

    /** Returns the reasons why the network's policies are not enforced as they were written. */
    public List<Problem> problems() {
        var details = new ArrayList<String>();
        boolean hasRules;
        synchronized (lock) {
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

    @GuardedBy("lock")
    private void changed() {
        policyStore.save(network.name(), gossiped);
        guardAll();
    }

    /** Returns the current policies. Lock-free. */
    public ServiceRules snapshot() {
        return snapshot;
    }

    @GuardedBy("lock")
    private void guardAll() {
        snapshot = new ServiceRules(all());
        network.endpoints().forEach(endpoint -> endpointGuards.update(endpoint, policiesOf(endpoint)));
    }

    @GuardedBy("lock")
    private Map<String, AccessPolicy> policiesOf(Attachment endpoint) {
        Map<String, AccessPolicy> policies = withRules(servicesOf(endpoint));
        // An endpoint admits the union of its services' rules, so a gossiped policy could loosen a managed one.
        Set<String> owned = managed.keySet();
        boolean isManaged = policies.entrySet().stream()
                .anyMatch(entry ->
                        owned.contains(entry.getKey()) && !entry.getValue().isAudit());
        if (isManaged) {
            policies.keySet().retainAll(owned);
        }
        return policies;
    }

    @GuardedBy("lock")
    private Map<String, AccessPolicy> withRules(Collection<String> services) {
        var policies = new TreeMap<String, AccessPolicy>();
        services.forEach(service -> policies.put(service, policyOf(service)));
        policies.values().removeIf(AccessPolicy::isOpen);
        return policies;
    }

    @GuardedBy("lock")
    private AccessPolicy policyOf(String name) {
        return managed.getOrDefault(name, gossiped.get(name));
    }

    private boolean hasLocalBackend(String service) {
        return network.endpoints().stream()
                .anyMatch(endpoint -> servicesOf(endpoint).contains(service));
    }

    private static List<String> servicesOf(Attachment endpoint) {
        return endpoint.record().services().stream()
                .map(service -> service.toLowerCase(Locale.ROOT))
                .toList();
    }

    private List<String> outdatedNodes() {
        return membership
                .member()
                .map(member -> OutdatedNodes.attachedTo(network.vni(), member))
                .orElse(List.of());
    }

    private String describeOutdated(List<String> nodes) {
        return "these nodes run a version that ignores rules, so their backends accept everything: "
                + String.join(", ", nodes) + "; upgrade them, or detach them from network \""
                + network.name() + "\"";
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
                env.errors().record("cannot announce the " + subject(), new IllegalStateException(reason));
            }
        });
    }

    private @Nullable Table table() {
        return membership
                .member()
                .map(member -> member.table(PolicyRecord.TABLE))
                .orElse(null);
    }

    private String subject() {
        return "policies of network " + network.name();
    }

    private static String nameOf(String service) {
        LegalName.check("service", service);
        return service.toLowerCase(Locale.ROOT);
    }
}
