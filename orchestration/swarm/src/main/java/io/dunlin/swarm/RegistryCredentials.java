package io.dunlin.swarm;

/**
 * The credentials for an image registry.
 *
 * @param server the registry's host name and optional port
 * @param identityToken an OAuth refresh token that replaces the user name and password, or an empty string
 */
public record RegistryCredentials(String server, String username, String password, String identityToken) {
    /** Returns credentials that consist of a user name and a password. */
    public static RegistryCredentials of(String server, String username, String password) {
        return new RegistryCredentials(server, username, password, "");
    }

    /** Returns the server only, so that the credentials never reach a log. */
    @Override
    public String toString() {
        return "credentials for " + server;
    }
}
