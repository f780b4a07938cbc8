package io.dunlin.node.diagnosis.explain;

import io.dunlin.gossip.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The result of a query.
 *
 * @param answer the answer, or null if there is none
 * @param hasResponded whether the node has responded at all, which shows that it is up
 * @param problem why there is no answer
 */
record Reply<T>(@Nullable T answer, boolean hasResponded, String problem) {
    static final Duration TIMEOUT = Duration.ofMillis(2500);

    private static final int MAX_REASON_LENGTH = 160;

    static <T> Reply<T> to(
            NodeView node, String peer, Query query, Function<Bytes, Optional<T>> decoder, Duration timeout)
            throws InterruptedException {
        try {
            Optional<T> answer =
                    decoder.apply(node.ask(peer, query.encode(), timeout).get());
            return new Reply<>(answer.orElse(null), true, "node " + peer + " sent an invalid answer");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException refusal) {
                String reason = String.valueOf(refusal.getMessage());
                return new Reply<>(null, true, reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH)));
            }
            return new Reply<>(
                    null, false, "node " + peer + " does not answer: it is down, or gossip does not reach it");
        }
    }
}
