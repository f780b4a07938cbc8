package io.dunlin.runners.programs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;

/**
 * The logger process, which copies a task's output from a pipe to its {@link OutputFile}. Like the task, the logger
 * outlives the node, so the stored output stays bounded while the node is down. It exits when the last writer has
 * closed the pipe.
 *
 * <p>Each iteration copies at most 1/8 of the task's {@linkplain OutputBudget#share disk quota}. When the current
 * segment file reaches 3/8 of the quota, the logger deletes the previous segment and rotates to a new one. The total
 * therefore never exceeds the quota. If a write fails, the output is discarded, so that the program is neither blocked
 * nor killed.
 */
final class OutputLogger {
    /**
     * The logger script. It uses {@code dd}, which writes each read immediately; {@code head -c} would buffer lines.
     */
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

    /** Returns the logger's command line. The logger appends to any existing output of the task. */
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
