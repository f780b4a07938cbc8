package io.dunlin.agent.endpoint;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.log.Progress;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import io.dunlin.lb.dns.Zone;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerEndpoint;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.ServiceStatus;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.sockets.SocketHost;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Attaches the JVM's endpoint to its network, and defines its service if nobody has.
 *
 * <p>Addresses come from the network's owner, which is the node that created it. That is often a program too, and may
 * be gone for good. While the owner is absent, the JVM therefore picks a {@link SpareAddress}, announces it, and listens
 * for a conflict before it uses it (as in RFC 5227). The owner records the address if it returns.
 */
public final class Attachment implements AutoCloseable {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

    /** How long to listen for a conflict: five rounds of gossip in the LAN profile. */
    private static final Duration CONFLICT_WAIT = Duration.ofSeconds(1);

    private static final Duration DELIVERY_POLL_INTERVAL = Duration.ofMillis(10);

    private final OverlayNode node;
    private final OverlayNetwork network;
    private final boolean hasManagers;
    private final boolean keepsAddress;
    private final Progress progress;

    private volatile @Nullable Endpoint endpoint;
    private volatile @Nullable ServiceBackend backend;

    /**
     * Prepares an attachment.
     *
     * @param hasManagers whether the managers of a swarm allocate the addresses
     * @param keepsAddress whether the address stays allocated after the exit, for the next JVM with the same name
     */
    public Attachment(
            OverlayNode node, OverlayNetwork network, boolean hasManagers, boolean keepsAddress, Progress progress) {
        this.node = node;
        this.network = network;
        this.hasManagers = hasManagers;
        this.keepsAddress = keepsAddress;
        this.progress = progress;
    }

    /** Blocks until the endpoint is attached and its service exists. */
    public Endpoint attach(EndpointSpec wanted) throws InterruptedException {
        progress.blockedBy(
                hasManagers
                        ? "no manager of the swarm has allocated an address"
                        : "node " + owner() + ", which allocates the addresses of network "
                                + network.spec().name() + ", does not respond");
        Endpoint attached = null;
        for (int attempt = 0; attached == null; attempt++) {
            try {
                attached = tryAttach(wanted, attempt);
            } catch (IllegalArgumentException e) {
                throw new BadInput(e);
            } catch (IOException | IllegalStateException e) {
                progress.blockedBy(OneLine.of(e));
                Thread.sleep(RETRY_INTERVAL);
            }
        }
        endpoint = attached;
        attached.socketHost().usePlatformTimerThread();
        String service = wanted.service();
        while (service != null) {
            try {
                define(service);
                var started = new ServiceBackend(network, attached, service);
                started.start();
                backend = started;
                break;
            } catch (IOException | IllegalStateException e) {
                progress.blockedBy(OneLine.of(e));
                Thread.sleep(RETRY_INTERVAL);
            }
        }
        progress.advance();
        return attached;
    }

    private Endpoint tryAttach(EndpointSpec wanted, int attempt) throws IOException, InterruptedException {
        Optional<PeerEndpoint> namesake = livePeers()
                .filter(peer -> peer.name().equalsIgnoreCase(wanted.name()))
                .findAny();
        if (namesake.isPresent() && !isReplicaOf(namesake.get(), wanted)) {
            throw new IOException("the name \"" + wanted.name() + "\" is in use by an endpoint on node "
                    + namesake.get().node() + ": stop it, or choose another name");
        }
        EndpointSpec spec = new EndpointSpec(
                        wanted.name(),
                        wanted.addresses(),
                        wanted.device(),
                        wanted.place(),
                        List.of(),
                        null,
                        wanted.weight())
                .sockets();
        if (!wanted.addresses().isEmpty()) {
            Optional<PeerEndpoint> holder = holderOf(wanted.addresses());
            if (holder.isPresent()) {
                throw new IOException("address " + wanted.addresses() + " is in use by "
                        + holder.get().name() + " on node " + holder.get().node());
            }
            return network.attach(spec);
        }
        if (isOwnerPresent()) {
            return network.attach(spec);
        }

        for (IpAddress address : spareAddresses(wanted.name() + "/" + node.name() + "/" + attempt)) {
            spec = spec.address(address.toString());
        }
        Console.info("node " + owner() + ", which allocates the addresses, is absent: claiming " + spec.addresses());
        Endpoint claimed = network.attach(spec);
        node.peers().synchronize();
        Thread.sleep(CONFLICT_WAIT);
        if (holderOf(spec.addresses()).isPresent()) {
            claimed.close();
            throw new IOException("another node claimed the address " + spec.addresses() + " at the same time");
        }
        return claimed;
    }

    /** Backends of one service may share a name, which happens if their nodes have copies of one configuration file. */
    private boolean isReplicaOf(PeerEndpoint peer, EndpointSpec wanted) {
        return Optional.ofNullable(wanted.service()).flatMap(network.services()::status).stream()
                .flatMap(service -> service.backends().stream())
                .anyMatch(backend ->
                        backend.node().equals(peer.node()) && backend.name().equals(peer.name()));
    }

