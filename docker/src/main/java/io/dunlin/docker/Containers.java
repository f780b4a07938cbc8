package io.dunlin.docker;

import io.dunlin.docker.dns.ContainerDns;
import io.dunlin.docker.engine.Engine;
import io.dunlin.lb.LegalName;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * The containers that are attached to overlay networks. Docker's daemon moves their devices, and names and configures them. What it tells no driver is asked of it once a container has
 * started. Any thread.
 */
final class Containers {
    private static final int SHORT_ID = 8;
    private static final int LONGEST_NAME = 63;

    /** As Docker calls a container's interface, and the next one eth1. */
    private static final String FIRST_DEVICE = "eth0";

    private static final Duration START = Duration.ofMinutes(2);

    private final DockerState state;
    private final DockerNetworks networks;
    private final Engine engine;
    private final Consumer<String> lines;
    private final ContainerServices services;
    private final ContainerDns dns;

    /** By the names of their reservations. */
    private final Map<String, Endpoint> attached = new ConcurrentHashMap<>();

    /** Containers that lack further names or ports. The same. */
    private final Map<String, Lack> lacking = new ConcurrentHashMap<>();

    private record Lack(String message, Runnable again) {}

    Containers(DockerState state, DockerNetworks networks, Engine engine, ContainerDns dns, Consumer<String> lines) {
        this.dns = dns;
        this.state = state;
        this.networks = networks;
        this.engine = engine;
        this.lines = lines;
        this.services = new ContainerServices();
    }

    /**
     * Attaches a container that is being started.
     *
     * @return the name of its device, in the node's own namespace
     */
    String attach(Attachment created, String sandbox) throws IOException {
        detach(created); // an earlier call whose answer was lost
        OverlayNetwork overlay = networks.overlay(created.network());
        Map<String, Engine.Attached> known =
                engine.network(created.network()).map(Engine.Network::attached).orElse(Map.of());
        String container = Optional.ofNullable(known.get(created.endpoint()))
                .map(Engine.Attached::name)
                .orElse("");
        Attachment joined = created.joined(nameInNetwork(container, created, known), sandbox, "");
        String device = "dln" + shortId(created);
        attached.put(
                joined.reservation(),
                overlay.attach(spec(joined), options(joined, overlay).looseDevice(device)));
        state.put(joined);
        state.save();
        dns.join(joined.reservation(), member(joined, overlay));
        Thread.ofVirtual().name("docker-settle").start(() -> settle(container, joined));
        return device;
    }

    private static ContainerDns.Member member(Attachment joined, OverlayNetwork overlay) {
        return new ContainerDns.Member(joined.name(), joined.sandbox(), joined.network(), overlay, joined.services());
    }

    /** Names a container as Docker does, if the name is legal and free. One that was renamed keeps the name that it was started with. */
    private String nameInNetwork(String container, Attachment created, Map<String, Engine.Attached> known)
            throws IOException {
        if (!LegalName.isLegal(container)) {
            return distinct(container, created);
        }
        Optional<Attachment> namesake = state.find(each -> each.network().equals(created.network())
                && each.name().equals(container)
                && !each.reservation().equals(created.reservation()));
        if (namesake.isEmpty()) {
            return container;
        }
        if (known.containsKey(namesake.get().endpoint())) {
            String other = distinct(container, created);
            lines.accept("container " + container + " is called " + other
                    + " in its network: one that was renamed has its name there, until that is started again");
            return other;
        }
        detach(namesake.get()); // Docker has removed it without a word
        state.put(namesake.get().left());
        return container;
    }

    /** A legal name that no other container has. */
    private static String distinct(String name, Attachment created) {
        String endpoint = shortId(created);
        String legal = name.substring(0, Math.min(LONGEST_NAME - 1 - SHORT_ID, name.length())) + "-" + endpoint;
        return LegalName.isLegal(legal) ? legal : "container-" + endpoint;
    }

    private static String shortId(Attachment created) {
        return created.endpoint()
                .substring(0, Math.min(SHORT_ID, created.endpoint().length()));
    }

    /** A container's endpoint, in the namespace that Docker made for it. */
    static EndpointSpec spec(Attachment joined) {
        EndpointSpec spec = EndpointSpec.named(joined.name()).namespace(joined.sandbox());
        for (IpAddress address : joined.addresses()) {
            spec = spec.address(address.toString());
        }
        return spec.device(joined.device().isEmpty() ? FIRST_DEVICE : joined.device());
    }

    private static EndpointOptions options(Attachment joined, OverlayNetwork overlay) {
        EndpointOptions options =
                EndpointOptions.DEFAULT.reservation(joined.reservation()).answeredAnywhere();
        return overlay.spec().isInternal() ? options : options.gatewayUnlessRouted();
    }

