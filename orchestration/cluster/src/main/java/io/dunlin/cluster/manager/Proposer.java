package io.dunlin.cluster.manager;

import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.raft.Peer;
import io.dunlin.cluster.raft.Quorum;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.rpc.RejectionCode;
import io.dunlin.cluster.rpc.RpcClient;
import io.dunlin.cluster.rpc.RpcMethod;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.WorkerRequests;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * Commits requests through Raft. The leader commits a request locally, and a follower forwards it to the leader.
 * Requests are retried across leader changes.
 *
 * @param commitTimeout how long a change may wait for a leader
 */
record Proposer(Consensus consensus, AddressBook managers, RpcClient rpc, Host host, Duration commitTimeout) {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(50);

    /**
     * How long a request waits for a stopped manager to restart. The timeout exceeds the maximum restart backoff, so
     * after a full disk has been cleaned up, the very next request succeeds.
     */
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(3);

    /**
     * Commits a request, retrying until it has an outcome.
     *
     * @throws RejectedException if there is no quorum; the message names the unreachable managers
     */
    Outcome commit(Request request) throws IOException {
        long deadline = host.deadline(commitTimeout);
        long restarted = host.deadline(RESTART_TIMEOUT);
        boolean wasSent = false;
        while (true) {
            Optional<Peer> leader = consensus.leader();
            try {
                if (leader.isPresent()) {
                    wasSent = true;
                    return leader.get().equals(consensus.identity().self())
                            ? commitLocally(request)
                            : forward(leader.get(), request);
                }
            } catch (RejectedException e) {
                throw e;
            } catch (IOException e) {
                // The leader has changed or is about to change. Retrying is safe: the request keeps its sequence
                // number, so it is applied at most once.
            }
            Optional<String> stopped = stopped();
            if (stopped.isPresent() && (host.isExpired(restarted) || host.isExpired(deadline))) {
                String text = stopped.get() + (wasSent ? "; this change may still take effect" : "");
                // A worker treats a rejection as permanent, but fails over to the next manager after any other error.
                throw consensus.quorum().voting().size() > 1
                        ? new IOException(text + "; use another manager in the meantime")
                        : new RejectedException(RejectionCode.OUTAGE, text);
            }
            if (host.isExpired(deadline)) {
                throw new RejectedException(RejectionCode.OUTAGE, describeNoQuorum());
            }
            host.pause(RETRY_INTERVAL);
        }
    }

    /**
     * Commits a request on this manager, which must be the leader. Never throws {@link RejectedException}, so the caller may
     * retry after any failure.
     */
    Outcome commitLocally(Request request) throws IOException {
        try {
            return propose(request).get(LEADER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("this manager is not the leader, or cannot commit", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted: the change may or may not have taken effect");
        }
    }

    /**
     * The result of validating a request.
     *
     * @param admitted the request to append to the Raft log if it was not rejected
     */
    private record Verdict(Optional<Outcome> rejection, Request admitted) {}

    /**
     * Proposes a request to Raft, unless it is a worker's and {@link WorkerRequests} rejects it. The future fails if
     * this manager is not the leader.
     */
    private CompletableFuture<Outcome> propose(Request request) {
        String self = consensus.identity().self().node();
        if (request.sender().equals(self)) {
            return consensus.propose(request);
        }
        return consensus.read(state -> validate(state, request)).thenCompose(verdict -> {
            if (verdict.rejection().isEmpty() && verdict.admitted().equals(request)) {
                return consensus.propose(request);
            }
            // The request may refer to a network or task that a newly elected leader has not applied yet. Commit a
            // no-op to catch up, and validate again before rejecting or trimming the request.
            var noOp =
                    new Request(self, Long.MIN_VALUE, Long.MIN_VALUE, Long.MIN_VALUE, new Command.Detach("", self, ""));
            return consensus
                    .propose(noOp)
                    .thenCompose(_ -> consensus.read(state -> validate(state, request)))
                    .thenCompose(current -> current.rejection()
                            .map(CompletableFuture::completedFuture)
                            .orElseGet(() -> consensus.propose(current.admitted())));
        });
    }

    private static Verdict validate(ClusterState state, Request request) {
        if (state.isManager(request.sender())) {
            return new Verdict(Optional.empty(), request);
        }
        return new Verdict(
                WorkerRequests.checkForm(request).or(() -> WorkerRequests.checkAgainst(state, request)),
                WorkerRequests.trimmed(state, request));
    }

    private Outcome forward(Peer leader, Request request) throws IOException {
        InetSocketAddress address = managers.find(leader.node())
                .orElseThrow(() -> new IOException("the address of manager " + leader.node() + " is unknown"));
        byte[] call = new ByteWriter()
                .constant(RpcMethod.DECIDE)
                .byteArray(request.toBytes())
                .toBytes();
        return Outcome.read(rpc.call(address, call, LEADER_TIMEOUT));
    }

    /** Returns why this manager is stopped; empty if it is running. */
    Optional<String> stopped() {
        return consensus
                .stoppedBy()
                .map(cause ->
                        "this manager is stopped, because " + cause + ". It restarts automatically once that is fixed");
    }

    private String describeNoQuorum() {
        Quorum quorum = consensus.quorum();
        List<Peer> unreachable = quorum.unreachable();
        String missing = unreachable.isEmpty()
                ? "they have not elected a leader yet"
                : "these are unreachable: "
                        + unreachable.stream()
                                .map(peer -> peer.node()
                                        + managers.find(peer.node())
                                                .map(at -> " (" + at.getHostString() + ":" + at.getPort() + ")")
                                                .orElse(""))
                                .collect(Collectors.joining(", "));
        return "no quorum: " + quorum.needed() + " of " + quorum.voting().size() + " managers are needed, and "
                + missing;
    }
}