    /**
     * Announces the service with a virtual IP and all ports, so that it exists as long as any of its JVMs does. A service
     * that a swarm or a configuration file defines differently is left to its creator.
     */
    private void define(String name) throws IOException {
        ServiceSpec spec = ServiceSpec.named(name);
        Optional<ServiceStatus> existing = network.services().status(name);
        if (existing.isPresent()
                && (hasManagers
                        || network.services().own(name).isPresent()
                        || !isPlain(existing.get().spec()))) {
            return;
        }
        if (existing.isEmpty() && !isOwnerPresent()) {
            for (IpAddress address : spareAddresses(name)) {
                spec = spec.vip(address.toString());
            }
        }
        var _ = network.service(spec);
    }

    private static boolean isPlain(ServiceSpec existing) {
        ServiceSpec plain = ServiceSpec.named(existing.name());
        for (IpAddress vip : existing.vips()) {
            plain = plain.vip(vip.toString());
        }
        return plain.equals(existing);
    }

    private String owner() {
        return node.pools().networks().stream()
                .filter(each -> each.name().equals(network.spec().name()))
                .map(each -> each.owner())
                .findAny()
                .orElse(node.name());
    }

    private boolean isOwnerPresent() {
        if (hasManagers) {
            return true;
        }
        String owner = owner();
        return owner.equals(node.name())
                || node.peers()
                        .find(owner)
                        .filter(peer -> peer.state() == PeerStatus.State.ALIVE)
                        .isPresent();
    }

    private Stream<PeerEndpoint> livePeers() {
        return network.peers().all().stream().filter(peer -> !peer.isHeld());
    }

    private Optional<PeerEndpoint> holderOf(List<IpAddress> addresses) {
        return livePeers()
                .filter(peer -> peer.addresses().stream().anyMatch(addresses::contains))
                .findAny();
    }

    private List<IpAddress> spareAddresses(String seed) {
        Set<IpAddress> taken = new HashSet<>();
        network.peers().all().forEach(peer -> taken.addAll(peer.addresses()));
        network.endpoints().forEach(local -> taken.addAll(local.spec().addresses()));
        network.remotes().forEach(remote -> taken.addAll(remote.spec().addresses()));
        network.services().all().forEach(service -> taken.addAll(service.spec().vips()));
        return network.spec().subnets().stream()
                .map(subnet -> SpareAddress.choose(subnet, seed, taken)
                        .orElseThrow(() -> new IllegalStateException(
                                "node " + owner() + ", which allocates the addresses of network "
                                        + network.spec().name() + ", is absent, and the upper half of " + subnet
                                        + " is full: start that node")))
                .toList();
    }

    /** Stops new connections to the endpoint's service from reaching it. */
    public void drainService() {
        ServiceBackend current = backend;
        if (current != null) {
            current.drain();
        }
    }

    /**
     * Ends the connections that the application has left open, and waits until their data has arrived.
     *
     * @param stallLimit how long to wait for live peers that accept no more data
     */
    public void deliver(Duration stallLimit) throws InterruptedException {
        Endpoint attached = endpoint;
        if (attached == null) {
            return;
        }
        drainService();
        SocketHost sockets = attached.socketHost();
        ClassLoader agent = Attachment.class.getClassLoader();
        sockets.haltThreadsExcept(thread -> agent.equals(thread.getContextClassLoader()));
        sockets.closeConnections();
        long least = Long.MAX_VALUE;
        long progressedAt = System.nanoTime();
        for (long left = undelivered(attached); left > 0; left = undelivered(attached)) {
            if (left < least) {
                least = left;
                progressedAt = System.nanoTime();
            } else if (Duration.ofNanos(System.nanoTime() - progressedAt).compareTo(stallLimit) >= 0) {
                return;
            }
            Thread.sleep(DELIVERY_POLL_INTERVAL);
        }
    }

    /** Counts the unacknowledged bytes for live peers. A peer that has left or failed has no name in the zone. */
    private long undelivered(Endpoint attached) {
        Optional<Zone> zone = network.services().zone();
        return attached.socketHost()
                .withTcp(tcp -> tcp.connections().stream()
                        .filter(connection -> !attached.spec().addresses().contains(connection.remoteAddress()))
                        .filter(connection -> zone.flatMap(names -> names.nameOf(connection.remoteAddress()))
                                .isPresent())
                        .mapToLong(TcpConnection::unacknowledgedBytes)
                        .sum());
    }

    /** Releases the address, unless it is kept for the next JVM. Closing the node removes the endpoint in any case. */
    @Override
    public void close() throws IOException {
        Endpoint attached = endpoint;
        if (attached != null && !keepsAddress) {
            attached.close();
        }
    }
}
