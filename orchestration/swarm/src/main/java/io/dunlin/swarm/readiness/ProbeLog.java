package io.dunlin.swarm.readiness;

import io.dunlin.swarm.HealthReport;
import io.dunlin.swarm.SwarmTask;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** The state of one health check, and the latest of the probes that have led to it. */
record ProbeLog(HealthState state, List<Probe> probes) implements HealthReport {
    // Both limits are Docker's.
    private static final int MAX_PROBES = 5;
    private static final int MAX_OUTPUT_LENGTH = 4096;

    record Entry(Instant start, Instant end, boolean hasRun, boolean hasPassed, String output) implements Probe {
        Entry {
            output = output.substring(0, Math.min(output.length(), MAX_OUTPUT_LENGTH));
        }
    }

    ProbeLog after(HealthState next, Probe probe) {
        Stream<Probe> kept = probes.stream().skip(probes.size() < MAX_PROBES ? 0 : 1);
        return new ProbeLog(next, Stream.concat(kept, Stream.of(probe)).toList());
    }

    @Override
    public SwarmTask.Health health() {
        return SwarmTask.Health.valueOf(state.health().name());
    }

    @Override
    public int failures() {
        return state.failures();
    }
}
