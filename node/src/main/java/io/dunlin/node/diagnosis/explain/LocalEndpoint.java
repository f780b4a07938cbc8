package io.dunlin.node.diagnosis.explain;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of an endpoint on this node.
 *
 * @param gateways the gateway addresses of its network
 * @param maxPacket the size on the underlay of its largest packet, in bytes
 * @param refusal why its address allocation was rejected, or null if it is valid
 * @param sockets its user-space socket stack, or null if it has none
 */
public record LocalEndpoint(
        NetworkSpec network,
        List<IpAddress> gateways,
        int maxPacket,
        EndpointSpec spec,
        boolean isIsolated,
        @Nullable String refusal,
        @Nullable SocketStack sockets) {
    int vni() {
        return Objects.requireNonNull(network.vni()).value();
    }

    /** Returns the address from which the endpoint reaches a destination. */
    Optional<IpAddress> addressLike(IpAddress destination) {
        return spec.addresses().stream()
                .filter(address -> address.isIpv4() == destination.isIpv4())
                .findFirst();
    }

    /** Returns whether the workload uses the kernel's sockets. */
    boolean hasNamespace() {
        return !(spec.place() instanceof EndpointSpec.Place.InMemory);
    }

    /** Returns what a suggested command needs if other networks have a service of the same name. */
    String networkOption() {
        return " --network " + network().name();
    }
}
