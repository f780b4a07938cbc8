package io.dunlin.engine.services;

import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.json.JsonFields;
import io.dunlin.swarm.RegistryCredentials;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Consumer;

/** Reads the header {@code X-Registry-Auth}, which holds JSON in Base64. Errors never quote any part of it. */
final class RegistryAuth {
    static final String HEADER = "X-Registry-Auth";

    private RegistryAuth() {}

    /**
     * Returns the credentials, or empty if the header has none, as when the user has not logged in.
     *
     * @param image the image whose registry is assumed if the header names none
     * @param warnings is told why a malformed header is ignored, as it is in Docker
     */
    static Optional<RegistryCredentials> parse(String header, String image, Consumer<String> warnings) {
        if (header.equals("null")) {
            return Optional.empty(); // Spotify's docker-client sends this when it has no credentials.
        }
        try {
            return read(JsonFields.of(Json.parse(decode(header, "header"))), image);
        } catch (IllegalArgumentException e) {
            warnings.accept(HEADER + " is ignored: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static Optional<RegistryCredentials> read(JsonFields auth, String image) {
        if (auth.isSet("registrytoken")) {
            throw ApiException.badRequest(
                    "invalid " + HEADER + ": a registry token is not supported: send a password or an identity token");
        }
        String username = auth.string("username");
        String password = auth.string("password");
        if (username.isEmpty() && auth.isSet("auth")) {
            String[] pair = new String(decode(auth.string("auth"), "auth"), StandardCharsets.UTF_8).split(":", 2);
            username = pair[0];
            password = pair.length < 2 ? "" : pair[1];
        }
        String token = auth.string("identitytoken");
        if (username.isEmpty() && password.isEmpty() && token.isEmpty()) {
            return Optional.empty();
        }
        String server = auth.optionalString("serveraddress").orElseGet(() -> registry(image));
        return Optional.of(new RegistryCredentials(server, username, password, token));
    }

    /** Decodes either alphabet of Base64, since client libraries differ. */
    private static byte[] decode(String text, String what) {
        try {
            return Base64.getUrlDecoder().decode(text.strip().replace('+', '-').replace('/', '_'));
        } catch (IllegalArgumentException _) {
            throw new IllegalArgumentException("invalid " + what + ": expected Base64");
        }
    }

    private static String registry(String image) {
        String[] parts = image.split("/", 2);
        return parts.length == 2 && parts[0].matches(".*[.:A-Z].*|localhost") ? parts[0] : "docker.io";
    }
}
