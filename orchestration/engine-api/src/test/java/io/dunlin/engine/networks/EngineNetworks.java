package io.dunlin.engine.networks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** The networks of a fake engine. Like an old Docker daemon, it accepts duplicate names. */
final class EngineNetworks {
    private final List<ObjectNode> all = new CopyOnWriteArrayList<>();
    private final AtomicInteger ids = new AtomicInteger();

    /** Runs when a request to create a network arrives. */
    volatile Runnable beforeCreate = () -> {};

    EngineNetworks(Router engine) {
        engine.add("GET", "/networks", this::list)
                .add("GET", "/networks/{id}", request -> Response.json(200, find(request)))
                .add("POST", "/networks/create", request -> {
                    beforeCreate.run();
                    return Response.json(201, add(request.json().tree().toString()));
                })
                .add("DELETE", "/networks/{id}", request -> {
                    all.remove(find(request));
                    return Response.empty(204);
                });
    }

    /** Parses JSON that is written with single quotes. */
    static ObjectNode json(String text) {
        return (ObjectNode) Json.parse(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    static List<String> names(JsonNode networks) {
        return networks.valueStream().map(each -> each.path("Name").asText()).toList();
    }

    ObjectNode add(String network) {
        ObjectNode json = json("{'Scope':'local','Created':'2020-01-01T01:00:00.5+01:00','Containers':{}}")
                .put("Id", "%064x".formatted(ids.incrementAndGet()))
                .setAll(json(network));
        all.add(json);
        return json;
    }

    ObjectNode addStandIn(String overlay) {
        return add("{'Name':'dunlin-%s','Driver':'dunlin','Options':{'name':'%s','stand-in':'true'}}"
                .formatted(overlay, overlay));
    }

    List<String> names() {
        return names(Json.array().addAll(all));
    }

    private Response list(Request request) {
        Filters filters = request.anyFilters();
        ArrayNode found = Json.array();
        all.stream()
                .filter(each -> filters.matches("driver", each.path("Driver").asText()))
                .filter(each -> filters.matches("name", each.path("Name").asText()))
                .filter(each ->
                        !filters.has("dangling") || each.path("Containers").isEmpty())
                .forEach(found::add);
        return Response.json(200, found);
    }

    private ObjectNode find(Request request) {
        return all.stream()
                .filter(each -> each.path("Id").asText().equals(request.parameter("id")))
                .findFirst()
                .orElseThrow(() -> ApiException.notFound("no such network"));
    }
}
