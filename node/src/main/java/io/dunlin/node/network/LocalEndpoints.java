package io.dunlin.node.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.CaptureOptions;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.RefusedException;
import io.dunlin.node.background.RareEvents;
import io.dunlin.node.edge.dns.NodeDns;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.ConnectionProbes;
import io.dunlin.node.network.endpoints.DeviceMonitor;
import io.dunlin.node.network.endpoints.DeviceTeardown;
import io.dunlin.node.network.endpoints.EndpointGroups;
import io.dunlin.node.network.endpoints.EndpointRequest;
import io.dunlin.node.network.endpoints.IsolatedEndpoints;
import io.dunlin.node.network.endpoints.MonitoredDevice;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.endpoints.NodeMulticast;
import io.dunlin.node.network.endpoints.Reservations;
import io.dunlin.node.network.endpoints.SelfAssignment;
import io.dunlin.node.network.services.LocalBackends;
import io.dunlin.node.network.services.ServicePolicies;
import io.dunlin.node.network.sockets.NetworkSockets;
import io.dunlin.node.network.sockets.NodeSockets;
import io.dunlin.node.packet.NodeRoutes;
import io.dunlin.node.packet.capture.CaptureReader;
import io.dunlin.node.packet.path.ExternalClients;
import io.dunlin.node.packet.workers.Devices;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Attaches and detaches the endpoints of one network on this node. Thread-safe. An endpoint is attached in these steps,
 * and a failure undoes the earlier ones:
 *
 * <ol>
 *   <li>Its addresses are allocated, or taken from its reservation. This may wait for other hosts.
 *   <li>{@link NetworkEgress} admits it to the gateway, and chooses its default routes.
 *   <li>Its device is created and handed to the workers.
 *   <li>In one change under the node's lock, it gets its DNS name, isolation, access rules and groups, and is
 *       announced. Its routes are published when that change ends, so no packet reaches it unguarded.
 * </ol>
 *
 * <p>An endpoint that loses a conflict over an address moves if it can. Otherwise it is cut off, in the change that reveals
 * the winner: it keeps its device and its name on this node, but has no route and no announcement.
 */
public final class LocalEndpoints {
    private static final PrintableLog LOG = PrintableLog.of(LocalEndpoints.class);

    private static final int MAX_CHOICES = 3;

    private final NodeEnvironment env;
    private final NodeLock lock;
    private final NodeMembership membership;
    private final NetworkState network;
    private final Reservations reservations;
    private final NetworkEgress egress;
    private final Devices devices;
    private final DeviceMonitor monitor;
    private final NodeMulticast multicast;
    private final IsolatedEndpoints isolated;
    private final LocalBackends backends;
    private final ServicePolicies policies;
    private final NetworkSockets stacks;
    private final NodeSockets sockets;
    private final ConnectionProbes probes;
    private final Consumer<Attachment> onCutOff;

    @GuardedBy("lock")
    private final ExternalClients clients;

    @GuardedBy("lock")
    private final NodeDns names;

    @GuardedBy("lock")
    private final KnownServices services;

    @GuardedBy("lock")
    private final NodeRoutes routes;

    /** The endpoints that are being attached, with their addresses once those are known. */
    @GuardedBy("lock")
    private final Map<String, List<IpAddress>> attaching = new HashMap<>();

    /** The detached endpoints whose devices may still exist. They are closed without the lock, because that is slow. */
    private final Set<Attachment> detached = ConcurrentHashMap.newKeySet();

    /** The accumulated traffic counters of endpoints that have been detached. */
    @GuardedBy("lock")
    private Traffic detachedTraffic = Traffic.NONE;

    @GuardedBy("lock")
    private @Nullable Attachment ingress;

    public LocalEndpoints(
            NodeEnvironment env,
            NodeLock lock,
            NodeMembership membership,
            NetworkState network,
            Reservations reservations,
            NetworkEgress egress,
            Devices devices,
            DeviceMonitor monitor,
            NodeMulticast multicast,
            IsolatedEndpoints isolated,
            LocalBackends backends,
            ServicePolicies policies,
            NetworkSockets stacks,
            NodeSockets sockets,
            ExternalClients clients,
            NodeDns names,
            KnownServices services,
            NodeRoutes routes,
            Consumer<Attachment> onCutOff) {
        this.env = env;
        this.lock = lock;
        this.membership = membership;
        this.network = network;
        this.reservations = reservations;
        this.egress = egress;
        this.devices = devices;
        this.monitor = monitor;
        this.multicast = multicast;
        this.isolated = isolated;
        this.backends = backends;
        this.policies = policies;
        this.stacks = stacks;
        this.sockets = sockets;
        this.probes = new ConnectionProbes(env);
        this.clients = clients;
        this.names = names;
        this.services = services;
        this.routes = routes;
        this.onCutOff = onCutOff;
    }

