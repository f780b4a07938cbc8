package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.COMMAND;
import static io.dunlin.daemon.api.request.Operation.Kind.QUERY;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.spec.NetworkJson;
import org.jspecify.annotations.Nullable;

/** The control API requests for networks. */
public final class NetworkRequests {
    private NetworkRequests() {}

    /**
     * Lists the networks that the node is attached to. A manager lists all networks of the swarm.
     *
     * @param network the name of a single network to list, or null for all networks
     */
    @Operation(name = "networks", kind = QUERY)
    public record ListNetworks(@Nullable String network) implements Request<NetworksReply> {}

    /** Creates a network and returns it. */
    @Operation(name = "create-network", kind = COMMAND)
    public record CreateNetwork(
            @JsonProperty(required = true) NetworkJson network) implements Request<NetworksReply> {}

    /**
     * Removes a network and returns its state before the removal.
     *
     * @param force whether to remove the network even if endpoints are attached; swarm only
     */
    @Operation(name = "remove-network", kind = COMMAND)
    public record RemoveNetwork(
            @JsonProperty(required = true) String network, boolean force) implements Request<NetworksReply> {}
}
