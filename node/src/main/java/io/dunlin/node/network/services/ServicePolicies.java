package io.dunlin.node.network.services;

import com.google.errorprone.annotations.concurrent.GuardedBy;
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
import io.dunlin.node.state.queries.PeerQueries;
import io.dunlin.node.state.services.NameInNetwork;
import io.dunlin.node.state.services.OwnPolicies;
import io.dunlin.node.state.services.PolicyStore;
import io.dunlin.node.state.services.ServiceDefinitions;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Enforces the {@linkplain PolicySources access policies} of one network for its local endpoints. An endpoint accepts
 * no new flow while its policies are {@linkplain UnknownPolicies unknown}. Thread-safe.
 */
public final class ServicePolicies {
    private final NodeLock lock;
    private final PolicyTable table;
    private final NetworkState network;
    private final PolicyStore policyStore;
    private final PolicyTurns turns;

    @GuardedBy("lock")
    private final Guards guards;

    @GuardedBy("lock")
    private final SharedPolicies shared;

    @GuardedBy("lock")
    private final PolicySources sources;

    @GuardedBy("lock")
    private final OwnPolicies own;

    @GuardedBy("lock")
    private final EndpointGuards endpointGuards;

    @GuardedBy("lock")
    private final AdoptedBackends adopted;

    @GuardedBy("lock")
    private final Map<Attachment, OutsideClients> outsideClients = new HashMap<>();

    @GuardedBy("lock")
    private final UnknownPolicies unknown;

    private volatile ServiceRules snapshot = ServiceRules.NONE;

    public ServicePolicies(
            NodeEnvironment env,
            NodeLock lock,
            NodeMembership membership,
            NetworkState network,
            Guards guards,
            ServiceDefinitions definitions,
            PolicyStore policyStore,
            PeerQueries queries) {
        this.lock = lock;
        this.table = new PolicyTable(env, membership, network);
        this.network = network;
        this.guards = guards;
        this.policyStore = policyStore;
        this.shared = new SharedPolicies(env, lock, network, table, policyStore, this::localServices, this::guardAll);
        this.turns = new PolicyTurns(env, lock, network, table, shared, queries);
        this.own = new OwnPolicies(env.name(), network.vni(), table);
        this.sources = new PolicySources(table, own, shared);
        this.endpointGuards = new EndpointGuards(env, guards, network.vni());
        this.adopted = new AdoptedBackends(
                env.platform(), service -> definitions.oldest(NameInNetwork.of(network.vni(), service)) != null);
        this.unknown = new UnknownPolicies(sources, shared, adopted, env.nanoClock());
    }

    /** Implements {@link io.dunlin.node.NetworkPolicies#requireStorable}. */
    public void requireStorable(AccessPolicy policy) {
        if (!policy.isOpen()) {
            policyStore.requireWritable();
        }
    }

    public PolicyTurns turns() {
        return turns;
    }

    /** Implements {@link io.dunlin.node.NetworkPolicies#isLost}. */
    public boolean isLost(String service) {
        synchronized (lock) {
            learn();
            return unknown.isLost(nameOf(service));
        }
    }

    /** Implements {@link io.dunlin.node.NetworkPolicies#awaitTurn}. */
    public Closeable awaitTurn(String service) throws IOException {
        return turns.await(nameOf(service));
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
                before = sources.ofCluster(name);
                requireEnforceable(name, policy);
                if (!policy.equals(before) || unknown.isLost(name)) {
                    requireUnmanaged(service);
                    shared.set(name, policy);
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
            HostBackends.requireNoBypass(endpoint, options, sources.ofBackend(lowerCase(services)));
        }
    }

    @GuardedBy("lock")
    private void requireUnmanaged(String service) {
        if (sources.isManaged(nameOf(service))) {
            throw new IllegalStateException("service \"" + service
                    + "\" belongs to the swarm: change its rules by updating the service on a manager");
        }
    }

