package io.dunlin.overlay.secrets;

import io.dunlin.node.OverlayNode;
import io.dunlin.node.state.security.FollowedFile;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.JoinTokenText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Holds the latest valid token of a file, to which a node {@linkplain TokenRenewal moves}, or with which it joins its swarm again. */
public final class FollowedToken extends FollowedFile {
    private volatile String token;

    /** @param token the file's token, or an empty string if it has not been read */
    public FollowedToken(Path file, String token, Consumer<String> report) {
        super("token file", file, report);
        this.token = token;
    }

    /** Follows the file until this is closed. A pipe can be read only once, so it is not followed. */
    public void follow(OverlayNode node) {
        if (Files.isRegularFile(file)) {
            node.health().include(this::problems);
            start(node.supervisor());
        }
    }

    public String current() {
        return token;
    }

    @Override
    protected Optional<String> apply() {
        String previous = token;
        try {
            token = JoinTokenText.readValid(file);
        } catch (BadInput e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
        return token.equals(previous) || previous.isEmpty() ? Optional.empty() : Optional.of("it has a new token");
    }
}
