package io.dunlin.engine.events;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.json.Json;
import io.dunlin.swarm.SwarmEvent;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/**
 * An event in Docker's terms.
 *
 * @param scope {@link #SWARM} or {@link #LOCAL}
 * @param line the JSON text and its line break, which all clients share
 */
@SuppressWarnings("ArrayRecordComponent") // events are never compared
record Event(
        Instant time,
        String scope,
        String type,
        String action,
        String id,
        Map<String, String> attributes,
        byte[] line) {
    static final String SWARM = "swarm";
    static final String LOCAL = "local";

    static Event of(SwarmEvent event) {
        String type = event.type().name().toLowerCase(Locale.ROOT);
        String action = event.action().name().toLowerCase(Locale.ROOT);
        var attributes = new HashMap<>(event.attributes());
        attributes.put("name", event.name());
        ObjectNode json = Json.object().put("Type", type).put("Action", action);
        json.putObject("Actor").put("ID", event.id()).set("Attributes", Json.object(attributes));
        json.put("scope", SWARM)
                .put("time", event.time().getEpochSecond())
                .put("timeNano", ChronoUnit.NANOS.between(Instant.EPOCH, event.time()));
        return new Event(event.time(), SWARM, type, action, event.id(), attributes, Json.line(json));
    }

    /** Parses a line of the host's engine, whose text is kept as it is. */
    static Event parse(byte[] line) throws IOException {
        JsonNode json = Json.parseAnswer(line);
        var attributes = new HashMap<String, String>();
        json.path("Actor")
                .path("Attributes")
                .properties()
                .forEach(each -> attributes.put(each.getKey(), each.getValue().asText()));
        return new Event(
                Instant.EPOCH.plusNanos(json.path("timeNano").asLong()),
                json.path("scope").asText(LOCAL),
                json.path("Type").asText(),
                json.path("Action").asText(),
                json.path("Actor").path("ID").asText(),
                attributes,
                line);
    }

    String name() {
        return attributes.getOrDefault("name", "");
    }
}
