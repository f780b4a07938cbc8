package io.dunlin.cluster.raft;

import io.dunlin.common.pacing.Backoff;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Restarts a manager's Raft member with exponential backoff whenever it terminates. MicroRaft terminates a member when
 * a write fails or when the member is removed from the group. A restart is needed even after a removal, because a
 * learner that was removed for being unresponsive is added again later. Mutable state is confined to the manager's
 * thread; the getters are thread-safe.
 */
final class Supervisor {
    // These durations are measured on the Raft clock, which runs twice as fast as real time.
    private static final Duration FIRST_DELAY = Duration.ofMillis(500);
    private static final Duration MAX_DELAY = Duration.ofSeconds(4);

    /** The restart backoff is reset after the Raft member has run for this long. */
    private static final Duration STABLE = Duration.ofSeconds(30);

    private static final String PROBE = "probe";

    /**
     * The free disk space required for a restart, in bytes. With less, the Raft member could win an election and then
     * fail on its first log writes.
     */
    private static final int PROBE_BYTES = 128 << 10;

    private final RaftIdentity identity;
    private final Consensus.Environment environment;
    private final Limits limits;
    private final ReplicatedState machine;
    private final InternalErrors errors;
    private volatile RaftMember member;
    private volatile Optional<String> stoppedBy = Optional.empty();
    private volatile long startedMillis;
    private final Backoff backoff = new Backoff(FIRST_DELAY, MAX_DELAY);
    private boolean isClosed;

    /** @throws CorruptLogException if the files have lost data */
    Supervisor(
            RaftIdentity identity,
            Consensus.Environment environment,
            Limits limits,
            ReplicatedState machine,
            InternalErrors errors)
            throws IOException {
        this.identity = identity;
        this.environment = environment;
        this.limits = limits;
        this.machine = machine;
        this.errors = errors;
        this.startedMillis = environment.clock().millis();
        this.member = new RaftMember(identity, environment, limits, machine, errors, this::onTerminated);
    }

    void start() {
        environment.executor().execute(() -> member.start(false));
    }

    /** Returns the most recently created Raft member, which may be stopped. */
    RaftMember member() {
        return member;
    }

    long startedMillis() {
        return startedMillis;
    }

    /** Returns why the Raft member is stopped, or empty if it has not failed. */
    Optional<String> stoppedBy() {
        return stoppedBy;
    }

    private void onTerminated(Optional<Throwable> cause) {
        if (environment.clock().millis() - startedMillis > STABLE.toMillis()) {
            backoff.reset();
        }
        retry(cause);
    }

    private void retry(Optional<Throwable> cause) {
        stoppedBy = cause.map(this::describe);
        environment.executor().schedule(this::restart, backoff.next().toMillis(), TimeUnit.MILLISECONDS);
    }

    private String describe(Throwable cause) {
        if (cause instanceof CorruptLogException) {
            return "its file " + cause.getMessage();
        }
        if (cause instanceof IOException) {
            return "it cannot write to its disk: " + cause.getMessage();
        }
        errors.add("running Raft", cause);
        return "it failed with " + InternalErrors.describe(cause);
    }

    private void restart() {
        if (isClosed) {
            return;
        }
        try {
            environment.files().replace(PROBE, List.of(new byte[PROBE_BYTES]).iterator());
            environment.files().remove(PROBE);
            member = new RaftMember(identity, environment, limits, machine, errors, this::onTerminated);
        } catch (IOException | RuntimeException | Error e) {
            retry(Optional.of(e));
            return;
        }
        startedMillis = environment.clock().millis();
        member.start(true);
        if (!member.isStopped()) {
            stoppedBy = Optional.empty();
        }
    }

    /** Stops the Raft member permanently. Must be called on the manager's thread. */
    void close() {
        isClosed = true;
        member.stop();
    }
}
