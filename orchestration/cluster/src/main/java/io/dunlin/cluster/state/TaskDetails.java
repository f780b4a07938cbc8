package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.ipam.Address;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * What a node reports about a task in addition to its phase. It is stored from {@link ClusterState#EXTENDED_LEVEL} on.
 *
 * @param failures how often the task has failed on its node. The stored count never decreases, so the scheduler notices
 *     a crash even if the task is running again by the time of the next report
 * @param exitCode the exit code of the task's latest run that has ended
 * @param containerId the ID of the task's latest container; empty if it has none
 * @param addresses the addresses of the task's latest run in all its networks. The managers cannot tell from the name
 *     of a container's endpoint which task it belongs to
 */
public record TaskDetails(
        int failures, Health health, OptionalInt exitCode, String containerId, List<Address> addresses) {
    private static final Pattern CONTAINER_ID = Pattern.compile("[A-Za-z0-9_.-]{0,64}");

    /** Enough for two address families in each network. */
    private static final int MAX_ADDRESSES = 2 * ServiceNetworks.MAX_NETWORKS;

    public static final TaskDetails NONE = new TaskDetails(0, Health.NONE, OptionalInt.empty());

    /** The result of a task's health check. New constants must be added at the end, because the ordinal is persisted. */
    public enum Health {
        /** The task has no health check, or its node's version does not report it. */
        NONE,
        STARTING,
        HEALTHY,
        UNHEALTHY
    }

    /** Drops an invalid container ID and surplus addresses, because a node would retry a rejected report forever. */
    public TaskDetails {
        if (failures < 0) {
            throw new IllegalArgumentException("invalid failure count " + failures + ": expected 0 or more");
        }
        containerId = CONTAINER_ID.matcher(containerId).matches() ? containerId : "";
        addresses = List.copyOf(addresses.subList(0, Math.min(addresses.size(), MAX_ADDRESSES)));
    }

    public TaskDetails(int failures, Health health, OptionalInt exitCode) {
        this(failures, health, exitCode, "", List.of());
    }

    /** Returns the details after a later report, which keeps the exit code, container and addresses if it has none. */
    TaskDetails updatedBy(TaskDetails report) {
        return new TaskDetails(
                Math.max(failures, report.failures),
                report.health,
                report.exitCode.isPresent() ? report.exitCode : exitCode,
                report.containerId.isEmpty() ? containerId : report.containerId,
                report.addresses.isEmpty() ? addresses : report.addresses);
    }

    void write(ByteWriter out) {
        out.int32(failures).constant(health).bool(exitCode.isPresent());
        exitCode.ifPresent(out::int32);
        out.string(containerId).list(addresses, ByteWriter::address);
    }

    static TaskDetails read(ByteReader in) {
        int failures = in.int32();
        Health health = in.constant(Health.class);
        OptionalInt exitCode = in.bool() ? OptionalInt.of(in.int32()) : OptionalInt.empty();
        String containerId = in.string();
        List<Address> addresses = in.list(ByteReader::address);
        TaskDetails details =
                ByteReader.valid(() -> new TaskDetails(failures, health, exitCode, containerId, addresses));
        if (!details.containerId.equals(containerId) || details.addresses.size() != addresses.size()) {
            throw new MalformedBytesException("a task has an invalid container ID or too many addresses");
        }
        return details;
    }
}
