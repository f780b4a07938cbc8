package io.dunlin.node.network.services;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.gossip.Row;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.Problem;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.packet.policy.Guards;
import io.dunlin.node.packet.policy.OutsideClients;
import io.dunlin.node.packet.policy.ServiceRules;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.services.GossipedPolicies;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.node.state.services.OwnPolicies;
import io.dunlin.node.state.services.PolicyAnnouncements;
import io.dunlin.node.state.services.PolicyDigests;
import io.dunlin.node.state.services.PolicyStore;
import io.dunlin.node.state.services.Seniority;
import io.dunlin.node.state.services.ServiceDefinitions;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Merges the shared, the node's own and the managed access policies of one network, and enforces them for its local
 * endpoints. Thread-safe.
 *
 * <p>An endpoint accepts no new flow while its policies are unknown. That is so while it awaits its services, and, for a
 * backend that follows shared policies, until the node has {@linkplain PolicyDigests caught up} with the network's other
 * nodes, or has found that none answers. An {@linkplain AdoptedBackends adopted backend} also waits for its services.
 */
public final class ServicePolicies {
    private static final Duration JOIN_POLL_INTERVAL = Duration.ofMillis(20);

    /** The time after which the wait for other nodes' policies is reported as a problem. */
    private static final Duration USUAL_WAIT = Duration.ofSeconds(30);

    private final NodeEnvironment env;
    private final NodeLock lock;
    private final PolicyTable table;
    private final NetworkState network;
    private final PolicyStore policyStore;

    @GuardedBy("lock")
    private final Guards guards;

    @GuardedBy("lock")
    private final GossipedPolicies gossiped;

    @GuardedBy("lock")
    private final PolicyDigests digests;

    @GuardedBy("lock")
    private final OwnPolicies own;

    @GuardedBy("lock")
    private final EndpointGuards endpointGuards;

    @GuardedBy("lock")
    private final AdoptedBackends adopted;

    @GuardedBy("lock")
    private final Map<Attachment, OutsideClients> outsideClients = new HashMap<>();

    @GuardedBy("lock")
    private Map<String, AccessPolicy> managed = Map.of();

    @GuardedBy("lock")
    private @Nullable SortedSet<Row> learnedRows;

    @GuardedBy("lock")
    private boolean isClosed;

    @GuardedBy("lock")
    private boolean isReviewScheduled;

    /** Whether the node has yet to receive the policies of other nodes. Once false, it stays so. */
    @GuardedBy("lock")
    private boolean awaitsOthers = true;

    @GuardedBy("lock")
    private long openedAtNanos;

    /** Whether a change has failed, so that the guards may lag behind the policies. */
    @GuardedBy("lock")
    private boolean wasInterrupted;

    private volatile ServiceRules snapshot = ServiceRules.NONE;

    public ServicePolicies(
            NodeEnvironment env,
            NodeLock lock,
            NodeMembership membership,
            NetworkState network,
            Guards guards,
            ServiceDefinitions definitions,
            PolicyStore policyStore) {
        this.env = env;
        this.lock = lock;
        this.table = new PolicyTable(env, membership, network);
        this.network = network;
        this.guards = guards;
        this.policyStore = policyStore;
        this.gossiped = new GossipedPolicies(env.name(), network.vni(), table);
        this.digests = new PolicyDigests(env.name(), network.vni(), gossiped, table);
        this.own = new OwnPolicies(env.name(), network.vni(), table);
        this.endpointGuards = new EndpointGuards(env, guards, network.vni());
        this.adopted = new AdoptedBackends(
                env.platform(), service -> definitions.oldest(NameInNetwork.of(network.vni(), service)) != null);
    }

    /** Implements {@link io.dunlin.node.NetworkPolicies#requireStorable}. */
    public void requireStorable(AccessPolicy policy) {
        if (!policy.isOpen()) {
            policyStore.requireWritable();
        }
    }