    /**
     * Undoes a {@link #set} whose service could not be created, unless the policy has been changed again, or backends whose
     * rules were unknown would be left open.
     */
    void restore(String service, AccessPolicy attempted, AccessPolicy previous) {
        synchronized (lock) {
            String name = nameOf(service);
            boolean wouldOpen = (previous.isOpen() && adopted.isAwaited(name)) || shared.hasReplacedLoss(name);
            if (!shared.isClosed()
                    && !wouldOpen
                    && !attempted.equals(previous)
                    && shared.get(name).equals(attempted)) {
                shared.set(name, previous);
                guardAll();
            }
        }
    }

    public AccessPolicy get(String service) {
        synchronized (lock) {
            return sources.get(service.toLowerCase(Locale.ROOT));
        }
    }

    public Map<String, AccessPolicy> all() {
        synchronized (lock) {
            return sources.all();
        }
    }

    public void setManaged(Map<String, AccessPolicy> policies) {
        var byName = new HashMap<String, AccessPolicy>();
        policies.forEach((service, policy) -> byName.put(nameOf(service), policy));
        Map<String, AccessPolicy> replacement = Map.copyOf(byName);
        synchronized (lock) {
            try (var _ = lock.change()) {
                network.requireOpen();
                if (sources.setManaged(replacement) || shared.wasInterrupted()) {
                    guardAll();
                }
            } catch (RuntimeException | Error e) {
                shared.markInterrupted();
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
            shared.restore();
        }
    }

    /**
     * Applies the policies that gossip has delivered. It reads the gossip table itself, which is never behind the queue
     * of updates, so an endpoint is not learned before the policies that arrived with it.
     */
    public void learn() {
        synchronized (lock) {
            shared.learn();
        }
    }

    /**
     * Guards an endpoint whose services are about to be announced. For a new endpoint, call this before its route is
     * published.
     */
    public void guard(Attachment endpoint) {
        synchronized (lock) {
            if (shared.hasSkipped()) {
                shared.invalidate(); // The endpoint may need a policy that was left out.
            }
            learn();
            updateGuard(endpoint);
            if (!servicesOf(endpoint).isEmpty()) {
                shared.invalidate(); // The local backends decide which policies this node announces.
            }
        }
    }

    /** Opens the adopted backends whose services have been declared, here or on another node. Call this within a change. */
    public void onServicesDeclared() {
        synchronized (lock) {
            if (adopted.releaseDeclared()) {
                shared.markInterrupted(); // until all endpoints are guarded
                shared.invalidate();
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
            shared.invalidate();
        }
    }

    /**
     * Stops announcing the policies, because the node leaves the network. Its endpoints stay guarded until they are
     * detached.
     */
    public void close() {
        synchronized (lock) {
            shared.close();
            own.withdraw();
        }
    }

    /** Returns the reasons why the network's policies are not enforced as they were written. */
    public List<Problem> problems() {
        var problems = new ArrayList<Problem>();
        var details = new ArrayList<String>();
        synchronized (lock) {
            problems.addAll(endpointGuards.problems());
            details.addAll(shared.faults());
            details.addAll(unknown.faults(network.endpoints()));
        }
        if (!details.isEmpty()) {
            problems.add(new Problem(Problem.SERVICE, table.subject(), String.join("; ", details)));
        }
        return problems;
    }

    /** Returns the current policies. Lock-free. */
    public ServiceRules snapshot() {
        return snapshot;
    }

    private void guardAll() {
        synchronized (lock) {
            snapshot = sources.snapshot();
            network.endpoints().forEach(endpoint -> updateGuard(endpoint));
            shared.onEnforced();
        }
    }

    @GuardedBy("lock")
    private void updateGuard(Attachment endpoint) {
        if (endpoint.isCutOff()) {
            endpointGuards.remove(endpoint);
        } else if (unknown.closes(endpoint)) {
            endpointGuards.markPending(endpoint);
        } else {
            endpointGuards.update(endpoint, sources.ofBackend(servicesOf(endpoint)));
        }
    }

    private Set<String> localServices() {
        var services = new HashSet<String>();
        network.endpoints().forEach(endpoint -> services.addAll(servicesOf(endpoint)));
        return services;
    }

    /** Returns the names of an endpoint's services in lower case. */
    static List<String> servicesOf(Attachment endpoint) {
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
