package io.dunlin.node;

import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;

/**
 * A handle to a service that this node announces to the cluster. {@link #close} withdraws the announcement; the service
 * exists as long as any node announces it. An endpoint on any node becomes a backend by specifying the service with
 * {@link EndpointSpec#service}. Thread-safe.
 */
public final class OverlayService implements AutoCloseable {
    private final NetworkServices owner;

    /**
     * The service's definition, which is replaced if an older service with the same name is discovered. Guarded by the
     * node's lock.
     */
    private ServiceRecord record;

    OverlayService(NetworkServices owner, ServiceRecord record) {
        this.owner = owner;
        this.record = record;
    }

    /** Returns the service's name. */
    public String name() {
        return spec().name();
    }

    /** Returns the specification, including the allocated virtual IPs. */
    public ServiceSpec spec() {
        return record().spec();
    }

    /** Returns the virtual IPs, or an empty list in DNS round-robin mode. */
    public List<IpAddress> vips() {
        return spec().vips();
    }

    ServiceRecord record() {
        synchronized (owner.lock()) {
            return record;
        }
    }

    /**
     * Replaces the service's definition with an older one that has the same name. The caller must hold the node's lock.
     */
    void setRecord(ServiceRecord older) {
        record = older;
    }

    /**
     * Stops announcing the service. If no other node announces it, its virtual IPs are released and its flows are
     * closed. Idempotent.
     */
    @Override
    public void close() {
        owner.remove(this);
    }
}
