package io.dunlin.docker.engine;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tells the containers of tasks from those of users. The labels alone are no proof: {@code docker commit} copies them
 * into an image, from which every container inherits them. A container is a task's only if its labels differ from those
 * of its image. Thread-safe.
 */
public final class TaskLabels {
    /** The label that holds the task ID. */
    public static final String TASK = "dunlin.task";

    /** The label that holds the number of the task's run. Version 0.2.0 does not set it. */
    public static final String RUN = "dunlin.run";

    /**
     * The label that holds the ID of the image. An image cannot contain its own ID, so this label differs from the
     * image's even if a task restarts from an image that was committed from itself.
     */
    public static final String IMAGE = "dunlin.image";

    /** The name that the node gives a container. The group is the start of the task ID. */
    private static final Pattern NAME = Pattern.compile(".*\\.([0-9a-z]+)(-run\\d+)?");

    private static final int MAX_CACHED_IMAGES = 1024;

    private final EngineClient client;
    private final Duration timeout;

    /** The labels of images, by ID. An ID is a digest, so they never change. */
    private final Map<String, List<String>> images = new ConcurrentHashMap<>();

    public TaskLabels(EngineClient client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    /**
     * Returns whether a node has created a container for a task. If its image has been removed, its name decides.
     *
     * @param image the ID of the container's image
     */
    public boolean isTask(String name, JsonNode labels, String image) throws IOException {
        if (!labels.has(TASK)) {
            return false;
        }
        Optional<List<String>> inherited = ofImage(image);
        if (inherited.isPresent()) {
            return !inherited.get().equals(identity(labels));
        }
        Matcher parts = NAME.matcher(name);
        return parts.matches() && labels.path(TASK).asText().startsWith(parts.group(1));
    }

    private Optional<List<String>> ofImage(String id) throws IOException {
        List<String> cached = images.get(id);
        if (cached != null) {
            return Optional.of(cached);
        }
        Optional<List<String>> found = EngineException.ifKnown(() -> identity(
                client.get("/images/" + id + "/json", timeout).path("Config").path("Labels")));
        if (images.size() >= MAX_CACHED_IMAGES) {
            images.clear();
        }
        found.ifPresent(labels -> images.put(id, labels));
        return found;
    }

    private static List<String> identity(JsonNode labels) {
        return List.of(
                labels.path(TASK).asText(),
                labels.path(RUN).asText(),
                labels.path(IMAGE).asText());
    }
}
