package io.dunlin.links.forwarding;

import io.dunlin.gossip.transport.internal.Clock;
import io.dunlin.gossip.transport.internal.Transport.CallResult;
import io.dunlin.links.envelope.Envelope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The calls that travel in envelopes and await their response. The members in the middle keep no state, and report no
 * failure. Instead, an unanswered request is repeated a few times, on all routes.
 */
final class RoutedCalls {
    private static final int MAX_PENDING = 128;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private final Clock clock;
    private final Predicate<Envelope> sender;
    private final Map<Integer, Call> pending = new HashMap<>();

    /**
     * Creates an empty table.
     *
     * @param sender sends an envelope, or returns false if there is no route
     */
    RoutedCalls(Clock clock, Predicate<Envelope> sender) {
        this.clock = clock;
        this.sender = sender;
    }

    void start(Envelope request, long timeoutNanos, Consumer<CallResult> done) {
        if (pending.size() >= MAX_PENDING) {
            fail(done, "too many concurrent calls: " + MAX_PENDING + " are already in progress");
        } else if (!sender.test(request)) {
            fail(done, "no link or home node leads to the member");
        } else {
            var call = new Call(request, done);
            pending.put(request.number(), call);
            call.deadline = clock.schedule(
                    timeoutNanos, () -> call.finish(new CallResult.Failed("timed out waiting for a response")));
            call.retryLater(1);
        }
    }

    /** Fails a call, but not before the method that started it has returned. */
    void fail(Consumer<CallResult> done, String why) {
        clock.execute(() -> done.accept(new CallResult.Failed(why)));
    }

    void replied(Envelope reply) {
        Call call = pending.get(reply.number());
        if (call == null || call.request.destination() != reply.source()) {
            return; // Each attempt may get a response.
        }
        if (call.request.type() == Envelope.Type.MESSAGE) {
            call.finish(new CallResult.Sent());
        } else if (reply.payload().length() == 0) {
            call.finish(new CallResult.Failed("closed by the peer without a response"));
        } else {
            call.finish(new CallResult.Reply(reply.payload()));
        }
    }

    /** Fails the calls to the other end of a link, which have no other route. */
    void linkLost(long peer) {
        for (Call call : List.copyOf(pending.values())) {
            if (call.request.target() == Envelope.Target.LINK_PEER && call.request.destination() == peer) {
                call.finish(new CallResult.Failed("the link was closed"));
            }
        }
    }

    void close() {
        List.copyOf(pending.values()).forEach(call -> call.finish(new CallResult.Failed("closed")));
    }

    private final class Call {
        final Envelope request;
        final Consumer<CallResult> done;
        Clock.Timer deadline = () -> {};
        Clock.Timer retry = () -> {};

        Call(Envelope request, Consumer<CallResult> done) {
            this.request = request;
            this.done = done;
        }

        void retryLater(int attempt) {
            if (attempt < Envelope.MAX_ATTEMPTS && request.target() != Envelope.Target.LINK_PEER) {
                long delay = attempt * (RETRY_NANOS + request.payload().length() * Neighbors.NANOS_PER_BYTE);
                retry = clock.schedule(delay, () -> {
                    var _ = sender.test(request.withAttempt(attempt));
                    retryLater(attempt + 1);
                });
            }
        }

        void finish(CallResult result) {
            if (pending.remove(request.number(), this)) {
                deadline.cancel();
                retry.cancel();
                done.accept(result);
            }
        }
    }
}
