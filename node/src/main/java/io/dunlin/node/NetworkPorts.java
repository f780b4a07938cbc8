package io.dunlin.node;

import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.HostSockets;
import io.dunlin.node.edge.mesh.HostPort;
import io.dunlin.node.edge.mesh.IngressEndpoint;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Manages this host's published ports for the services of one network (the ingress routing mesh). While any port is
 * open, the node keeps an ingress endpoint in the network. It uses that endpoint to connect to backends on behalf of
 * clients. Thread-safe.
 */
public final class NetworkPorts {

    private final NodeContext node;
    private final OverlayNetwork network;

    private final List<OpenPort> open = new CopyOnWriteArrayList<>();

    // Guarded by this.
    private @Nullable Endpoint ingress;
    private int referenceCount;

    NetworkPorts(NodeContext node, OverlayNetwork network) {
        this.node = node;
        this.network = network;
    }

    /**
     * Publishes a service on a port of this host. The service need not exist yet. If the port is restricted to an
     * address that this host does not have, no socket is opened.
     *
     * @param service the service's name
     * @throws IOException if another process has bound the port, or the network's owner cannot currently allocate an
     *     address for the ingress endpoint
     * @throws IllegalStateException if the network has no free address
     */
    public OpenPort open(String service, PublishedPort port) throws IOException {
        IpAddress address = port.address();
        if (address != null && !isHostAddress(address)) {
            return new ForeignPort(this, service, port, address);
        }
        ServedPort opened;
        if (port.protocol() == IpProtocol.TCP) {
            EventLoop loop = node.hostLoops().forTcpPorts(EndpointRecord.ingressName(node.name()));
            opened = create(service, port, loop, from -> HostPort.tcp(loop, from, port));
        } else {
            HostSockets sockets = node.hostLoops().hostSockets();
            opened = create(service, port, sockets, from -> HostPort.datagram(sockets, from, port));
        }
        open.add(opened);
        try {
            String lowerCaseName = service.toLowerCase(Locale.ROOT);
            node.change(
                    // Register the watcher and read the initial status atomically, so that the initial status cannot
                    // overwrite a newer update.
                    () -> {
                        opened.setWatch(network.services().watch((name, status) -> {
                            if (name.equals(lowerCaseName)) {
                                opened.update(status, network.services().readiness(service));
                            }
                        }));
                        opened.update(
                                network.services().status(service),
                                network.services().readiness(service));
                    });
            opened.open(); // A port that listened before it had its targets would reset its first clients.
            return opened;
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private ServedPort create(
            String service, PublishedPort port, EventLoop loop, Function<IngressEndpoint, HostPort> newHostPort)
            throws IOException {
        Endpoint from = acquireIngress();
        var endpoint = new IngressEndpoint(from.socketHost(), network.spec().subnets());
        return new ServedPort(
                service,
                node.name(),
                loop,
                () -> newHostPort.apply(endpoint),
                port,
                () -> ingressError(from),
                this::releaseIngress);
    }

    private boolean isHostAddress(IpAddress address) {
        InetAddress candidate = address.toInetAddress();
        try {
            return candidate.isLoopbackAddress()
                    || node.dataPaths().callInNamespace(() -> NetworkInterface.getByInetAddress(candidate) != null);
        } catch (IOException e) {
            return false; // treat the address as non-local; the lookup is retried later
        }
    }

    /** A placeholder for a published port whose bind address is not assigned to this host. It opens no socket. */
    private record ForeignPort(NetworkPorts ports, String service, PublishedPort port, IpAddress address)
            implements OpenPort {
        @Override
        public List<Integer> numbers() {
            return List.of();
        }

        @Override
        public Optional<String> trouble() {
            return ports.isHostAddress(address)
                    ? Optional.of("address " + address + " has been added to this host")
                    : Optional.empty();
        }

        @Override
        public void close() {}
    }

    /** Returns the reason why the given ingress endpoint is unusable, or empty if it is usable. */
    private synchronized Optional<String> ingressError(Endpoint from) {
        return from.equals(ingress)
                ? from.refusal()
                : Optional.of("the node's ingress address in the network has changed");
    }

    private synchronized Endpoint acquireIngress() throws IOException {
        Endpoint before = ingress;
        if (before != null && before.refusal().isPresent()) {
            ingress = null;
            before.close();
        }
        if (ingress == null) {

            ingress = network.attach(
                    EndpointSpec.named(EndpointRecord.ingressName(node.name())).sockets());
            ingress.speakForClients();
        }
        referenceCount++;
        return ingress;
    }

    /** Returns the ports that are currently open. */
    public List<OpenPort> all() {
        return List.copyOf(open);
    }

    private synchronized void releaseIngress(OpenPort closed) throws IOException {
        open.remove(closed);
        referenceCount--;
        Endpoint last = ingress;
        if (referenceCount == 0 && last != null) {
            ingress = null;
            last.close();
        }
    }
}
