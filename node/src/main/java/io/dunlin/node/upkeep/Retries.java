package io.dunlin.node.upkeep;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Puts one thing up, and tries again with a growing pause where that fails. Each reason is said once. One thread at a time. */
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

    /** @param what is put up, for people: {@code endpoint web.1} */
    Retries(String what, Attachment attachment, Consumer<String> lines) {
        this.what = what;
        this.attachment = attachment;
        this.lines = lines;
    }

    /**
     * Tries once.
     *
     * @return null if it failed; {@link #pause} says when to try again
     * @throws RuntimeException the first attempt showed that waiting cannot mend what is wrong. Later attempts fail like all others: something else may
     *     have changed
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
        boolean isStopped = Thread.currentThread().isInterrupted(); // it is wanted no more, or the node ends
        if (!now.equals(loggedReason) && !isStopped) {
            loggedReason = now;
            lines.accept(what + " waits: " + now);
        }
        reason = now;
    }

    /** Why the last attempt failed; empty if it did not. Any thread. */
    Optional<String> reason() {
        return Optional.ofNullable(reason);
    }

    /** Until the next attempt; twice as long each time. */
    Duration pause() {
        Duration now = pause;
        Duration twice = pause.multipliedBy(2);
        pause = twice.compareTo(LONGEST_PAUSE) > 0 ? LONGEST_PAUSE : twice;
        return now;
    }
}
