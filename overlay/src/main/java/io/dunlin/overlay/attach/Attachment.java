package io.dunlin.overlay.attach;

import io.dunlin.lb.Strategy;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerEndpoint;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.ServiceStatus;
import io.dunlin.node.state.records.BackendAdmission;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.overlay.join.SwarmCluster;
import io.dunlin.overlay.settings.JoinRefusedException;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Attaches the JVM's endpoint to its network, and defines its service if nobody has. The node chooses their addresses. */
final class Attachment implements Closeable {
    private final OverlayNetwork network;
    private final EndpointOptions options;
    private final Optional<Strategy> strategy;
    private final boolean hasManagers;
    private final boolean keepsAddress;
    private final boolean isGuest;
    private final Progress progress;

    private volatile @Nullable Endpoint endpoint;
    private volatile @Nullable ServiceBackend backend;

    /**
     * Prepares an attachment.
     *
     * @param strategy the strategy that the service must have, if any
     * @param hasManagers whether the managers of a swarm allocate the addresses
     * @param keepsAddress whether the address stays allocated after the exit, for the next JVM with the same name
     * @param isGuest whether to fail if the network refuses the endpoint, instead of waiting for a remedy
     */
    Attachment(
            OverlayNetwork network,
            EndpointOptions options,
            Optional<Strategy> strategy,
            boolean hasManagers,
            boolean keepsAddress,
            boolean isGuest,
            Progress progress) {
        this.network = network;
        this.options = options;
        this.strategy = strategy;
        this.hasManagers = hasManagers;
        this.keepsAddress = keepsAddress;
        this.isGuest = isGuest;
        this.progress = progress;
    }

    /** Blocks until the endpoint is attached and its service exists. */
    Endpoint attach(EndpointSpec wanted, OverlayNode node) throws JoinRefusedException, InterruptedException {
        progress.blockedBy(
                hasManagers
                        ? "no manager of the swarm has allocated an address"
                        : "network " + network.spec().name() + " has not allocated an address");
        String service = wanted.service();
        if (service != null) {
            checkStrategy(network.services().status(service));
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
                if (hasManagers && SwarmCluster.isRejection(e)) {
                    // The node has been removed, or may not have this endpoint.
                    throw new JoinRefusedException(OneLine.of(e), e);
                }
                progress.retryAfter(OneLine.of(e));
            }
        }
        endpoint = attached;
        var _ = attached.socketHost(); // The stack now belongs to the program.
        if (service != null) {
            backend = serve(node, attached, service);
        }
        progress.advance();
        return attached;
    }

    private ServiceBackend serve(OverlayNode node, Endpoint attached, String service) throws InterruptedException {
        while (true) {
            try {
                define(service);
                return new ServiceBackend(node, network, attached, service);
            } catch (IOException | IllegalStateException e) {
                progress.retryAfter(OneLine.of(e));
            }
        }
    }

    private Endpoint tryAttach(EndpointSpec wanted) throws IOException {
        Optional<PeerEndpoint> namesake = livePeers()
                .filter(peer -> peer.name().equalsIgnoreCase(wanted.name()))
                .filter(peer -> !isReplicaOf(peer, wanted) && !yieldsTo(peer, wanted))
                .findAny();
        if (namesake.isPresent()) {
            throw new IOException("the name \"" + wanted.name() + "\" is in use by an endpoint on node "
                    + namesake.get().node()
                    + (hasManagers && wanted.service() == null && !isPlain(namesake.get())
                            ? ", which is a service's backend: choose another name"
                            : ": stop it, or choose another name"));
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
        Optional<PeerEndpoint> holder = holderOf(wanted.addresses());
        if (holder.isPresent()) {
            throw new IOException("address " + wanted.addresses() + " is in use by "
                    + holder.get().name() + " on node " + holder.get().node());
        }
        return network.attach(spec, options);
    }

    /** In a swarm, a backend takes its name from an endpoint that is none. */
    private boolean yieldsTo(PeerEndpoint peer, EndpointSpec wanted) {
        return hasManagers && wanted.service() != null && isPlain(peer);
    }

    private boolean isPlain(PeerEndpoint peer) {
        return network.caller(peer.addresses().getFirst().toInetAddress())
                .map(caller -> caller.services().isEmpty())
                .orElse(true);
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
        Optional<ServiceStatus> existing = network.services().status(name);
        checkStrategy(existing);
        ServiceSpec spec = ServiceSpec.named(name);
        spec = strategy.or(() -> existing.filter(Attachment::isAnnouncedByJvm)
                        .map(each -> each.spec().strategy()))
                .map(spec::strategy)
                .orElse(spec);
        if (existing.isEmpty()
                || !hasManagers
                        && network.services().own(name).isEmpty()
                        && fits(spec, existing.get().spec())) {
            var _ = network.service(spec);
        }
    }

    private void checkStrategy(Optional<ServiceStatus> existing) {
        ServiceSpec spec = existing.map(ServiceStatus::spec).orElse(null);
        if (spec != null && strategy.isPresent() && strategy.get() != spec.strategy()) {
            throw new BadInput("service \"" + spec.name() + "\" has the strategy "
                    + spec.strategy().text() + ", not "
                    + strategy.get().text() + ": remove the setting, or "
                    + (hasManagers ? "update the service on a manager" : "stop all of the service's nodes first"));
        }
    }

    /** Returns whether the service would end with another program like this one, whose node is named after its endpoint. */
    private static boolean isAnnouncedByJvm(ServiceStatus service) {
        return service.backends().stream()
                .anyMatch(backend ->
                        backend.name().equals(backend.node()) && service.nodes().contains(backend.node()));
    }

    private static boolean fits(ServiceSpec wanted, ServiceSpec existing) {
        ServiceSpec same = ServiceSpec.named(existing.name()).strategy(wanted.strategy());
        for (IpAddress vip : existing.vips()) {
            same = same.vip(vip.toString());
        }
        return same.equals(existing);
    }

    private Stream<PeerEndpoint> livePeers() {
        return network.peers().all().stream().filter(peer -> !peer.isHeld());
    }

    private Optional<PeerEndpoint> holderOf(List<IpAddress> addresses) {
        return livePeers()
                .filter(peer -> peer.addresses().stream().anyMatch(addresses::contains))
                .findAny();
    }

    Optional<ServiceBackend> backend() {
        return Optional.ofNullable(backend);
    }

    /** Releases the address, unless it is kept for the next JVM. Closing the node removes the endpoint in any case. */
    @Override
    public void close() throws IOException {
        backend().ifPresent(own -> own.withdraw(BackendAdmission.NONE));
        Endpoint attached = endpoint;
        if (attached != null && !keepsAddress) {
            attached.close();
        }
    }
}
