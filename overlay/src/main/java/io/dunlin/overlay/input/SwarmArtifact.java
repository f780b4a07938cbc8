package io.dunlin.overlay.input;

import io.dunlin.swarm.assembly.SwarmMembership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The calls into the optional artifact {@code io.dunlin:swarm} that come before a program is known to have it. */
public final class SwarmArtifact {
    /** The file by which a swarm recognizes the state directory of a member. */
    private static final String IDENTITY = "node/credentials.pem";

    private SwarmArtifact() {}

    /**
     * Checks the format of a join token.
     *
     * @throws IllegalArgumentException if it is malformed, or the artifact is missing
     */
    public static void checkToken(String token) {
        require("a join token");
        SwarmMembership.checkToken(token);
    }

    /**
     * Returns whether a state directory belongs to a member of a swarm.
     *
     * @throws IllegalArgumentException if it does, and the artifact is missing
     */
    public static boolean hasMembership(Path state) throws IOException {
        if (Files.notExists(state.resolve(IDENTITY))) {
            return false;
        }
        require("the membership in " + state);
        return SwarmMembership.exists(state);
    }

    /** Throws an {@link IllegalArgumentException} that names the user of the artifact, if that is missing. */
    public static void require(String user) {
        try {
            var _ = SwarmMembership.class.getName();
        } catch (NoClassDefFoundError e) {
            throw new IllegalArgumentException(
                    user + " needs the artifact io.dunlin:swarm: add that dependency, and on the module path also"
                            + " \"requires io.dunlin.swarm\" (upgrade step \"Add io.dunlin:swarm\")",
                    e);
        }
    }
}
