package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.api.Request;
import io.dunlin.daemon.api.RequestFields;
import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.swarm.Availability;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Gives a node of the swarm another role, availability or labels. The answer is the node as it is then. */
record UpdateNodeRequest(Swarm swarm) implements Request {
    @Override
    public String name() {
        return "update-node";
    }

    @Override
    public String form() {
        return "{\"ask\":\"update-node\",\"node\":NODE}";
    }

    @Override
    public Answer answer(JsonNode request) throws IOException {
        var fields =
                new RequestFields(request, "ask", "node", "role", "availability", "labels", "withoutLabels", "force");
        String name = fields.required("node");
        SwarmRole role = constant(SwarmRole.class, fields, "role");
        Availability availability = constant(Availability.class, fields, "availability");
        SwarmMember node = swarm.member(name);
        Map<String, String> labels = labels(node, fields);
        if (role != null) {
            node = swarm.setRole(node.id(), role, fields.yesOrNo("force"));
        }
        if (availability != null && availability != node.availability()) {
            node = swarm.setAvailability(node.id(), availability);
        }
        if (!labels.equals(node.labels())) {
            node = swarm.setLabels(node.id(), labels);
        }
        return Answer.of(NodesReply.of(node));
    }

    private static Map<String, String> labels(SwarmMember node, RequestFields fields) {
        var labels = new TreeMap<>(node.labels());
        labels.putAll(fields.map("labels"));
        for (String label : fields.texts("withoutLabels")) {
            if (labels.remove(label) == null) {
                throw new BadInput("node " + node.name() + " has no label " + label + ": it has " + node.labels());
            }
        }
        return labels;
    }

    private static <E extends Enum<E>> @Nullable E constant(Class<E> type, RequestFields fields, String field) {
        String text = fields.text(field);
        if (text == null) {
            return null;
        }
        return Arrays.stream(type.getEnumConstants())
                .filter(each -> each.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new BadInput("\"" + field + "\" " + text + ": allowed are "
                        + Arrays.stream(type.getEnumConstants())
                                .map(each -> each.name().toLowerCase(Locale.ROOT))
                                .toList()));
    }
}
