package io.dunlin.swarm.scheduler;

import io.dunlin.cluster.state.NodeCapacity;
import io.dunlin.cluster.state.Resources;

/** Interprets the task kinds that nodes report, and explains how to enable a kind on a node. */
public final class TaskKinds {
    /** The pseudo kind that a node reports before it restarts without stopping its tasks. */
    public static final String RESTARTING = "(restarting)";

    /** The pseudo kind that a node reports while it cannot write its files. */
    public static final String CANNOT_STORE = "(cannot store)";

    private TaskKinds() {}

    /** Returns whether a node has announced its shutdown, by reporting neither task kinds nor resources. */
    public static boolean isShutDown(NodeCapacity capacity) {
        return capacity.kinds().isEmpty() && capacity.resources().equals(Resources.NONE);
    }

    /** Returns instructions for enabling the given kind of task on a node that has no runner for it. */
    public static String remedy(String kind) {
        return switch (kind) {
            case "image" ->
                "start overlay-node with --docker, or embed the node with SwarmConfig.runs(TaskRunners.containers(socket))";
            case "program" ->
                "run overlay-node as root, or embed the node with SwarmConfig.runs(TaskRunners.programs(directory))";
            default -> "register a TaskRunner with SwarmConfig.runs";
        };
    }
}
