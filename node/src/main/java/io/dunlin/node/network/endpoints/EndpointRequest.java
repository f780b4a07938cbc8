package io.dunlin.node.network.endpoints;

import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32;

/**
 * All that the caller of {@code attach} has asked for, including two settings that only the root package can read.
 *
 * @param isForSockets whether the socket stack starts as soon as the endpoint is attached
 * @param outlivesNode whether the workload keeps running while its node restarts
 * @param isDynamic whether the caller has left the choice of the addresses to the node
 */
public record EndpointRequest(
        EndpointSpec spec, EndpointOptions options, boolean isForSockets, boolean outlivesNode, boolean isDynamic) {
    public EndpointRequest {
        boolean hasNamespace = spec.place() instanceof EndpointSpec.Place.NamespacePath
                || spec.place() instanceof EndpointSpec.Place.NamespacePid;
        if (options.isPersistent() && (!hasNamespace || options.looseDevice().isPresent())) {
            throw new IllegalArgumentException("endpoint \"" + spec.name() + "\" cannot be persistent: "
                    + (hasNamespace
                            ? "it has a loose device, so use outlivingNode()"
                            : "specify its namespace(...) or pid(...)"));
        }
    }

    public EndpointRequest(EndpointSpec spec, EndpointOptions options, boolean isForSockets, boolean outlivesNode) {
        this(spec, options, isForSockets, outlivesNode, spec.addresses().isEmpty());
    }

    /** Returns whether only the endpoint's own sockets depend on its addresses, so that these can change while it runs. */
    public boolean canMove(String node) {
        return isDynamic
                && isForSockets
                && spec.place() instanceof EndpointSpec.Place.InMemory
                && !options.hasGateway()
                && options.reservation().isEmpty()
                && !spec.name().equals(EndpointRecord.ingressName(node));
    }

    /** Returns the name to which the endpoint's addresses are allocated. */
    public String holder() {
        return options.reservation().orElse(spec.name());
    }

    public EndpointRequest with(EndpointSpec changed) {
        return new EndpointRequest(changed, options, isForSockets, outlivesNode, isDynamic);
    }

    public EndpointRequest withAddresses(List<IpAddress> allocated) {
        return with(new EndpointSpec(
                spec.name(), allocated, spec.device(), spec.place(), spec.routes(), spec.service(), spec.weight()));
    }

    /**
     * Derives the MAC address by which other nodes tell the endpoint from earlier holders of its addresses. The same
     * identity gives the same address, so that an endpoint stays reachable while its node restarts. The hash guards
     * against accidents only: a node that can choose an identity has no need for a collision.
     */
    public long identityMac() {
        List<String> identity = List.of(
                spec.name(),
                options.reservation().orElse(""),
                Objects.requireNonNullElse(spec.service(), ""),
                new TreeMap<>(options.labels()).toString());
        var hash = new CRC32();
        hash.update(String.join("\n", identity).getBytes(StandardCharsets.UTF_8));
        return MacAddress.ofIdentity((int) hash.getValue());
    }
}
