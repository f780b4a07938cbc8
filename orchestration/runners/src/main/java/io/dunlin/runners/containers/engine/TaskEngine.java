package io.dunlin.runners.containers.engine;

import static io.dunlin.docker.engine.EngineException.ifKnown;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.docker.engine.EngineClient;
import io.dunlin.docker.engine.EngineException;
import io.dunlin.docker.engine.TaskLabels;
import io.dunlin.swarm.TaskMount;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The Engine API calls for the containers and volumes of tasks. Thread-safe; all calls block.
 *
 * @param isPodman whether the engine is Podman, which implements most of Docker's API
 * @param ownership keeps the containers of users out of every list, so that none is adopted, stopped or removed
 */
public record TaskEngine(EngineClient client, boolean isPodman, TaskLabels ownership) {
    public static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    /** The timeout for creating or starting a container, which may copy an image's files into a volume. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration NO_TIMEOUT = Duration.ofDays(36_500);

    public TaskEngine(EngineClient client, boolean isPodman) {
        this(client, isPodman, new TaskLabels(client, REQUEST_TIMEOUT));
    }

    public static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** Returns a {@code filters} query parameter that requires all the given values. */
    public static String filter(String key, String... values) {
        ObjectNode filters = object();
        List.of(values).forEach(filters.putArray(key)::add);
        return "filters=" + encoded(filters.toString());
    }

    /** Throws unless the engine responds promptly. */
    public void ping() throws IOException {
        client.open("/_ping", PING_TIMEOUT).close();
    }

    /** Returns the labels of the Docker daemon. Podman has none. */
    public Map<String, String> labels() throws IOException {
        var labels = new TreeMap<String, String>();
        if (!isPodman) {
            for (JsonNode label : client.get("/info", PING_TIMEOUT).path("Labels")) {
                String[] pair = label.asText().split("=", 2);
                labels.put(pair[0], pair.length < 2 ? "" : pair[1]);
            }
        }
        return Map.copyOf(labels);
    }

    /** Returns the log driver that the Docker daemon gives a container by default. Empty for Podman. */
    public Optional<String> defaultLogDriver() throws IOException {
        return isPodman
                ? Optional.empty()
                : Optional.ofNullable(client.get("/info", REQUEST_TIMEOUT)
                        .path("LoggingDriver")
                        .textValue());
    }

    // ------------------------------------------------------------------ containers

    /** Lists the containers of all tasks, including those that have exited. */
    public List<Container> all() throws IOException {
        return labelled(TaskLabels.TASK);
    }

    /** Lists the containers of a task, from the first run to the last. */
    public List<Container> runs(String task) throws IOException {
        return labelled(TaskLabels.TASK + "=" + task);
    }

    private List<Container> labelled(String label) throws IOException {
        var all = new ArrayList<Container>();
        for (JsonNode each : client.get("/containers/json?all=1&" + filter("label", label), REQUEST_TIMEOUT)) {
            String name = each.path("Names").path(0).asText().replaceFirst("^/", "");
            JsonNode labels = each.path("Labels");
            if (ownership.isTask(name, labels, each.path("ImageID").asText())) {
                all.add(new Container(
                        each.path("Id").asText(),
                        name,
                        labels.path(TaskLabels.TASK).asText(),
                        labels.path(TaskLabels.RUN).asInt(),
                        each.path("Created").asLong(),
                        each.path("State").asText()));
            }
        }
        all.sort(Comparator.comparingInt(Container::run).thenComparingLong(Container::created));
        return all;
    }

    /** Returns the state of a container, or empty if it has been removed. */
    public Optional<ContainerState> inspect(Container container) throws IOException {
        return ifKnown(() -> ContainerState.of(client.get(path(container) + "/json", REQUEST_TIMEOUT)));
    }

    /** Creates the container of a run, without starting it. */
    public Container create(String name, String task, int run, ObjectNode config) throws IOException {
        JsonNode created = post("cannot create the container", "/containers/create?name=" + encoded(name), config);
        return new Container(created.path("Id").asText(), name, task, run, 0, "created");
    }

    /**
     * Creates a Podman container's namespaces, if necessary, without starting its program (podman-init(1)). Returns the
     * PID of the container's main process.
     */
    public long initialize(Container container) throws IOException {
        if (pid(container) == 0) {
            var _ = post("cannot start the container", "/v4.0.0/libpod" + path(container) + "/init", null);
        }
        return pid(container);
    }

    private long pid(Container container) throws IOException {
        return inspect(container).map(ContainerState::pid).orElse(0L);
    }

    public void start(Container container) throws IOException {
        var _ = post("cannot start the container", path(container) + "/start", null);
    }

