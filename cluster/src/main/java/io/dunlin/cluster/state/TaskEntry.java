package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import java.util.List;

/**
 * One instance of a service on one node.
 *
 * @param id of this task alone
 * @param service its id
 * @param slot its number in the service, from 1; 0: the service runs on every node
 * @param node its id
 * @param run what the task runs, as the service's settings had it when the task was made
 * @param isWanted whether it is to run. Otherwise the node ends it, and then it is gone from here
 * @param text why it does not run, for people
 * @param sinceMillis when the phase began, in milliseconds since 1970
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
    private static final int OF_ID = 6;

    /** A task that its node has not heard of yet. */
    public static TaskEntry of(String id, String service, int slot, String node, String run) {
        return new TaskEntry(id, service, slot, node, run, true, TaskPhase.ASSIGNED, "", 0);
    }

    TaskEntry unwanted() {
        return new TaskEntry(id, service, slot, node, run, false, phase, text, sinceMillis);
    }

    TaskEntry phase(TaskPhase other, String why, long nowMillis) {
        return new TaskEntry(id, service, slot, node, run, isWanted, other, why, nowMillis);
    }

    /** Returns the beginning of the id, which the names of the task's endpoint end with. */
    public String shortId() {
        return shortId(id);
    }

    /** Returns the beginning of a task's id. */
    public static String shortId(String id) {
        return id.substring(0, Math.min(OF_ID, id.length()));
    }

    /** Returns the names of the secrets that it gets. */
    public List<String> secrets() {
        return TaskText.of(run).secrets();
    }

    public boolean isRunning() {
        return phase == TaskPhase.RUNNING || phase == TaskPhase.COMPLETE;
    }

    void write(ByteWriter out) {
        out.text(id)
                .text(service)
                .small(slot)
                .text(node)
                .text(run)
                .flag(isWanted)
                .constant(phase)
                .text(text)
                .number(sinceMillis);
    }

    static TaskEntry read(ByteReader in) {
        return new TaskEntry(
                in.text(),
                in.text(),
                in.small(),
                in.text(),
                in.text(),
                in.flag(),
                in.constant(TaskPhase.class),
                in.text(),
                in.number());
    }
}
