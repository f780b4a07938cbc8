package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.util.List;

/**
 * A task in the cluster state: one instance of a service on one node.
 *
 * @param id the task's unique ID
 * @param service the ID of its service
 * @param slot the slot number within the service, starting at 1; 0 for a global service
 * @param node the ID of the node that it is assigned to
 * @param run the encoded task specification, copied from the service when the task was created
 * @param isWanted whether the desired state is running. Otherwise the node stops the task, which is then removed from
 *     the state
 * @param text the human-readable status message, such as the reason for a failure
 * @param sinceMillis when the current phase began, in milliseconds since the epoch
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
        long sinceMillis) {
    private static final int SHORT_ID_LENGTH = 6;

    /** Returns a newly assigned task, which its node has not acknowledged yet. */
    public static TaskEntry of(String id, String service, int slot, String node, String run) {
        return new TaskEntry(id, service, slot, node, run, true, TaskPhase.ASSIGNED, "", 0);
    }

    TaskEntry markedForShutdown() {
        return new TaskEntry(id, service, slot, node, run, false, phase, text, sinceMillis);
    }

    TaskEntry phase(TaskPhase other, String message, long nowMillis) {
        return new TaskEntry(id, service, slot, node, run, isWanted, other, message, nowMillis);
    }

    /** Returns the short task ID, which is used as the suffix of the task's endpoint name. */
    public String shortId() {
        return shortId(id);
    }

    /** Returns the short form of a task ID: its first six characters. */
    public static String shortId(String id) {
        return id.substring(0, Math.min(SHORT_ID_LENGTH, id.length()));
    }

    /** Returns the names of the secrets that the task uses. */
    public List<String> secrets() {
        return EncodedTaskSpec.of(run).secrets();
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
}
