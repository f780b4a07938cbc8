package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A host's place in its swarm, as it travels.
 *
 * @param swarm the swarm's id
 * @param node the node's id
 * @param name the node's name
 * @param role worker or manager
 * @param managers where managers are reached
 * @param trouble why it hears nothing of managers; empty: it does
 * @param token to join with, where that was asked for
 */
public record SwarmReply(
        String swarm,
        String node,
        String name,
        String role,
        List<String> managers,
        String trouble,

        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String token) {
    public SwarmReply {
        managers = List.copyOf(managers);
    }

    /** Leaves out the token. */
    @Override
    public String toString() {
        return "node " + name + " (" + node + "), " + role + " of swarm " + swarm;
    }
}
