package io.dunlin.runners.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The disk space for the output of a node's programs, in bytes. All tasks get equal shares.
 *
 * @param total the space for all tasks together
 * @param minShare the minimum space per task, even if the sum exceeds the total
 * @param maxShare the maximum space per task
 */
record OutputBudget(long total, long minShare, long maxShare) {
    static final OutputBudget DEFAULT = new OutputBudget(256 << 20, 64 << 10, 8 << 20);

    /**
     * Returns each task's share, in bytes, for the given number of tasks. {@link OutputLogger} uses the same formula.
     */
    long share(int tasks) {
        return Math.clamp(total / Math.max(1, tasks), minShare, maxShare);
    }

    /**
     * Trims every task's output to its share. A new task reduces the shares, and the logger of a task that has stopped
     * printing would not notice.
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
