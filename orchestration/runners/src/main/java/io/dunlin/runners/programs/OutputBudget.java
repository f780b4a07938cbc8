package io.dunlin.runners.programs;

import io.dunlin.runners.output.OutputFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The disk quota for the log output of a node's program tasks, in bytes. The quota is divided equally among the tasks.
 *
 * @param total the combined quota of all tasks
 * @param minShare the minimum quota per task, which applies even if the per-task quotas then add up to more than
 *     {@code total}
 * @param maxShare the maximum quota per task
 */
record OutputBudget(long total, long minShare, long maxShare) {
    static final OutputBudget DEFAULT = new OutputBudget(256 << 20, 64 << 10, 8 << 20);

    /**
     * Returns the disk quota per task, in bytes, for the given number of tasks. {@link OutputLogger} uses the same
     * formula.
     */
    long share(int tasks) {
        return Math.clamp(total / Math.max(1, tasks), minShare, maxShare);
    }

    /**
     * Trims every task's stored output to its disk quota. This is needed when a task starts, because each new task
     * reduces the other tasks' quotas. Their logger processes do not apply the lower quota until there is more output
     * to write.
     *
     * @param tasks the directory that contains one subdirectory per task
     */
    void enforce(Path tasks) throws IOException {
        List<String> all = TaskFiles.tasksIn(tasks);
        for (String task : all) {
            new OutputFile(new TaskFiles(tasks.resolve(task)).output()).trim(share(all.size()));
        }
    }
}
