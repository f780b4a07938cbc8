package io.dunlin.docker;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * What containers have in overlay networks. A container that starts goes through these in their order: {@link #reserve}, {@link #create}, {@link #join}; one that ends, through {@link #leave},
 * {@link #delete}, {@link #release}. Docker may repeat a call, and leave calls out. Any thread.
 */
final class Attachments {
    private final DockerState state;
    private final DockerNetworks networks;
    private final Containers containers;
    private final RandomGenerator random;

    Attachments(DockerState state, DockerNetworks networks, Containers containers, RandomGenerator random) {
        this.state = state;
        this.networks = networks;
        this.containers = containers;
        this.random = random;
    }

    /** Reserves addresses for a container that is about to have an endpoint. Nobody else in the cluster gets them. */
    Attachment reserve(String network, List<IpAddress> wanted) throws IOException {
        String name = "docker-" + HexFormat.of().toHexDigits(random.nextLong());
        List<IpAddress> addresses = networks.overlay(network).reserveAddresses(name, wanted);
        var reserved = Attachment.reserved(name, network, addresses);
        state.put(reserved);
        return reserved;
    }

    /** Gives addresses that are reserved, of which Docker knows the one, to an endpoint. */
    Attachment create(String network, String endpoint, IpAddress address) {
        Optional<Attachment> before = find(endpoint);
        if (before.isPresent()) {
            return before.get();
        }
        Attachment created = findReserved(network, address)
                .orElseThrow(
                        () -> new IllegalStateException(
                                "address " + address
                                        + " was not reserved by this node, which may have started anew meanwhile: start the container again"))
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

    private Attachment require(String endpoint) {
        return find(endpoint)
                .orElseThrow(() -> new IllegalStateException("endpoint " + endpoint
                        + " is not known here, as this node has started anew meanwhile: start the container again"));
    }

    /**
     * Attaches an endpoint for a container.
     *
     * @param sandbox the path that the container's network namespace is going to have
     * @return the name of the interface that Docker is to move there
     */
    String join(String endpoint, String sandbox) throws IOException {
        return containers.attach(require(endpoint), sandbox);
    }

    /** Has ports of this host lead to a container. */
    void publish(String endpoint, List<PortMapping> ports) throws IOException {
        find(endpoint).ifPresent(containers::prepare);
        if (!ports.isEmpty()) {
            containers.publish(require(endpoint), ports);
        }
    }

    /** Closes the ports that lead to a container. */
    void unpublish(String endpoint) throws IOException {
        Optional<Attachment> there = find(endpoint);
        if (there.isPresent()) {
            containers.publish(there.get(), List.of());
        }
    }

    /** Takes an endpoint out of its container. Does nothing if it is in none. */
    void leave(String endpoint) throws IOException {
        Optional<Attachment> there = find(endpoint);
        if (there.isPresent()) {
            containers.detach(there.get());
            state.put(there.get().left());
            state.save();
        }
    }

    /** Forgets an endpoint. Its addresses stay reserved until Docker releases them. */
    void delete(String endpoint) throws IOException {
        Optional<Attachment> there = find(endpoint);
        if (there.isPresent()) {
            containers.detach(there.get());
            state.put(there.get().left().endpoint(""));
            state.save();
        }
    }

    /** Frees the addresses of an endpoint. Does nothing if they are free. */
    void release(String network, IpAddress address) throws IOException {
        Optional<Attachment> reserved = findReserved(network, address);
        if (reserved.isPresent()) {
            remove(reserved.get());
        }
    }

    /** Takes everything back that a container had. */
    void remove(Attachment attachment) throws IOException {
        containers.detach(attachment);
        state.remove(attachment);
        try {
            state.save();
        } finally { // a full disk keeps no addresses from others
            networks.overlay(attachment.network()).returnAddresses(attachment.reservation());
        }
    }
}
