package io.dunlin.runners.programs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;

/**
 * The process that copies a task's output from a pipe to its {@link OutputFile}. Like the task, it outlives the node, so
 * the output stays bounded while the node is down. It exits when the last writer has closed the pipe.
 *
 * <p>It copies in rounds of at most an eighth of the task's {@linkplain OutputBudget#share share}. Once a segment has
 * three eighths, it starts the next and deletes the one before, so two segments never exceed the share. If it cannot
 * write, it discards output, and the program is neither blocked nor killed.
 */
final class OutputLogger {
    /** {@code dd} writes each read at once, whereas {@code head -c} would hold lines back in its buffer. */
    private static final String SCRIPT = """
            tasks=$1 base=$2 previous=$3 current=$4 start=$5 total=$6 min=$7 max=$8
            while :; do
                set -- "$tasks"/*/
                share=$((total / $#))
                share=$((share > max ? max : share < min ? min : share))
                size=$(wc -c < "$current") || size=0
                if [ $((size)) -ge $((share * 3 / 8)) ]; then
                    [ -z "$previous" ] || rm -f "$previous"
                    start=$((start + size)) previous=$current
                    current=$base.$start
                fi
                report=$(dd bs=2048 count=$((share / 8 / 2048)) 2>&1 >> "$current") ||
                    report=$(dd bs=65536 count=1 2>&1 > /dev/null) || exit
                case $report in "0+0 records in"*) exit 0 ;; esac
            done
            """;

    private OutputLogger() {}

    /** Returns the command, which continues the output that the task has already. */
    static List<String> command(TaskFiles files) throws IOException {
        return command(files, OutputBudget.DEFAULT);
    }

    static List<String> command(TaskFiles files, OutputBudget budget) throws IOException {
        NavigableMap<Long, Path> segments = new OutputFile(files.output()).segments();
        long start = segments.isEmpty() ? 0 : segments.lastKey();
        Long before = segments.lowerKey(start);
        return List.of(
                HostCommand.require("sh"),
                "-c",
                SCRIPT,
                "dunlin-logger",
                String.valueOf(files.directory().getParent()),
                files.output().toString(),
                before == null ? "" : String.valueOf(segments.get(before)),
                segments.getOrDefault(start, files.output()).toString(),
                Long.toString(start),
                Long.toString(budget.total()),
                Long.toString(budget.minShare()),
                Long.toString(budget.maxShare()));
    }
}
