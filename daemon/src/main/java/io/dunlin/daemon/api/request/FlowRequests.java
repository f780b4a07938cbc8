package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.QUERY;

import io.dunlin.daemon.api.reply.FlowsReply;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import org.jspecify.annotations.Nullable;

/** The control API requests that show who has recently called whom. */
public final class FlowRequests {
    private FlowRequests() {}

    /**
     * Lists recent flows. The filters are those of {@link io.dunlin.daemon.api.spec.FlowSelection}.
     *
     * @param scope {@code node} (the default) or {@code cluster}
     */
    @Operation(name = "flows", kind = QUERY)
    public record ListFlows(
            @Nullable String scope,
            @Nullable String endpoint,
            @Nullable String service,
            @Nullable String verdict) implements Request<FlowsReply> {}

    /** Returns the calls between the cluster's services, and the access rules that would admit them. */
    @Operation(name = "service-map", kind = QUERY)
    public record GetServiceMap() implements Request<ServiceMapReply> {}
}
