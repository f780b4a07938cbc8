package io.dunlin.cluster.scheduler;

/** Tells users how to make a node run a kind of task. */
public final class TaskKinds {
    private TaskKinds() {}

    /** Returns the remedy for a node that has no runner for this kind of task. */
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
