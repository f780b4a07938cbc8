package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.COMMAND;
import static io.dunlin.daemon.api.request.Operation.Kind.QUERY;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.dunlin.daemon.api.reply.SecretsReply;
import io.dunlin.daemon.api.spec.Confidential;
import org.jspecify.annotations.Nullable;

/**
 * The control API requests for swarm secrets. The {@code secret} field is the secret's name; an existing secret may
 * also be identified by its ID.
 */
public final class SecretRequests {
    private SecretRequests() {}

    /** Lists all secrets, or only the given one. */
    @Operation(name = "secrets", kind = QUERY)
    public record ListSecrets(@Nullable String secret) implements Request<SecretsReply> {}

    /**
     * Creates a secret.
     *
     * @param data the content in Base64 (RFC 4648)
     */
    @Operation(name = CreateSecret.NAME, kind = COMMAND)
    public record CreateSecret(
            @JsonProperty(required = true) String secret,
            @Confidential @JsonProperty(required = true) String data) implements Request<SecretsReply> {
        public static final String NAME = "create-secret";

        /** Returns a string representation that omits the secret's content. */
        @Override
        public String toString() {
            return "CreateSecret[secret=" + secret + "]";
        }
    }

    /** Removes a secret and returns its metadata. */
    @Operation(name = "remove-secret", kind = COMMAND)
    public record RemoveSecret(
            @JsonProperty(required = true) String secret) implements Request<SecretsReply> {}
}