    /** Replaces the shared policy of a service, and writes it to disk unless the caller holds the lock. */
    public void set(String service, AccessPolicy policy) {
        synchronized (lock) {
            if (own.get(nameOf(service)).isPresent()) {
                throw new IllegalStateException("this node enforces its own rules for service \"" + service
                        + "\": change them in its program, or set the shared rules on another node");
            }
            if (!share(service, policy).equals(policy)) {
                table.warnOfOwnPolicies(nameOf(service));
            }
        }
        flush();
    }

    /** Implements {@link io.dunlin.node.NetworkPolicies#share}. */
    public AccessPolicy share(String service, AccessPolicy policy) {
        String name = nameOf(service);
        Objects.requireNonNull(policy, "policy");
        AccessPolicy before;
        synchronized (lock) {
            try (var _ = lock.change()) {
                network.requireOpen();
                learn();
                before = sharedPolicyOf(name);
                requireEnforceable(name, policy);
                if (!policy.equals(before)) {
                    requireUnmanaged(service);
                    gossiped.set(name, policy, env.wallClock().getAsLong());
                    policyStore.save(network.name(), gossiped);
                }
                own.remove(name);
                if (policy.isOpen()) {
                    adopted.release(name);
                }
                guardAll();
            }
        }
        flush();
        return before;
    }

    private void flush() {
        if (!Thread.holdsLock(lock)) {
            policyStore.flush();
        }
    }

    public void setOwn(String service, AccessPolicy policy) {
        Objects.requireNonNull(policy, "policy");
        synchronized (lock) {
            try (var _ = lock.change()) {
                network.requireOpen();
                requireUnmanaged(service);
                requireEnforceable(nameOf(service), policy);
                own.set(nameOf(service), policy);
                guardAll();
            }
        }
    }

    @GuardedBy("lock")
    private void requireEnforceable(String service, AccessPolicy policy) {
        for (Attachment endpoint : network.endpoints()) {
            if (servicesOf(endpoint).contains(service)) {
                HostBackends.requireNoBypass(endpoint.spec(), endpoint.options(), Map.of(service, policy));
            }
        }
    }

    /** Refuses to make an endpoint the backend of services whose policies {@linkplain HostBackends cannot protect} it. */
    void requireEnforceable(EndpointSpec endpoint, EndpointOptions options, List<String> services) {
        synchronized (lock) {
            HostBackends.requireNoBypass(endpoint, options, policiesOf(lowerCase(services)));
        }
    }

    @GuardedBy("lock")
    private void requireUnmanaged(String service) {
        if (managed.containsKey(nameOf(service))) {
            throw new IllegalStateException("service \"" + service
                    + "\" belongs to the swarm: change its rules by updating the service on a manager");
        }
    }

