package io.dunlin.runners.programs;

import io.dunlin.runners.output.LineHeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The logger process, which reads a task's output from a pipe, adds a {@link LineHeader} with the time to each line, and
 * appends it to the task's segment files. Like the task, the logger outlives the node, so the stored output has
 * timestamps and stays bounded while the node is down. It exits when the last writer has closed the pipe.
 *
 * <p>Each iteration copies at most 1/8 of the task's {@linkplain OutputBudget#share disk quota}. When the current
 * segment file reaches 3/8 of the quota, the logger deletes the older segments and rotates to a new one. The total
 * therefore never exceeds the quota. If a write fails, the output is discarded, so that the program is neither blocked
 * nor killed.
 */
final class OutputLogger {
    /**
     * The script that writes the segments. It uses {@code dd}, which writes each read immediately; {@code head -c} would
     * buffer lines. It looks for the newest segment in each iteration, because the node renames a segment that it trims.
     */
    private static final String SCRIPT = """
            {
            tasks=$1 base=$2 total=$3 min=$4 max=$5
            while :; do
                set -- "$tasks"/*/
                share=$((total / $#))
                share=$((share > max ? max : share < min ? min : share))
                start=0 current=$base
                for file in "$base".[0-9]*; do
                    [ -e "$file" ] && [ "${file##*.}" -gt "$start" ] && start=${file##*.} current=$file
                done
                size=$(wc -c < "$current") || size=0
                if [ $((size)) -ge $((share * 3 / 8)) ]; then
                    for file in "$base" "$base".[0-9]*; do
                        [ "$file" = "$current" ] || [ ! -e "$file" ] || rm -f "$file"
                    done
                    current=$base.$((start + size))
                fi
                report=$(dd bs=2048 count=$((share / 8 / 2048)) 2>&1 >> "$current") ||
                    report=$(dd bs=65536 count=1 2>&1 > /dev/null) || exit
                case $report in "0+0 records in"*) exit 0 ;; esac
            done
            }
            """;

    private OutputLogger() {}

    /** Returns the logger's command line. The logger appends to any existing output of the task. */
    static List<String> command(TaskFiles files) throws IOException {
        return command(files, OutputBudget.DEFAULT, canAddTimestamps());
    }

    static List<String> command(TaskFiles files, OutputBudget budget, boolean addsTimestamps) throws IOException {
        return List.of(
                HostCommand.require("sh"),
                "-c",
                addsTimestamps ? LineHeader.FILTER + " | " + SCRIPT : SCRIPT,
                "dunlin-logger",
                String.valueOf(files.directory().getParent()),
                files.output().toString(),
                Long.toString(budget.total()),
                Long.toString(budget.minShare()),
                Long.toString(budget.maxShare()));
    }

    /** Returns whether this host has the tools that add timestamps. BusyBox's versions lack the required options. */
    static boolean canAddTimestamps() {
        try {
            byte[] line = HostCommand.run("sh", "-c", "echo test | " + LineHeader.FILTER)
                    .getBytes(StandardCharsets.UTF_8);
            return LineHeader.time(line, 0, line.length).isPresent();
        } catch (IOException e) {
            return false; // The output is stored without timestamps.
        }
    }
}
