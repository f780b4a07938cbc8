package io.dunlin.node.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.background.RareEvents;
import io.dunlin.node.edge.dns.NodeDns;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.IsolatedEndpoints;
import io.dunlin.node.network.endpoints.NameSuccession;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.endpoints.NodeMulticast;
import io.dunlin.node.network.endpoints.SelfAssignment;
import io.dunlin.node.network.services.ServicePolicies;
import io.dunlin.node.network.sockets.NodeSockets;
import io.dunlin.node.packet.path.ExternalClients;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the local endpoints of one network reachable: it gives them routes and names, and announces them. Thread-safe.
 *
 * <p>An endpoint that loses a conflict over an address moves if it can. Otherwise it is cut off, in the change that reveals
 * the winner: it keeps its device and its name on this node, but has no route and no announcement.
 */
public final class EndpointRouting {
    private static final PrintableLog LOG = PrintableLog.of(EndpointRouting.class);

    private final NodeEnvironment env;
    private final NodeLock lock;
    private final NodeMembership membership;
    private final NetworkState network;
    private final SelfAssignment assignment;
    private final NodeMulticast multicast;
    private final IsolatedEndpoints isolated;
    private final ServicePolicies policies;
    private final NodeSockets sockets;
    private final Consumer<Attachment> onCutOff;

    @GuardedBy("lock")
    private final ExternalClients clients;

    @GuardedBy("lock")
    private final NodeDns names;

    @GuardedBy("lock")
    private final KnownServices services;

    @GuardedBy("lock")
    private final NameSuccession succession;

    @GuardedBy("lock")
    private @Nullable Attachment ingress;

    public EndpointRouting(
            NodeEnvironment env,
            NodeLock lock,
            NodeMembership membership,
            NetworkState network,
            SelfAssignment assignment,
            NodeMulticast multicast,
            IsolatedEndpoints isolated,
            ServicePolicies policies,
            NodeSockets sockets,
            ExternalClients clients,
            NodeDns names,
            KnownServices services,
            Consumer<Attachment> onCutOff) {
        this.env = env;
        this.lock = lock;
        this.membership = membership;
        this.network = network;
        this.assignment = assignment;
        this.multicast = multicast;
        this.isolated = isolated;
        this.policies = policies;
        this.sockets = sockets;
        this.clients = clients;
        this.names = names;
        this.services = services;
        this.onCutOff = onCutOff;
        this.succession = new NameSuccession(env, membership, network, services.names(), this::announce);
    }

    /** Connects a new endpoint, and cuts it off at once if it loses a conflict. Call this within a change. */
    void add(Attachment endpoint, Runnable beforeAnnouncement) {
        synchronized (lock) {
            route(endpoint);
            beforeAnnouncement.run();
            succession.date(endpoint);
            multicast.attached(endpoint);
            announce(endpoint);
            RareEvents.endpoint(env.name(), network.name(), endpoint.name(), "attached");
            resolveConflict(endpoint);
        }
    }

    /** Gives an endpoint its routes, its external clients, its name server and its isolation. */
    @GuardedBy("lock")
    private void route(Attachment endpoint) {
        EndpointSpec spec = endpoint.spec();
        EndpointRecord record = endpoint.record();
        network.assign(
                spec.name(),
                spec.addresses(),
                address -> new Route.Local(endpoint.routedDevice(), record.macOf(address)));
        clients.serve(network.vni(), record.services(), spec.addresses());
        List<IpAddress> gateways = network.plan().gatewaysOf(spec);
        if (endpoint.options().isPersistent()) {
            names.persist(spec);
        }
        names.attached(network.vni(), network.spec(), spec, gateways);
        setEgress(endpoint);
        isolated.attached(network, endpoint);
    }

    @GuardedBy("lock")
    private void setEgress(Attachment endpoint) {
        EndpointSpec spec = endpoint.spec();
        names.setEgress(
                network.vni(),
                network.spec(),
                spec,
                endpoint.options(),
                endpoint.request().isForSockets() || spec.place() instanceof EndpointSpec.Place.OwnNamespace,
                network.egressOf(endpoint.options()),
                env.platform());
    }

    /** Gives the name server an endpoint's current egress rules. */
    void updateEgress(Attachment endpoint) {
        synchronized (lock) {
            setEgress(endpoint);
        }
    }

    /** Gives the name server the network's current egress rules. */
    void updateEgress() {
        synchronized (lock) {
            for (Attachment endpoint : network.endpoints()) {
                setEgress(endpoint);
            }
        }
    }

    /** Implements {@link io.dunlin.node.OverlayNetwork#allowsEgress}. */
    @SuppressWarnings("GuardedBy") // The method that it calls is thread-safe.
    public boolean allowsEgress() {
        return names.allowsEgress(
                network.egressOf(EndpointOptions.DEFAULT), network.plan().gateways());
    }

    private void announce(Attachment endpoint) {
        synchronized (lock) {
            membership.member().ifPresent(member -> member.announce(endpoint.name(), endpoint.record()));
            services.attached(env.name(), endpoint.name(), endpoint.record());
        }
    }

    /** Moves or cuts off the endpoints that have lost a conflict, and resumes those that may. Call this within a change. */
    public void resolveConflicts() {
        synchronized (lock) {
            for (Attachment endpoint : network.endpoints()) {
                resolveConflict(endpoint);
            }
            succession.review();
        }
    }

