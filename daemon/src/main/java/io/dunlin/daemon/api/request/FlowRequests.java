package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.QUERY;

import io.dunlin.daemon.api.reply.FlowsReply;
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
            @Nullable String verdict)
            implements Request<FlowsReply> {}
}
