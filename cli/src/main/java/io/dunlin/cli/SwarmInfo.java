package io.dunlin.cli;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.daemon.api.reply.SwarmReply;
import io.dunlin.daemon.api.request.MemberRequests.ListNodes;
import io.dunlin.daemon.api.request.SwarmRequests.GetSwarm;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The swarm of the local node, as {@code info} shows it. The component names are JSON keys, so scripts depend on them.
 *
 * @param state {@code active}, {@code inactive} if the node is in no swarm, or {@code unknown} if no node answers
 * @param error the reason why a part of the information is missing, or empty
 * @param member the node's identity and role, or null unless the state is {@code active}
 * @param nodes the size of the swarm, or null unless the node is a manager
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record SwarmInfo(
        String state,
        String error,
        @Nullable SwarmReply member,
        @Nullable Nodes nodes) {
    /** The number of nodes and managers, and how many of each are up. */
    record Nodes(int total, long ready, long managers, long reachableManagers) {
        static Nodes of(List<NodesReply.Node> all) {
            List<NodesReply.Node> managers =
                    all.stream().filter(node -> node.role().equals("manager")).toList();
            return new Nodes(
                    all.size(),
                    all.stream().filter(node -> node.status().equals("ready")).count(),
                    managers.size(),
                    managers.stream()
                            .filter(node -> !node.managerStatus().equals("unreachable"))
                            .count());
        }
    }

    /** Queries the local node. Unless the user has selected one, a failure is part of the result, because {@code info} needs no node. */
    static SwarmInfo query(ControlOptions options) throws IOException {
        try (var node = ControlClient.connect(options.socket())) {
            return query(node);
        } catch (IOException | BadInput e) {
            if (options.isPresent()) {
                throw e;
            }
            return new SwarmInfo("unknown", OneLine.of(e), null, null);
        }
    }

    private static SwarmInfo query(ControlClient node) throws IOException {
        SwarmReply member;
        try {
            member = node.send(new GetSwarm());
        } catch (BadInput _) { // The request has no fields, so only a node outside a swarm rejects it.
            return new SwarmInfo("inactive", "", null, null);
        }
        if (!member.role().equals("manager")) {
            return new SwarmInfo("active", member.trouble(), member, null);
        }
        try {
            return new SwarmInfo(
                    "active",
                    member.trouble(),
                    member,
                    Nodes.of(node.send(new ListNodes(null)).nodes()));
        } catch (IOException | BadInput e) {
            return new SwarmInfo("active", OneLine.of(e), member, null);
        }
    }

    /** Returns the human-readable form. */
    List<String> lines() {
        if (member == null) {
            return List.of(error.isEmpty() ? state : state + ": " + error);
        }
        var lines = new ArrayList<String>();
        lines.add(state + ", ID " + member.swarm());
        lines.add("node " + member.name() + " (" + member.node() + "), " + member.role());
        lines.add("manager addresses: " + String.join(", ", member.managers()));
        if (member.requiresVerified()) {
            lines.add("verified identities are required");
        }
        if (nodes != null) {
            lines.add("nodes: " + nodes.ready() + " of " + nodes.total() + " ready; managers: "
                    + nodes.reachableManagers() + " of " + nodes.managers() + " reachable");
        }
        if (!error.isEmpty()) {
            lines.add("warning: " + error);
        }
        return List.copyOf(lines);
    }
}
