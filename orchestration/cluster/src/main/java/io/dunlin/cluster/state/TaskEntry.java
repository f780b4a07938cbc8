package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.util.Collections;
import java.util.List;

/**
 * A task in the cluster state: one instance of a service on one node.
 *
 * @param id the task's unique ID
 * @param service the ID of its service
 * @param slot the slot number within the service, starting at 1; 0 for a global service
 * @param node the ID of the node that it is assigned to
 * @param run the encoded task specification, copied from the service when the task was created
 * @param isWanted whether the desired state is running. Otherwise the node stops the task, which then moves to the
 *     {@linkplain ClusterState#history() history}
 * @param text the human-readable status message, such as the reason for a failure
 * @param sinceMillis when the current phase began, in milliseconds since the epoch. A failure restarts it
 * @param attempts the number of restart attempts that the slot's earlier tasks have used
 * @param networks the IDs of the task's networks, which the state machine records. It is empty below
 *     {@link ClusterState#EXTENDED_LEVEL}, so use {@link ClusterState#networksOf}
 * @param hasStarted whether the task may have run, because its node acknowledged it while it was wanted or reported it
 *     as running. It is always false below {@link ClusterState#EXTENDED_LEVEL}
 * @param createdMillis when the task was assigned, in milliseconds since the epoch. It is 0 below {@link
 *     ClusterState#EXTENDED_LEVEL}
 */
