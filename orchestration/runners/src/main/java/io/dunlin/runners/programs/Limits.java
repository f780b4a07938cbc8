package io.dunlin.runners.programs;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits a task's CPU and memory usage with its own cgroup. Supports cgroup v2 (Linux, cgroup-v2.rst) and v1
 * (cgroup-v1/).
 *
 * @param root the host's cgroup mount point, normally {@code /sys/fs/cgroup}
 */
record Limits(Path root) {
    private static final String GROUP = "dunlin";

    /** The period to which the CPU quota applies, in microseconds. */
    private static final long PERIOD_MICROS = 100_000;

    private boolean isVersion2() {
        return Files.exists(root.resolve("cgroup.controllers"));
    }

    /**
     * Creates a task's cgroups.
     *
     * @return the {@code cgroup.procs} files, or an empty list if the task has no limits. A process joins the cgroups
     *     by writing its PID to these files
     * @throws IOException if the limits cannot be set on this host
     */
    List<Path> create(String task, TaskSpec spec) throws IOException {
        var procsFiles = new ArrayList<Path>();
        if (spec.cpus().isEmpty() && spec.memory().isEmpty()) {
            return procsFiles;
        }
        try {
            if (isVersion2()) {
                Path parent = PrivateFiles.createReadableDirectories(root.resolve(GROUP));
                Files.writeString(root.resolve("cgroup.subtree_control"), "+cpu +memory");
                Files.writeString(parent.resolve("cgroup.subtree_control"), "+cpu +memory");
                Path group = PrivateFiles.createReadableDirectories(parent.resolve(task));
                if (spec.cpus().isPresent()) {
                    Files.writeString(
                            group.resolve("cpu.max"), quota(spec.cpus().get()) + " " + PERIOD_MICROS);
                }
                if (spec.memory().isPresent()) {
                    Files.writeString(
                            group.resolve("memory.max"),
                            Long.toString(spec.memory().get()));
                }
                procsFiles.add(group.resolve("cgroup.procs"));
                return procsFiles;
            }
            if (spec.cpus().isPresent()) {
                Path group = PrivateFiles.createReadableDirectories(groupOf("cpu", task));
                Files.writeString(group.resolve("cpu.cfs_period_us"), Long.toString(PERIOD_MICROS));
                Files.writeString(
                        group.resolve("cpu.cfs_quota_us"),
                        Long.toString(quota(spec.cpus().get())));
                procsFiles.add(group.resolve("cgroup.procs"));
            }
            if (spec.memory().isPresent()) {
                Path group = PrivateFiles.createReadableDirectories(groupOf("memory", task));
                Files.writeString(
                        group.resolve("memory.limit_in_bytes"),
                        Long.toString(spec.memory().get()));
                procsFiles.add(group.resolve("cgroup.procs"));
            }
            return procsFiles;
        } catch (IOException e) {
            throw new IOException(
                    "cannot set CPU and memory limits on this host: " + e.getMessage()
                            + ". Omit --limit-cpu and --limit-memory, or exclude this node from the service",
                    e);
        }
    }

    /** Returns the {@code cgroup.procs} files of the cgroups that have been created for a task. */
    List<Path> existing(String task) {
        return parents().stream()
                .map(parent -> parent.resolve(GROUP).resolve(task).resolve("cgroup.procs"))
                .filter(Files::exists)
                .toList();
    }

    private List<Path> parents() {
        return List.of(root, root.resolve("cpu"), root.resolve("memory"));
    }

    private static long quota(double cpus) {
        return Math.max(1000, Math.round(cpus * PERIOD_MICROS)); // the minimum that Linux accepts
    }

    private Path groupOf(String controller, String task) {
        return root.resolve(controller).resolve(GROUP).resolve(task);
    }

    /** Removes a task's cgroups after its processes have exited. Also removes the parent cgroup if it is then empty. */
    void remove(String task) throws IOException {
        for (Path parent : parents()) {
            if (Files.deleteIfExists(
                    parent.resolve(GROUP).resolve(task))) { // a cgroup's control files do not prevent its removal
                removeIfEmpty(parent.resolve(GROUP));
            }
        }
    }

    private static void removeIfEmpty(Path parent) {
        try {
            Files.deleteIfExists(parent);
        } catch (IOException e) {
            // other tasks still use the parent cgroup
        }
    }
}
