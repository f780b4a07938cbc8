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
 * @param minShare the space that each task gets even if that exceeds the total
 * @param maxShare the most that one task gets
 */
record OutputBudget(long total, long minShare, long maxShare) {
    static final OutputBudget DEFAULT = new OutputBudget(256 << 20, 64 << 10, 8 << 20);

    /** Returns the space of each of that many tasks. The {@link OutputLogger} calculates the same. */
    long share(int tasks) {
        return Math.clamp(total / Math.max(1, tasks), minShare, maxShare);
    }

    /**
     * Trims every task's output to its share. A new task makes the shares smaller, and the logger of a task that has
     * stopped printing would not notice.
     *
     * @param tasks the directory that has a directory for each task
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
