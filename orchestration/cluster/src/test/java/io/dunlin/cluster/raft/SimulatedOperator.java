package io.dunlin.cluster.raft;

import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * A simulated node that sends commands one at a time to any running manager, and retries each until it gets a response.
 */
final class SimulatedOperator {
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(1);

    private final SimulatedManagers managers;
    final String id;
    private final Deque<Pending> open = new ArrayDeque<>();
    private long number = 1;

    private record Pending(Request request, Consumer<Outcome> answered) {}

    /** Creates an operator that acts as the swarm node with the given ID. */
    SimulatedOperator(SimulatedManagers managers, String id) {
        this.managers = managers;
        this.id = id;
    }

    void ask(Command command, Consumer<Outcome> answered) {
        number++;
        open.add(new Pending(new Request(id, number, number, managers.nowMillis(), command), answered));
        if (open.size() == 1) {
            send(open.element());
        }
    }

    private void send(Pending asked) {
        if (!asked.equals(open.peek())) {
            return;
        }
        managers.askAny(asked.request(), outcome -> {
            if (asked.equals(open.peek())) {
                open.remove();
                asked.answered().accept(outcome);
                if (!open.isEmpty()) {
                    send(open.element());
                }
            }
        });
        managers.time.after(RETRY_TIMEOUT.toNanos(), () -> send(asked));
    }

    boolean isAnswered() {
        return open.isEmpty();
    }
}
