package io.dunlin.cluster.raft;

import io.dunlin.cluster.bytes.MalformedBytes;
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
 * A manager's part in deciding. All managers apply the same requests in the same order, and a request is answered once most of them have it on their disks. Any thread may ask;
 * {@link #state()} belongs to the executor's. After a failure, such as a full disk, the {@link Supervisor} restarts it.
 */
public final class Consensus {
    /** Managers hear their leader each second, and each other as often where there is none. */
    private static final Duration SILENCE = Duration.ofSeconds(5);

    private final Seat seat;
    private final InternalErrors errors;
    private final ReplicatedState machine;
    private final Supervisor supervisor;
    private final Clock clock;
    private final RaftNodeExecutor executor;
    private final Map<Peer, Long> heard = new ConcurrentHashMap<>();
    private volatile long ledMillis = Long.MIN_VALUE;

    /**
     * What a manager runs on.
     *
     * @param clock one that nobody sets
     * @param executor one thread
     * @param send delivers bytes to a manager, or loses them
     * @param changed hears of each change, on the executor's thread, and which nodes it may concern
     */
    public record Surroundings(
            Clock clock,
            Random random,
            RaftNodeExecutor executor,
            Sender send,
            ManagerFiles files,
            BiConsumer<ClusterState, Predicate<String>> changed) {}

    /** Sends to other managers. */
    @FunctionalInterface
    public interface Sender {
        void send(Peer to, byte[] message);
    }

    private Consensus(Seat seat, Surroundings around, Limits limits) throws IOException {
        this.seat = seat;
        this.clock = around.clock();
        this.executor = around.executor();
        this.errors = new InternalErrors(clock::millis);
        this.machine = new ReplicatedState(around.changed(), errors);
        this.supervisor = new Supervisor(seat, around, limits, machine, errors);
    }

    /**
     * The seat that a manager's files are of; empty if there are none.
     *
     * @throws DamagedLog if the vote is damaged
     */
    public static Optional<Seat> seat(ManagerFiles files) throws IOException {
        return Vote.read(files).map(Vote::seat);
    }

    /**
     * Checks a manager's log against what its node knows from elsewhere. One of several voters may simply be behind, but the only voter must have every
     * committed entry. This also covers files without a watermark, and a directory that was replaced by an older copy.
     *
     * @param committed the index of an entry that is known to be committed
     * @throws DamagedLog if the files have lost something
     */
    public static void verify(ManagerFiles files, long committed) throws IOException {
        var log = new StoredLog(files);
        if (Vote.read(files).filter(log::isOnlyVoter).isPresent()) {
            log.requireEntry(committed, "this node has already seen");
        }
    }

    /**
     * Starts a manager with what its files have. Where they are of another seat, or of none, it begins anew: a founder decides at once, others wait until they are
     * added.
     *
     * @throws DamagedLog if its files have lost something
     */
    public static Consensus start(Seat seat, Surroundings around) throws IOException {
        return start(seat, around, Limits.DEFAULT);
    }

    static Consensus start(Seat seat, Surroundings around, Limits limits) throws IOException {
        if (!seat(around.files()).equals(Optional.of(seat))) {
            ManagerStore.clear(around.files());
        }
        var consensus = new Consensus(seat, around, limits);
        consensus.supervisor.start();
        return consensus;
    }

    private RaftNode node() {
        return supervisor.member().node();
    }

    /**
     * Takes what another manager sent. What is no message of one is left out.
     *
     * @param from the node that sent it, which is to speak for itself alone
     */
    public void receive(String from, byte[] message) {
        try {
            Messages.Received received = Messages.decode(message);
            RaftMessage content = received.message();
            var sender = (Peer) content.getSender();
            if (received.to().equals(seat.self())
                    && content.getGroupId().equals(seat.group())
                    && sender.node().equals(from)) { // MicroRaft looks at none of it
                heard.put(sender, clock.millis());
                if (content instanceof AppendEntriesRequest || content instanceof InstallSnapshotRequest) {
                    ledMillis = clock.millis();
                }
                RaftNode node = node();
                node.handle(content);
                PreVotes.laterTerm(content, node.getTerm().getTerm()).ifPresent(node::handle);
            }
        } catch (MalformedBytes e) {
            // of a later version: this manager falls behind until it is upgraded, and says so by its level
        }
    }

    /**
     * Asks for a change. It fails where this manager does not lead, or stops to: whether the request took effect is open then, and whoever asks sends it again.
     */
    public CompletableFuture<Outcome> ask(Request request) {
        Payload payload;
        try {
            payload = Payload.of(request.toBytes());
        } catch (MalformedBytes e) { // In the log it would keep every manager from starting.
            return CompletableFuture.completedFuture(
                    Outcome.refused(Outcome.Reason.INVALID, "this change cannot be stored: " + e.getMessage()));
        }
        try {
            return supervisor.member().propose(payload);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** The manager that leads, as far as this one knows. A stopped manager knows of none. */
    public Optional<Peer> leader() {
        RaftMember member = supervisor.member();
        return member.isStopped()
                ? Optional.empty()
                : Optional.ofNullable((Peer) member.node().getTerm().getLeaderEndpoint());
    }

    /** Says why this manager is stopped, until it has restarted by itself. Meanwhile it neither votes nor commits, but its state can be read. */
    public Optional<String> stoppedBy() {
        return supervisor.stoppedBy();
    }

    /** Describes the latest unexpected exception that this manager survived, for five minutes. */
    public Optional<String> internalError() {
        return errors.recent();
    }

    /** The managers that vote, and those that are missing, as far as this one knows: nobody, while another one leads and sees to that. */
    public Quorum quorum() {
        long since = clock.millis() - SILENCE.toMillis();
        boolean isLed = ledMillis >= since;
        long startedMillis = supervisor.startedMillis();
        List<Peer> voting = node().getCommittedMembers().getVotingMembers().stream()
                .map(Peer.class::cast)
                .toList();
        return new Quorum(
                voting,
                voting.stream()
                        .filter(peer ->
                                !isLed && !peer.equals(seat.self()) && heard.getOrDefault(peer, startedMillis) < since)
                        .toList());
    }

    /**
     * Whether a manager is still needed here, with or without a vote. One that the state names a manager no more has to stay until it is not: what removes it may need
     * its vote.
     */
    public boolean needs(Peer peer) {
        return node().getEffectiveMembers().getMembers().contains(peer)
                || node().getCommittedMembers().getMembers().contains(peer);
    }

    /** Whether a node is in Raft's latest membership, from any seat. Thread-safe. */
    public boolean isMember(String id) {
        return node().getEffectiveMembers().getMembers().stream()
                .anyMatch(member -> ((Peer) member).node().equals(id));
    }

    /** Looks at this manager's copy of the state, on the thread that it belongs to. */
    public <T> CompletableFuture<T> read(Function<ClusterState, T> question) {
        return CompletableFuture.supplyAsync(() -> question.apply(machine.state()), executor::execute);
    }

    /**
     * Reads the state and waits for the result. An exception of the function is thrown as it is.
     *
     * @throws IOException if this manager has ended
     */
    public <T> T readNow(Function<ClusterState, T> question) throws IOException {
        try {
            return read(question).get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e.getCause());
        } catch (RejectedExecutionException e) {
            throw new IOException("this manager has ended", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** This manager's copy of the state, which may be behind the leader's. On the executor's thread. */
    public ClusterState state() {
        return machine.state();
    }

    /**
     * Whether the state has all that this manager's disk has of it. After a start it first has to hear from the others, or from itself as their leader, which of that
     * counts. On the executor's thread.
     */
    public boolean hasCaughtUp() {
        return leader().isPresent() && machine.applied() >= supervisor.member().storedIndex();
    }

    /** The log's index up to which {@link #state()} has everything. On the executor's thread. */
    public long applied() {
        return machine.applied();
    }

    public Seat seat() {
        return seat;
    }

    /** Stops to take part. Its files are as after a crash, which is enough. Idempotent. */
    public void end() {
        try {
            CompletableFuture.runAsync(supervisor::close, executor::execute).join();
            if (executor instanceof RaftNodeLifecycleAware thread) {
                thread.onRaftNodeTerminate(); // Only now: the thread outlives each restart of the Raft member.
            }
        } catch (RejectedExecutionException e) {
            // It has ended before, and its thread is gone.
        }
    }
}
