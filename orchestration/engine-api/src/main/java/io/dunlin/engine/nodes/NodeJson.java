package io.dunlin.engine.nodes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.json.JsonFields;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmRole;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Renders a swarm member as Docker's {@code Node}. */
final class NodeJson {
    private NodeJson() {}

    static ObjectNode of(SwarmMember member, TlsInfo tls) {
        ObjectNode node = Json.header(member.id(), member.revision());
        ObjectNode spec = node.putObject("Spec");
        if (!member.name().equals(member.hostname())) {
            spec.put("Name", member.name());
        }
        spec.set("Labels", Json.object(member.labels()));
        spec.put("Role", word(member.role())).put("Availability", word(member.availability()));
        node.set("Description", description(member, tls));
        ObjectNode status = node.putObject("Status").put("State", member.isUp() ? "ready" : "down");
        member.ipAddress().ifPresent(address -> status.put("Addr", address.toString()));
        if (member.role() == SwarmRole.MANAGER) {
            ObjectNode manager = node.putObject("ManagerStatus");
            if (member.isLeader()) {
                manager.put("Leader", true);
            }
            manager.put("Reachability", member.isReachable() ? "reachable" : "unreachable");
            member.address().ifPresent(address -> manager.put("Addr", address));
        }
        return node;
    }

    private static ObjectNode description(SwarmMember member, TlsInfo tls) {
        ObjectNode description = Json.object().put("Hostname", member.hostname());
        description
                .putObject("Platform")
                .put("Architecture", member.architecture())
                .put("OS", member.os());
        description.putObject("Resources").put("NanoCPUs", member.nanoCpus()).put("MemoryBytes", member.memoryBytes());
        ObjectNode engine = description.putObject("Engine").put("EngineVersion", member.version());
        if (!member.engineLabels().isEmpty()) {
            engine.set("Labels", Json.object(member.engineLabels()));
        }
        description.set("TLSInfo", tls.ofNode(member.id()));
        return description;
    }

    /** Returns Docker's word for a role or an availability. */
    static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** Reads a role or an availability, unless the field is absent or empty. */
    static <E extends Enum<E>> Optional<E> read(JsonFields fields, String name, Class<E> type) {
        List<E> values = List.of(type.getEnumConstants());
        return fields.optionalString(name)
                .map(text -> values.stream()
                        .filter(each -> each.name().equalsIgnoreCase(text))
                        .findFirst()
                        .orElseThrow(() -> fields.invalid(
                                name,
                                "expected one of "
                                        + String.join(
                                                ", ",
                                                values.stream()
                                                        .map(NodeJson::word)
                                                        .toList()))));
    }
}
