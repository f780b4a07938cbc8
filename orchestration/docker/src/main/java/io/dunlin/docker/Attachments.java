package io.dunlin.docker;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.vxlan.io.linux.TunDevice;
import io.dunlin.vxlan.io.linux.internal.Linux;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;

/**
 * Manages the attachments of containers to overlay networks. When a container starts, Docker calls {@link #reserve},
 * {@link #create} and {@link #join}, in that order. When it stops, Docker calls {@link #leave}, {@link #delete} and
 * {@link #release}. Docker may repeat or omit calls. Thread-safe.
 */
final class Attachments {
    private static final PrintableLog LOG = PrintableLog.of(Attachments.class);

    private final DockerState state;
    private final DockerNetworks networks;
    private final Containers containers;
    private final RandomGenerator random;
    private final SpareAddresses spares = new SpareAddresses();

    /** The names of the reservations that are being made or released. */
    private final Set<String> pending = ConcurrentHashMap.newKeySet();

    Attachments(DockerState state, DockerNetworks networks, Containers containers, RandomGenerator random) {
        this.state = state;
        this.networks = networks;
        this.containers = containers;
        this.random = random;
    }

    /** Reserves addresses cluster-wide for an endpoint that is about to be created. */
    Attachment reserve(String network, List<IpAddress> requested) throws IOException {
        Optional<String> spare = requested.isEmpty()
                ? state.network(network).flatMap(known -> spares.take(known.name()))
                : Optional.empty();
        String name = spare.orElseGet(() -> reservationName(network, requested));
        if (!pending.add(name)) {
            throw inUse(requested);
        }
        networks.beginReservation(network);
        try {
            if (state.find(each -> each.reservation().equals(name)).isPresent()) {
                throw inUse(requested);
            }
            // A spare reservation exists already, so its addresses are returned without a request to the cluster.
            List<IpAddress> addresses = networks.overlay(network).reserveAddresses(name, requested);
            var reserved = Attachment.reserved(name, network, addresses);
            state.put(reserved);
            return reserved;
        } finally {
            pending.remove(name);
            networks.endReservation(network);
            networks.reportIfIdle(network);
        }
    }

    /** See {@link DockerPlugin#expectContainer}. */
    Runnable expect(OverlayNetwork network) throws IOException {
        spares.begin(network, reservationName("", List.of()));
        return () -> spares.finish(network);
    }

    /**
     * Returns a name for a reservation. That of a static address is always the same, because only its previous holder
     * can get an address back during its quarantine, and a container must be able to restart.
     */
    private String reservationName(String network, List<IpAddress> requested) {
        long number = requested.isEmpty()
                ? random.nextLong()
                : (long) network.hashCode() << Integer.SIZE
                        | Integer.toUnsignedLong((int) requested.getFirst().low());
        return "docker-" + HexFormat.of().toHexDigits(number);
    }

    private static IllegalStateException inUse(List<IpAddress> requested) {
        return new IllegalStateException("address " + requested.getFirst()
                + " is in use by another container on this host: choose another --ip");
    }

    /**
     * Creates a Docker endpoint from an address reservation. A reservation may hold several addresses, but Docker knows
     * only the given one, so it is used as the lookup key.
     */
    Attachment create(String network, String endpoint, IpAddress address) {
        Optional<Attachment> before = find(endpoint);
        if (before.isPresent()) {
            return before.get();
        }
        Attachment created = findReserved(network, address)
                .orElseThrow(() -> new IllegalStateException("address " + address
                        + " is not reserved on this node, which may have restarted: start the container again"))
                .endpoint(endpoint);
        state.put(created);
        return created;
    }

    private Optional<Attachment> find(String endpoint) {
        return state.find(each -> each.endpoint().equals(endpoint));
    }

    private Optional<Attachment> findReserved(String network, IpAddress address) {
        return state.find(
                each -> each.network().equals(network) && each.addresses().contains(address));
    }

    Attachment require(String endpoint) {
        return find(endpoint)
                .orElseThrow(() -> new IllegalStateException("endpoint " + endpoint
                        + " is unknown because this node has restarted: start the container again"));
    }

    /**
     * Attaches an endpoint to its overlay network on behalf of a container.
     *
     * @param sandbox the path at which Docker will mount the container's network namespace
     * @return the name of the interface that Docker must move into that namespace
     */
    String join(String endpoint, String sandbox) throws IOException {
        return containers.attach(require(endpoint), sandbox);
    }

    /** Publishes host ports that forward to a container. */
    void publish(String endpoint, List<PortMapping> ports) throws IOException {
        find(endpoint).ifPresent(containers::prepare);
        if (!ports.isEmpty()) {
            containers.publish(require(endpoint), ports);
        }
    }

    /** Closes the published ports of a container. */
    void unpublish(String endpoint) throws IOException {
        Optional<Attachment> existing = find(endpoint);
        if (existing.isPresent()) {
            containers.publish(existing.get(), List.of());
        }
    }

    /** Detaches an endpoint from its container. Does nothing if it is not attached. */
    void leave(String endpoint) throws IOException {
        Optional<Attachment> existing = find(endpoint);
        if (existing.isPresent()) {
            containers.detach(existing.get());
            state.put(existing.get().left());
            state.save();
        }
    }

    /** Deletes an endpoint. Its addresses stay reserved until Docker releases them. */
    void delete(String endpoint) throws IOException {
        Optional<Attachment> existing = find(endpoint);
        if (existing.isPresent()) {
            containers.detach(existing.get());
            state.put(existing.get().left().endpoint(""));
            state.save();
        }
        deleteAbandonedDevices();
    }

    /** Docker has moved the container's device back to the host. It stays there if this node has not resumed it. */
    private static void deleteAbandonedDevices() {
        try {
            if (Linux.isAvailable()) {
                TunDevice.deleteAbandoned();
            }
        } catch (IOException e) {
            LOG.warn("cannot delete the devices of stopped containers: {}", e.getMessage());
        }
    }

    /** Releases the addresses of an endpoint. Does nothing if they are not reserved. */
    void release(String network, IpAddress address) throws IOException {
        Optional<Attachment> reserved = findReserved(network, address);
        if (reserved.isPresent()) {
            remove(reserved.get());
        }
    }

    /** Detaches a container and releases all resources of the attachment. */
    void remove(Attachment attachment) throws IOException {
        containers.detach(attachment);
        pending.add(attachment.reservation());
        try {
            forget(attachment);
        } finally {
            pending.remove(attachment.reservation());
        }
        networks.reportIfIdle(attachment.network());
    }

    private void forget(Attachment attachment) throws IOException {
        state.remove(attachment);
        try {
            state.save();
        } finally { // release the addresses even if saving fails, for example on a full disk
            networks.overlay(attachment.network()).releaseAddresses(attachment.reservation());
        }
    }
}
