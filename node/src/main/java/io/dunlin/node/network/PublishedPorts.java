package io.dunlin.node.network;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OpenPort;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.background.Limits;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.mesh.HostPort;
import io.dunlin.node.edge.mesh.IngressEndpoint;
import io.dunlin.node.edge.mesh.PortLimits;
import io.dunlin.node.edge.mesh.PublishedSenders;
import io.dunlin.node.edge.mesh.ServedPort;
import io.dunlin.node.edge.shares.NetworkShares;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.EndpointRequest;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.endpoints.Reservations;
import io.dunlin.node.network.services.ServiceCatalog;
import io.dunlin.node.packet.workers.DataPaths;
import io.dunlin.node.packet.workers.HostLoops;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * This host's published ports for the services of one network. It keeps an ingress endpoint in the network while any
 * port is open. Thread-safe.
 */
public final class PublishedPorts {
    private final String node;
    private final Limits limits;
    private final NetworkShares shares;
    private final NodeLock lock;
    private final NetworkState network;
    private final LocalEndpoints endpoints;
    private final Reservations reservations;
    private final ServiceCatalog services;
    private final DataPaths dataPaths;
    private final HostLoops hostLoops;
    private final ReplyPathQueries replyPaths;
    private final PublishedSenders senders;
    private final Supplier<List<AttachedNetwork>> networks;
    private final List<OpenPort> open = new CopyOnWriteArrayList<>();

    @GuardedBy("this")
    private @Nullable Attachment ingress;

    @GuardedBy("this")
    private int referenceCount;

    public PublishedPorts(
            NodeEnvironment env,
            NodeLock lock,
            NetworkState network,
            LocalEndpoints endpoints,
            Reservations reservations,
            ServiceCatalog services,
            DataPaths dataPaths,
            HostLoops hostLoops,
            ReplyPathQueries replyPaths,
            NetworkShares shares,
            PublishedSenders senders,
            Supplier<List<AttachedNetwork>> networks) {
        this.node = env.name();
        this.limits = env.limits();
        this.shares = shares;
        this.lock = lock;
        this.network = network;
        this.endpoints = endpoints;
        this.reservations = reservations;
        this.services = services;
        this.dataPaths = dataPaths;
        this.hostLoops = hostLoops;
        this.replyPaths = replyPaths;
        this.senders = senders;
        this.networks = networks;
    }

