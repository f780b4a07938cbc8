package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.dunlin.node.Problem;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmRole;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of a swarm.
 *
 * @param problems the health report of the replying manager, or null in a reply about a single node
 */
public record NodesReply(
        List<Node> nodes,
        @JsonSetter(nulls = Nulls.SET) @Nullable List<Problem> problems) {
    public NodesReply(List<Node> nodes) {
        this(nodes, null);
    }

    /**
     * A member of the swarm.
     *
     * @param isSelf whether this is the replying node
     * @param status {@code ready} or {@code down}, according to the gossip failure detector
     * @param availability {@code active}, {@code pause} or {@code drain}
     * @param role {@code worker} or {@code manager}
     * @param managerStatus {@code leader}, {@code reachable} or {@code unreachable}; empty for a worker
     * @param address the address of a manager; empty for a worker
     * @param since the time at which the node joined (ISO 8601)
     * @param hostname the name of the node's host, which constraints match
     * @param os the host's operating system, or empty if the node has not reported it
     * @param architecture the host's architecture, or empty if the node has not reported it
     * @param version the node's version of Dunlin, or empty if the node has not reported it
     * @param engineLabels the labels of the host's container engine
     * @param isTemporary whether the node is removed when its program ends
     * @param isOutboundOnly whether the node cannot be dialed, usually because it is behind NAT
     */
    public record Node(
            String id,
            String name,
            boolean isSelf,
            String status,
            String availability,
            String role,
            String managerStatus,
            String address,
            Map<String, String> labels,
            String since,

            @JsonSetter(nulls = Nulls.AS_EMPTY) @JsonInclude(JsonInclude.Include.NON_EMPTY)
            String hostname,

            @JsonSetter(nulls = Nulls.AS_EMPTY) @JsonInclude(JsonInclude.Include.NON_EMPTY)
            String os,

            @JsonSetter(nulls = Nulls.AS_EMPTY) @JsonInclude(JsonInclude.Include.NON_EMPTY)
            String architecture,

            @JsonSetter(nulls = Nulls.AS_EMPTY) @JsonInclude(JsonInclude.Include.NON_EMPTY)
            String version,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> engineLabels,

            @JsonSetter(nulls = Nulls.AS_EMPTY) @JsonInclude(JsonInclude.Include.NON_DEFAULT)
            boolean isTemporary,

            @JsonSetter(nulls = Nulls.AS_EMPTY) @JsonInclude(JsonInclude.Include.NON_DEFAULT)
            boolean isOutboundOnly) {
        public static Node of(SwarmMember member) {
            String managerStatus = member.isLeader() ? "leader" : member.isReachable() ? "reachable" : "unreachable";
            return new Node(
                    member.id(),
                    member.name(),
                    member.isSelf(),
                    member.isUp() ? "ready" : "down",
                    member.availability().name().toLowerCase(Locale.ROOT),
                    member.role().name().toLowerCase(Locale.ROOT),
                    member.role() == SwarmRole.MANAGER ? managerStatus : "",
                    member.address().orElse(""),
                    member.labels(),
                    member.since().toString(),
                    member.hostname(),
                    member.os(),
                    member.architecture(),
                    member.version(),
                    member.engineLabels(),
                    member.isTemporary(),
                    member.isOutboundOnly());
        }
    }

    public static NodesReply of(SwarmMember member) {
        return new NodesReply(List.of(Node.of(member)));
    }
}
