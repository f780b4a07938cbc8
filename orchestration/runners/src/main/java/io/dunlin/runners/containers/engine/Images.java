package io.dunlin.runners.containers.engine;

import static io.dunlin.runners.containers.engine.TaskEngine.REQUEST_TIMEOUT;
import static io.dunlin.runners.containers.engine.TaskEngine.encoded;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.docker.engine.DaemonUnreachableException;
import io.dunlin.docker.engine.EngineException;
import io.dunlin.swarm.RegistryCredentials;
import io.dunlin.swarm.TaskHealthCheck;
import io.dunlin.swarm.TaskOrder;
import io.dunlin.swarm.spec.ImageReferences;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Resolves and pulls the images of tasks, and reads their health checks. Thread-safe; all calls block. */
public record Images(TaskEngine engine) {
    private static final PrintableLog LOG = PrintableLog.of(Images.class);

    /** The timeout for pulling an image, which allows for large images and slow registries. */
    private static final Duration PULL_TIMEOUT = Duration.ofMinutes(30);

    private static final Duration RESOLVE_TIMEOUT = Duration.ofSeconds(20);
    private static final String DOCKER_HUB = "docker.io";
    private static final List<String> DEFAULT_SHELL = List.of("/bin/sh", "-c");

    /**
     * Makes a task's image available. The image is pulled if it is missing, and after a forced update.
     *
     * @param log is told when a pull fails and the local image is used instead
     */
    public void provide(TaskOrder task, Consumer<String> log) throws IOException {
        String image = task.spec().command().getFirst();
        boolean isLocal = inspect("", image).isPresent();
        if (isLocal && task.spec().round() == 0) {
            return;
        }
        try {
            pull(image, task.registryCredentials());
        } catch (IOException e) {
            if (!isLocal || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            LOG.warn(log, "task " + task.name() + " uses the local image: " + e.getMessage());
        }
    }

    /** Returns the ID of a local image, or an empty string if there is none. */
    public String id(String image) throws IOException {
        return inspect("", image).map(each -> each.path("Id").asText()).orElse("");
    }

    private Optional<JsonNode> inspect(String api, String image) throws IOException {
        String path = api + "/images/" + inPath(image) + "/json";
        return EngineException.ifKnown(() -> engine.client().get(path, REQUEST_TIMEOUT));
    }

    private static String inPath(String image) {
        return encoded(image).replace("%2F", "/");
    }

    /** Returns the digest that the image's tag has in its registry, without pulling the image. */
    public String digest(String image, Optional<RegistryCredentials> credentials) throws IOException {
        String path = "/distribution/" + inPath(image) + "/json";
        String digest = askRegistry(
                        "resolve",
                        image,
                        credentials,
                        auth -> engine.client().getFromRegistry(path, auth, RESOLVE_TIMEOUT))
                .at("/Descriptor/digest")
                .asText();
        if (!digest.matches("[a-z0-9]+:[0-9a-f]{32,}")) {
            throw new IOException("cannot resolve image " + image + ": the engine's answer has no digest");
        }
        return digest;
    }

    private void pull(String image, Optional<RegistryCredentials> credentials) throws IOException {
        String path = "/images/create?fromImage=" + encoded(ImageReferences.withTag(image));
        var _ = askRegistry("pull", image, credentials, auth -> {
            engine.client().pull(path, auth, PULL_TIMEOUT);
            return true;
        });
    }

    @FunctionalInterface
    private interface RegistryRequest<T> {
        T send(@Nullable ObjectNode authConfig) throws IOException;
    }

    private static <T> T askRegistry(
            String action, String image, Optional<RegistryCredentials> stored, RegistryRequest<T> request)
            throws IOException {
        // An engine sends the credentials to whichever registry the image names, which an update may have changed.
        Optional<RegistryCredentials> credentials = stored.filter(each -> isFor(each, image));
        String reason;
        try {
            return request.send(credentials.map(Images::authConfig).orElse(null));
        } catch (DaemonUnreachableException e) {
            throw e;
        } catch (IOException e) {
            reason = e instanceof EngineException refusal ? refusal.reason() : String.valueOf(e.getMessage());
        }
        if (credentials.isPresent()) {
            reason = redact(reason, credentials.get());
        } else if (stored.isPresent()) {
            reason += " (the service's " + stored.get() + " do not apply to this registry)";
        }
        // The cause is omitted because a registry's error message may quote the credentials.
        throw new IOException("cannot " + action + " image " + image + ": " + reason);
    }

    private static String redact(String text, RegistryCredentials credentials) {
        String redacted = text;
        for (String secret : List.of(credentials.password(), credentials.identityToken())) {
            redacted = secret.isEmpty() ? redacted : redacted.replace(secret, "***");
        }
        return redacted;
    }

    private static ObjectNode authConfig(RegistryCredentials credentials) {
        return TaskEngine.object()
                .put("serveraddress", credentials.server())
                .put("username", credentials.username())
                .put("password", credentials.password())
                .put("identitytoken", credentials.identityToken());
    }

    /** Returns whether the credentials belong to the image's registry. Those without a server belong to Docker Hub. */
    static boolean isFor(RegistryCredentials credentials, String image) {
        String[] parts = image.split("/", 2);
        boolean namesRegistry = parts.length == 2 && parts[0].matches(".*[.:A-Z].*|localhost");
        return registry(credentials.server()).equals(registry(namesRegistry ? parts[0] : DOCKER_HUB));
    }

    private static String registry(String server) {
        String host =
                server.toLowerCase(Locale.ROOT).replaceFirst("^https?://", "").split("/", 2)[0];
        return host.matches("|(index|registry-1)\\.docker\\.io") ? DOCKER_HUB : host;
    }

    /** Returns the {@code HEALTHCHECK} of the image with the given ID. */
    public Optional<TaskHealthCheck> healthCheck(String id) throws IOException {
        if (engine.isPodman()) { // Podman's version of Docker's response omits the health check.
            return inspect("/v4.0.0/libpod", id).flatMap(Images::healthCheck);
        }
        return inspect("", id).flatMap(image -> healthCheck(image.path("Config")));
    }

    static Optional<TaskHealthCheck> healthCheck(JsonNode config) {
        JsonNode check = config.path("Healthcheck");
        List<String> test = strings(check.path("Test"));
        String form = test.isEmpty() ? "" : test.getFirst();
        if (!check.isObject() || form.equals("NONE")) {
            return Optional.empty();
        }
        var command = new ArrayList<String>();
        if (form.equals("CMD-SHELL")) {
            command.addAll(config.path("Shell").isEmpty() ? DEFAULT_SHELL : strings(config.path("Shell")));
        }
        test.stream().skip(1).forEach(command::add);
        return Optional.of(new TaskHealthCheck(
                command,
                nanos(check.path("Interval")),
                nanos(check.path("Timeout")),
                Math.max(0, check.path("Retries").asInt()),
                nanos(check.path("StartPeriod")),
                nanos(check.path("StartInterval"))));
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    private static Duration nanos(JsonNode number) {
        return Duration.ofNanos(Math.max(0, number.asLong()));
    }
}
