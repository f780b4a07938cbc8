package io.dunlin.node.network.endpoints;

import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;

/**
 * All that the caller of {@code attach} has asked for, including two settings that only the root package can read.
 *
 * @param isForSockets whether the socket stack starts as soon as the endpoint is attached
 * @param outlivesNode whether the workload keeps running while its node restarts
 */
public record EndpointRequest(EndpointSpec spec, EndpointOptions options, boolean isForSockets, boolean outlivesNode) {
    public EndpointRequest with(EndpointSpec changed) {
        return new EndpointRequest(changed, options, isForSockets, outlivesNode);
    }

    public EndpointRequest withAddresses(List<IpAddress> allocated) {
        return with(new EndpointSpec(
                spec.name(), allocated, spec.device(), spec.place(), spec.routes(), spec.service(), spec.weight()));
    }
}
