package io.dunlin.docker;

import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayService;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Reference-counts the services that implement the Docker and Compose network aliases of this host's containers. A
 * service exists as long as a container on any host uses it. Thread-safe.
 */
final class AliasServices {
    private record Name(String network, String folded) {
        static Name of(OverlayNetwork network, String service) {
            return new Name(network.spec().name(), service.toLowerCase(Locale.ROOT));
        }
    }

    /** A service and the local containers that use it. Each container is identified by its address reservation name. */
    private record ServiceUsage(OverlayService service, Set<String> users) {}

    // guarded by this
    private final Map<Name, ServiceUsage> used = new HashMap<>();

    /**
     * Registers a container as a user of a service, creating the service if necessary. A service created elsewhere is
     * left unchanged.
     */
    synchronized void use(OverlayNetwork network, ServiceSpec service, String user) throws IOException {
        Name name = Name.of(network, service.name());
        ServiceUsage existing = used.get(name);
        if (existing != null) {
            existing.users().add(user);
            return;
        }
        if (network.services().own(service.name()).isPresent()) {
            return; // the service is managed by the configuration file or by a command
        }
        try {
            used.put(name, new ServiceUsage(create(network, service), new HashSet<>(Set.of(user))));
        } catch (IllegalStateException e) {
            boolean isConflicting = network.services()
                    .status(service.name())
                    .filter(known ->
                            service.ports().isEmpty() || known.spec().ports().equals(service.ports()))
                    .isEmpty();
            if (isConflicting) {
                throw e;
            }
        }
    }

    /**
     * Creates the service for a network alias. In a swarm, only managers can allocate virtual IPs, so the alias falls
     * back to DNS round robin over the containers' addresses. A service for a routing mesh port cannot use this
     * fallback, because it requires a virtual IP. Such a service is rejected in a swarm.
     */
    private static OverlayService create(OverlayNetwork network, ServiceSpec service) throws IOException {
        try {
            return network.service(service);
        } catch (IllegalStateException e) {
            boolean isPort = !service.ports().isEmpty();
            if (isPort || network.services().status(service.name()).isPresent()) {
                throw e;
            }
            return network.service(service.dnsRoundRobin());
        }
    }

    /** Removes a container from the users of the given services, and closes the services that become unused. */
    synchronized void release(OverlayNetwork network, List<String> services, String user) {
        for (String service : services) {
            Name name = Name.of(network, service);
            ServiceUsage existing = used.get(name);
            if (existing != null
                    && existing.users().remove(user)
                    && existing.users().isEmpty()) {
                used.remove(name);
                existing.service().close();
            }
        }
    }
}
