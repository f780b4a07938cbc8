package io.dunlin.overlay.secrets;

import io.dunlin.overlay.input.JoinTokenText;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Holds the latest valid token of a file, with which a temporary node joins its swarm again. */
public final class FollowedToken extends FollowedFile {
    private volatile String token;

    public FollowedToken(Path file, String token, Consumer<String> report) {
        super("token file", file, report);
        this.token = token;
    }

    public String current() {
        return token;
    }

    @Override
    Optional<String> apply() {
        String previous = token;
        token = JoinTokenText.readValid(file);
        return token.equals(previous)
                ? Optional.empty()
                : Optional.of("this node uses the new token if it must join again");
    }
}
