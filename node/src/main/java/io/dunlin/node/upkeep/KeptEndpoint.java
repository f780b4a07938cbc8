package io.dunlin.node.upkeep;

import io.dunlin.node.EndpointSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an endpoint attached while its workload exists. It waits for a missing namespace, detaches the endpoint when
 * the namespace is deleted, and reattaches it with the same addresses when the namespace is recreated. If an address
 * was allocated twice during a network partition, one of the two endpoints gets a new address.
 */
public final class KeptEndpoint implements Kept {
    /**
     * The interval between namespace checks. Each costs two system calls, and a restarted workload is reachable within
     * a second.
     */
    static final Duration LOOK = Duration.ofMillis(200);

    private final String name;
    private final Workload workload;
    private final Retries retries;
    private final Consumer<String> lines;

    /** The identity of the namespace that the endpoint is attached in, or empty while it is detached. */
    private Optional<Object> namespace = Optional.empty();

    private volatile Attachment.@Nullable Undo attached;
    private volatile boolean isAbsent;

    /** @param lines receives a log line for each change */
    public KeptEndpoint(EndpointSpec spec, Attachment attachment, Consumer<String> lines) {
        this(spec.name(), Workload.at(spec.place()), attachment, lines);
    }

    KeptEndpoint(String name, Workload workload, Attachment attachment, Consumer<String> lines) {
        this.name = "endpoint " + name;
        this.workload = workload;
        this.retries = new Retries(this.name, attachment, lines);
        this.lines = lines;
    }

    @Override
    public Duration look() {
        Optional<Object> now = workload.identity();
        if (attached != null && !now.equals(namespace)) {
            lines.accept(
                    name + " is detached: " + (now.isEmpty() ? workload.absence() : "its namespace was recreated"));
            detach();
            isAbsent = now.isEmpty(); // the absence has just been logged
        }
        if (now.isEmpty()) {
            if (!isAbsent) {
                lines.accept(name + " waits: " + workload.absence());
            }
            isAbsent = true;
            return LOOK;
        }
        isAbsent = false;
        Attachment.Undo undo = attached;
        Optional<String> outdated = undo == null ? Optional.empty() : undo.outdated();
        if (undo != null && outdated.isEmpty()) {
            return LOOK;
        }
        outdated.ifPresent(why -> {
            lines.accept(name + " gets another address: " + why);
            detach();
        });
        attached = retries.attempt();
        namespace = attached == null ? Optional.empty() : now;
        return attached == null ? retries.pause() : LOOK;
    }

    @Override
    public void takeDown() {
        if (attached != null) {
            detach();
            lines.accept(name + " is detached: it was removed");
        }
    }

    /** Detaches the endpoint. This can fail if the device was deleted with its namespace. */
    private void detach() {
        Attachment.Undo undo = attached;
        attached = null;
        namespace = Optional.empty();
        if (undo != null) {
            try {
                undo.close();
            } catch (IOException e) {
                lines.accept(name + " was not fully cleaned up: " + e.getMessage());
            }
        }
    }

    @Override
    public boolean isSettled() {
        return attached != null || isAbsent;
    }

    @Override
    public Optional<String> waitsFor() {
        if (attached != null) {
            return Optional.empty();
        }
        return Optional.of(isAbsent ? workload.absence() : retries.reason().orElse("it is being attached"));
    }
}
