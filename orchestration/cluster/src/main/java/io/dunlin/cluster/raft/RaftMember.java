package io.dunlin.cluster.raft;

import io.dunlin.cluster.state.Outcome;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.persistence.RestoredRaftState;
import io.microraft.report.RaftNodeReport;
import io.microraft.report.RaftNodeReport.RaftNodeReportReason;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Manages one MicroRaft node instance, from loading the manager's files until its first failure.
 * <ol>
 *   <li>The constructor replays the log entries that are known to be committed, one at a time. MicroRaft is given a
 *       snapshot of the result and the remaining entries.
 *   <li>{@link #start} publishes that state, truncates an incomplete log record and starts the node.
 *   <li>Every MicroRaft task passes through {@link #run}, which then records the commit index, takes a snapshot if the
 *       log has grown too large, and checks for failures.
 *   <li>After {@link #stop}, MicroRaft tasks are dropped, which leaves the files as they would be after a crash.
 * </ol>
 */
final class RaftMember implements RaftNodeExecutor {
    private final RaftNodeExecutor executor;
    private final Limits limits;
    private final ReplicatedState machine;
    private final ManagerStore store;
    private final Consumer<Optional<Throwable>> onTerminated;
    private final RaftNode node;
    private final LogTrimmer trimmer;
    private final long storedIndex;
    private final long storedBytes;
    private StoredLog.@Nullable Replayed replayed;
    private boolean isSnapshotQueued;
    private volatile boolean isStopped;

    private final Map<Payload, CompletableFuture<Outcome>> proposals = new LinkedHashMap<>(); // guarded by this
    private long proposedBytes; // guarded by this

    /**
     * Loads the manager's files without modifying them.
     *
     * @param onTerminated called on the manager's thread with the reason why the MicroRaft node has terminated; empty
     *     if it was removed from the Raft group
     * @throws CorruptLogException if the files have lost data
     */
    RaftMember(
            RaftIdentity identity,
            Consensus.Environment environment,
            Limits limits,
            ReplicatedState machine,
            InternalErrors errors,
            Consumer<Optional<Throwable>> onTerminated)
            throws IOException {
        this.executor = environment.executor();
        this.limits = limits;
        this.machine = machine;
        this.onTerminated = onTerminated;
        this.store = new ManagerStore(environment.files(), identity.swarm(), limits.retainedBytes());
        var voters = new VoterReconciler(machine::state, environment.clock());
        RaftNode.RaftNodeBuilder builder = RaftNode.newBuilder()
                .setGroupId(identity.group())
                .setConfig(limits.config())
                .setClock(environment.clock())
                .setRandom(environment.random())
                .setExecutor(this)
                .setTransport(new Outbox(environment.send(), limits.batchBytes()))
                .setStore(store)
                .setModelFactory(Entries.MODELS)
                .setRaftNodeReportListener(report -> {
                    trimAfterSnapshot(report);
                    voters.accept(report);
                })
                .setStateMachine(machine);
        Optional<Vote> vote = Vote.read(environment.files());
        var log = new StoredLog(environment.files());
        this.storedIndex = log.lastIndex();
        this.storedBytes = log.end();
        if (vote.isPresent()) {
            builder.setRestoredState(restore(vote.get(), log, errors));
        } else if (machine.applied() > 0) {
            throw new CorruptLogException(Vote.FILE, "is missing");
        } else {
            builder.setLocalEndpoint(identity.self()).setInitialGroupMembers(List.of(identity.founder()));
        }
        this.node = builder.build();
        this.trimmer = new LogTrimmer(node);
        voters.attach(node);
    }

    /**
     * Trims the in-memory Raft log after a snapshot. MicroRaft reports the snapshot before it accesses the log again,
     * so it never sees the untrimmed log.
     */
    private void trimAfterSnapshot(RaftNodeReport report) {
        if (report.getReason() == RaftNodeReportReason.TAKE_SNAPSHOT) {
            trimmer.dropUntil(store.droppedIndex());
        }
    }

    private RestoredRaftState restore(Vote vote, StoredLog log, InternalErrors errors) throws IOException {
        StoredLog.Replayed committed = log.replay(log.committedIndex(vote, machine.applied()), errors);
        SnapshotEntry snapshot = log.snapshotOf(committed, vote).orElse(null);
        List<LogEntry> rest = log.entriesAfter(committed.index());
        store.resume(vote, snapshot, rest);
        replayed = committed;
        return new RestoredRaftState(
                vote.self(),
                vote.initial(),
                vote.term(),
                snapshot,
                SupersededRemovals.replaceWithNoOps(rest, vote.self().getLocalEndpoint()));
    }

    /** Starts the MicroRaft node. Must be called on the manager's thread. */
    void start(boolean isAfterFailure) {
        run(() -> {
            if (replayed != null) {
                machine.load(replayed);
                replayed = null;
            }
            try {
                store.open(storedBytes, isAfterFailure);
            } catch (IOException e) {
                terminate(Optional.of(e));
                return;
            }
            var _ = node.start().whenComplete((_, failure) -> {
                if (failure != null) {
                    terminate(Optional.of(failure));
                }
            });
        });
    }

    RaftNode node() {
        return node;
    }

    /** Returns the index of the last entry that was on disk at startup. */
    long storedIndex() {
        return storedIndex;
    }

    boolean isStopped() {
        return isStopped;
    }

    /**
     * Appends a request to the log. Thread-safe. The future fails if this member is not the leader, stops, or has too
     * many pending proposals.
     */
    CompletableFuture<Outcome> propose(Payload payload) {
        var result = new CompletableFuture<Outcome>();
        int bytes = payload.bytes().length;
        synchronized (this) {
            if (isStopped) {
                return CompletableFuture.failedFuture(new IllegalStateException("the manager is stopped"));
            }
            if (proposals.size() >= limits.maxProposals()
                    || !proposals.isEmpty() && proposedBytes + bytes > limits.pendingBytes()) {
                return CompletableFuture.failedFuture(new IllegalStateException(proposals.size() + " requests totaling "
                        + proposedBytes + " bytes are pending: try again later"));
            }
            proposals.put(payload, result);
            proposedBytes += bytes;
        }
        var _ = node.<Outcome>replicate(payload).whenComplete((ordered, failure) -> {
            removeProposal(payload, bytes);
            if (failure == null) {
                result.complete(ordered.getResult());
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private synchronized void removeProposal(Payload payload, int bytes) {
        proposals.remove(payload);
        proposedBytes -= bytes;
    }

    /** Stops the MicroRaft node and fails its pending proposals. Must be called on the manager's thread. */
    void stop() {
        List<CompletableFuture<Outcome>> open;
        synchronized (this) {
            isStopped = true;
            open = List.copyOf(proposals.values());
        }
        open.forEach(each -> each.completeExceptionally(new IllegalStateException("the manager has stopped")));
    }

    // ------------------------------------------------------------------ MicroRaft task execution

    @Override
    public void execute(Runnable task) {
        executor.execute(() -> run(task));
    }

    @Override
    public void submit(Runnable task) {
        executor.submit(() -> run(task));
    }

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
        executor.schedule(() -> run(task), delay, unit);
    }

    private void run(Runnable task) {
        if (isStopped) {
            return;
        }
        try {
            task.run();
            if (store.failure().isPresent()
                    || machine.failure().isPresent()
                    || node.getStatus() == RaftNodeStatus.TERMINATED) {
                terminate(Optional.empty());
            } else if (!isStopped) {
                store.committed(machine.applied());
                snapshotIfLarge();
            }
        } catch (IOException | RuntimeException | Error e) {
            terminate(Optional.of(e));
        }
    }

    private void snapshotIfLarge() {
        // Take a snapshot only if an entry has been applied since the last one. MicroRaft cannot take a second snapshot
        // at the index that it was restored from.
        long latest = store.snapshotIndex();
        if (!isSnapshotQueued && machine.bytesSinceSnapshot() > limits.snapshotBytes() && machine.applied() > latest) {
            isSnapshotQueued = true;
            var _ = node.takeSnapshot().whenComplete((_, failure) -> {
                isSnapshotQueued = false;
                if (failure != null) {
                    terminate(Optional.of(failure));
                }
            });
        }
    }

    /**
     * Terminates this Raft member. A failure recorded by the store or the state machine is preferred as the cause,
     * because MicroRaft wraps or drops those exceptions.
     */
    private void terminate(Optional<Throwable> thrown) {
        if (!isStopped) {
            onTerminated.accept(store.failure().or(machine::failure).or(() -> thrown));
            stop();
        }
    }
}
