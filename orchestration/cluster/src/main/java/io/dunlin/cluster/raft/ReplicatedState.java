package io.dunlin.cluster.raft;

import io.dunlin.cluster.raft.Entries.NewTerm;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.Views;
import io.microraft.statemachine.StateMachine;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A manager's copy of the cluster state. It stays readable while the Raft member is stopped. Not thread-safe: confined to the manager's thread. */
final class ReplicatedState implements StateMachine {
    private final BiConsumer<ClusterState, Predicate<String>> listener;
    private final InternalErrors errors;
    private ClusterState state = ClusterState.empty();
    private long applied;
    private long bytesSinceSnapshot;
    private @Nullable Throwable failure;

    ReplicatedState(BiConsumer<ClusterState, Predicate<String>> listener, InternalErrors errors) {
        this.listener = listener;
        this.errors = errors;
    }

    ClusterState state() {
        return state;
    }

    long applied() {
        return applied;
    }

    long bytesSinceSnapshot() {
        return bytesSinceSnapshot;
    }

    /**
     * Returns the state machine's failure, if any. After a failure, this replica may have diverged from the others and
     * must be rebuilt from disk.
     */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /** Loads the cluster state that was recovered by replaying the Raft log from disk. */
    void load(StoredLog.Replayed replayed) {
        state = replayed.state();
        applied = replayed.index();
        bytesSinceSnapshot = replayed.bytes();
        failure = null;
        if (applied > 0) {
            announce(_ -> true);
        }
    }

    /**
     * Applies a request to the cluster state. A runtime exception indicates a deterministic bug that every manager hits
     * at the same log entry, so the request is rejected and later entries are still applied.
     */
    static Outcome apply(ClusterState state, Request request, InternalErrors errors) {
        try {
            return state.apply(request);
        } catch (RuntimeException e) {
            errors.add("applying " + request.command().getClass().getSimpleName(), e);
            return Outcome.rejected(
                    Outcome.Reason.INVALID,
                    "the managers had an internal error while applying this change: " + InternalErrors.describe(e));
        }
    }

    @Override
    public Object runOperation(long index, Object operation) {
        requireIntact();
        try {
            applied = index;
            bytesSinceSnapshot += Entries.size(operation);
            return operation instanceof Payload payload ? run(payload.request()) : Outcome.DONE;
            // A failure such as an OutOfMemoryError affects only this manager, so its replica may have diverged.
        } catch (RuntimeException | Error e) {
            failure = e;
            throw e;
        }
    }

    private Outcome run(Request request) {
        Predicate<String> affected = affected(request);
        Outcome outcome = apply(state, request, errors);
        if (outcome instanceof Outcome.Done) {
            announce(affected);
        }
        return outcome;
    }

    private Predicate<String> affected(Request request) {
        try {
            return Views.affected(state, request.command());
        } catch (RuntimeException e) {
            errors.add("finding the nodes that a change affects", e);
            return _ -> true;
        }
    }

    private void announce(Predicate<String> affected) {
        try {
            listener.accept(state, affected);
        } catch (RuntimeException e) {
            errors.add("announcing a change", e);
        }
    }

    @Override
    public void takeSnapshot(long index, Consumer<Object> chunks) {
        requireIntact();
        try {
            chunks.accept(state.toBytes());
            bytesSinceSnapshot = 0;
        } catch (RuntimeException | Error e) {
            failure = e;
            throw e;
        }
    }

    @Override
    public void installSnapshot(long index, List<Object> chunks) {
        if (index == applied) {
            return; // At startup, MicroRaft installs a snapshot of the state that has just been loaded.
        }
        try {
            state = ClusterState.read((byte[]) chunks.getFirst());
        } catch (RuntimeException | Error e) {
            failure = e;
            throw e;
        }
        applied = index;
        bytesSinceSnapshot = 0;
        announce(_ -> true);
    }

    private void requireIntact() {
        if (failure != null) {
            throw new IllegalStateException("the cluster state must be rebuilt from disk", failure);
        }
    }

    @Override
    public Object getNewTermOperation() {
        return NewTerm.INSTANCE;
    }
}
