package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.COMMAND;
import static io.dunlin.daemon.api.request.Operation.Kind.QUERY;
import static io.dunlin.daemon.api.request.Operation.Kind.STREAM;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.dunlin.daemon.api.reply.EndpointsReply;
import io.dunlin.daemon.api.reply.StreamReply;
import io.dunlin.daemon.api.spec.EndpointJson;
import org.jspecify.annotations.Nullable;

/**
 * The control API requests for the node's endpoints. In a request that targets a single network, {@code network} may be
 * null if the node has only one network.
 */
public final class EndpointRequests {
    private EndpointRequests() {}

    /**
     * Lists the node's endpoints.
     *
     * @param network the network whose endpoints to list, or null for all networks
     */
    @Operation(name = "endpoints", kind = QUERY)
    public record ListEndpoints(@Nullable String network) implements Request<EndpointsReply> {}

    /**
     * Attaches an endpoint and returns it. If its network namespace does not exist yet, the endpoint is attached as
     * soon as the namespace appears.
     */
    @Operation(name = "attach-endpoint", kind = COMMAND)
    public record AttachEndpoint(
            @Nullable String network,
            @JsonProperty(required = true) EndpointJson endpoint) implements Request<EndpointsReply> {}

    /**
     * Detaches an endpoint and returns its state before the detach. The endpoint may have been created by a command or
     * declared in the configuration file.
     */
    @Operation(name = "detach-endpoint", kind = COMMAND)
    public record DetachEndpoint(
            @Nullable String network,
            @JsonProperty(required = true) String endpoint) implements Request<EndpointsReply> {}

    /**
     * Forwards a host port to a workload for as long as the client stays connected. The first reply contains the listen
     * address; each subsequent reply reports a failed connection.
     *
     * @param listen {@code [ADDRESS:]PORT}, or null for a Unix domain socket that only the node's user can access
     * @param to the target as {@code NAME:PORT}, or null for a SOCKS proxy
     * @param udp whether to forward UDP instead of TCP; requires {@code listen} and {@code to}
     * @param framed whether the Unix domain socket carries each response in frames, so that a cut one can be recognized
     */
    @Operation(name = "forward", kind = STREAM)
    public record ForwardPort(
            @Nullable String network,
            @Nullable String listen,
            @Nullable String to,
            boolean udp,
            boolean framed) implements Request<StreamReply> {}
}
