package io.dunlin.runners.containers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.EngineClient;
import io.dunlin.docker.engine.EngineException;
import io.dunlin.runners.programs.SecretFiles;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.TaskOutput;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A client for the Docker Engine API calls used to run tasks. Works with Docker and Podman. Thread-safe; all calls
 * block.
 */
record TaskEngine(EngineClient client) {
    /** The container label that holds the task ID. */
    static final String LABEL = "dunlin.task";

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    /** The timeout for pulling an image, which allows for large images and slow registries. */
    private static final Duration PULL_TIMEOUT = Duration.ofMinutes(30);

    private static final Duration NO_TIMEOUT = Duration.ofDays(36_500);
    private static final double NANO = 1e9;
    private static final String NETWORK = "dunlin-";

    /**
     * A task's container.
     *
     * @param pid the PID of the container's main process, or 0 if it is not running
     */
    record Container(String id, String task, long pid) {}

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** Lists the containers of all tasks, including those that have exited. */
    List<Container> all() throws IOException {
        return labelled(LABEL);
    }

    private List<Container> labelled(String label) throws IOException {
        ObjectNode filters = object();
        filters.putArray("label").add(label);
        var all = new ArrayList<Container>();
        for (JsonNode each :
                client.get("/containers/json?all=1&filters=" + encoded(filters.toString()), REQUEST_TIMEOUT)) {
            String id = each.path("Id").asText();
            // In Podman, a container in the "initialized" state already has a process, although it has not been started
            // yet.
            boolean hasStarted = !List.of("created", "initialized")
                    .contains(each.path("State").asText());
            all.add(new Container(id, each.path("Labels").path(LABEL).asText(), hasStarted ? pid(id) : 0));
        }
        return all;
    }

    /** Returns the PID of a container's main process, or 0 if the container is not running or has been removed. */
    private long pid(String container) throws IOException {
        try {
            return client.get("/containers/" + container + "/json", REQUEST_TIMEOUT)
                    .path("State")
                    .path("Pid")
                    .asLong();
        } catch (EngineException e) {
            if (!e.isUnknown()) {
                throw e;
            }
            return 0;
        }
    }

    /**
     * Makes an image available locally, pulling it if necessary.
     *
     * @param checkForUpdate whether to check the registry for a newer image; if that fails, the local image is used
     */
    void pull(String image, boolean checkForUpdate) throws IOException {
        boolean hasTag = image.contains("@") || image.lastIndexOf(':') > image.lastIndexOf('/');
        String fetch = "/images/create?fromImage=" + encoded(hasTag ? image : image + ":latest");
        if (checkForUpdate) {
            try {
                client.pull(fetch, PULL_TIMEOUT);
                return;
            } catch (IOException e) {
                // fall back to the local image; the code below fails if there is none
            }
        }
        try {
            var _ = client.get("/images/" + encoded(image).replace("%2F", "/") + "/json", REQUEST_TIMEOUT);
        } catch (EngineException e) {
            if (!e.isUnknown()) {
                throw e;
            }
            client.pull(fetch, PULL_TIMEOUT);
        }
    }

    /**
     * Returns the ID of the Docker network for an overlay network, creating it if necessary. Calls must be serialized,
     * because Docker would otherwise create two networks with the same name.
     */
    String network(String overlay) throws IOException {
        ObjectNode filters = object();
        filters.putArray("driver").add("dunlin");
        for (JsonNode each : client.get("/networks?filters=" + encoded(filters.toString()), REQUEST_TIMEOUT)) {
            String name = each.path("Name").asText();
            if (each.path("Options").path("name").asText(name).equalsIgnoreCase(overlay)) {
                return each.path("Id").asText();
            }
        }
        ObjectNode network = object().put("Name", NETWORK + overlay).put("Driver", "dunlin");
        network.putObject("IPAM").put("Driver", "dunlin");
        network.putObject("Options").put("name", overlay);
        return client.post("/networks/create", network, REQUEST_TIMEOUT)
                .path("Id")
                .asText();
    }

    /** Creates and starts a task's container. */
    Container start(TaskOrder task, Wiring wiring) throws IOException {
        String id = client.post(
                        "/containers/create?name=" + encoded(task.name()), describe(task, wiring), REQUEST_TIMEOUT)
                .path("Id")
                .asText();
        try {
            wiring.attach(id, task.name(), task.network());
            var _ = client.post("/containers/" + id + "/start", null, REQUEST_TIMEOUT);
            return new Container(id, task.id(), pid(id));
        } catch (IOException | RuntimeException e) {
            wiring.detach(task.name(), task.network());
            remove(id);
            throw e;
        }
    }

