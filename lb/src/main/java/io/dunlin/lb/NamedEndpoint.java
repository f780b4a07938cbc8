package io.dunlin.lb;

import io.dunlin.lb.internal.LegalName;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint name and the addresses that it resolves to, whether or not the endpoint is a backend of a service.
 * Usually only one endpoint has the name.
 *
 * @param network the network that the endpoint is attached to
 * @param name the name, which is unique in the network, ignoring case
 * @param addresses the distinct addresses of all endpoints with this name
 */
public record NamedEndpoint(Vni network, String name, List<IpAddress> addresses) {
    public NamedEndpoint {
        Objects.requireNonNull(network, "network");
        LegalName.check("endpoint", name);
        addresses = List.copyOf(addresses);
    }

    /** Returns the first address of the given IP version, or null if there is none. */
    public @Nullable IpAddress address(boolean ipv4) {
        return Service.ofVersion(addresses, ipv4);
    }
}
