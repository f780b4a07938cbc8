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

    /**
     * Returns the specification, including the allocated virtual IPs. They are what this node asks for, and may have passed to
     * another holder, so connect to {@link #vips}.
     */
    public ServiceSpec spec() {
        return service.record().spec();
    }

    /**
     * Returns the virtual IPs at which the service answers now. The list is empty in DNS round-robin mode, while the service
     * has lost a virtual IP to another holder, and once no node announces the service.
     */
    public List<IpAddress> vips() {
        return service.vips();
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