    public Attachment attach(EndpointRequest request) throws IOException {
        Attachment attached = allocateAndAttach(request);
        probes.start(
                attached,
                this::isTranslated,
                packet -> devices.inject(attached.device(), network.vni().value(), packet));
        return attached;
    }

    private Attachment allocateAndAttach(EndpointRequest request) throws IOException {
        EndpointSpec endpoint = request.spec();
        EndpointOptions options = request.options();
        String service = endpoint.service();
        membership.addresses().checkScope(service == null ? List.of() : List.of(service), options.labels());
        synchronized (lock) {
            network.requireFree(endpoint.name(), endpoint.addresses());
            if (attaching.putIfAbsent(endpoint.name(), List.of()) != null) {
                throw new RefusedException(
                        RefusedException.Reason.NAME_IN_USE,
                        "network \"" + network.name() + "\": endpoint \"" + endpoint.name()
                                + "\" is already being attached");
            }
        }
        try {
            closeDevices(other ->
                    other.name().equals(endpoint.name()) || other.spec().place().equals(endpoint.place()));
            if (options.reservation().isPresent()) {
                String reservation = options.reservation().get();
                List<IpAddress> reserved = reservations.take(reservation, endpoint.addresses());
                return attachAllocated(request.withAddresses(reserved));
            }
            if (request.isDynamic() && options.isPersistent()) {
                reservations.prefer(endpoint.name(), devices.leftoverAddresses(endpoint));
            }
            return attachWithAllocation(request);
        } finally {
            synchronized (lock) {
                attaching.remove(endpoint.name());
            }
        }
    }

    /** A self-assigning node chooses again if it learns of a service with its chosen address while it creates the device. */
    private Attachment attachWithAllocation(EndpointRequest request) throws IOException {
        EndpointSpec endpoint = request.spec();
        SelfAssignment assignment = reservations.assignment();
        for (int attempt = 1; ; attempt++) {
            List<IpAddress> allocated = assignment.allocate(endpoint.name(), endpoint.addresses());
            try {
                return attachAllocated(request.withAddresses(allocated));
            } catch (IOException | RuntimeException e) {
                membership.addresses().abandon(network.name(), endpoint.name());
                boolean isTaken = e instanceof RefusedException refused
                        && refused.reason() == RefusedException.Reason.ADDRESS_IN_USE;
                if (!isTaken || !assignment.isEnabled() || !request.isDynamic() || attempt == MAX_CHOICES) {
                    throw e;
                }
            }
        }
    }

    private Attachment attachAllocated(EndpointRequest request) throws IOException {
        claimAddresses(request.spec());
        EndpointSpec routed = egress.setUp(request);
        try {
            return attachRouted(request.with(routed));
        } catch (IOException | RuntimeException e) {
            egress.remove(routed);
            throw e;
        }
    }

    /** The gateway finds an endpoint's egress rules by its addresses, so a second claimant must not get that far. */
    private void claimAddresses(EndpointSpec endpoint) {
        synchronized (lock) {
            network.requireFree(endpoint.name(), endpoint.addresses());
            attaching.forEach((other, addresses) -> {
                if (!Collections.disjoint(addresses, endpoint.addresses())) {
                    throw new RefusedException(
                            RefusedException.Reason.ADDRESS_IN_USE,
                            "endpoint \"" + endpoint.name() + "\": endpoint \"" + other
                                    + "\" is already being attached with " + addresses);
                }
            });
            attaching.put(endpoint.name(), endpoint.addresses());
        }
    }

