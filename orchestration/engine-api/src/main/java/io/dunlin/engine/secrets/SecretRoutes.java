package io.dunlin.engine.secrets;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.http.Filters;
import io.dunlin.engine.http.Request;
import io.dunlin.engine.http.Response;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.json.JsonFields;
import io.dunlin.engine.json.UnknownFields;
import io.dunlin.engine.secrets.Store.Item;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmException;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Serves {@code /secrets} or {@code /configs}. They differ only in that the data of a config can be read back. */
public final class SecretRoutes {
    private final EngineHost host;
    private final Store store;

    private SecretRoutes(EngineHost host, Store store) {
        this.host = host;
        this.store = store;
    }

    public static SecretRoutes secrets(EngineHost host) {
        return new SecretRoutes(host, new Store.Secrets());
    }

    public static SecretRoutes configs(EngineHost host) {
        return new SecretRoutes(host, new Store.Configs());
    }

    public void addTo(Router router) {
        String path = "/" + store.noun() + "s";
        router.add("GET", path, this::list)
                .add("GET", path + "/{id}", this::inspect)
                .add("POST", path + "/create", this::create)
                .add("POST", path + "/{id}/update", this::update)
                .add("DELETE", path + "/{id}", this::delete);
    }

    private Response list(Request request) throws IOException {
        Swarm swarm = host.manager();
        Filters filters = request.filters("id", "label", "name", "names");
        ArrayNode all = Json.array();
        for (Item item : store.all(swarm)) {
            if (filters.matchesPrefix("id", item.id())
                    && filters.matchesAny(
                            "name", prefix -> item.name().regionMatches(true, 0, prefix, 0, prefix.length()))
                    && filters.matchesAny("names", item.name()::equalsIgnoreCase)
                    && filters.matchesSwarmLabels("label", item.labels())) {
                render(swarm, item).ifPresent(all::add);
            }
        }
        return Response.json(200, all);
    }

    private Response inspect(Request request) throws IOException {
        Swarm swarm = host.manager();
        return Response.json(200, render(swarm, find(swarm, request)).orElseThrow(() -> notFound(request)));
    }

    /** Renders an item, unless it has just been removed. */
    private Optional<ObjectNode> render(Swarm swarm, Item item) throws IOException {
        ObjectNode json = Json.header(item.id(), item.revision());
        ObjectNode spec = json.putObject("Spec").put("Name", item.name());
        spec.set("Labels", Json.object(item.labels()));
        try {
            store.readableData(swarm, item.id())
                    .ifPresent(data -> spec.put("Data", Base64.getEncoder().encodeToString(data)));
        } catch (SwarmException e) {
            if (e.reason() != SwarmException.Reason.NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
        return Optional.of(json);
    }

    private Response create(Request request) throws IOException {
        Swarm swarm = host.manager();
        JsonFields spec = request.json();
        String name = spec.string("Name");
        byte[] data = spec.bytes("Data");
        Map<String, String> labels = spec.stringMap("Labels");
        checkOtherFields(spec);
        return Response.json(201, Json.object().put("ID", store.create(swarm, name, data, labels)));
    }

    /** Changes the labels. A client may repeat the data, as {@code docker stack deploy} does, but not change it. */
    private Response update(Request request) throws IOException {
        Swarm swarm = host.manager();
        long index = request.query("version")
                .filter(text -> text.matches("[0-9]{1,18}"))
                .map(Long::parseLong)
                .orElseThrow(() -> ApiException.badRequest(
                        "invalid " + store.noun() + " version: expected ?version= with the value of Version.Index"));
        JsonFields spec = request.json();
        Item item = find(swarm, request);
        if (!spec.string("Name").equals(item.name())) {
            throw spec.invalid("Name", "only updates to Labels are allowed: expected " + item.name());
        }
        byte[] data = spec.bytes("Data");
        Map<String, String> labels = spec.stringMap("Labels");
        checkOtherFields(spec);
        store.update(swarm, item.id(), index, labels, data.length == 0 ? null : data);
        return Response.empty(200);
    }

    private void checkOtherFields(JsonFields spec) {
        if (spec.isSet("Driver")) {
            throw spec.invalid("Driver", "secret drivers are not supported: give the data itself");
        }
        if (spec.isSet("Templating")) {
            throw spec.invalid("Templating", "templates are not supported: render the " + store.noun() + " first");
        }
        UnknownFields.log(spec, store.noun(), host.log());
    }

    private Response delete(Request request) throws IOException {
        Swarm swarm = host.manager();
        store.remove(swarm, find(swarm, request).id());
        return Response.empty(204);
    }

    /** Finds an item by its ID, its name, or a prefix of its ID, in that order. */
    private Item find(Swarm swarm, Request request) throws IOException {
        String term = request.parameter("id");
        List<Item> all = store.all(swarm);
        Optional<Item> exact = all.stream()
                .filter(item -> item.id().equals(term))
                .findFirst()
                .or(() -> all.stream().filter(item -> item.name().equals(term)).findFirst());
        if (exact.isPresent()) {
            return exact.get();
        }
        List<Item> byPrefix =
                all.stream().filter(item -> item.id().startsWith(term)).toList();
        if (byPrefix.size() > 1) {
            throw ApiException.badRequest(store.noun() + " " + term + " is ambiguous (" + byPrefix.size()
                    + " matches found): use its name or its full ID");
        }
        return byPrefix.stream().findFirst().orElseThrow(() -> notFound(request));
    }

    private ApiException notFound(Request request) {
        return ApiException.notFound(store.noun() + " " + request.parameter("id") + " not found");
    }
}
