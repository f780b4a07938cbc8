package io.dunlin.runners.programs;

import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Bounds what a task uses, by a control group of its own (Linux, cgroup-v2.rst; where a host still has version 1, cgroup-v1/).
 *
 * @param root where the host's control groups are: {@code /sys/fs/cgroup}
 */
record Limits(Path root) {
    private static final String GROUP = "dunlin";

    /** In which a task may use its share of the processors, in microseconds. */
    private static final long PERIOD = 100_000;

    private boolean isVersion2() {
        return Files.exists(root.resolve("cgroup.controllers"));
    }

    /**
     * Makes the groups of a task.
     *
     * @return files that a process writes its number to, to be in them; none: the task has no limits
     * @throws IOException if this host bounds nothing
     */
    List<Path> make(String task, TaskSpec spec) throws IOException {
        var entrances = new ArrayList<Path>();
        if (spec.cpus().isEmpty() && spec.memory().isEmpty()) {
            return entrances;
        }
        try {
            if (isVersion2()) {
                Path parent = Files.createDirectories(root.resolve(GROUP));
                Files.writeString(root.resolve("cgroup.subtree_control"), "+cpu +memory");
                Files.writeString(parent.resolve("cgroup.subtree_control"), "+cpu +memory");
                Path group = Files.createDirectories(parent.resolve(task));
                if (spec.cpus().isPresent()) {
                    Files.writeString(
                            group.resolve("cpu.max"), quota(spec.cpus().get()) + " " + PERIOD);
                }
                if (spec.memory().isPresent()) {
                    Files.writeString(
                            group.resolve("memory.max"),
                            Long.toString(spec.memory().get()));
                }
                entrances.add(group.resolve("cgroup.procs"));
                return entrances;
            }
            if (spec.cpus().isPresent()) {
                Path group = Files.createDirectories(groupOf("cpu", task));
                Files.writeString(group.resolve("cpu.cfs_period_us"), Long.toString(PERIOD));
                Files.writeString(
                        group.resolve("cpu.cfs_quota_us"),
                        Long.toString(quota(spec.cpus().get())));
                entrances.add(group.resolve("cgroup.procs"));
            }
            if (spec.memory().isPresent()) {
                Path group = Files.createDirectories(groupOf("memory", task));
                Files.writeString(
                        group.resolve("memory.limit_in_bytes"),
                        Long.toString(spec.memory().get()));
                entrances.add(group.resolve("cgroup.procs"));
            }
            return entrances;
        } catch (IOException e) {
            throw new IOException(
                    "this host lets the node bound no processors and memory: " + e.getMessage()
                            + ". Leave out --limit-cpu and --limit-memory, or keep the service from this node",
                    e);
        }
    }

    private static long quota(double cpus) {
        return Math.max(1000, Math.round(cpus * PERIOD)); // the least that Linux takes
    }

    private Path groupOf(String controller, String task) {
        return root.resolve(controller).resolve(GROUP).resolve(task);
    }

    /** Removes the groups of a task that has no processes any more, and those of the node with the last one. */
    void remove(String task) throws IOException {
        for (Path parent : List.of(root, root.resolve("cpu"), root.resolve("memory"))) {
            if (Files.deleteIfExists(
                    parent.resolve(GROUP).resolve(task))) { // its files are the kernel's, and no obstacle
                removeIfEmpty(parent.resolve(GROUP));
            }
        }
    }

    private static void removeIfEmpty(Path parent) {
        try {
            Files.deleteIfExists(parent);
        } catch (IOException e) {
            // other tasks are in it
        }
    }
}