    private Attachment attachRouted(EndpointRequest request) throws IOException {
        EndpointSpec endpoint = request.spec();
        EndpointOptions options = request.options();
        // Create the device outside the lock: system calls are slow, and endpoints need not wait for each other.
        var failure = new CompletableFuture<IOException>();
        Devices.Opened opened = devices.open(
                network.spec(), endpoint, options, request.outlivesNode(), network.mtu(), failure::complete);
        PacketDevice device = opened.device();
        Optional<MonitoredDevice> monitored = Optional.empty();
        try {
            if (request.outlivesNode()) {
                devices.persist(network.spec(), endpoint, options, device);
            }
            monitored = env.platform()
                    .configurationOf(
                            device,
                            network.spec(),
                            endpoint,
                            multicast.routeMetric(network, endpoint, options),
                            options.looseDevice().isPresent())
                    .map(configuration -> new MonitoredDevice(env, monitor, endpoint.name(), device, configuration));
            Attachment attached = register(request, opened, monitored);
            // The worker that notices the failure must not take the node's lock.
            var _ = failure.thenAccept(cause -> env.supervisor()
                    .complete("dunlin-device-failure-" + endpoint.name(), () -> onDeviceFailed(attached, cause)));
            return attached;
        } catch (IOException | RuntimeException e) {
            monitored.ifPresent(MonitoredDevice::close);
            devices.keepIfAdopted(device);
            devices.release(opened.routed());
            throw e;
        }
    }

    private void onDeviceFailed(Attachment endpoint, IOException cause) {
        synchronized (lock) {
            if (endpoint.equals(network.endpoint(endpoint.name()))) {
                LOG.warn(
                        "node {}: the device of endpoint {} has failed: {}",
                        env.name(),
                        endpoint.name(),
                        cause.getMessage());
                endpoint.setDeviceFailure(
                        String.valueOf(cause.getMessage()), env.nanoClock().getAsLong());
                endpoint.health().onDeviceFailed();
            }
        }
    }

    private void onDeviceDown(Attachment endpoint, boolean isDown) {
        synchronized (lock) {
            if (endpoint.equals(network.endpoint(endpoint.name()))) {
                endpoint.health().setDeviceDown(isDown);
            }
        }
    }

    private boolean isTranslated(IpAddress peer) {
        synchronized (lock) {
            return network.spec().subnetOf(peer).isEmpty()
                    || services.all(network.vni()).stream()
                            .anyMatch(each -> each.spec().vips().contains(peer));
        }
    }

