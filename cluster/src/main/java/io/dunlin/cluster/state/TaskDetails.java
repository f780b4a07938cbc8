package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.util.OptionalInt;

/**
 * What a node reports about a task in addition to its phase. It is stored from {@link ClusterState#EXTENDED_LEVEL} on.
 *
 * @param failures how often the task has failed on its node. The stored count never decreases, so the scheduler notices
 *     a crash even if the task is running again by the time of the next report
 * @param exitCode the exit code of the task's latest run that has ended
 */
public record TaskDetails(int failures, Health health, OptionalInt exitCode) {
    public static final TaskDetails NONE = new TaskDetails(0, Health.NONE, OptionalInt.empty());

    /** The result of a task's health check. New constants must be added at the end, because the ordinal is persisted. */
    public enum Health {
        /** The task has no health check, or its node's version does not report it. */
        NONE,
        STARTING,
        HEALTHY,
        UNHEALTHY
    }

    public TaskDetails {
        if (failures < 0) {
            throw new IllegalArgumentException("invalid failure count " + failures + ": expected 0 or more");
        }
    }

    /** Returns the details after a later report. A report without an exit code keeps the previous one. */
    TaskDetails updatedBy(TaskDetails report) {
        return new TaskDetails(
                Math.max(failures, report.failures),
                report.health,
                report.exitCode.isPresent() ? report.exitCode : exitCode);
    }

    void write(ByteWriter out) {
        out.int32(failures).constant(health).bool(exitCode.isPresent());
        exitCode.ifPresent(out::int32);
    }

    static TaskDetails read(ByteReader in) {
        return ByteReader.valid(() -> new TaskDetails(
                in.int32(), in.constant(Health.class), in.bool() ? OptionalInt.of(in.int32()) : OptionalInt.empty()));
    }
}
