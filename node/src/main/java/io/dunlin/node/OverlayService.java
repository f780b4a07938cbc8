package io.dunlin.node;

import io.dunlin.node.network.services.LocalServices;
import io.dunlin.node.runtime.Drainable;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;

/**
 * A handle to a service that this node announces to the cluster. {@link #close} withdraws the announcement; the service
 * exists as long as any node announces it. An endpoint on any node becomes a backend by specifying the service with
 * {@link EndpointSpec#service(String)}. Thread-safe.
 */
public final class OverlayService implements AutoCloseable {
    private final LocalServices.Announced service;

    private OverlayService(LocalServices.Announced service) {
        this.service = service;
    }

    static OverlayService of(LocalServices.Announced service) {
        return service.facade().get(OverlayService.class, () -> new OverlayService(service));
    }

    /** Returns this node's announcement of the service. Applications cannot call this method. */
    @SuppressWarnings("exports")
    public Drainable announcement() {
        return service::drain;
    }

    /** Returns the service's name. */
    public String name() {
        return spec().name();
    }

    /** Returns the specification, including the allocated virtual IPs. */
    public ServiceSpec spec() {
        return service.record().spec();
    }

    /** Returns the virtual IPs, or an empty list in DNS round-robin mode. */
    public List<IpAddress> vips() {
        return spec().vips();
    }

    /**
     * Stops announcing the service. If no other node announces it, its virtual IPs are released and its flows are
     * closed. Idempotent.
     */
    @Override
    public void close() {
        service.close();
    }
}