    /**
     * Creates a Podman container's namespaces, if necessary, without starting its program (podman-init(1)). Returns the
     * PID of the container's main process.
     */
    long initialize(String container) throws IOException {
        if (pid(container) == 0) {
            var _ = client.post("/v4.0.0/libpod/containers/" + container + "/init", null, REQUEST_TIMEOUT);
        }
        return pid(container);
    }

    /**
     * Adds a read-only bind mount of a host file, using the Engine API's {@code Mounts} field. Unlike a {@code Binds}
     * entry, such a mount fails if the container engine cannot see the file.
     */
    static void bindMount(ObjectNode hostConfig, Path file, String inside) {
        hostConfig
                .withArrayProperty("Mounts")
                .addObject()
                .put("Type", "bind")
                .put("Source", file.toString())
                .put("Target", inside)
                .put("ReadOnly", true);
    }

    private static ObjectNode describe(TaskOrder task, Wiring wiring) throws IOException {
        TaskSpec spec = task.spec();
        ObjectNode container = object().put("Image", spec.command().getFirst());
        List<String> arguments = spec.command().subList(1, spec.command().size());
        if (!arguments.isEmpty()) {
            arguments.forEach(container.putArray("Cmd")::add);
        }
        spec.environment().forEach(container.putArray("Env")::add);
        spec.directory().ifPresent(directory -> container.put("WorkingDir", directory));
        spec.user().ifPresent(user -> container.put("User", user));
        spec.stopSignal().ifPresent(signal -> container.put("StopSignal", "SIG" + signal));
        container.putObject("Labels").put(LABEL, task.id()).put("dunlin.service", task.service());
        ObjectNode host = container.putObject("HostConfig");
        wiring.describe(task, host);
        var secrets = new SecretFiles(task.id());
        spec.secrets().forEach(secret -> bindMount(host, secrets.file(secret), secret.path()));
        spec.mounts().forEach(host.putArray("Binds")::add);
        spec.cpus().ifPresent(cpus -> host.put("NanoCpus", Math.round(cpus * NANO)));
        spec.memory().ifPresent(memory -> host.put("Memory", memory));
        host.putObject("LogConfig")
                .put("Type", "json-file")
                .putObject("Config")
                .put("max-size", "10m")
                .put("max-file", "2");
        return container;
    }

    /** Waits for a container to exit and returns its exit code. */
    int await(String container) throws IOException {
        JsonNode status = client.post("/containers/" + container + "/wait", null, NO_TIMEOUT)
                .path("StatusCode");
        if (!status.isInt()) {
            throw new IOException("the container engine stopped; the container may still be running");
        }
        return status.asInt();
    }

    /** Stops a container if it is running. Its log remains until the container is removed. */
    void stop(String container, Duration grace) throws IOException {
        try {
            var _ = client.post(
                    "/containers/" + container + "/stop?t=" + grace.toSeconds(), null, grace.plus(REQUEST_TIMEOUT));
        } catch (EngineException e) {
            if (!e.isUnknown()) {
                throw e;
            }
        }
    }

    void remove(String container) throws IOException {
        try {
            client.delete("/containers/" + container + "?force=1&v=1", REQUEST_TIMEOUT);
        } catch (EngineException e) {
            if (!e.isUnknown() && !e.isConflict()) { // a conflict means that removal is already in progress
                throw e;
            }
        }
    }

    /**
     * Returns part of a container's output.
     *
     * @param position a {@link LogPosition} from an earlier call, or empty to read the last lines
     * @param lines the number of lines to return if no position is given
     * @param maxBytes the maximum size of the text, in bytes
     */
    TaskOutput output(String container, String position, int lines, int maxBytes) throws IOException {
        String log = "/containers/" + container + "/logs?stdout=1&stderr=1&timestamps=1&";
        var output = new ContainerOutput(parameter -> client.open(log + parameter, REQUEST_TIMEOUT), maxBytes);
        return position.isEmpty() ? output.last(lines) : output.after(LogPosition.parse(position));
    }

    /** Finds the container of a task. */
    Optional<Container> find(String task) throws IOException {
        return labelled(LABEL + "=" + task).stream().findFirst();
    }
}