    /** Learns a container's further names, and what its interface is called. */
    private void settle(String container, Attachment joined) {
        try {
            Engine.Container started = engine.container(container, START);
            List<String> aliases = started.aliases().getOrDefault(joined.network(), List.of());
            Endpoint endpoint = attached.get(joined.reservation());
            if (endpoint == null) {
                return; // it has ended meanwhile
            }
            dns.started(joined.reservation(), started.pid(), aliases);
            String device = endpoint.interfaceName();
            state.change(
                    joined.reservation(),
                    now -> now.sandbox().equals(joined.sandbox()) ? now.settled(device, aliases) : now);
            state.save();
            serve(joined.reservation());
        } catch (IOException | RuntimeException e) {
            if (attached.containsKey(joined.reservation())) {
                lacks(joined, e, () -> settle(container, joined));
            }
        }
    }

    private void lacks(Attachment joined, Exception failure, Runnable again) {
        var lack = new Lack(
                "container " + joined.name() + " lacks further names or ports: " + failure.getMessage(), again);
        Lack before = lacking.put(joined.reservation(), lack);
        if (before == null || !before.message().equals(lack.message())) {
            lines.accept(lack.message());
        }
    }

    /** Tries again to give containers what they lack. The network's owner may not have answered, or Docker's daemon. */
    void complete() {
        dns.retry();
        lacking.forEach((reservation, lack) -> {
            if (attached.containsKey(reservation)) {
                lack.again().run();
            } else {
                lacking.remove(reservation);
            }
        });
    }

    /** Lists what is wrong with the containers that are attached now. */
    List<String> troubles() {
        var troubles = new ArrayList<>(dns.troubles());
        lacking.forEach((reservation, lack) -> {
            if (attached.containsKey(reservation)) {
                troubles.add(lack.message());
            }
        });
        return List.copyOf(troubles);
    }

    /** Docker waits for the driver during this call, so a DNS proxy that starts now precedes the container's program. */
    void prepare(Attachment joined) {
        dns.prepare(joined.sandbox());
    }

    /** Has a container stand behind its services, as they are now. */
    private void serve(String reservation) throws IOException {
        Optional<Attachment> now = state.find(each -> each.reservation().equals(reservation));
        if (now.isPresent() && now.get().isJoined()) {
            services.serve(
                    networks.overlay(now.get().network()),
                    now.get(),
                    networks.require(now.get().network()).isMesh(),
                    () -> attached.containsKey(reservation));
        }
        lacking.remove(reservation);
    }

    /**
     * Has these ports of the host lead to a container, and no others.
     *
     * @throws IOException if another program has one
     */
    void publish(Attachment joined, List<PortMapping> ports) throws IOException {
        state.change(joined.reservation(), now -> now.ports(ports));
        state.save();
        serve(joined.reservation());
    }

    /** Takes a container out of its network. Does nothing if it is in none. */
    void detach(Attachment attachment) throws IOException {
        Endpoint before = attached.remove(attachment.reservation());
        dns.leave(attachment.reservation());
        if (before != null) {
            try {
                services.end(attachment.reservation());
            } finally {
                before.close();
            }
        }
    }

    /** Whether a container has lost its interface, as when its network was closed, and opened anew with other settings. */
    boolean isCutOff(Attachment joined) {
        Endpoint endpoint = attached.get(joined.reservation());
        try {
            return endpoint != null && endpoint.interfaceName().isEmpty();
        } catch (IOException e) {
            return true;
        }
    }

    /**
     * Attaches a container again that ran on without its network.
     *
     * @param place where it is: {@link #spec}, perhaps found by a process
     */
    void attachAgain(Attachment joined, EndpointSpec place) throws IOException {
        OverlayNetwork overlay = networks.overlay(joined.network());
        attached.put(joined.reservation(), overlay.attach(place, options(joined, overlay)));
        dns.join(joined.reservation(), member(joined, overlay));
        if (!state.attachments().contains(joined)) { // Docker has removed it meanwhile
            detach(joined);
            if (state.find(each -> each.reservation().equals(joined.reservation()))
                    .isEmpty()) {
                overlay.returnAddresses(joined.reservation());
            }
            return;
        }
        long pid = place.place() instanceof EndpointSpec.Place.NamespacePid process ? process.pid() : 0;
        dns.started(joined.reservation(), pid, joined.services());
        lines.accept("container " + joined.name() + " is attached again: " + joined.addresses());
        if (joined.device().isEmpty()) { // the node ended before it knew more
            Thread.ofVirtual().name("docker-settle").start(() -> settle(joined.name(), joined));
            return;
        }
        serveAgain(joined);
    }

    private void serveAgain(Attachment joined) {
        try {
            serve(joined.reservation());
        } catch (IOException | RuntimeException e) {
            lacks(joined, e, () -> serveAgain(joined));
        }
    }
}