    public OpenPort open(String service, PublishedPort port) throws IOException {
        IpAddress address = port.address();
        if (address != null && !isHostAddress(address)) {
            return new ForeignPort(this, service, port, address);
        }
        ServedPort opened;
        if (port.protocol() == IpProtocol.TCP) {
            EventLoop loop = hostLoops.forTcpPorts(EndpointRecord.ingressName(node));
            opened = create(service, port, loop, from -> HostPort.tcp(loop, from, port));
        } else {
            HostSockets sockets = hostLoops.hostSockets();
            opened = create(
                    service,
                    port,
                    sockets,
                    from -> HostPort.datagram(sockets, from, port, senders, dataPaths::vacateSourcePort));
        }
        open.add(opened);
        try {
            String lowerCaseName = service.toLowerCase(Locale.ROOT);
            // Register the watcher and read the initial status atomically, so that the initial status cannot
            // overwrite a newer update.
            synchronized (lock) {
                try (var _ = lock.change()) {
                    opened.setWatch(services.watch((name, _) -> {
                        if (name.equals(lowerCaseName)) {
                            opened.update(services.forwardingStatus(service), services.readiness(service));
                        }
                    }));
                    opened.update(services.forwardingStatus(service), services.readiness(service));
                }
            }
            opened.open(); // A port that listened before it had its targets would reset its first clients.
            return opened;
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    /** Returns whether one of these ports listens on one of the host's socket addresses. */
    public boolean isListening(int protocol, IpAddress address, int number) {
        return open.stream()
                .anyMatch(each -> each instanceof ServedPort port && port.isListening(protocol, address, number));
    }

    private ServedPort create(
            String service, PublishedPort port, EventLoop loop, Function<IngressEndpoint, HostPort> newHostPort)
            throws IOException {
        Attachment from = acquireIngress();
        int vni = network.vni().value();
        var paths = new ReplyPaths(
                () -> Optional.ofNullable(services.table().getAcquire().service(vni, service)),
                replyPaths.in(vni),
                services.nanoClock());
        var endpoint = new IngressEndpoint(
                from.socketHost(), network.spec().subnets(), paths::needsSourceNat, new PortLimits(limits, shares));
        return new ServedPort(
                service,
                node,
                loop,
                () -> newHostPort
                        .apply(endpoint)
                        .filteredBy(hostLoops.filtered(), service)
                        .conflictingWith(() -> otherPublisher(service, port)),
                port,
                () -> ingressError(from),
                hostLoops.relays(),
                this::releaseIngress);
    }

    /** Names another service for which the node publishes a port. It takes no lock, because the caller holds its port's. */
    private Optional<String> otherPublisher(String service, PublishedPort port) {
        for (AttachedNetwork other : networks.get()) {
            for (OpenPort each : other.ports().all()) {
                boolean isOwn = other.state().equals(network)
                        && each.service().equals(service)
                        && each.port().equals(port);
                if (!isOwn && each instanceof ServedPort && overlap(port, each.port())) {
                    return Optional.of("service \"" + each.service() + "\" of network \""
                            + other.state().name() + "\"");
                }
            }
        }
        return Optional.empty();
    }

    private static boolean overlap(PublishedPort one, PublishedPort other) {
        return one.protocol() == other.protocol()
                && one.published() == other.published()
                && (one.address() == null || other.address() == null || Objects.equals(one.address(), other.address()));
    }

    private boolean isHostAddress(IpAddress address) {
        InetAddress candidate = address.toInetAddress();
        try {
            return candidate.isLoopbackAddress()
                    || dataPaths.callInNamespace(() -> NetworkInterface.getByInetAddress(candidate) != null);
        } catch (IOException e) {
            return false; // treat the address as non-local; the lookup is retried later
        }
    }

    /** A placeholder for a published port whose bind address is not assigned to this host. It opens no socket. */
    private record ForeignPort(PublishedPorts ports, String service, PublishedPort port, IpAddress address)
            implements OpenPort {
        @Override
        public List<Integer> numbers() {
            return List.of();
        }

        @Override
        public Optional<String> error() {
            return ports.isHostAddress(address)
                    ? Optional.of("address " + address + " has been added to this host")
                    : Optional.empty();
        }

        @Override
        public void close() {}
    }

    /** Returns the reason why the given ingress endpoint is unusable, or empty if it is usable. */
    private synchronized Optional<String> ingressError(Attachment from) {
        return from.equals(ingress)
                ? reservations.refusal(from)
                : Optional.of("the node's ingress address in the network has changed");
    }

    private synchronized Attachment acquireIngress() throws IOException {
        Attachment before = ingress;
        if (before != null && reservations.refusal(before).isPresent()) {
            ingress = null;
            endpoints.removal().close(before);
        }
        if (ingress == null) {
            EndpointSpec spec = EndpointSpec.named(EndpointRecord.ingressName(node));
            ingress = endpoints.attach(new EndpointRequest(spec.sockets(), EndpointOptions.DEFAULT, true, false));
            endpoints.routing().setIngress(ingress);
        }
        referenceCount++;
        return ingress;
    }

    public List<OpenPort> all() {
        return List.copyOf(open);
    }

    private synchronized void releaseIngress(OpenPort closed) throws IOException {
        open.remove(closed);
        referenceCount--;
        Attachment last = ingress;
        if (referenceCount == 0 && last != null) {
            ingress = null;
            endpoints.removal().close(last);
        }
    }
}
