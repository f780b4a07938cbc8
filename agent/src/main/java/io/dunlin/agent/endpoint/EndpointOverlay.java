package io.dunlin.agent.endpoint;

import io.dunlin.agent.firewall.EndpointFirewall;
import io.dunlin.agent.firewall.HostPolicy;
import io.dunlin.agent.log.Console;
import io.dunlin.agent.patch.Overlay;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.ipam.Address;
import io.dunlin.lb.dns.Zone;
import io.dunlin.nio.routing.HostFirewall;
import io.dunlin.node.Endpoint;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/** Presents an attached endpoint to the patches. Its subnets stay the overlay's after the node has closed. Thread-safe. */
public final class EndpointOverlay implements Overlay, AutoCloseable {
    private static final Duration WATCH_INTERVAL = Duration.ofMillis(500);

    private final OverlayNetwork network;
    private final Endpoint endpoint;
    private final SocketStack sockets;
    private final EndpointFirewall firewall;
    private final Cidr[] subnets;
    private final OverlayNames names;
    private final IntConsumer managementPorts;
    private final Loop watcher;

    /** The zone whose names have been remembered. Confined to the watcher. */
    private Optional<Zone> known = Optional.empty();

    /** Starts to watch the network's names. */
    public EndpointOverlay(
            Supervisor supervisor,
            OverlayNetwork network,
            Endpoint endpoint,
            EndpointFirewall firewall,
            NamePolicy policy,
            IntConsumer managementPorts) {
        this.managementPorts = managementPorts;
        this.network = network;
        this.endpoint = endpoint;
        this.sockets = SocketStack.of(endpoint.socketHost());
        this.firewall = firewall;
        this.subnets = network.spec().subnets().toArray(new Cidr[0]);
        this.names = new OverlayNames(network.spec().name(), policy, network.services()::zone);
        this.watcher = supervisor.loop("dunlin-endpoint-monitor", Loop.OnFailure.RESTART, this::watch);
        watcher.start();
    }

    /**
     * Remembers the names that appear in the network, applies changed rules to the host's connections, and reports if the
     * endpoint loses its address.
     */
    private boolean watch() throws InterruptedException {
        Optional<Zone> current = network.services().zone();
        if (!current.equals(known)) {
            network.peers().all().forEach(peer -> names.remember(peer.name()));
            network.services()
                    .all()
                    .forEach(service -> names.rememberService(service.spec().name()));
            known = current;
        }
        firewall.review();
        endpoint.refusal()
                .ifPresent(reason -> Console.log(
                        Console.Level.ERROR,
                        "peers cannot reach this JVM, which has lost its address and has no other: " + reason,
                        null));
        Thread.sleep(WATCH_INTERVAL);
        return true;
    }

    @Override
    public void onManagementPort(int port) {
        managementPorts.accept(port);
    }

    @Override
    public SocketStack sockets() {
        return sockets;
    }

    @Override
    public String name() {
        return names.forPeers(endpoint.spec().name());
    }

    @Override
    public List<Address> addresses() {
        return endpoint.spec().addresses().stream()
                .map(each -> new Address(
                        each.toInetAddress(),
                        network.spec().subnetOf(each).orElseThrow().prefix()))
                .toList();
    }

    @Override
    public int mtu() {
        return network.mtu();
    }

    @Override
    public HostPolicy hostPolicy() {
        return firewall.policy();
    }

    @Override
    public HostFirewall firewall() {
        return firewall;
    }

    @Override
    public boolean contains(InetAddress address) {
        IpAddress candidate = IpAddress.of(address);
        for (Cidr subnet : subnets) {
            if (subnet.contains(candidate)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Optional<List<InetAddress>> lookup(String name) {
        return names.lookup(name)
                .map(found -> found.stream().map(IpAddress::toInetAddress).toList());
    }

    /** Replaces a Kubernetes name in {@code HOST:PORT} with the overlay's, which is the only one that the node knows. */
    public String translate(String target) {
        int colon = Math.max(0, target.indexOf(':'));
        return names.translate(target.substring(0, colon))
                .map(name -> name + target.substring(colon))
                .orElse(target);
    }

    @Override
    public Optional<String> nameOf(InetAddress address) {
        return names.nameOf(IpAddress.of(address));
    }

    @Override
    public void close() {
        watcher.stop();
    }
}
