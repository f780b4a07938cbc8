package io.dunlin.runners.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The disk quota for the output of a node's program tasks, in bytes. All tasks get equal shares.
 *
 * @param total the quota for all tasks together
 * @param minShare the minimum quota per task, even if the sum exceeds the total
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
     * Trims the stored output of every task to its disk quota. Starting a task lowers the quota of all others, but a
     * task's logger process applies the new quota only when the task writes more output.
     *
     * @param tasks the directory that contains one subdirectory per task
     */
    void enforce(Path tasks) throws IOException {
        List<Path> all;
        try (Stream<Path> listed = Files.list(tasks)) {
            all = listed.filter(Files::isDirectory).toList();
        }
        for (Path task : all) {
            new OutputFile(new TaskFiles(task).output()).trim(share(all.size()));
        }
    }
}
