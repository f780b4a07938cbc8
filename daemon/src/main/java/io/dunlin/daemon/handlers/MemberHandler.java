package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.daemon.api.request.MemberRequests.ListNodes;
import io.dunlin.daemon.api.request.MemberRequests.RemoveNode;
import io.dunlin.daemon.api.request.MemberRequests.UpdateNode;
import io.dunlin.node.Problem;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.Availability;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Handles the control API requests that list, update and remove swarm nodes.
 *
 * @param problems supplies this node's health report
 */
record MemberHandler(Supplier<Swarm> swarm, Supplier<List<Problem>> problems) {
    NodesReply list(ListNodes request) throws IOException {
        String name = request.node();
        return name == null
                ? new NodesReply(
                        swarm.get().members().stream().map(NodesReply.Node::of).toList(), problems.get())
                : NodesReply.of(swarm.get().member(name));
    }

    NodesReply update(UpdateNode request) throws IOException {
        SwarmRole role = parse(SwarmRole.class, "role", request.role());
        Availability availability = parse(Availability.class, "availability", request.availability());
        SwarmMember node = swarm.get().member(request.node());
        String name = node.name();
        var _ = updatedLabels(name, node.labels(), request); // Validates before anything is changed.
        if (role != null) {
            node = swarm.get().setRole(node.id(), role, request.force());
        }
        if (availability != null) {
            node = swarm.get().setAvailability(node.id(), availability);
        }
        if (!request.labels().isEmpty() || !request.withoutLabels().isEmpty()) {
            node = swarm.get().updateLabels(node.id(), labels -> updatedLabels(name, labels, request));
        }
        return NodesReply.of(node);
    }

    NodesReply remove(RemoveNode request) throws IOException {
        return NodesReply.of(swarm.get().remove(request.node(), request.force()));
    }

    private static Map<String, String> updatedLabels(String node, Map<String, String> before, UpdateNode request) {
        var labels = new TreeMap<>(before);
        labels.putAll(request.labels());
        for (String label : request.withoutLabels()) {
            if (labels.remove(label) == null) {
                throw new BadInput("node " + node + " has no label " + label + ": it has " + before);
            }
        }
        return labels;
    }

    private static <E extends Enum<E>> @Nullable E parse(Class<E> type, String field, @Nullable String text) {
        if (text == null) {
            return null;
        }
        return Arrays.stream(type.getEnumConstants())
                .filter(each -> each.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new BadInput("unknown " + field + " \"" + text + "\": expected one of "
                        + Arrays.stream(type.getEnumConstants())
                                .map(each -> each.name().toLowerCase(Locale.ROOT))
                                .collect(Collectors.joining(", "))));
    }
}
