package io.dunlin.cluster.manager;

import io.dunlin.cluster.consensus.Consensus;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.WorkerRequests;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The leader's way into the Raft log. A worker's request passes {@link WorkerRequests} first. */
final class Proposals {
    private Proposals() {}

    /** Proposes a request, or answers with its refusal. The future fails if this manager does not lead. */
    static CompletableFuture<Outcome> propose(Consensus consensus, Request request) {
        if (request.asker().equals(consensus.seat().self().node())) {
            return consensus.ask(request);
        }
        return consensus.read(state -> screen(consensus, state, request)).thenCompose(Supplier::get);
    }

    /** Reads the state on its thread, and returns what to do about the request. */
    private static Supplier<CompletableFuture<Outcome>> screen(
            Consensus consensus, ClusterState state, Request request) {
        if (!consensus.leader().equals(Optional.of(consensus.seat().self())) || !consensus.hasCaughtUp()) {
            return () -> CompletableFuture.failedFuture(new IOException("this manager's state may be out of date"));
        }
        if (state.isManager(request.asker())) {
            return () -> consensus.ask(request);
        }
        Optional<Outcome> refusal =
                WorkerRequests.checkForm(request).or(() -> WorkerRequests.checkAgainst(state, request));
        if (refusal.isPresent()) {
            return () -> CompletableFuture.completedFuture(refusal.get());
        }
        Request trimmed = WorkerRequests.trimmed(state, request);
        return () -> consensus.ask(trimmed);
    }
}
