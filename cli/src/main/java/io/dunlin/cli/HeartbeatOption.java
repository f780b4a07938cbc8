package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.SwarmRequests.SetHeartbeat;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.spec.Durations;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code --dispatcher-heartbeat} of {@code swarm init} and {@code swarm update}. */
final class HeartbeatOption {
    @Option(
            names = "--dispatcher-heartbeat",
            paramLabel = "TIME",
            description =
                    "Set the heartbeat period, from 100ms to 20m. A failed node keeps its tasks and connections for three periods. A new swarm has 5s.")
    private @Nullable String text;

    /** Returns the given period, or throws {@link BadInput} if it is invalid. */
    Optional<Duration> period() {
        return Optional.ofNullable(text)
                .map(given -> BadInput.validated(
                        "--dispatcher-heartbeat: ", () -> Durations.checkHeartbeat(Durations.parse(given))));
    }

    void apply(ControlClient node) throws IOException {
        Optional<Duration> period = period();
        if (period.isPresent()) {
            var _ = node.sendAndWait(new SetHeartbeat(period.get().toMillis()));
        }
    }
}
