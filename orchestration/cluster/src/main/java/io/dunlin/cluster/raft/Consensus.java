package io.dunlin.cluster.raft;

import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.microraft.RaftNode;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.lifecycle.RaftNodeLifecycleAware;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A manager's Raft replica. All managers apply the same requests in the same order, and a request is committed once a
 * majority has stored it. Thread-safe, except that {@link #state()} is confined to the executor's thread. After a
 * failure, such as a full disk, the {@link Supervisor} restarts the Raft member.
 */
public final class Consensus {
    /**
     * The inactivity timeout after which a Raft peer is considered unreachable. The leader sends a heartbeat every
     * second. If there is no leader, the managers request votes at the same rate.
     */
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(5);

    private final RaftIdentity identity;
    private final InternalErrors errors;
    private final ReplicatedState machine;
    private final Supervisor supervisor;
    private final Clock clock;
    private final RaftNodeExecutor executor;
    private final Map<Peer, Long> lastContactMillis = new ConcurrentHashMap<>();
    private volatile long lastLeaderContactMillis = Long.MIN_VALUE;

    /**
     * The dependencies of a Raft replica, which a simulation can replace.
     *
     * @param clock a monotonic clock
     * @param executor a single-threaded executor
     * @param send the transport, which may lose messages
     * @param changed a listener that is called on the executor's thread after each state change. It receives the new
     *     state and a predicate that matches the nodes that may be affected
     */
    public record Environment(
            Clock clock,
            Random random,
            RaftNodeExecutor executor,
            Sender send,
            ManagerFiles files,
            BiConsumer<ClusterState, Predicate<String>> changed) {}

    @FunctionalInterface
    public interface Sender {
        void send(Peer to, byte[] message);
    }

    private Consensus(RaftIdentity identity, Environment environment, Limits limits) throws IOException {
        this.identity = identity;
        this.clock = environment.clock();
        this.executor = environment.executor();
        this.errors = new InternalErrors(clock::millis);
        this.machine = new ReplicatedState(environment.changed(), errors);
        this.supervisor = new Supervisor(identity, environment, limits, machine, errors);
    }

    /**
     * Returns the Raft identity that is stored in a manager's files, or empty if there is none.
     *
     * @throws CorruptLogException if the vote file is corrupt
     */
    public static Optional<RaftIdentity> identity(ManagerFiles files) throws IOException {
        return Vote.read(files).map(Vote::identity);
    }

    /**
     * Checks that a manager's Raft log contains a known committed entry. This detects data loss even if there is no
     * watermark file, or if the data directory was replaced by an older copy. The check runs only if this manager is
     * the sole voter, which must have every committed entry. With several voters, a missing entry may just be
     * replication lag.
     *
     * @param committed the index of an entry that is known to be committed
     * @throws CorruptLogException if the files have lost data
     */
    public static void verify(ManagerFiles files, long committed) throws IOException {
        var log = new StoredLog(files);
        if (Vote.read(files).filter(log::isOnlyVoter).isPresent()) {
            log.requireEntry(committed, "this node has already seen");
        }
    }

    /**
     * Starts a replica from its files. If there are no files, or they belong to another Raft identity, the replica
     * starts with an empty log. The manager that bootstraps the group can then commit immediately; other managers wait
     * until the leader adds them.
     *
     * @throws CorruptLogException if the files have lost data
     */
    public static Consensus start(RaftIdentity identity, Environment environment) throws IOException {
        return start(identity, environment, Limits.DEFAULT);
    }

    static Consensus start(RaftIdentity identity, Environment environment, Limits limits) throws IOException {
        if (!identity(environment.files()).equals(Optional.of(identity))) {
            ManagerStore.clear(environment.files());
        }
        var consensus = new Consensus(identity, environment, limits);
        consensus.supervisor.start();
        return consensus;
    }

    private RaftNode node() {
        return supervisor.member().node();
    }

    /**
     * Handles a message from another manager. Malformed and misaddressed messages are dropped.
     *
     * @param from the ID of the authenticated node, which must match the sender in the message
     */
    public void receive(String from, byte[] message) {
        try {
            Messages.Received received = Messages.decode(message);
            RaftMessage content = received.message();
            var sender = (Peer) content.getSender();
            if (received.to().equals(identity.self())
                    && content.getGroupId().equals(identity.group())
                    && sender.node().equals(from)) { // MicroRaft checks none of these fields.
                lastContactMillis.put(sender, clock.millis());
                if (content instanceof AppendEntriesRequest || content instanceof InstallSnapshotRequest) {
                    lastLeaderContactMillis = clock.millis();
                }
                RaftNode node = node();
                node.handle(content);
                PreVotes.laterTerm(content, node.getTerm().getTerm()).ifPresent(node::handle);
            }
        } catch (MalformedBytesException e) {
            // Drop the message, which comes from a newer software version. This manager lags behind until it is
            // upgraded; its state format level shows that it is outdated.
        }
    }

    /**
     * Proposes a request to the Raft group. The future fails if this manager is not the leader or loses leadership. The
     * request may still be committed after such a failure; the caller is expected to retry.
     */
    public CompletableFuture<Outcome> propose(Request request) {
        Payload payload;
        try {
            payload = Payload.of(request.toBytes());
            // Reject the request, because a log entry that cannot be parsed would prevent every manager from starting.
        } catch (MalformedBytesException e) {
            return CompletableFuture.completedFuture(
                    Outcome.rejected(Outcome.Reason.INVALID, "this change cannot be stored: " + e.getMessage()));
        }
        try {
            return supervisor.member().propose(payload);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns the leader, as far as this manager knows; empty while this manager is stopped. */
    public Optional<Peer> leader() {
        RaftMember member = supervisor.member();
        return member.isStopped()
                ? Optional.empty()
                : Optional.ofNullable((Peer) member.node().getTerm().getLeaderEndpoint());
    }

    /**
     * Returns the reason why this manager's Raft member is stopped, or empty once it has restarted. A stopped manager
     * neither votes nor commits, but its cluster state remains readable.
     */
    public Optional<String> stoppedBy() {
        return supervisor.stoppedBy();
    }

    /**
     * Returns a description of the latest non-fatal internal error, or empty if there was none in the last five
     * minutes.
     */
    public Optional<String> internalError() {
        return errors.recent();
    }

    /**
     * Returns the Raft voters, and which of them are unreachable from this manager. A follower with a live leader
     * reports no unreachable voters, because only the leader tracks reachability.
     */
    public Quorum quorum() {
        long since = clock.millis() - PEER_TIMEOUT.toMillis();
        boolean hasLeader = lastLeaderContactMillis >= since;
        long startedMillis = supervisor.startedMillis();
        List<Peer> voting = node().getCommittedMembers().getVotingMembers().stream()
                .map(Peer.class::cast)
                .toList();
        return new Quorum(
                voting,
                voting.stream()
                        .filter(peer -> !hasLeader
                                && !peer.equals(identity.self())
                                && lastContactMillis.getOrDefault(peer, startedMillis) < since)
                        .toList());
    }

    /**
     * Returns whether a peer is still a Raft member, as a voter or a learner. A demoted manager must keep running until
     * it has been removed, because committing the removal may require its vote.
     */
    public boolean needs(Peer peer) {
        return node().getEffectiveMembers().getMembers().contains(peer)
                || node().getCommittedMembers().getMembers().contains(peer);
    }

    /** Returns whether a node is in the latest Raft membership, under any Raft ID. Thread-safe. */
    public boolean isMember(String id) {
        return node().getEffectiveMembers().getMembers().stream()
                .anyMatch(member -> ((Peer) member).node().equals(id));
    }

    /** Reads this manager's replica of the state on the executor's thread. */
    public <T> CompletableFuture<T> read(Function<ClusterState, T> query) {
        return CompletableFuture.supplyAsync(() -> query.apply(machine.state()), executor::execute);
    }

    /**
     * Runs a query against the cluster state and waits for the result. An exception thrown by the query is rethrown
     * unchanged.
     *
     * @throws IOException if this manager has been closed
     */
    public <T> T readNow(Function<ClusterState, T> query) throws IOException {
        try {
            return read(query).get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e.getCause());
        } catch (RejectedExecutionException e) {
            throw new IOException("this manager has been closed", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /**
     * Returns this manager's replica of the state, which may lag behind the leader's. Must be called on the executor's
     * thread.
     */
    public ClusterState state() {
        return machine.state();
    }

    /**
     * Returns whether all log entries that were on disk at startup have been applied. After startup, the replica must
     * first learn from a leader which entries are committed. Must be called on the executor's thread.
     */
    public boolean hasCaughtUp() {
        return leader().isPresent() && machine.applied() >= supervisor.member().storedIndex();
    }

    /** Returns the index of the last log entry applied to {@link #state()}. Must be called on the executor's thread. */
    public long applied() {
        return machine.applied();
    }

    public RaftIdentity identity() {
        return identity;
    }

    /**
     * Stops the replica without any cleanup of its files; the next start recovers from them as it would after a crash.
     * Idempotent.
     */
    public void stop() {
        try {
            CompletableFuture.runAsync(supervisor::close, executor::execute).join();
            if (executor instanceof RaftNodeLifecycleAware thread) {
                // Stop the executor's thread only here, because the same thread is reused across restarts of the Raft
                // member.
                thread.onRaftNodeTerminate();
            }
        } catch (RejectedExecutionException e) {
            // The replica has already been stopped, and its thread has terminated.
        }
    }
}
