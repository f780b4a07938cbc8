package io.dunlin.node.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.CaptureOptions;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.RefusedException;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.ConnectionProbes;
import io.dunlin.node.network.endpoints.DeviceMonitor;
import io.dunlin.node.network.endpoints.EndpointGroups;
import io.dunlin.node.network.endpoints.EndpointRequest;
import io.dunlin.node.network.endpoints.MonitoredDevice;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.endpoints.NodeMulticast;
import io.dunlin.node.network.endpoints.Reservations;
import io.dunlin.node.network.endpoints.SelfAssignment;
import io.dunlin.node.network.services.LocalBackends;
import io.dunlin.node.network.sockets.NetworkSockets;
import io.dunlin.node.packet.capture.CaptureReader;
import io.dunlin.node.packet.workers.Devices;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.Metadata;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.io.PacketDevice;
import io.dunlin.vxlan.io.Traffic;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Attaches the endpoints of one network on this node. Thread-safe. An endpoint is attached in these steps,
 * and a failure undoes the earlier ones:
 *
 * <ol>
 *   <li>Its addresses are allocated, or taken from its reservation. This may wait for other hosts.
 *   <li>{@link NetworkEgress} admits it to the gateway, and chooses its default routes.
 *   <li>Its device is created and handed to the workers.
 *   <li>In one change under the node's lock, it gets its DNS name, isolation, access rules and groups, and is
 *       announced. Its routes are published when that change ends, so no packet reaches it unguarded.
 * </ol>
 */
public final class LocalEndpoints {
    private static final PrintableLog LOG = PrintableLog.of(LocalEndpoints.class);

    private static final int MAX_CHOICES = 3;

    private final NodeEnvironment env;
    private final NodeLock lock;
    private final NodeMembership membership;
    private final NetworkState network;
    private final Reservations reservations;
    private final EndpointRouting routing;
    private final EndpointRemoval removal;
    private final NetworkEgress egress;
    private final NetworkRules rules;
    private final Devices devices;
    private final DeviceMonitor monitor;
    private final NodeMulticast multicast;
    private final LocalBackends backends;
    private final NetworkSockets stacks;
    private final ConnectionProbes probes;

    @GuardedBy("lock")
    private final KnownServices services;

    /** The endpoints that are being attached, with their addresses once those are known. */
    @GuardedBy("lock")
    private final Map<String, List<IpAddress>> attaching = new HashMap<>();

    public LocalEndpoints(
            NodeEnvironment env,
            NodeLock lock,
            NodeMembership membership,
            NetworkState network,
            Reservations reservations,
            EndpointRouting routing,
            EndpointRemoval removal,
            NetworkEgress egress,
            Devices devices,
            DeviceMonitor monitor,
            NodeMulticast multicast,
            LocalBackends backends,
            NetworkSockets stacks,
            KnownServices services) {
        this.env = env;
        this.lock = lock;
        this.membership = membership;
        this.network = network;
        this.reservations = reservations;
        this.routing = routing;
        this.removal = removal;
        this.egress = egress;
        this.rules = new NetworkRules(env, lock, membership, network, egress, routing);
        this.devices = devices;
        this.monitor = monitor;
        this.multicast = multicast;
        this.backends = backends;
        this.stacks = stacks;
        this.services = services;
        this.probes = new ConnectionProbes(env);
    }

    public EndpointRouting routing() {
        return routing;
    }

    public NetworkRules rules() {
        return rules;
    }

    public EndpointRemoval removal() {
        return removal;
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
            removal.closeDevices(other ->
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
        backends.requireEnforceable(endpoint, options);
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
                                request.canMove(env.name())
                                        && reservations.assignment().isEnabled(),
                                reservations
                                        .assignment()
                                        .rankOf(request, env.wallClock().getAsLong()))
                        .withMetadata(Metadata.of(options.metadata()));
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
                // The backends add the expected services to the record, and guard the endpoint.
                routing.add(attached, () -> backends.attached(attached));
                return attached;
            }
        }
    }

    public Traffic traffic() {
        return removal.traffic();
    }

    public CaptureReader capture(CaptureOptions options) {
        synchronized (lock) {
            network.requireOpen();
            String origin = "network \"" + network.name() + "\" on node \"" + env.name() + "\"";
            return devices.captures().start(network.vni().value(), origin, options);
        }
    }
}
