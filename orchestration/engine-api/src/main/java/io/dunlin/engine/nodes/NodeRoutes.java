package io.dunlin.engine.nodes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.json.JsonFields;
import io.dunlin.engine.json.UnknownFields;
import io.dunlin.swarm.Availability;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmMember;
import io.dunlin.swarm.SwarmRole;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;

/** Lists, inspects, updates and removes the nodes of the swarm. */
public final class NodeRoutes {
    private final EngineHost host;

    public NodeRoutes(EngineHost host) {
        this.host = host;
    }

    public void addTo(Router router) {
        router.add("GET", "/nodes", this::list)
                .add("GET", "/nodes/{id}", this::inspect)
                .add("POST", "/nodes/{id}/update", this::update)
                .add("DELETE", "/nodes/{id}", this::remove);
    }

    private Response list(Request request) throws IOException {
        Filters filters = request.filters("id", "label", "membership", "name", "node.label", "role");
        requireOneOf(filters, "role", List.of("manager", "worker"));
        requireOneOf(filters, "membership", List.of("accepted", "pending"));
        List<SwarmMember> members = host.manager().members();
        TlsInfo tls = tls();
        ArrayNode nodes = Json.array();
        members.stream()
                .filter(member -> matches(filters, member))
                .forEach(member -> nodes.add(NodeJson.of(member, tls)));
        return Response.json(200, nodes);
    }

    private static void requireOneOf(Filters filters, String key, List<String> allowed) {
        for (String value : filters.values(key)) {
            if (!allowed.contains(value.toLowerCase(Locale.ROOT))) {
                throw ApiException.badRequest(
                        "invalid " + key + " filter '" + value + "': expected " + String.join(" or ", allowed));
            }
        }
    }

    private static boolean matches(Filters filters, SwarmMember member) {
        return filters.matchesPrefix("id", member.id())
                && (filters.matchesPrefix("name", member.hostname()) || filters.matchesPrefix("name", member.name()))
                && filters.matchesSwarmLabels("label", member.engineLabels())
                && filters.matchesSwarmLabels("node.label", member.labels())
                && filters.matchesAny("role", member.role().name()::equalsIgnoreCase)
                && filters.matchesAny("membership", "accepted"::equalsIgnoreCase);
    }

    private Response inspect(Request request) throws IOException {
        return Response.json(200, NodeJson.of(find(host.manager(), request), tls()));
    }

    private Response update(Request request) throws IOException {
        JsonFields spec = request.json();
        long index = Updates.expectedIndex(request, "node");
        Swarm swarm = host.manager();
        SwarmMember member = find(swarm, request);
        SwarmRole role = NodeJson.read(spec, "Role", SwarmRole.class)
                .orElseThrow(() -> spec.invalid("Role", "expected worker or manager"));
        Availability availability = NodeJson.read(spec, "Availability", Availability.class)
                .orElseThrow(() -> spec.invalid("Availability", "expected active, pause or drain"));
        Map<String, String> labels = spec.stringMap("Labels");
        if (!spec.optionalString("Name").orElse(member.name()).equals(member.name())) {
            throw spec.invalid("Name", "a node cannot be renamed: expected \"" + member.name() + "\"");
        }
        UnknownFields.log(spec, "node update", host.log());
        swarm.updateMember(member.id(), index, role, availability, labels);
        return Response.empty(200);
    }

    /** Unlike {@code overlay-node node rm --force}, Docker's API never removes a manager. */
    private Response remove(Request request) throws IOException {
        Swarm swarm = host.manager();
        SwarmMember member = find(swarm, request);
        boolean isForced = request.flag("force");
        if (member.role() == SwarmRole.MANAGER) {
            throw ApiException.badRequest(
                    "node " + member.id()
                            + " is a cluster manager and is a member of the raft cluster. It must be demoted to worker before removal");
        }
        if (member.isUp() && !isForced) {
            throw ApiException.badRequest("node " + member.id() + " is not down and can't be removed");
        }
        swarm.remove(member.id(), isForced);
        return Response.empty(200);
    }

    private TlsInfo tls() throws IOException {
        return new TlsInfo(host.administration().settings());
    }

    /** Finds a node by its ID, its name, its host name or a prefix of its ID, in that order. */
    private static SwarmMember find(Swarm swarm, Request request) throws IOException {
        String key = request.parameter("id");
        List<SwarmMember> members = swarm.members();
        List<Predicate<SwarmMember>> tests = List.of(
                member -> member.id().equals(key),
                member -> member.name().equals(key),
                member -> member.hostname().equals(key),
                member -> member.id().startsWith(key));
        for (Predicate<SwarmMember> test : tests) {
            List<SwarmMember> found = members.stream().filter(test).toList();
            if (found.size() > 1) {
                throw ApiException.badRequest("node " + key + " is ambiguous (" + found.size() + " matches found)");
            }
            if (!found.isEmpty()) {
                return found.getFirst();
            }
        }
        throw ApiException.notFound("node " + key + " not found");
    }
}
