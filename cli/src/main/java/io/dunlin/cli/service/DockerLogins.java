package io.dunlin.cli.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.common.text.Utf8Text;
import io.dunlin.daemon.api.spec.RegistryLogin;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the credentials that {@code docker login} has stored for an image's registry.
 *
 * <p>They come from the registry's entry in {@code credHelpers} of Docker's {@code config.json}, or else from the
 * helper in {@code credsStore}, or else from {@code auths}. Error messages quote neither the file nor a helper's
 * output, and omit causes that would, because both contain passwords.
 */
public final class DockerLogins {
    private static final String HUB = "docker.io";
    private static final Set<String> HUB_ALIASES = Set.of("index.docker.io", "registry-1.docker.io");

    /** The key under which Docker stores the credentials for Docker Hub. */
    private static final String HUB_KEY = "https://index.docker.io/v1/";

    /** The user name with which a credential helper marks its secret as an identity token. */
    private static final String TOKEN_USER = "<token>";

    private static final int MAX_BYTES = 1 << 20;
    private static final JsonMapper JSON = new JsonMapper();

    private final Map<String, String> environment;
    private final Path file;

    /** Uses {@code DOCKER_CONFIG}, {@code HOME} and {@code PATH} of the given environment. */
    public DockerLogins(Map<String, String> environment) {
        this.environment = environment;
        String directory = environment.getOrDefault("DOCKER_CONFIG", "");
        String home = environment.getOrDefault("HOME", System.getProperty("user.home"));
        this.file = (directory.isEmpty() ? Path.of(home, ".docker") : Path.of(directory)).resolve("config.json");
    }

    /** Returns the path of Docker's configuration file, which need not exist. */
    public Path file() {
        return file;
    }

    /** Returns the host, with its port if there is one, of the registry that serves an image. */
    public static String registry(String image) {
        int slash = image.indexOf('/');
        String first = slash < 0 ? "" : image.substring(0, slash);
        return first.contains(".") || first.contains(":") || first.equals("localhost") ? host(first) : HUB;
    }

    private static String host(String address) {
        String host =
                address.toLowerCase(Locale.ROOT).replaceFirst("^https?://", "").split("/", 2)[0];
        return HUB_ALIASES.contains(host) ? HUB : host;
    }

    /**
     * Returns the credentials for an image's registry, or empty if the user has not logged in to it.
     *
     * @throws BadInput if the configuration file is unreadable, or a credential helper fails
     */
    public Optional<RegistryLogin> find(String image) {
        String registry = registry(image);
        JsonNode config = readConfig();
        String helper = entry(config.path("credHelpers"), registry)
                .orElse(config.path("credsStore"))
                .asText("");
        return helper.isEmpty()
                ? entry(config.path("auths"), registry).flatMap(auth -> decode(registry, auth))
                : askHelper("docker-credential-" + helper, registry);
    }

    private JsonNode readConfig() {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES);
            return JSON.readTree(BadInput.validated(() -> Utf8Text.decode(bytes, line -> file + ":" + line + ": "))
                    .toString());
        } catch (NoSuchFileException _) {
            return JSON.createObjectNode();
        } catch (JsonProcessingException e) {
            String line = e.getLocation() == null ? "" : ":" + e.getLocation().getLineNr();
            throw new BadInput(file + line + ": invalid JSON: correct the file, or run \"docker login\" again");
        } catch (IOException e) {
            throw new BadInput("cannot read " + file + ": " + OneLine.reason(e), e);
        }
    }

    /** Looks up a registry in an object whose keys are hosts or URLs. Docker's own spelling of the key wins. */
    private static Optional<JsonNode> entry(JsonNode byServer, String registry) {
        return Optional.ofNullable(byServer.get(key(registry)))
                .or(() -> byServer.propertyStream()
                        .filter(each -> host(each.getKey()).equals(registry))
                        .map(Map.Entry::getValue)
                        .findFirst());
    }

    private static String key(String registry) {
        return registry.equals(HUB) ? HUB_KEY : registry;
    }

    private Optional<RegistryLogin> decode(String registry, JsonNode entry) {
        String token = entry.path("identitytoken").asText("");
        if (!token.isEmpty()) {
            return Optional.of(RegistryLogin.ofToken(registry, token));
        }
        String auth = entry.path("auth").asText("");
        if (auth.isEmpty()) {
            String user = entry.path("username").asText("");
            return user.isEmpty()
                    ? Optional.empty()
                    : Optional.of(RegistryLogin.ofPassword(
                            registry, user, entry.path("password").asText("")));
        }
        String[] pair;
        try {
            pair = new String(Base64.getDecoder().decode(auth.strip()), UTF_8).split(":", 2);
        } catch (IllegalArgumentException _) {
            throw invalidAuth(registry);
        }
        if (pair.length != 2) {
            throw invalidAuth(registry);
        }
        return Optional.of(RegistryLogin.ofPassword(registry, pair[0], pair[1]));
    }

    private BadInput invalidAuth(String registry) {
        return new BadInput(file + ": invalid \"auth\" for " + registry
                + ": expected USER:PASSWORD in Base64 (run \"docker login\" again)");
    }

    /** Runs a credential helper. It has no timeout, because it may wait for the user to unlock a key ring. */
    private Optional<RegistryLogin> askHelper(String name, String registry) {
        var command = new ProcessBuilder(locate(name).toString(), "get").redirectError(ProcessBuilder.Redirect.DISCARD);
        command.environment().putAll(environment);
        String advice = ": run \"echo " + key(registry) + " | " + name + " get\" to see why";
        try {
            Process helper = command.start();
            try {
                String answer = exchange(helper, key(registry));
                int code = helper.onExit().join().exitValue();
                if (code != 0 && !answer.contains("credentials not found")) {
                    throw new BadInput("credential helper " + name + " exited with code " + code + advice);
                }
                return code == 0 ? fromHelper(registry, JSON.readTree(answer)) : Optional.empty();
            } finally {
                helper.destroy();
            }
        } catch (JsonProcessingException _) {
            throw new BadInput("credential helper " + name + " printed invalid JSON" + advice);
        } catch (IOException e) {
            throw new BadInput("credential helper " + name + " failed (" + OneLine.reason(e) + ")" + advice, e);
        }
    }

    private static String exchange(Process helper, String server) throws IOException {
        try (InputStream output = helper.getInputStream()) {
            try (OutputStream input = helper.getOutputStream()) {
                input.write(server.getBytes(UTF_8));
            }
            return new String(output.readNBytes(MAX_BYTES), UTF_8);
        }
    }

    private static Optional<RegistryLogin> fromHelper(String registry, JsonNode answer) {
        String user = answer.path("Username").asText("");
        String secret = answer.path("Secret").asText("");
        if (secret.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(
                user.equals(TOKEN_USER)
                        ? RegistryLogin.ofToken(registry, secret)
                        : RegistryLogin.ofPassword(registry, user, secret));
    }

    private Path locate(String helper) {
        return Stream.of(environment.getOrDefault("PATH", "").split(Pattern.quote(File.pathSeparator), -1))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, helper))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new BadInput(
                        "credential helper " + helper + " is not in PATH: install it, or remove" + " it from " + file));
    }
}
