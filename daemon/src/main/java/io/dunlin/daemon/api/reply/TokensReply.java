package io.dunlin.daemon.api.reply;

import io.dunlin.swarm.SwarmToken;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The reply that lists a swarm's scoped tokens. */
public record TokensReply(List<Token> tokens) {
    /**
     * A scoped token, with its times in RFC 3339 format.
     *
     * @param token the token itself, or null unless it has just been created
     * @param isSuperseded whether a rotation of the root CA has stopped the token from admitting nodes
     * @param nodes the names of the current nodes that have joined with it
     */
    public record Token(
            String id,
            String name,

            @Nullable String token,

            List<String> networks,
            List<String> services,
            Map<String, String> labels,
            List<String> endpointNames,
            String created,
            String expires,
            boolean isSuperseded,
            List<String> nodes) {
        private static Token of(SwarmToken token) {
            return new Token(
                    token.id(),
                    token.name(),
                    token.secret().orElse(null),
                    token.networks(),
                    token.services(),
                    token.labels(),
                    token.endpointNames(),
                    token.created().truncatedTo(ChronoUnit.SECONDS).toString(),
                    token.expires().truncatedTo(ChronoUnit.SECONDS).toString(),
                    token.isSuperseded(),
                    token.nodes());
        }

        /** Returns a string representation that omits the token itself. */
        @Override
        public String toString() {
            return "token " + name + " (" + id + ")";
        }
    }

    public static TokensReply of(List<SwarmToken> tokens) {
        return new TokensReply(tokens.stream().map(Token::of).toList());
    }
}
