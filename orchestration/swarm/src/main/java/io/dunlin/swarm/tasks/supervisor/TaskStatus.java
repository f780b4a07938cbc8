package io.dunlin.swarm.tasks.supervisor;

import io.dunlin.cluster.state.TaskDetails;
import io.dunlin.cluster.state.TaskDetails.Health;
import io.dunlin.cluster.state.TaskPhase;
import io.dunlin.ipam.Address;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.swarm.HealthReport;
import io.dunlin.swarm.readiness.TaskHealth;
import io.dunlin.swarm.tasks.TaskReports;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** The status of one task, which is reported to the managers whenever it changes. Thread-safe. */
final class TaskStatus {
    private final String task;
    private final TaskReports reports;

    private volatile Optional<Checks> checks = Optional.empty();

    // The following fields are guarded by this.
    private int failures;
    private Health health = Health.NONE;
    private OptionalInt exitCode = OptionalInt.empty();
    private String containerId = "";
    private List<Address> addresses = List.of();
    private Report last = new Report(TaskPhase.ASSIGNED, "", TaskDetails.NONE);

    private record Report(TaskPhase phase, String text, TaskDetails details) {}

    private record Checks(String container, TaskHealth health) {}

    /** @param failures the number of failures that the managers already know of */
    TaskStatus(String task, int failures, TaskReports reports) {
        this.task = task;
        this.failures = failures;
        this.reports = reports;
    }

    /** Sets the health for the following reports. */
    synchronized void setHealth(Health now) {
        health = now;
    }

    /** Sets the checks of the task's latest container. Their probes stay on this node, and are not reported. */
    void setChecks(String container, TaskHealth latest) {
        checks = Optional.of(new Checks(container, latest));
    }

    /** Returns the ID and the health of the task's latest container, if it has a check. */
    Optional<Map.Entry<String, HealthReport>> containerHealth() {
        return checks.flatMap(latest -> latest.health().report().map(report -> Map.entry(latest.container(), report)));
    }

    /** Sets the exit code for the following reports. */
    synchronized void setExitCode(OptionalInt code) {
        exitCode = code;
    }

    /** Sets the container and the addresses of the current run for the following reports. */
    synchronized void setLocation(String container, List<IpAddress> all) {
        containerId = container;
        addresses = all.stream().map(IpamAddresses::address).toList();
    }

    synchronized void countFailure() {
        failures = Math.clamp(failures + 1L, 0, Integer.MAX_VALUE);
    }

    /** Reports a phase. A task that is stopping never becomes active again, and a complete one can only end. */
    synchronized void report(TaskPhase phase, String text) {
        boolean isActive = phase == TaskPhase.STARTING || phase == TaskPhase.RUNNING || phase == TaskPhase.FAILED;
        var next = new Report(phase, text, new TaskDetails(failures, health, exitCode, containerId, addresses));
        boolean isAllowed = switch (last.phase()) {
            case ASSIGNED, STARTING, RUNNING, FAILED -> true;
            case ENDING -> !isActive;
            case COMPLETE -> phase == TaskPhase.ENDED;
            case ENDED -> false;
        };
        if (next.equals(last) || !isAllowed) {
            return;
        }
        last = next;
        resend();
    }

    synchronized void resend() {
        if (last.phase() != TaskPhase.ASSIGNED) {
            reports.report(task, last.phase(), last.text(), last.details());
        }
    }
}
