package io.dunlin.node.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.DeviceTeardown;
import io.dunlin.node.network.endpoints.IsolatedEndpoints;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.services.ServicePolicies;
import io.dunlin.node.network.sockets.NodeSockets;
import io.dunlin.node.packet.NodeRoutes;
import io.dunlin.node.packet.path.ExternalClients;
import io.dunlin.node.packet.workers.Devices;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.services.KnownServices;
import io.dunlin.vxlan.io.Traffic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/** Detaches the local endpoints of one network, closes their devices, and keeps their traffic counters. Thread-safe. */
public final class EndpointRemoval {
    private final NodeEnvironment env;
    private final NodeLock lock;
    private final NodeMembership membership;
    private final NetworkState network;
    private final EndpointRouting routing;
    private final NetworkEgress egress;
    private final Devices devices;
    private final IsolatedEndpoints isolated;
    private final ServicePolicies policies;
    private final NodeSockets sockets;

    @GuardedBy("lock")
    private final ExternalClients clients;

    @GuardedBy("lock")
    private final KnownServices services;

    @GuardedBy("lock")
    private final NodeRoutes routes;

    /** The detached endpoints whose devices may still exist. They are closed without the lock, because that is slow. */
    private final Set<Attachment> detached = ConcurrentHashMap.newKeySet();

    /** The accumulated traffic counters of endpoints that have been detached. */
    @GuardedBy("lock")
    private Traffic detachedTraffic = Traffic.NONE;

    public EndpointRemoval(
            NodeEnvironment env,
            NodeLock lock,
            NodeMembership membership,
            NetworkState network,
            EndpointRouting routing,
            NetworkEgress egress,
            Devices devices,
            IsolatedEndpoints isolated,
            ServicePolicies policies,
            NodeSockets sockets,
            ExternalClients clients,
            KnownServices services,
            NodeRoutes routes) {
        this.env = env;
        this.lock = lock;
        this.membership = membership;
        this.network = network;
        this.routing = routing;
        this.egress = egress;
        this.devices = devices;
        this.isolated = isolated;
        this.policies = policies;
        this.sockets = sockets;
        this.clients = clients;
        this.services = services;
        this.routes = routes;
    }

    /** Drains the endpoint's sockets, and then detaches it. Idempotent. */
    public void close(Attachment endpoint) throws IOException {
        endpoint.stopBackgroundWork();
        try {
            sockets.awaitQueuedStreams(List.of(endpoint));
            sockets.shutDown(List.of(endpoint));
        } finally {
            detachAndClose(endpoint);
        }
    }

    private void detachAndClose(Attachment endpoint) throws IOException {
        try {
            detach(List.of(endpoint));
        } finally {
            closeDevices(endpoint::equals);
        }
        sockets.onDetached(network, endpoint, env.supervisor());
    }

    /** Closes the devices of all endpoints that have been passed to {@link #detach}. */
    void closeDetachedDevices() {
        closeDevices(_ -> true);
    }

    /** Closes the devices of the detached endpoints that match. */
    void closeDevices(Predicate<Attachment> filter) {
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
                        routing.withdraw(endpoint);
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
            if (endpoint.options().reservation().isEmpty() || endpoint.hasLostForGood()) {
                membership.addresses().detach(network.name(), endpoint.request().holder());
            }
        }
    }

    /** Returns the traffic of all endpoints, including those that have been detached. */
    Traffic traffic() {
        synchronized (lock) {
            return network.endpoints().stream().map(this::workloadTraffic).reduce(detachedTraffic, Traffic::plus);
        }
    }

    /** The ingress endpoint is left out, because the backends count the traffic that it relays. */
    private Traffic workloadTraffic(Attachment endpoint) {
        return endpoint.name().equals(EndpointRecord.ingressName(env.name())) ? Traffic.NONE : endpoint.traffic();
    }
}
