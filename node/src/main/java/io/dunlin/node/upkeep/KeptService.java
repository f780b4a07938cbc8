package io.dunlin.node.upkeep;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Creates a service as soon as its virtual IPs can be allocated. */
public final class KeptService implements Kept {
    private static final Duration REST = Duration.ofHours(1);

    private final String name;
    private final Retries retries;
    private final Consumer<String> lines;
    private volatile Attachment.@Nullable Undo offered;

    /** @param lines receives a log line for each change */
    public KeptService(String name, Attachment attachment, Consumer<String> lines) {
        this.name = "service " + name;
        this.retries = new Retries(this.name, attachment, lines);
        this.lines = lines;
    }

    @Override
    public Duration look() {
        if (offered == null) {
            offered = retries.attempt();
        }
        return offered == null ? retries.pause() : REST;
    }

    @Override
    public boolean isSettled() {
        return offered != null;
    }

    @Override
    public Optional<String> waitsFor() {
        return offered != null ? Optional.empty() : Optional.of(retries.reason().orElse("it is being created"));
    }

    @Override
    public void takeDown() {
        Attachment.Undo undo = offered;
        offered = null;
        if (undo != null) {
            try {
                undo.close();
                lines.accept(name + " is removed");
            } catch (IOException e) {
                lines.accept(name + " was not fully cleaned up: " + e.getMessage());
            }
        }
    }
}
