package io.dunlin.docker.engine;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;

/** Queries the Docker daemon for networks and containers. Thread-safe; all methods block. */
public record Engine(EngineClient client) {
    /**
     * The timeout for queries that the Docker daemon answers from memory. It prevents a deadlock: while the daemon
     * waits for the driver, it may hold a lock that the driver's query needs.
     */
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(5);

    private static final int SHORT_ID = 12;

    /**
     * A Docker network.
     *
     * @param attached the network's endpoints, keyed by endpoint ID
     */
    public record Network(String name, Map<String, Attached> attached) {}

    /**
     * A container's endpoint in a network.
     *
     * @param container the container ID, or empty while the container is still starting
     */
    public record Attached(String name, Optional<String> container) {}

    /**
     * Inspects a network.
     *
     * @return the network, or empty if it does not exist
     */
    public Optional<Network> network(String id) throws IOException {
        return EngineException.ifKnown(() -> {
            JsonNode network = client.get("/networks/" + id, QUERY_TIMEOUT);
            var attached = new HashMap<String, Attached>();
            for (Map.Entry<String, JsonNode> each : network.path("Containers").properties()) {
                Optional<String> container = Optional.of(each.getKey()).filter(key -> !key.startsWith("ep-"));
                attached.put(
                        each.getValue().path("EndpointID").asText(),
                        new Attached(each.getValue().path("Name").asText(), container));
            }
            return new Network(network.path("Name").asText(), attached);
        });
    }

    /** Returns whether a running container was created with {@code --dns}. */
    public boolean hasOwnDnsServers(String container) throws IOException {
        return !client.get("/containers/" + container + "/json", QUERY_TIMEOUT)
                .path("HostConfig")
                .path("Dns")
                .isEmpty();
    }

    /** Returns a container's host name, or empty if the container does not exist. */
    Optional<String> hostName(String container) throws IOException {
        return EngineException.ifKnown(() -> client.get("/containers/" + container + "/json", QUERY_TIMEOUT)
                .path("Config")
                .path("Hostname")
                .asText());
    }

    static String shortId(String id) {
        return id.substring(0, Math.min(SHORT_ID, id.length()));
    }

    /** Returns whether the daemon serves its API, which it does not until it has finished starting. */
    public boolean isServing() throws IOException {
        try {
            var _ = client.get("/version", QUERY_TIMEOUT);
            return true;
        } catch (DaemonUnreachableException _) {
            return false;
        }
    }

    /** Returns the daemon's major version. */
    public int majorVersion() throws IOException {
        String version = client.get("/version", QUERY_TIMEOUT).path("Version").asText();
        try {
            return Integer.parseInt(version.split("\\.", 2)[0]);
        } catch (NumberFormatException e) {
            throw new IOException(
                    "the Docker daemon reports version \"" + version + "\": expected a version number such as 28.5.2",
                    e);
        }
    }

    /**
     * A container that has been started.
     *
     * @param pid the PID of the container's main process, or 0 if it has exited
     * @param aliases the container's network aliases, keyed by network ID; empty for a swarm task
     */
    public record Container(long pid, Map<String, List<String>> aliases) {}

    /**
     * Inspects a container. Blocks while the container is starting.
     *
     * @param limit the maximum time to wait
     */
    public Container container(String name, Duration limit) throws IOException {
        JsonNode container = client.get("/containers/" + name + "/json", limit);
        String id = container.path("Id").asText();
        String shortId = shortId(id);
        long pid = container.path("State").path("Pid").asLong();
        var aliases = new HashMap<String, List<String>>();
        // Docker turns a container's host name into an alias. A task's services are assigned by the swarm, and an alias
        // would replace that assignment.
        if (new TaskLabels(client, QUERY_TIMEOUT)
                .isTask(
                        container.path("Name").asText(),
                        container.path("Config").path("Labels"),
                        container.path("Image").asText())) {
            return new Container(pid, Map.of());
        }
        for (JsonNode each : container.path("NetworkSettings").path("Networks")) {
            aliases.put(
                    each.path("NetworkID").asText(),
                    StreamSupport.stream(each.path("Aliases").spliterator(), false)
                            .map(JsonNode::asText)
                            .filter(alias -> !alias.equals(shortId)) // Docker adds the short ID as an implicit alias
                            .toList());
        }
        return new Container(pid, aliases);
    }
}
