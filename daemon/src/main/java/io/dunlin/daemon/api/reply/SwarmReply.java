package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.Reachability;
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
 * @param requiresVerified whether the swarm refuses nodes and identities that cannot be verified
 * @param token a join token, or null if the request does not return one
 * @param isOutboundOnly whether a node that has just joined cannot be dialed, and is reached through other members
 * @param warning why a node that has just joined can neither be dialed nor become outbound-only, or null
 */
public record SwarmReply(
        String swarm,
        String node,
        String name,
        String role,
        List<String> managers,
        String trouble,
        @JsonSetter(nulls = Nulls.AS_EMPTY) boolean requiresVerified,

        @Nullable String token,

        @JsonSetter(nulls = Nulls.AS_EMPTY) @JsonInclude(JsonInclude.Include.NON_DEFAULT)
        boolean isOutboundOnly,

        @Nullable String warning) {
    /** Describes a member, with a join token if the request returns one. */
    public static SwarmReply of(MemberStatus status, @Nullable String token) {
        return new SwarmReply(
                status.swarmId(),
                status.nodeId(),
                status.nodeName(),
                status.isManager() ? "manager" : "worker",
                status.managers().stream().map(HostPort::toString).toList(),
                status.error(),
                status.requiresVerified(),
                token,
                false,
                null);
    }

    /** Adds the result of the dial-back check. */
    public SwarmReply with(Reachability reachability) {
        return new SwarmReply(
                swarm,
                node,
                name,
                role,
                managers,
                trouble,
                requiresVerified,
                token,
                reachability.state() == Reachability.State.OUTBOUND_ONLY,
                reachability.state() == Reachability.State.UNREACHABLE ? reachability.reason() : null);
    }

    /** Returns a string representation that omits the join token. */
    @Override
    public String toString() {
        return "node " + name + " (" + node + "), " + role + " of swarm " + swarm;
    }
}
