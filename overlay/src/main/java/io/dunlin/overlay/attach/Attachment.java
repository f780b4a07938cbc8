package io.dunlin.overlay.attach;

import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerEndpoint;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.ServiceStatus;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.overlay.settings.JoinRefusedException;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.swarm.assembly.SwarmJoin;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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
 *
 * <p>The JVM also picks a spare address in a network that is only seconds old. The owner of such a network may have
 * restarted without its state, and would then allocate the addresses of peers that have not found it yet.
 */
final class Attachment implements Closeable {
    private static final PrintableLog LOG = PrintableLog.of(Attachment.class);

    /** How long to listen for a conflict: five rounds of gossip in the LAN profile. */
    private static final Duration CONFLICT_WAIT = Duration.ofSeconds(1);

    /** How long a restarted owner may be unaware of its peers. They usually find it within six seconds. */
    private static final Duration REDISCOVERY_TIME = Duration.ofSeconds(15);

    private final OverlayNode node;
    private final OverlayNetwork network;
    private final EndpointOptions options;
    private final boolean hasManagers;
    private final boolean keepsAddress;
    private final boolean isGuest;
    private final Progress progress;

    /** The number of addresses that turned out to be in use. It varies the next spare address. */
    private int conflicts;

    private volatile @Nullable Endpoint endpoint;
    private volatile @Nullable ServiceBackend backend;

    /**
     * Prepares an attachment.
     *
     * @param hasManagers whether the managers of a swarm allocate the addresses
     * @param keepsAddress whether the address stays allocated after the exit, for the next JVM with the same name
     * @param isGuest whether to fail if the network refuses the endpoint, instead of waiting for a remedy
     */
    Attachment(
            OverlayNode node,
            OverlayNetwork network,
            EndpointOptions options,
            boolean hasManagers,
            boolean keepsAddress,
            boolean isGuest,
            Progress progress) {
        this.node = node;
        this.network = network;
        this.options = options;
        this.hasManagers = hasManagers;
        this.keepsAddress = keepsAddress;
        this.isGuest = isGuest;
        this.progress = progress;
    }

    /** Blocks until the endpoint is attached and its service exists. */
    Endpoint attach(EndpointSpec wanted) throws JoinRefusedException, InterruptedException {
        progress.blockedBy(
                hasManagers
                        ? "no manager of the swarm has allocated an address"
                        : "node " + owner() + ", which allocates the addresses of network "
                                + network.spec().name() + ", does not respond");
        String service = wanted.service();
        if (service != null) {
            // The service's rules guard the JVM from now on, and servers recognize it, although it gets no flows yet.
            network.services().expect(wanted.name(), List.of(service));
        }
        Endpoint attached = null;
        while (attached == null) {
            try {
                attached = tryAttach(wanted);
            } catch (IllegalArgumentException e) {
                throw new BadInput(e);
            } catch (IOException | IllegalStateException e) {
                if (isGuest && e instanceof IllegalStateException) {
                    throw new BadInput(e);
                }
                if (e.getCause() instanceof IOException cause && SwarmJoin.isRejection(cause)) {
                    throw new JoinRefusedException(OneLine.of(e), e); // The node has been removed since it joined.
                }
                progress.retryAfter(OneLine.of(e));
            }
        }
        endpoint = attached;
        attached.socketHost().usePlatformTimerThread();
        while (service != null) {
            try {
                define(service);
                var started = new ServiceBackend(network, attached, service);
                started.start();
                backend = started;
                break;
            } catch (IOException | IllegalStateException e) {
                progress.retryAfter(OneLine.of(e));
            }
        }
        progress.advance();
        return attached;
    }

    private Endpoint tryAttach(EndpointSpec wanted) throws IOException, InterruptedException {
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
            return network.attach(spec, options);
        }
        // A guest prefers the owner's allocation, because that is quarantined when the guest has left.
        boolean prefersSpare = !isGuest && !owner().equals(node.name()) && isNetworkNew();
        List<IpAddress> spare = spareAddresses(wanted.name() + "/" + node.name() + "/" + conflicts, prefersSpare);
        for (IpAddress address : spare) {
            spec = spec.address(address.toString());
        }
        Endpoint attached = network.attach(spec, options);
        if (!spare.isEmpty()) {
            LOG.debug("claiming {} without waiting for node {}, which allocates the addresses", spare, owner());
            node.peers().synchronize();
            if (!isOwnerPresent()) { // Otherwise, simultaneous claims have met at the owner.
                Thread.sleep(CONFLICT_WAIT);
            }
        }
        Optional<String> conflict = conflictOf(attached);
        if (conflict.isPresent()) {
            conflicts++;
            attached.close();
            throw new IOException(conflict.get());
        }
        return attached;
    }

    /** Describes why the endpoint cannot use its addresses, if this node knows a reason. */
    Optional<String> conflictOf(Endpoint attached) {
        if (hasManagers) {
            return Optional.empty(); // The managers' allocation takes precedence over any announcement.
        }
        List<IpAddress> addresses = attached.spec().addresses();
        return holderOf(addresses)
                .map(holder -> "address " + addresses + " is in use by " + holder.name() + " on node " + holder.node())
                .or(attached::refusal);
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
        if (existing.isEmpty()) {
            for (IpAddress address : spareAddresses(name, isNetworkNew())) {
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

    /** Returns whether the network has only just been created. A wrong clock affects only the choice of address. */
    private boolean isNetworkNew() {
        return network.createdAt()
                .map(created -> Duration.between(created, Instant.now()).abs())
                .filter(age -> age.compareTo(REDISCOVERY_TIME) < 0)
                .isPresent();
    }

    /**
     * Returns a spare address in each subnet, or an empty list if the allocation is left to the owner.
     *
     * @param isPreferred whether to use spare addresses even if the owner is present
     */
    private List<IpAddress> spareAddresses(String seed, boolean isPreferred) {
        boolean isOwnerPresent = isOwnerPresent();
        if (isOwnerPresent && !isPreferred) {
            return List.of();
        }
        Set<IpAddress> taken = new HashSet<>();
        network.peers().all().forEach(peer -> taken.addAll(peer.addresses()));
        network.endpoints().forEach(local -> taken.addAll(local.spec().addresses()));
        network.remotes().forEach(remote -> taken.addAll(remote.spec().addresses()));
        network.services().all().forEach(service -> taken.addAll(service.spec().vips()));
        var spare = new ArrayList<IpAddress>();
        for (Cidr subnet : network.spec().subnets()) {
            Optional<IpAddress> address = SpareAddress.choose(subnet, seed, taken);
            if (address.isEmpty() && isOwnerPresent) {
                return List.of();
            }
            spare.add(address.orElseThrow(() -> new IllegalStateException("node " + owner()
                    + ", which allocates the addresses of network "
                    + network.spec().name()
                    + ", is absent, and the upper half of " + subnet + " is full: start that node")));
        }
        return spare;
    }

    /** Stops new connections to the endpoint's service from reaching it. */
    void drainService() {
        ServiceBackend current = backend;
        if (current != null) {
            current.drain();
        }
    }

    /** Releases the address, unless it is kept for the next JVM. Closing the node removes the endpoint in any case. */
    @Override
    public void close() throws IOException {
        drainService();
        Endpoint attached = endpoint;
        if (attached != null && !keepsAddress) {
            attached.close();
        }
    }
}
