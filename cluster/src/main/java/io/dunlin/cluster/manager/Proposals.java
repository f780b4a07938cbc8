package io.dunlin.cluster.manager;

import io.dunlin.cluster.raft.Consensus;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import io.dunlin.cluster.state.WorkerRequests;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The leader's way into the Raft log. A worker's request passes {@link WorkerRequests} first. */
final class Proposals {
    private Proposals() {}

    /** @param admitted what may enter the log unless there is a refusal */
    private record Verdict(Optional<Outcome> refusal, Request admitted) {}

    /** Proposes a request, or answers with its refusal. The future fails if this manager does not lead. */
    static CompletableFuture<Outcome> propose(Consensus consensus, Request request) {
        String self = consensus.seat().self().node();
        if (request.asker().equals(self)) {
            return consensus.ask(request);
        }
        return consensus.read(state -> screen(state, request)).thenCompose(verdict -> {
            if (verdict.refusal().isEmpty() && verdict.admitted().equals(request)) {
                return consensus.ask(request);
            }
            // A leader that was just elected may not have applied the network or task that the request names. After an
            // entry of its own it has, so it commits one without effect before it refuses or drops anything.
            var nothing =
                    new Request(self, Long.MIN_VALUE, Long.MIN_VALUE, Long.MIN_VALUE, new Command.Detach("", self, ""));
            return consensus
                    .ask(nothing)
                    .thenCompose(_ -> consensus.read(state -> screen(state, request)))
                    .thenCompose(current -> current.refusal()
                            .map(CompletableFuture::completedFuture)
                            .orElseGet(() -> consensus.ask(current.admitted())));
        });
    }

    private static Verdict screen(ClusterState state, Request request) {
        if (state.isManager(request.asker())) {
            return new Verdict(Optional.empty(), request);
        }
        return new Verdict(
                WorkerRequests.checkForm(request).or(() -> WorkerRequests.checkAgainst(state, request)),
                WorkerRequests.trimmed(state, request));
    }
}
