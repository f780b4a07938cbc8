package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.swarm.assembly.MemberStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The identity and role of a host in its swarm.
 *
 * @param swarm the swarm's ID
 * @param node the node's ID
 * @param name the node's name
 * @param role "worker" or "manager"
 * @param managers the addresses of the managers
 * @param trouble the reason why the node cannot reach a manager, or empty if it can
 * @param token a join token, or null if the request does not return one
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

    /** Describes a member, with a join token if the request returns one. */
    public static SwarmReply of(MemberStatus status, @Nullable String token) {
        return new SwarmReply(
                status.swarmId(),
                status.nodeId(),
                status.nodeName(),
                status.isManager() ? "manager" : "worker",
                status.managers().stream().map(HostPort::toString).toList(),
                status.error(),
                token);
    }

    /** Returns a string representation that omits the join token. */
    @Override
    public String toString() {
        return "node " + name + " (" + node + "), " + role + " of swarm " + swarm;
    }
}
