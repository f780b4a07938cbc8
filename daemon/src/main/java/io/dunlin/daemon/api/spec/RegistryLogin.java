package io.dunlin.daemon.api.spec;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.dunlin.swarm.RegistryCredentials;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The credentials with which nodes pull a service's image: a user name and a password, or an identity token.
 *
 * @param server the registry's host name and optional port
 */
public record RegistryLogin(
        @JsonProperty(required = true) String server,
        @Confidential @Nullable String username,
        @Confidential @Nullable String password,
        @Confidential @Nullable String identityToken) {
    public static RegistryLogin ofPassword(String server, String username, String password) {
        return new RegistryLogin(server, username, password, null);
    }

    public static RegistryLogin ofToken(String server, String identityToken) {
        return new RegistryLogin(server, null, null, identityToken);
    }

    RegistryCredentials toCredentials() {
        return new RegistryCredentials(
                server,
                Objects.requireNonNullElse(username, ""),
                Objects.requireNonNullElse(password, ""),
                Objects.requireNonNullElse(identityToken, ""));
    }

    /** Returns a string representation that omits the credentials. */
    @Override
    public String toString() {
        return "RegistryLogin[server=" + server + "]";
    }
}