    /** Withdraws what the node announces about the names of other nodes, because it is leaving the network. */
    void close() {
        synchronized (lock) {
            succession.close();
        }
    }

    @GuardedBy("lock")
    private void resolveConflict(Attachment endpoint) {
        if (endpoint.hasLostForGood()) {
            return;
        }
        Optional<String> loss = assignment.lossOf(endpoint);
        Optional<List<IpAddress>> free = loss.isEmpty() ? Optional.empty() : assignment.replace(endpoint);
        if (free.isPresent()) {
            move(endpoint, free.get());
        } else if (loss.isPresent()) {
            cutOff(endpoint, loss.get());
        } else if (endpoint.isCutOff()) {
            connect(endpoint);
            LOG.info("node {}: endpoint {} has its address again", env.name(), endpoint.name());
        }
    }

    @GuardedBy("lock")
    private void cutOff(Attachment endpoint, String loss) {
        boolean wasCutOff = endpoint.isCutOff();
        endpoint.setLoss(loss);
        if (wasCutOff) {
            return;
        }
        // The traffic ends first, because the endpoint is about to lose its rules.
        multicast.onLossChanged(endpoint);
        clients.remove(network.vni(), endpoint.routedDevice(), endpoint.spec().addresses());
        network.cutOff(endpoint.spec().addresses());
        services.detached(env.name(), endpoint.name(), endpoint.record());
        membership.member().ifPresent(member -> member.withdraw(network.vni(), endpoint.name()));
        isolated.detached(network, endpoint);
        policies.guard(endpoint);
        sockets.reset(List.of(endpoint), sockets.peers(List.of(endpoint)).keySet());
        onCutOff.accept(endpoint);
        LOG.warn("node {}: endpoint {} is cut off, because {}", env.name(), endpoint.name(), loss);
        RareEvents.endpoint(env.name(), network.name(), endpoint.name(), "cut off");
    }

    /** Connects an endpoint that has moved, or has been cut off. */
    @GuardedBy("lock")
    private void connect(Attachment endpoint) {
        endpoint.setLoss(null);
        policies.guard(endpoint);
        route(endpoint);
        multicast.onLossChanged(endpoint);
        if (endpoint.equals(ingress)) {
            setIngress(endpoint);
        }
        announce(endpoint);
    }

    /** Implements {@link io.dunlin.node.Endpoint#renewAddresses}. */
    public void renew(Attachment endpoint) throws IOException {
        if (membership.managers().isEmpty() || !endpoint.equals(network.endpoint(endpoint.name()))) {
            return;
        }
        String holder = endpoint.request().holder();
        List<IpAddress> wanted = endpoint.request().canMove(env.name())
                ? List.of()
                : endpoint.spec().addresses();
        List<IpAddress> allocated = membership.addresses().attach(network.name(), holder, wanted);
        synchronized (lock) {
            try (var _ = lock.change()) {
                if (endpoint.equals(network.endpoint(endpoint.name()))
                        && !allocated.equals(endpoint.spec().addresses())) {
                    network.requireUnowned(endpoint.name(), allocated);
                    move(endpoint, allocated);
                }
            }
        }
    }

    @GuardedBy("lock")
    private void move(Attachment endpoint, List<IpAddress> addresses) {
        EndpointSpec before = endpoint.spec();
        // The sockets come first. They ignore what still arrives at the old addresses, which are about to lose their
        // rules.
        sockets.renumber(endpoint, addresses);
        names.detached(network.vni(), network.spec(), before);
        services.detached(env.name(), before.name(), endpoint.record());
        network.release(before.name(), before.addresses());
        clients.serve(network.vni(), List.of(), before.addresses());
        isolated.detached(network, endpoint);

        endpoint.setAddresses(addresses);
        policies.moved(endpoint, before.addresses());
        connect(endpoint);
        RareEvents.endpoint(env.name(), network.name(), before.name(), "moved");
    }

    /** Withdraws the announcement, the groups and the names of a detached endpoint. Call this within a change. */
    void withdraw(Attachment endpoint) {
        synchronized (lock) {
            String name = endpoint.name();
            RareEvents.endpoint(env.name(), network.name(), name, "detached");
            membership.member().ifPresent(member -> member.withdraw(network.vni(), name));
            multicast.detached(endpoint);
            if (!endpoint.isKept()) {
                names.detached(network.vni(), network.spec(), endpoint.spec());
            }
            services.detached(env.name(), name, endpoint.record());
            if (endpoint.equals(ingress)) {
                ingress = null;
            }
        }
    }

    /** Lets an endpoint send with the addresses of external clients, and routes their replies to it. */
    public void setIngress(Attachment endpoint) {
        synchronized (lock) {
            try (var _ = lock.change()) {
                ingress = endpoint;
                if (!endpoint.isCutOff()) {
                    long mac =
                            endpoint.record().macOf(endpoint.spec().addresses().getFirst());
                    clients.setIngress(network.vni(), new Route.Local(endpoint.routedDevice(), mac));
                }
            }
        }
    }

    public void useOwnDnsServers(String endpoint, boolean hasOwnServers) {
        synchronized (lock) {
            names.setOwnServers(network.spec(), endpoint, hasOwnServers);
        }
    }
}
