package io.dunlin.swarm.readiness;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.TaskDetails.Health;
import io.dunlin.node.HealthCheck;
import io.dunlin.swarm.HealthReport;
import io.dunlin.swarm.ProbeResult;
import io.dunlin.swarm.RunningTask;
import io.dunlin.swarm.TaskHealthCheck;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The health of one run of a task. It combines the health command, which is fixed for the task's life, with the
 * service's TCP or UDP check, which can change. The task is healthy if it passes both. Only {@link #report} is
 * thread-safe.
 */
public final class TaskHealth implements AutoCloseable {
    private static final List<Health> WORST_FIRST = List.of(Health.UNHEALTHY, Health.STARTING, Health.HEALTHY);

    private final TaskSpec spec;
    private final boolean isAdopted;
    private final Host host;

    private final long startedAt;
    private final Runnable onChanged;
    private volatile @Nullable HealthMonitor command;
    private volatile @Nullable HealthMonitor port;
    private Optional<HealthCheck> portCheck = Optional.empty();

    /** Sends one TCP or UDP probe to the task. */
    public interface PortProbe {
        boolean passes(HealthCheck check) throws IOException;
    }

    /**
     * The combined result of the checks.
     *
     * @param isFatal whether the task must be stopped
     * @param isUnknown whether the last probe could not run
     * @param output the output of the last probe if it failed, the reason why it could not run, or an empty string
     */
    public record Verdict(Health health, boolean isFatal, boolean isUnknown, String output) {}

    /**
     * Starts the task's health command, if it has one.
     *
     * @param isAdopted whether an earlier run of the node started the task. Such a task is probed immediately
     * @param onChanged called on another thread when the verdict may have changed
     */
    public TaskHealth(TaskSpec spec, RunningTask task, boolean isAdopted, Host host, Runnable onChanged) {

        this.spec = spec;
        this.isAdopted = isAdopted;
        this.host = host;
        this.startedAt = host.nanoClock().getAsLong();
        this.onChanged = onChanged;
        Optional<TaskHealthCheck> image = task.defaultHealthCheck();
        List<String> words = spec.get(TaskOption.HEALTH_CMD)
                .filter(own -> !own.isEmpty())
                .or(() -> image.map(TaskHealthCheck::command))
                .orElse(List.of());
        if (!words.isEmpty() && !spec.isSet(TaskOption.NO_HEALTHCHECK)) {
            HealthPolicy policy = HealthPolicy.ofCommand(spec, image);
            command = monitor(policy, () -> task.probe(words, policy.timeout()));
            command.start(HealthState.STARTING, isAdopted ? Duration.ZERO : policy.startingDelay(Duration.ZERO));
        }
    }

    private HealthMonitor monitor(HealthPolicy policy, HealthMonitor.Probe probe) {
        return new HealthMonitor(isAdopted ? policy.afterAdoption() : policy, probe, host, startedAt, onChanged);
    }

    /**
     * Starts, replaces or removes the service's check. Does nothing if the check is unchanged.
     *
     * @param isServing whether the task receives traffic. It then keeps its traffic until the new check has failed
     */
    public void setPortCheck(Optional<HealthCheck> check, boolean isServing, PortProbe probe) {
        if (check.equals(portCheck)) {
            return;
        }
        portCheck = check;
        if (port != null) {
            port.close();
            port = null;
        }
        if (check.isPresent()) {
            HealthCheck sent = check.get();
            port = monitor(
                    HealthPolicy.ofPortCheck(sent, spec),
                    () -> probe.passes(sent)
                            ? new ProbeResult(true, "")
                            : new ProbeResult(false, "no response on " + sent.text()));
            port.start(isServing ? HealthState.ON_TRIAL : HealthState.STARTING, Duration.ZERO);
        }
    }

    /** Returns the verdict of the worse check. */
    public Verdict verdict() {
        return worse().map(ProbeLog::state)
                .map(state -> new Verdict(state.health(), state.isFatal(), state.isUnknown(), state.output()))
                .orElse(new Verdict(Health.NONE, false, false, ""));
    }

    /** Returns the report of the worse check, or empty if the task has no check. */
    public Optional<HealthReport> report() {
        return worse().map(HealthReport.class::cast);
    }

    private Optional<ProbeLog> worse() {
        return monitors()
                .map(HealthMonitor::log)
                .min(Comparator.comparing((ProbeLog log) -> !log.state().isFatal())
                        .thenComparingInt(log -> WORST_FIRST.indexOf(log.state().health())));
    }

    /** Returns how long after the task's start the checks may take to reach their first verdict. */
    public Duration verdictTime() {
        return monitors()
                .map(monitor -> monitor.policy().verdictTime())
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    private Stream<HealthMonitor> monitors() {
        return Stream.concat(Stream.ofNullable(command), Stream.ofNullable(port));
    }

    @Override
    public void close() {
        monitors().forEach(HealthMonitor::close);
    }
}
