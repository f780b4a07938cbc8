package io.dunlin.docker.engine;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds, creates and deletes stand-ins. The Docker daemon attaches containers only to its own networks, so each swarm
 * network is represented on a host by a local network with the driver {@code dunlin}: its stand-in. The node creates it
 * as {@code dunlin-NAME} for the first task or container, unless a user has already created one. Thread-safe.
 */
public record StandIns(EngineClient client) {
    /** The name of the network driver and of the IPAM driver. */
    public static final String DRIVER = "dunlin";

    /** The driver option that marks the networks that the node has created. */
    public static final String OPTION = "stand-in";

    private static final String PREFIX = "dunlin-";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_ATTEMPTS = 5;

    /**
     * A Docker network that represents an overlay network.
     *
     * @param id Docker's ID
     * @param name Docker's name
     * @param overlay the name of the overlay network
     * @param isAutomatic whether the node created this network, rather than a user
     */
    public record StandIn(String id, String name, String overlay, boolean isInternal, boolean isAutomatic) {
        /** Reads a network of Docker's API. Returns empty if it has another driver. */
        public static Optional<StandIn> of(JsonNode network) {
            if (!network.path("Driver").asText().equals(DRIVER)) {
                return Optional.empty();
            }
            String name = network.path("Name").asText();
            return Optional.of(new StandIn(
                    network.path("Id").asText(),
                    name,
                    network.path("Options").path("name").asText(name),
                    network.path("Internal").asBoolean(),
                    network.path("Options").path(OPTION).asBoolean()));
        }

        public boolean represents(String network) {
            return overlay.equalsIgnoreCase(network);
        }
    }

    /** Returns all networks of the daemon that have the driver. */
    public List<StandIn> all() throws IOException {
        String filters = URLEncoder.encode("{\"driver\":[\"" + DRIVER + "\"]}", StandardCharsets.UTF_8);
        return client.get("/networks?filters=" + filters, TIMEOUT)
                .valueStream()
                .flatMap(network -> StandIn.of(network).stream())
                .toList();
    }

    /** Returns the stand-ins of an overlay network. */
    public List<StandIn> of(String overlay) throws IOException {
        return all().stream().filter(each -> each.represents(overlay)).toList();
    }

    /**
     * Returns the stand-in of an overlay network, creating it if necessary.
     *
     * @param mustMatch whether an existing stand-in must agree with {@code isInternal}, by which Docker chooses the
     *     default route of a container in several networks
     */
    public StandIn obtain(String overlay, boolean isInternal, boolean mustMatch) throws IOException {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            for (StandIn each : of(overlay)) {
                if (each.isInternal() == isInternal || !mustMatch) {
                    return each;
                }
                removeOutdated(each);
            }
            Optional<StandIn> created = create(overlay, isInternal);
            if (created.isPresent()) {
                return created.get();
            }
        }
        throw new IOException("cannot create the Docker network " + PREFIX + overlay + " for network " + overlay
                + ", because another network has that name: remove it with \"docker network rm\"");
    }

    /** Creates a stand-in. Returns empty if its name is taken, for example by a concurrent call. */
    private Optional<StandIn> create(String overlay, boolean isInternal) throws IOException {
        ObjectNode network = JsonNodeFactory.instance
                .objectNode()
                .put("Name", PREFIX + overlay)
                .put("CheckDuplicate", true)
                .put("Driver", DRIVER)
                .put("Internal", isInternal);
        // Docker accepts --ip only in a network that was given a subnet. The swarm checks the address.
        network.putObject("IPAM")
                .put("Driver", DRIVER)
                .putArray("Config")
                .addObject()
                .put("Subnet", "0.0.0.0/0");
        network.putObject("Options").put("name", overlay).put(OPTION, "true");
        String id;
        try {
            id = client.post("/networks/create", network, TIMEOUT).path("Id").asText();
        } catch (EngineException e) {
            if (e.isConflict() || e.reason().endsWith("already exists")) { // older daemons answer 403
                return Optional.empty();
            }
            throw e;
        }
        // Before version 25, Docker's check for duplicates is not atomic, and no container can start in a network
        // whose name is ambiguous.
        if (of(overlay).stream()
                        .filter(each -> each.name().equals(PREFIX + overlay))
                        .count()
                > 1) {
            delete(id);
            return Optional.empty();
        }
        return Optional.of(new StandIn(id, PREFIX + overlay, overlay, isInternal, true));
    }

    private void removeOutdated(StandIn standIn) throws IOException {
        String problem = "the Docker network " + standIn.name() + (standIn.isInternal() ? " is" : " is not")
                + " internal, unlike network " + standIn.overlay()
                + ": stop its containers on this node, and run \"docker network rm " + standIn.name() + "\"";
        if (!standIn.isAutomatic()) {
            throw new IOException(problem);
        }
        try {
            delete(standIn.id());
        } catch (EngineException e) {
            throw new IOException(problem, e);
        }
    }

    /** Disconnects a container, given by its name or ID, from a Docker network. The container keeps running. */
    public void disconnect(String id, String container) throws IOException {
        ObjectNode request = JsonNodeFactory.instance
                .objectNode()
                .put("Container", container)
                .put("Force", true);
        var _ = EngineException.ifKnown(() -> client.post("/networks/" + id + "/disconnect", request, TIMEOUT));
    }

    /**
     * Deletes a Docker network, unless it is already gone.
     *
     * @throws EngineException if a running container is attached to it
     */
    public void delete(String id) throws IOException {
        var _ = EngineException.ifKnown(() -> client.delete("/networks/" + id, TIMEOUT));
    }
}
