package io.dunlin.swarm.assembly;

import io.dunlin.gossip.transport.HostPort;
import java.util.List;

/**
 * A node's swarm membership status, as last reported by the managers.
 *
 * @param swarmId the ID of the swarm
 * @param nodeId the ID of the node
 * @param nodeName the node's name in the swarm, which has a suffix if another node already had the configured name
 * @param isManager whether the node is a manager
 * @param managers the addresses of the managers
 * @param error why the node cannot reach the managers, or an empty string if it can
 * @param requiresVerified whether the swarm refuses nodes and identities that cannot be verified
 */
public record MemberStatus(
        String swarmId,
        String nodeId,
        String nodeName,
        boolean isManager,
        List<HostPort> managers,
        String error,
        boolean requiresVerified) {
    public MemberStatus {
        managers = List.copyOf(managers);
    }
}
