package io.dunlin.node.upkeep;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Creates one resource, retrying with exponential backoff. Each distinct failure is logged once. Not thread-safe. */
final class Retries {
    static final Duration FIRST_PAUSE = Duration.ofMillis(250);
    static final Duration LONGEST_PAUSE = Duration.ofSeconds(15);

    private final String what;
    private final Attachment attachment;
    private final Consumer<String> lines;
    private Duration pause = FIRST_PAUSE;
    private volatile @Nullable String reason;
    private @Nullable String loggedReason;
    private boolean isDecided;

    /** @param what the resource's name in log lines, such as {@code endpoint web.1} */
    Retries(String what, Attachment attachment, Consumer<String> lines) {
        this.what = what;
        this.attachment = attachment;
        this.lines = lines;
    }

    /**
     * Makes one attempt.
     *
     * @return the resource's handle, or null if the attempt failed; {@link #pause} then returns the retry delay
     * @throws RuntimeException if the first conclusive attempt fails permanently. Later failures are all treated as
     *     temporary, because the circumstances may have changed
     */
    Attachment.@Nullable Undo attempt() {
        try {
            Attachment.Undo undo = attachment.attach();
            pause = FIRST_PAUSE;
            reason = null;
            loggedReason = null;
            isDecided = true;
            return undo;
        } catch (IOException e) {
            failed(e);
        } catch (RuntimeException e) {
            if (!isDecided) {
                isDecided = true;
                reason = String.valueOf(
                        e.getMessage()); // A caller that waits reports it. Otherwise the next attempt logs it.
                throw e;
            }
            failed(e);
        }
        return null;
    }

    private void failed(Exception why) {
        String now = String.valueOf(why.getMessage());
        // the resource was removed, or the node is shutting down
        boolean isStopped = Thread.currentThread().isInterrupted();
        if (!now.equals(loggedReason) && !isStopped) {
            loggedReason = now;
            lines.accept(what + " waits: " + now);
        }
        reason = now;
    }

    /** Returns why the last attempt failed, or empty if it succeeded. Thread-safe. */
    Optional<String> reason() {
        return Optional.ofNullable(reason);
    }

    /** Returns the delay until the next attempt, and doubles it up to the maximum. */
    Duration pause() {
        Duration now = pause;
        Duration twice = pause.multipliedBy(2);
        pause = twice.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : twice;
        return now;
    }
}
