package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.COMMAND;
import static io.dunlin.daemon.api.request.Operation.Kind.QUERY;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.dunlin.daemon.api.reply.NodesReply;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The control API requests for the nodes of a swarm. The {@code node} field is a node name, a node ID or {@code self}.
 */
public final class MemberRequests {
    private MemberRequests() {}

    /**
     * Lists all swarm nodes together with the manager's health report. If {@code node} is set, returns only that node.
     */
    @Operation(name = "nodes", kind = QUERY)
    public record ListNodes(@Nullable String node) implements Request<NodesReply> {}

    /**
     * Changes the role, availability or labels of a node, and returns the node.
     *
     * @param labels the labels to set
     * @param withoutLabels the keys of the labels to remove
     * @param force whether to change the role even if the swarm would lose its quorum
     */
    @Operation(name = "update-node", kind = COMMAND)
    public record UpdateNode(
            @JsonProperty(required = true) String node,
            @Nullable String role,
            @Nullable String availability,
            Map<String, String> labels,
            List<String> withoutLabels,
            boolean force)
            implements Request<NodesReply> {
        public static UpdateNode ofRole(String node, String role, boolean force) {
            return new UpdateNode(node, role, null, Map.of(), List.of(), force);
        }
    }

    /**
     * Removes a node from the swarm permanently, and returns its last state.
     *
     * @param force whether to remove the node even if it is up or is a manager
     */
    @Operation(name = "remove-node", kind = COMMAND)
    public record RemoveNode(@JsonProperty(required = true) String node, boolean force)
            implements Request<NodesReply> {}
}
