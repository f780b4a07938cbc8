package io.dunlin.daemon.api.request;

import static io.dunlin.daemon.api.request.Operation.Kind.COMMAND;
import static io.dunlin.daemon.api.request.Operation.Kind.QUERY;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.dunlin.daemon.api.reply.TokensReply;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The control API requests for scoped tokens. An existing token is identified by its name or its ID. */
public final class TokenRequests {
    private TokenRequests() {}

    /** Lists all tokens, or only the given one. */
    @Operation(name = "tokens", kind = QUERY)
    public record ListTokens(@Nullable String name) implements Request<TokensReply> {}

    /**
     * Creates a token. Only this reply contains the token itself.
     *
     * @param ttlSeconds the time until the token expires, or null for 24 hours
     */
    @Operation(name = "create-token", kind = COMMAND)
    public record CreateToken(
            @JsonProperty(required = true) String name,
            List<String> networks,
            List<String> services,
            Map<String, String> labels,
            List<String> endpointNames,
            @Nullable Integer ttlSeconds)
            implements Request<TokensReply> {}

    /** Revokes a token, removes its nodes, and returns its last state. */
    @Operation(name = "remove-token", kind = COMMAND)
    public record RemoveToken(@JsonProperty(required = true) String name) implements Request<TokensReply> {}
}
