package io.dunlin.node.upkeep;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a published port open. If another process has bound the port, opening is retried without blocking other
 * resources.
 */
public final class KeptPort implements Kept {
    private static final Duration LOOK = Duration.ofSeconds(1);

    private final String name;
    private final Retries retries;
    private final Consumer<String> lines;
    private volatile Attachment.@Nullable Undo open;

    /**
     * Creates the reconciler. The port is opened on the first pass.
     *
     * @param name the port number and protocol
     * @param lines receives a log line for each change
     */
    public KeptPort(String name, Attachment attachment, Consumer<String> lines) {
        this.name = "port " + name;
        this.retries = new Retries(this.name, attachment, lines);
        this.lines = lines;
    }

    @Override
    public Duration look() {
        Attachment.Undo now = open;
        if (now != null && now.outdated().isEmpty()) {
            return LOOK;
        }
        close();
        open = retries.attempt();
        return open == null ? retries.pause() : LOOK;
    }

    @Override
    public boolean isSettled() {
        return open != null || retries.reason().isPresent();
    }

    @Override
    public Optional<String> waitsFor() {
        return open != null ? Optional.empty() : Optional.of(retries.reason().orElse("it is being opened"));
    }

    @Override
    public void takeDown() {
        if (open != null) {
            close();
            lines.accept(name + " is closed");
        }
    }

    private void close() {
        Attachment.Undo undo = open;
        open = null;
        if (undo != null) {
            try {
                undo.close();
            } catch (IOException e) {
                lines.accept(name + " was not fully cleaned up: " + e.getMessage());
            }
        }
    }
}