    private Attachment register(EndpointRequest request, Devices.Opened opened, Optional<MonitoredDevice> monitored) {
        EndpointSpec endpoint = request.spec();
        EndpointOptions options = request.options();
        synchronized (lock) {
            try (var _ = lock.change()) {
                network.requireFree(endpoint.name(), endpoint.addresses());
                var record = new EndpointRecord(
                        network.vni(),
                        membership.member().isEmpty() ? 0 : request.identityMac(),
                        endpoint.addresses(),
                        ServiceRole.of(endpoint),
                        List.of(),
                        options.reservation().orElse(""),
                        options.labels(),
                        request.isForSockets() && opened.device() instanceof MemoryDevice,
                        request.canMove(env.name()) && reservations.assignment().isEnabled(),
                        reservations
                                .assignment()
                                .rankOf(request, env.wallClock().getAsLong()));
                EndpointGroups groups = multicast.groupsOf(network, endpoint, opened.routed());
                var attached = new Attachment(
                        lock,
                        env,
                        network,
                        request,
                        opened.device(),
                        opened.routed(),
                        record,
                        groups,
                        monitored,
                        memory -> stacks.open(endpoint, options, memory, groups),
                        backends::onHealthChanged);
                monitored.ifPresent(each -> each.start(isDown -> onDeviceDown(attached, isDown)));
                network.add(attached);
                route(attached);
                backends.attached(attached); // adds the expected services to the record, and guards the endpoint
                multicast.attached(attached);
                announce(attached);
                RareEvents.endpoint(env.name(), network.name(), endpoint.name(), "attached");
                resolveConflict(attached);
                return attached;
            }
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
        names.attached(
                network.vni(),
                network.spec(),
                spec,
                endpoint.options().interceptsAllDns(),
                network.egressOf(endpoint.options()),
                gateways);
        isolated.attached(network, endpoint);
    }

    @GuardedBy("lock")
    private void announce(Attachment endpoint) {
        membership.member().ifPresent(member -> member.announce(endpoint.name(), endpoint.record()));
        services.attached(env.name(), endpoint.name(), endpoint.record());
    }

    /** Moves or cuts off the endpoints that have lost a conflict, and resumes those that may. Call this within a change. */
    public void resolveConflicts() {
        synchronized (lock) {
            for (Attachment endpoint : network.endpoints()) {
                resolveConflict(endpoint);
            }
        }
    }

    @GuardedBy("lock")
    private void resolveConflict(Attachment endpoint) {
        if (endpoint.hasLostForGood()) {
            return;
        }
        Optional<String> loss = reservations.assignment().lossOf(endpoint);
        Optional<List<IpAddress>> free =
                loss.isEmpty() ? Optional.empty() : reservations.assignment().replace(endpoint);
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

    /** Drains the endpoint's sockets, and then detaches it. Idempotent. */
    public void close(Attachment endpoint) throws IOException {
        endpoint.stopBackgroundWork();
        sockets.shutDown(List.of(endpoint));
        try {
            detach(List.of(endpoint));
        } finally {
            closeDevices(endpoint::equals);
        }
    }

    /** Closes the devices of all endpoints that have been passed to {@link #detach}. */
    void closeDetachedDevices() {
        closeDevices(_ -> true);
    }

    private void closeDevices(Predicate<Attachment> filter) {
        List<Attachment> selected = detached.stream().filter(filter).toList();
        if (!selected.isEmpty()) {
            DeviceTeardown.run(selected);
            selected.forEach(detached::remove);
        }
    }

    /** Detaches the endpoints, even if one fails, but leaves their devices to {@link #closeDetachedDevices}. */
    void detach(List<Attachment> endpoints) throws IOException {
        synchronized (lock) {
            try (var _ = lock.change()) {
                var removed = new ArrayList<Attachment>();
                for (Attachment endpoint : endpoints) {
                    if (network.remove(endpoint)) {
                        removed.add(endpoint);
                        withdraw(endpoint);
                    }
                }
                // Publish the backends' removal before removing their routes, so that no new flow is sent to an
                // unreachable backend.
                services.publishPending();
                for (Attachment endpoint : removed) {
                    network.release(endpoint.name(), endpoint.spec().addresses());
                    clients.remove(
                            network.vni(),
                            endpoint.routedDevice(),
                            endpoint.spec().addresses());
                }
                // Workers use a device until its routes are removed.
                routes.publish();
                releaseAll(removed);
            }
        }
    }

    @GuardedBy("lock")
    private void withdraw(Attachment endpoint) {
        String name = endpoint.name();
        RareEvents.endpoint(env.name(), network.name(), name, "detached");
        membership.member().ifPresent(member -> member.withdraw(network.vni(), name));
        multicast.detached(endpoint);
        if (!endpoint.isKept()) {
            names.detached(network.vni(), network.spec(), endpoint.spec());
        }
        services.detached(env.name(), name, endpoint.record());
    }

    @GuardedBy("lock")
    private void releaseAll(List<Attachment> endpoints) throws IOException {
        IOException failure = null;
        for (Attachment endpoint : endpoints) {
            try {
                try {
                    egress.remove(endpoint.spec());
                } finally {
                    release(endpoint);
                }
            } catch (IOException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    @GuardedBy("lock")
    private void release(Attachment endpoint) throws IOException {
        try {
            devices.unregister(endpoint.routedDevice());
        } finally {
            detached.add(endpoint);
            isolated.detached(network, endpoint);
            policies.detached(endpoint);
            detachedTraffic = detachedTraffic.plus(workloadTraffic(endpoint));
            endpoint.stopBackgroundWork();
            if (endpoint.equals(ingress)) {
                ingress = null;
            }
            if (endpoint.options().reservation().isEmpty() || endpoint.hasLostForGood()) {
                membership.addresses().detach(network.name(), endpoint.request().holder());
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

    public Traffic traffic() {
        synchronized (lock) {
            return network.endpoints().stream().map(this::workloadTraffic).reduce(detachedTraffic, Traffic::plus);
        }
    }

    /** The ingress endpoint is left out, because the backends count the traffic that it relays. */
    private Traffic workloadTraffic(Attachment endpoint) {
        return endpoint.name().equals(EndpointRecord.ingressName(env.name())) ? Traffic.NONE : endpoint.traffic();
    }

    public CaptureReader capture(CaptureOptions options) {
        synchronized (lock) {
            network.requireOpen();
            String origin = "network \"" + network.name() + "\" on node \"" + env.name() + "\"";
            return devices.captures().start(network.vni().value(), origin, options);
        }
    }

    public void useOwnDnsServers(String endpoint, boolean hasOwnServers) {
        synchronized (lock) {
            names.setOwnServers(network.spec(), endpoint, hasOwnServers);
        }
    }
}
