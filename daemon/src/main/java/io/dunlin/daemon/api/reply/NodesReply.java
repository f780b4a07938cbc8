package io.dunlin.daemon.api.reply;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dunlin.node.Problem;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmRole;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of a swarm's nodes.
 *
 * @param problems the health report of the manager that was asked; null in answers about single nodes
 */
public record NodesReply(
        List<Node> nodes,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Problem> problems) {
    public NodesReply {
        nodes = List.copyOf(nodes);
        problems = problems == null ? null : List.copyOf(problems);
    }

    public NodesReply(List<Node> nodes) {
        this(nodes, null);
    }

    /**
     * A node.
     *
     * @param isSelf whether it is the one that was asked
     * @param status ready or down, as gossip finds it
     * @param availability active, pause or drain
     * @param role worker or manager
     * @param managerStatus leader, reachable or unreachable; empty for workers
     * @param address where a manager is reached; empty for workers
     * @param since when it joined, by ISO 8601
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
            String since) {
        public Node {
            labels = Map.copyOf(labels);
        }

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
                    member.since().toString());
        }
    }

    public static NodesReply of(SwarmMember member) {
        return new NodesReply(List.of(Node.of(member)));
    }
}
