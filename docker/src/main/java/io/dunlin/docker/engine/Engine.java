package io.dunlin.docker.engine;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;

/** What Docker's daemon knows of networks and containers. Any thread; blocks. */
public record Engine(EngineClient client) {
    /** For what the daemon answers from memory. It may hold a lock meanwhile that it needs for the answer, so whoever asks on its behalf must not wait for ever. */
    private static final Duration SOON = Duration.ofSeconds(5);

    private static final int SHORT_ID = 12;

    /**
     * A network.
     *
     * @param attached the endpoints that are there, by their ids
     */
    public record Network(String name, Map<String, Attached> attached) {}

    /**
     * An endpoint of a container.
     *
     * @param container its id; a container that is being started has none here yet
     */
    public record Attached(String name, Optional<String> container) {}

    /**
     * Finds a network.
     *
     * @return empty: there is no such network
     */
    public Optional<Network> network(String id) throws IOException {
        try {
            JsonNode network = client.get("/networks/" + id, SOON);
            var attached = new HashMap<String, Attached>();
            for (Map.Entry<String, JsonNode> each : network.path("Containers").properties()) {
                Optional<String> container = Optional.of(each.getKey()).filter(key -> !key.startsWith("ep-"));
                attached.put(
                        each.getValue().path("EndpointID").asText(),
                        new Attached(each.getValue().path("Name").asText(), container));
            }
            return Optional.of(new Network(network.path("Name").asText(), attached));
        } catch (EngineException e) {
            if (e.isUnknown()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Returns whether a running container was created with {@code --dns}. */
    public boolean hasOwnDnsServers(String container) throws IOException {
        return !client.get("/containers/" + container + "/json", SOON)
                .path("HostConfig")
                .path("Dns")
                .isEmpty();
    }

    /** Returns the first number of the daemon's version. */
    public int majorVersion() throws IOException {
        String version = client.get("/version", SOON).path("Version").asText();
        try {
            return Integer.parseInt(version.split("\\.", 2)[0]);
        } catch (NumberFormatException e) {
            throw new IOException("Docker's daemon reports version \"" + version + "\": expected one like 28.5.2", e);
        }
    }

    /**
     * A container that has started.
     *
     * @param pid of its first process; 0: it has ended
     * @param aliases its further names, by the ids of its networks
     */
    public record Container(long pid, Map<String, List<String>> aliases) {}

    /**
     * Describes a container. Waits while it is being started.
     *
     * @param limit for the wait
     */
    public Container container(String name, Duration limit) throws IOException {
        JsonNode container = client.get("/containers/" + name + "/json", limit);
        String id = container.path("Id").asText();
        String shortId = id.substring(0, Math.min(SHORT_ID, id.length()));
        var aliases = new HashMap<String, List<String>>();
        for (JsonNode each : container.path("NetworkSettings").path("Networks")) {
            aliases.put(
                    each.path("NetworkID").asText(),
                    StreamSupport.stream(each.path("Aliases").spliterator(), false)
                            .map(JsonNode::asText)
                            .filter(alias -> !alias.equals(shortId)) // Docker adds it
                            .toList());
        }
        return new Container(container.path("State").path("Pid").asLong(), aliases);
    }
}