public record TaskEntry(
        String id,
        String service,
        int slot,
        String node,
        String run,
        boolean isWanted,
        TaskPhase phase,
        String text,
        long sinceMillis,
        TaskDetails details,
        int attempts,
        List<String> networks,
        TaskResult result,
        boolean hasStarted,
        long createdMillis) {
    private static final int SHORT_ID_LENGTH = 6;

    public TaskEntry {
        networks = List.copyOf(networks);
    }

    /** Creates a task without the fields of {@link ClusterState#EXTENDED_LEVEL}. */
    public TaskEntry(
            String id,
            String service,
            int slot,
            String node,
            String run,
            boolean isWanted,
            TaskPhase phase,
            String text,
            long sinceMillis) {
        this(
                id,
                service,
                slot,
                node,
                run,
                isWanted,
                phase,
                text,
                sinceMillis,
                TaskDetails.NONE,
                0,
                List.of(),
                TaskResult.NONE,
                false,
                0);
    }

    /** Returns a newly assigned task, which its node has not acknowledged yet. */
    public static TaskEntry of(String id, String service, int slot, String node, String run) {
        return new TaskEntry(id, service, slot, node, run, true, TaskPhase.ASSIGNED, "", 0);
    }

    /** Returns a copy with the number of restart attempts that the slot's earlier tasks have used. */
    public TaskEntry attempts(int used) {
        return extension(details, used, networks, result);
    }

    TaskEntry networks(List<String> ids) {
        return extension(details, attempts, ids, result);
    }

    private TaskEntry extension(TaskDetails otherDetails, int used, List<String> ids, TaskResult otherResult) {
        return new TaskEntry(
                id,
                service,
                slot,
                node,
                run,
                isWanted,
                phase,
                text,
                sinceMillis,
                otherDetails,
                used,
                ids,
                otherResult,
                hasStarted,
                createdMillis);
    }

    private TaskEntry status(boolean wanted, TaskPhase other, String message, long millis) {
        return new TaskEntry(
                id,
                service,
                slot,
                node,
                run,
                wanted,
                other,
                message,
                millis,
                details,
                attempts,
                networks,
                result,
                hasStarted,
                createdMillis);
    }

    /** Returns a planned task as it enters the cluster state. */
    TaskEntry assigned(List<String> ids, long nowMillis) {
        return status(isWanted, TaskPhase.ASSIGNED, "", nowMillis)
                .extension(TaskDetails.NONE, attempts, ids, TaskResult.NONE)
                .origin(false, 0);
    }

    TaskEntry started(boolean started) {
        return origin(started, createdMillis);
    }

    TaskEntry created(long millis) {
        return origin(hasStarted, millis);
    }

    private TaskEntry origin(boolean started, long created) {
        return new TaskEntry(
                id,
                service,
                slot,
                node,
                run,
                isWanted,
                phase,
                text,
                sinceMillis,
                details,
                attempts,
                networks,
                result,
                started,
                created);
    }

    TaskEntry markedForShutdown() {
        return status(false, phase, text, sinceMillis);
    }

    /** Returns a copy whose result is derived from the current status, unless it has been decided already. */
    TaskEntry withResult() {
        return result == TaskResult.NONE ? extension(details, attempts, networks, currentResult()) : this;
    }

    /** Returns the result that the current status implies, whether or not the task is still wanted. */
    public TaskResult currentResult() {
        if (phase == TaskPhase.FAILED || details.health() == TaskDetails.Health.UNHEALTHY) {
            return TaskResult.FAILED;
        }
        if (phase != TaskPhase.COMPLETE) {
            return TaskResult.SHUTDOWN;
        }
        // There is no exit code if the task was lost in a reboot, or if its node's version reports none.
        boolean isSuccess =
                details.exitCode().isPresent() ? details.exitCode().getAsInt() == 0 : details.failures() == 0;
        return isSuccess ? TaskResult.COMPLETE : TaskResult.FAILED;
    }

    /** Returns whether the task had exited or failed before it was stopped. Its message then says why. */
    private boolean hasEndedByItself() {
        return result == TaskResult.FAILED || result == TaskResult.COMPLETE;
    }

    /** Returns the task after a report from its node. */
    TaskEntry reported(TaskPhase other, String message, TaskDetails report, long nowMillis) {
        TaskEntry before = other == TaskPhase.ENDED ? markedForShutdown().withResult() : this;
        TaskDetails updated = details.updatedBy(report);
        // Keep the timestamp if the phase is unchanged: a node reports the same phase again after a restart.
        boolean isSame = phase == other && updated.failures() == details.failures();
        boolean keepsCause = before.hasEndedByItself() && (other == TaskPhase.ENDING || other == TaskPhase.ENDED);
        return before.status(before.isWanted, other, keepsCause ? text : message, isSame ? sinceMillis : nowMillis)
                .extension(keepsCause ? details : updated, attempts, networks, before.result);
    }

    /** Returns the task as it enters the history without a report from its node. */
    TaskEntry retired(String reason, long nowMillis) {
        TaskEntry before = withResult();
        return before.hasEndedByItself()
                ? before.status(false, TaskPhase.ENDED, text, nowMillis)
                : status(false, TaskPhase.ENDED, reason, nowMillis)
                        .extension(details, attempts, networks, TaskResult.LOST);
    }

    /** Returns the short task ID, which is used as the suffix of the task's endpoint name. */
    public String shortId() {
        return shortId(id);
    }

    /** Returns the short form of a task ID: its first six characters. */
    public static String shortId(String id) {
        return id.substring(0, Math.min(SHORT_ID_LENGTH, id.length()));
    }

    /** Returns whether an endpoint is the task's: it has the task's name or an address that the node has reported. */
    public boolean owns(ClusterState.Attached endpoint) {
        return endpoint.node().equals(node)
                && (endpoint.endpoint().endsWith("." + shortId())
                        || !Collections.disjoint(endpoint.addresses(), details.addresses()));
    }

    /** Returns the names of the secrets that the task uses. */
    public List<String> secrets() {
        return EncodedTaskSpec.secretsOf(run);
    }

    public boolean isRunning() {
        return phase == TaskPhase.RUNNING || phase == TaskPhase.COMPLETE;
    }

    void write(ByteWriter out) {
        out.string(id)
                .string(service)
                .int32(slot)
                .string(node)
                .string(run)
                .bool(isWanted)
                .constant(phase)
                .string(text)
                .int64(sinceMillis);
    }

    static TaskEntry read(ByteReader in) {
        return new TaskEntry(
                in.string(),
                in.string(),
                in.int32(),
                in.string(),
                in.string(),
                in.bool(),
                in.constant(TaskPhase.class),
                in.string(),
                in.int64());
    }

    void writeExtension(ByteWriter out) {
        details.write(out);
        out.int32(attempts)
                .list(networks, ByteWriter::string)
                .constant(result)
                .bool(hasStarted)
                .int64(createdMillis);
    }

    TaskEntry readExtension(ByteReader in) {
        return extension(TaskDetails.read(in), in.int32(), in.list(ByteReader::string), in.constant(TaskResult.class))
                .origin(in.bool(), in.int64());
    }
}
