package io.dunlin.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.cluster.state.Request;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated node that attaches and detaches its endpoints one at a time, and tracks which must be attached. It
 * retries each request until it gets a response.
 */
final class SimulatedClient {
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(2);
    private static final int ENDPOINTS = 6;

    private final SimulatedManagers managers;
    private final String id;
    private final Set<String> attached = new TreeSet<>();
    private long number;
    private @Nullable Request open;
    private boolean isStopped;
    int answers;

    SimulatedClient(SimulatedManagers managers, String id) {
        this.managers = managers;
        this.id = id;
    }

    void next() {
        if (isStopped) {
            return;
        }
        number++;
        String endpoint = "e" + managers.random.nextInt(ENDPOINTS);
        Command command = attached.contains(endpoint)
                ? new Command.Detach(SimulatedManagers.NETWORK, id, endpoint)
                : new Command.Attach(SimulatedManagers.NETWORK, id, endpoint, List.of());
        open = new Request(id, number, number, managers.nowMillis(), command);
        send(open);
    }

    private void send(Request request) {
        if (!request.equals(open)) {
            return;
        }
        managers.askAny(request, outcome -> answered(request, outcome));
        managers.time.after(RETRY_TIMEOUT.toNanos(), () -> send(request));
    }

    private void answered(Request request, Outcome outcome) {
        if (!request.equals(open)) {
            return; // a duplicate response
        }
        assertThat(outcome).as("%s", request).isEqualTo(Outcome.DONE);
        open = null;
        answers++;
        switch (request.command()) {
            case Command.Attach attach -> attached.add(attach.endpoint());
            case Command.Detach detach -> attached.remove(detach.endpoint());
            default -> throw new AssertionError(request);
        }
        managers.time.after(Duration.ofMillis(managers.random.nextInt(200)).toNanos(), this::next);
    }

    /** Stops issuing new requests. */
    void stop() {
        isStopped = true;
    }

    boolean isAnswered() {
        return open == null;
    }

    void check(ClusterState state) {
        assertThat(IntStream.range(0, ENDPOINTS)
                        .mapToObj(number -> "e" + number)
                        .filter(endpoint -> !state.addresses(SimulatedManagers.NETWORK, id, endpoint)
                                .isEmpty()))
                .as("endpoints of %s", id)
                .containsExactlyInAnyOrderElementsOf(attached);
    }
}
