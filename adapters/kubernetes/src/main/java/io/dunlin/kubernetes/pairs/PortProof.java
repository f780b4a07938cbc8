package io.dunlin.kubernetes.pairs;

import io.dunlin.kubernetes.pairs.Answer.Obstacle;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a caller knows about its access to one port of a peer, and when it must prove that again. Only a new connection
 * causes a proof, so a pool that keeps its connections costs nothing. Thread-safe.
 */
final class PortProof {
    /** A connection that finds a result of this age renews it in the background. */
    static final Duration RENEWAL = Duration.ofSeconds(20);

    /** Shorter than {@link PortGrants#LIFETIME}, so that the peer admits a connection even if its SYN has to be repeated. */
    static final Duration LIFETIME = Duration.ofSeconds(40);

    private final Consumer<PortProof> prover;

    private boolean isRunning;
    private long startedAt;

    /** When the latest successful attempt began. */
    private @Nullable Long provenAt;

    private Answer.@Nullable Unserved failure;

    /** When the attempt that has failed began. */
    private long failedAt;

    /** Creates a proof. Its prover starts an attempt, which must end with {@link #onSuccess}, {@link #onFailure} or {@link #end}. */
    PortProof(Consumer<PortProof> prover) {
        this.prover = prover;
    }

    /**
     * Returns what keeps a connection off the overlay, or empty if the peer admits it.
     *
     * @param since when the connection began
     */
    synchronized Optional<Answer> ask(long since, long now) {
        if (provenAt != null && now - provenAt < LIFETIME.toNanos()) {
            if (now - provenAt >= RENEWAL.toNanos() && now - startedAt >= Destination.RETRY.toNanos()) {
                start(now);
            }
            return Optional.empty();
        }
        Answer.Unserved latest = now - failedAt < LIFETIME.toNanos() ? failure : null;
        if (latest != null && latest.obstacle() == Obstacle.PORT_REFUSED) {
            if (since - failedAt <= Destination.QUICK_LIFETIME.toNanos()) {
                return Optional.of(latest);
            }
        } else if (latest != null) {
            if (latest.obstacle() == Obstacle.PORT_BLOCKED || now - startedAt >= RENEWAL.toNanos()) {
                start(now);
            }
            return Optional.of(latest);
        }
        start(now);
        return Optional.of(new Answer.Waiting(now - startedAt > Destination.PROMPTLY.toNanos()));
    }

    /** Returns the failure that leaves the port's connections to the kernel, if there is one. */
    synchronized Optional<Answer> diversion() {
        return failure != null && failure.obstacle() == Obstacle.FAILED ? Optional.of(failure) : Optional.empty();
    }

    private void start(long now) {
        if (!isRunning) {
            prover.accept(this);
            isRunning = true;
            startedAt = now;
        }
    }

    synchronized void onSuccess() {
        provenAt = startedAt;
        failure = null;
        end();
    }

    synchronized void onFailure(Obstacle obstacle, String detail) {
        failure = new Answer.Unserved(obstacle, detail, false);
        failedAt = startedAt;
        end();
    }

    /** Allows the next attempt. It allocates nothing, so that it also works with a full heap. */
    synchronized void end() {
        isRunning = false;
    }

    /** Returns whether nothing that is known here can decide a connection any more. */
    synchronized boolean isExpired(long now) {
        return !isRunning && now - startedAt >= LIFETIME.toNanos();
    }
}
