package io.dunlin.cluster.manager;

import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.WorkerRequests;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Appends requests to the leader's Raft log. Requests from workers are first validated by {@link WorkerRequests}. */
final class Proposals {
    private Proposals() {}

    /**
     * The result of validating a request.
     *
     * @param admitted the request to append to the Raft log if it was not rejected
     */
    private record Verdict(Optional<Outcome> rejection, Request admitted) {}

    /**
     * Proposes a request to Raft, or returns a rejection if validation fails. The future fails if this manager is not
     * the leader.
     */
    static CompletableFuture<Outcome> propose(Consensus consensus, Request request) {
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
}
