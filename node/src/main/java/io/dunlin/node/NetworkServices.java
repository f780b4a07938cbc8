package io.dunlin.node;

import io.dunlin.lb.Readiness;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.internal.AvoidedPort;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.assembly.NodeAssembly;
import io.dunlin.node.network.AttachedNetwork;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.events.MembersFilter;
import io.dunlin.node.network.services.LocalBackends;
import io.dunlin.node.network.services.LocalServices;
import io.dunlin.node.network.services.ServiceCatalog;
import io.dunlin.node.state.records.BackendAdmission;
import io.dunlin.node.state.services.NameInNetwork;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Manages the services of a network. Services that are created with {@link OverlayNetwork#service} are announced to the
 * cluster by this node. Virtual IPs and endpoint addresses come from the same subnets, and the two never
 * collide. Thread-safe.
 *
 * <p>Creating a service that already exists in the cluster makes this node announce the existing service too, with the
 * same virtual IP. If nodes create services with the same name during a network partition, they converge on the oldest
 * one once the partition heals.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class NetworkServices {
    private final NodeAssembly node;
    private final NetworkState network;
    private final ServiceCatalog catalog;
    private final LocalServices local;
    private final LocalBackends backends;

    NetworkServices(NodeAssembly node, AttachedNetwork network) {
        this.node = node;
        this.network = network.state();
        this.catalog = network.catalog();
        this.local = network.services();
        this.backends = network.backends();
    }

    /** Returns the service with the given name, ignoring case, if this node announces it. */
    public Optional<OverlayService> own(String name) {
        return local.own(name).map(OverlayService::of);
    }

    /** Returns all known services in the network, local and remote, sorted by name. */
    public List<ServiceStatus> all() {
        return catalog.all();
    }

    /**
     * Returns an immutable snapshot of the network's DNS zone, for use with a {@link io.dunlin.lb.dns.DnsResponder}.
     * Lock-free.
     *
     * @return the zone, or empty if the network is closed
     */
    public Optional<Zone> zone() {
        return catalog.zone();
    }

    /** Returns the status of the service with the given name, ignoring case, or empty if the service is unknown. */
    public Optional<ServiceStatus> status(String name) {
        return catalog.status(name);
    }

    /**
     * Returns the members of a service in all states, including the local ones, sorted by name. The list is empty if no
     * endpoint is a backend of that service. This takes the node's lock, so route each call by the last list from
     * {@link #watchMembers} instead.
     *
     * @throws IllegalArgumentException if the name is invalid
     * @since 0.9.0
     */
    public List<ServiceMember> members(String service) {
        LegalName.check("service", service);
        synchronized (node.lock) {
            return node.members().of(NameInNetwork.of(network.vni(), service));
        }
    }

    /**
     * Calls a listener with the current {@link #members} of a service, and then with each changed list. It is a
     * {@link ClusterListener}, so it has a thread of its own and may block. If it falls behind, it skips lists, but never the last.
     *
     * @return a handle that ends the subscription, as closing the node also does
     * @throws IllegalArgumentException if the name is invalid
     * @throws RefusedException if the node is closed
     * @since 0.9.0
     */
    public Closeable watchMembers(String service, Consumer<List<ServiceMember>> listener) {
        LegalName.check("service", service);
        return node.subscribe(new MembersFilter(network.name(), service, Objects.requireNonNull(listener, "listener")));
    }

    /**
     * Returns a snapshot of the {@linkplain #setReadiness readiness} of a service's backends, on all nodes. It gives the
     * closed ports of a healthy backend, and {@link Readiness#STARTING} for a backend that is unhealthy because it is
     * starting, and says whether a backend is a {@linkplain Readiness#isLastResort last resort}.
     * For any other backend it gives {@link Readiness#READY}, and the backend's state alone decides. Watchers
     * are notified of changes. Lock-free.
     */
    public Function<ServiceStatus.BackendStatus, Readiness> readiness(String service) {
        return catalog.readiness(service);
    }

    /**
     * Returns a snapshot of the TCP ports on which this node avoids each backend of a service, because it failed a
     * connection that another backend accepted. Each node decides from the connections of its own clients. Watchers are
     * not notified of changes.
     *
     * @hidden
     */
    @SuppressWarnings("exports")
    public Function<ServiceStatus.BackendStatus, List<AvoidedPort>> avoided(String service) {
        return catalog.avoided(service);
    }

    /**
     * Registers a watcher for all future service changes. When the network is closed, the watcher is notified of the
     * removal of each service.
     *
     * @return a handle that unregisters the watcher when it is closed
     * @throws RefusedException if the network is closed
     */
    public AutoCloseable watch(ServiceWatcher watcher) {
        return catalog.watch(Objects.requireNonNull(watcher, "watcher"));
    }

    /**
     * Replaces the aliases of a service, which need not exist yet. For the workloads of this node, an alias resolves
     * like the service's name, also after {@code tasks.}. A name that several services share resolves to all of them.
     * Aliases are not announced to other nodes; in a swarm, each node gets them from the managers.
     *
     * @throws IllegalArgumentException if a name is invalid
     * @throws RefusedException if the network is closed
     */
    public void setAliases(String service, List<String> aliases) {
        catalog.setAliases(service, aliases);
    }

    /**
     * Replaces the labels that the backends of a service inherit, as seen by the access rules and {@linkplain Caller
     * callers} of this node. They override an endpoint's own labels. The service need not exist yet, and an empty map
     * removes its labels. Like aliases, they are not announced to other nodes; in a swarm, each node gets them from the
     * managers.
     *
     * @throws IllegalArgumentException if the name is invalid
     * @throws RefusedException if the network is closed
     */
    public void setLabels(String service, Map<String, String> labels) {
        catalog.setLabels(service, labels);
    }

    /**
     * Sets the services for which a local endpoint is a backend, replacing any previous assignment. The services need
     * not exist yet. If the endpoint is drained or fails its health check, all of these services are affected.
     *
     * @param services the names of up to nine services
     * @throws IllegalArgumentException if a name is invalid, or there are too many services
     * @throws IllegalStateException if this node has no such endpoint
     */
    public void assign(String endpoint, List<String> services) {
        backends.assign(endpoint, services);
    }

    /**
     * Declares the services for which an endpoint will be a backend, usually before it is attached. Its first
     * announcement then carries them, so their {@linkplain NetworkPolicies policies} guard it from its first packet, and
     * other services recognize it as a caller. It is a {@linkplain Readiness#STARTING starting} backend, which receives
     * no flows, until one call of {@link #assign} names all of these services.
     *
     * <p>The declaration also applies to later endpoints with the same name, and {@code assign} cannot remove its
     * services. Clearing it does not change an attached endpoint.
     *
     * @param services the names of up to eight services, or an empty list to clear the declaration
     * @throws IllegalArgumentException if a name is invalid, or there are too many services
     */
    public void expect(String endpoint, List<String> services) {
        backends.expect(endpoint, services);
    }

    /**
     * Declares that a local endpoint that {@linkplain EndpointOptions#awaitingServices awaits its services} has been
     * {@linkplain #assign assigned} all of them, or has none. From then on, their rules decide what it accepts. Idempotent.
     *
     * @throws IllegalStateException if this node has no such endpoint
     * @since 0.8.0
     */
    public void confirm(String endpoint) {
        backends.confirm(endpoint);
    }

    /**
     * Sets the readiness of a local endpoint, for all of its services. It may be set before the endpoint is
     * {@linkplain #assign assigned} to a service, so that no connection arrives early, and lasts until the endpoint is
     * detached. Setting the same value again announces nothing.
     *
     * <p>From the first call on, the caller is responsible for the endpoint's health: the node does not run the
     * service's {@linkplain ServiceSpec#health() health check} on it. Use {@link #probe} to run that check.
     *
     * @throws IllegalStateException if this node has no such endpoint
     */
    public void setReadiness(String endpoint, Readiness readiness) {
        backends.setReadiness(endpoint, Objects.requireNonNull(readiness, "readiness"));
    }

    /**
     * Sets which new flows a local endpoint receives from its services. Unless it receives all, it is listed as draining,
     * and its existing flows continue for up to a day. This is independent of {@link #drain} and {@link #resume}, so a
     * workload and an operator cannot undo each other's decision.
     *
     * @throws IllegalStateException if this node has no such endpoint
     * @hidden
     */
    @SuppressWarnings("exports")
    public void setAdmission(String endpoint, BackendAdmission admission) {
        backends.setAdmission(endpoint, Objects.requireNonNull(admission, "admission"));
    }

    /**
     * Probes a local endpoint once, from inside its network namespace, and returns whether it responded. Blocks for at
     * most the check's timeout. An in-memory endpoint is not probed, and always passes.
     *
     * @throws IllegalStateException if this node has no such endpoint
     */
    public boolean probe(String endpoint, HealthCheck check) {
        return backends.probe(endpoint, Objects.requireNonNull(check, "check"));
    }

    /**
     * Drains a local backend: it receives no new flows, while existing flows continue. Flows that are still open after
     * {@code time} are reset. Each client node starts this timeout when it learns that the backend is draining. The
     * endpoint stays attached.
     *
     * @param time the drain timeout, at most one day
     * @throws IllegalArgumentException if the timeout is negative or too long
     * @throws IllegalStateException if this node has no such endpoint, or the endpoint is not a backend of a service
     */
    public void drain(String endpoint, Duration time) {
        backends.drain(endpoint, time);
    }

    /**
     * Cancels a {@link #drain}, so that the endpoint receives new flows again unless it is known to be unhealthy.
     *
     * @throws IllegalStateException if this node has no such endpoint, or the endpoint is not a backend of a service
     */
    public void resume(String endpoint) {
        backends.resume(endpoint);
    }
}