    /**
     * Undoes a {@link #set} whose service could not be created, unless the policy has been changed again, or adopted backends
     * would be left open.
     */
    void restore(String service, AccessPolicy attempted, AccessPolicy previous) {
        synchronized (lock) {
            String name = nameOf(service);
            boolean wouldOpen = previous.isOpen() && adopted.isAwaited(name);
            if (!isClosed
                    && !wouldOpen
                    && !attempted.equals(previous)
                    && gossiped.get(name).equals(attempted)) {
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
            services.addAll(own.services());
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
                if (!replacement.equals(managed) || wasInterrupted) {
                    managed = replacement;
                    guardAll();
                }
            } catch (RuntimeException | Error e) {
                wasInterrupted = true;
                throw e;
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
            openedAtNanos = env.nanoClock().getAsLong();
            guardAll();
            learn();
            if (awaitsOthers) {
                env.supervisor().complete("dunlin-policy-join", this::awaitOthers);
            }
        }
    }

    /** Ends the wait for other nodes also if none answers, in which case gossip delivers nothing. */
    private void awaitOthers() {
        while (true) {
            LockSupport.parkNanos(JOIN_POLL_INTERVAL.toNanos());
            synchronized (lock) {
                if (isClosed || !awaitsOthers) {
                    return;
                }
                if (!awaitsRows() && !lacksPolicies()) {
                    try (var _ = lock.change()) {
                        learn();
                    }
                }
            }
        }
    }

    /**
     * Applies the policies that gossip has delivered. It reads the gossip table itself, which is never behind the queue
     * of updates, so an endpoint is not learned before the policies that arrived with it.
     */
    public void learn() {
        synchronized (lock) {
            boolean hasHeard = awaitsOthers && !awaitsRows(); // This must precede the reading of the rows.
            learnRows();
            if (hasHeard && !isClosed && !lacksPolicies()) {
                awaitsOthers = false;
                wasInterrupted = true; // until all endpoints are guarded
                guardAll();
            }
        }
    }

    /** Stored policies stand in for those of seeds that do not answer. */
    @GuardedBy("lock")
    private boolean awaitsRows() {
        return table.awaitsRows(gossiped.services().isEmpty());
    }

    @GuardedBy("lock")
    private boolean lacksPolicies() {
        SortedSet<Row> rows = table.rows().orElse(null);
        Seniority seniority = table.seniority().orElse(null);
        return rows != null && seniority != null && digests.differFromAll(rows, seniority);
    }

    @SuppressWarnings("ReferenceEquality") // the table returns the same snapshot until a row changes
    private void learnRows() {
        synchronized (lock) {
            SortedSet<Row> rows = table.rows().orElse(null);
            Seniority seniority = table.seniority().orElse(null);
            if (isClosed
                    || rows == null
                    || seniority == null
                    || (rows == learnedRows && !gossiped.needsReview(seniority))) {
                return;
            }
            learnedRows = rows;
            try {
                learn(rows, seniority);
            } catch (RuntimeException | Error e) {
                wasInterrupted = true;
                learnedRows = null;
                throw e;
            }
        }
    }

    @GuardedBy("lock")
    private void learn(SortedSet<Row> rows, Seniority seniority) {
        var local = new HashSet<String>();
        network.endpoints().forEach(endpoint -> local.addAll(servicesOf(endpoint)));
        if (gossiped.learn(rows, local::contains) || wasInterrupted) {
            changed();
        }
        if (gossiped.review(rows, local::contains, seniority, env.nanoClock().getAsLong()) && !isReviewScheduled) {
            env.supervisor().complete("dunlin-policy-review", this::reviewLater);
            isReviewScheduled = true;
        }
    }

    private void reviewLater() {
        LockSupport.parkNanos(PolicyAnnouncements.TURN.toNanos()); // An early review only schedules another.
        synchronized (lock) {
            isReviewScheduled = false;
            if (!isClosed) {
                try (var _ = lock.change()) {
                    learn();
                }
            }
        }
    }

    /**
     * Guards an endpoint whose services are about to be announced. For a new endpoint, call this before its route is
     * published.
     */
    public void guard(Attachment endpoint) {
        synchronized (lock) {
            if (gossiped.hasSkipped()) {
                learnedRows = null; // The endpoint may need a policy that was left out.
            }
            learn();
            updateGuard(endpoint);
            if (!servicesOf(endpoint).isEmpty()) {
                learnedRows = null; // The local backends decide which policies this node announces.
            }
        }
    }

    /** Opens the adopted backends whose services have been declared, here or on another node. Call this within a change. */
    public void onServicesDeclared() {
        synchronized (lock) {
            if (adopted.releaseDeclared()) {
                wasInterrupted = true; // until all endpoints are guarded
                learnedRows = null;
                learn(); // The rules that arrived with a service come first.
                guardAll();
            }
        }
    }

    /** Opens the adopted backends whose services have not been declared, because the program will declare no more. */
    public void endRecovery() {
        synchronized (lock) {
            try (var _ = lock.change()) {
                adopted.endRecovery();
                guardAll();
            }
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
            learnedRows = null;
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
            digests.withdraw();
            own.withdraw();
            policyStore.detached(network.name());
        }
    }

    /** Returns the reasons why the network's policies are not enforced as they were written. */
    public List<Problem> problems() {
        var problems = new ArrayList<Problem>();
        var details = new ArrayList<String>();
        synchronized (lock) {
            problems.addAll(endpointGuards.problems());
            details.addAll(gossiped.faults());
            boolean isOverdue = env.nanoClock().getAsLong() - openedAtNanos > USUAL_WAIT.toNanos();
            var undeclared = new TreeSet<String>();
            network.endpoints().forEach(endpoint -> undeclared.addAll(unknownServicesOf(endpoint)));
            if (isOverdue && !undeclared.isEmpty()) {
                details.add(
                        "the adopted backends of " + String.join(", ", undeclared) + " accept no connections, because"
                                + " their rules are not known: declare these services, or call removeLeftovers()");
            }
            if (isOverdue && awaitsOthers) {
                details.add("other nodes know rules that have not arrived, so this node's backends accept no"
                        + " connections: check gossip between the nodes");
            }
        }
        if (!details.isEmpty()) {
            problems.add(new Problem(Problem.SERVICE, table.subject(), String.join("; ", details)));
        }
        return problems;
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
        Set<String> ofSwarm = managed.keySet();
        snapshot = new ServiceRules(
                sharedPolicies(),
                (node, service) -> ofSwarm.contains(service) ? Optional.empty() : table.ownPolicyOf(node, service));
        network.endpoints().forEach(endpoint -> updateGuard(endpoint));
        if (!awaitsOthers && !isClosed) {
            digests.announce();
        }
        wasInterrupted = false;
    }

    @GuardedBy("lock")
    private void updateGuard(Attachment endpoint) {
        if (endpoint.isCutOff()) {
            endpointGuards.remove(endpoint);
        } else if (!unknownServicesOf(endpoint).isEmpty()
                || endpoint.awaitsServices()
                || awaitsOthers && followsSharedPolicies(endpoint)) {
            endpointGuards.markPending(endpoint);
        } else {
            endpointGuards.update(endpoint, policiesOf(servicesOf(endpoint)));
        }
    }

    /** Returns the services of an adopted backend that have neither been declared, nor have a policy from any source. */
    @GuardedBy("lock")
    private List<String> unknownServicesOf(Attachment endpoint) {
        List<String> awaited = adopted.awaitedBy(endpoint, servicesOf(endpoint));
        if (awaited.isEmpty() || !followsSharedPolicies(endpoint)) {
            return List.of();
        }
        Set<String> ofSwarm = managed.keySet();
        Set<String> shared = gossiped.services();
        return awaited.stream()
                .filter(service -> !ofSwarm.contains(service) && !shared.contains(service))
                .toList();
    }

    @GuardedBy("lock")
    private boolean followsSharedPolicies(Attachment endpoint) {
        List<String> services = servicesOf(endpoint);
        return !managed.keySet().containsAll(services) && Collections.disjoint(own.services(), services);
    }

    @GuardedBy("lock")
    private Map<String, AccessPolicy> policiesOf(List<String> services) {
        Map<String, AccessPolicy> policies = withRules(services);
        // An endpoint admits the union of its services' rules, so a gossiped policy could loosen a managed or own one.
        Set<String> ofSwarm = managed.keySet();
        boolean isManaged = policies.entrySet().stream()
                .anyMatch(entry ->
                        ofSwarm.contains(entry.getKey()) && !entry.getValue().isAudit());
        if (isManaged) {
            policies.keySet().retainAll(ofSwarm);
        } else if (!Collections.disjoint(own.services(), services)) {
            policies.keySet().retainAll(own.services());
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
        return managed.getOrDefault(name, own.get(name).orElse(gossiped.get(name)));
    }

    @GuardedBy("lock")
    private AccessPolicy sharedPolicyOf(String name) {
        return managed.getOrDefault(name, gossiped.get(name));
    }

    @GuardedBy("lock")
    private Map<String, AccessPolicy> sharedPolicies() {
        var policies = new HashMap<>(managed);
        gossiped.services().forEach(service -> policies.put(service, sharedPolicyOf(service)));
        policies.values().removeIf(AccessPolicy::isOpen);
        return policies;
    }

    private static List<String> servicesOf(Attachment endpoint) {
        return lowerCase(endpoint.record().services());
    }

    private static List<String> lowerCase(List<String> services) {
        return services.stream()
                .map(service -> service.toLowerCase(Locale.ROOT))
                .toList();
    }

    private static String nameOf(String service) {
        LegalName.check("service", service);
        return service.toLowerCase(Locale.ROOT);
    }
}