    /** Waits for a container to exit and returns its exit code, or empty if the container has been removed. */
    public Optional<Integer> await(Container container) throws IOException {
        return ifKnown(() -> {
            JsonNode status =
                    client.post(path(container) + "/wait", null, NO_TIMEOUT).path("StatusCode");
            if (!status.isInt()) {
                throw new IOException("the container engine stopped; the container may still be running");
            }
            return status.asInt();
        });
    }

    /** Stops a container if it is running. Its log remains until the container is removed. */
    public void stop(Container container, Duration grace) throws IOException {
        var _ = ifKnown(
                () -> client.post(path(container) + "/stop?t=" + grace.toSeconds(), null, grace.plus(REQUEST_TIMEOUT)));
    }

    /** Sends SIGKILL to a container if it is running. */
    public void kill(Container container) throws IOException {
        try {
            var _ = client.post(path(container) + "/kill", null, REQUEST_TIMEOUT);
        } catch (EngineException e) {
            if (!e.isUnknown() && !e.isConflict()) { // A conflict means that the container has exited.
                throw e;
            }
        }
    }

    /** Marks a stopped container as {@linkplain Container retired}, which frees its name for the next run. */
    public void retire(Container container) throws IOException {
        String name = container.retiredName();
        if (runs(container.task()).stream().anyMatch(each -> each.id().equals(container.id()) && !each.isRetired())) {
            var _ = ifKnown(
                    () -> client.post(path(container) + "/rename?name=" + encoded(name), null, REQUEST_TIMEOUT));
        }
    }

    /** Removes a container with its log and its anonymous volumes, even if it is running. */
    public void remove(Container container) throws IOException {
        delete(path(container) + "?force=1&v=1");
        removeVolumes(container.task(), container.run());
    }

    /** Opens a container's log as a stream of {@link Frames}, each with a timestamp. A removed container has none. */
    public InputStream log(Container container, String parameter) throws IOException {
        String log = path(container) + "/logs?stdout=1&stderr=1&timestamps=1&" + parameter;
        try {
            return TerminalFrames.of(client.open(log, REQUEST_TIMEOUT));
        } catch (EngineException e) {
            if (e.isUnknown() || e.isConflict()) { // A conflict means that the container is being removed.
                return InputStream.nullInputStream();
            }
            throw new IOException("the container engine cannot read the log: " + e.reason(), e);
        }
    }

    // ------------------------------------------------------------------ volumes

    /** Creates the volume for a mount, unless it exists. */
    public void createVolume(String name, TaskMount mount, Map<String, String> ownLabels) throws IOException {
        ObjectNode volume = object().put("Name", name);
        mount.driver().ifPresent(driver -> volume.put("Driver", driver));
        mount.driverOptions().forEach(volume.putObject("DriverOpts")::put);
        ObjectNode labels = volume.putObject("Labels");
        mount.labels().forEach(labels::put);
        ownLabels.forEach(labels::put);
        String driver = post("cannot create volume " + name, "/volumes/create", volume)
                .path("Driver")
                .asText();
        if (!driver.equals(mount.driver().orElse(driver))) {
            throw new IOException("volume " + name + " exists with the driver " + driver + " instead of "
                    + mount.driver().orElseThrow() + ": remove the volume, or use another name");
        }
    }

    /** Returns how the name of a volume begins that stands in for an anonymous volume of a run. */
    public static String volumePrefix(String task, int run) {
        return "dunlin-" + task + "-" + run + "-";
    }

    /** Removes the volumes that stand in for the anonymous volumes of a run with Podman. */
    public void removeVolumes(String task, int run) throws IOException {
        if (isPodman) {
            String volumes = "/volumes?" + filter("label", TaskLabels.TASK + "=" + task);
            for (JsonNode volume : client.get(volumes, REQUEST_TIMEOUT).path("Volumes")) {
                String name = volume.path("Name").asText();
                if (name.startsWith(volumePrefix(task, run))) {
                    delete("/volumes/" + encoded(name));
                }
            }
        }
    }

    // ------------------------------------------------------------------ requests

    static String path(Container container) {
        return "/containers/" + container.id();
    }

    /** Sends a request whose error message the user sees as the task's status. */
    private JsonNode post(String failure, String path, @Nullable ObjectNode body) throws IOException {
        try {
            return client.post(path, body, START_TIMEOUT);
        } catch (EngineException e) {
            throw new IOException(failure + ": " + e.reason(), e);
        }
    }

    private void delete(String path) throws IOException {
        try {
            var _ = client.delete(path, REQUEST_TIMEOUT);
        } catch (EngineException e) {
            if (!e.isUnknown() && !e.isConflict()) { // A conflict means that the removal is already in progress.
                throw e;
            }
        }
    }
}
