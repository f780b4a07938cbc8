package io.dunlin.cli;

import io.dunlin.cli.output.LogText;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.OutputReply;
import io.dunlin.daemon.api.request.ServiceRequests.GetTaskOutput;
import io.dunlin.daemon.api.spec.LogTimes;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.text.JsonText;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.time.Clock;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node service logs}: prints the output of a service's tasks on all nodes. */
@Command(
        name = "logs",
        description = "Show the logs of a service's current and finished tasks, or of one task.",
        footer = {
            "  overlay-node service logs web",
            "  overlay-node service logs --tail 20 --follow web",
            "  overlay-node service logs --since 10m --timestamps web",
            "  overlay-node service logs --raw k3a9x2    # one task, by the start of its ID"
        })
final class ServiceLogsCommand extends ConsoleCommand implements Callable<Integer> {
    /** The most lines per task in a snapshot. */
    private static final int MAX_SNAPSHOT_LINES = 10_000;

    @Parameters(index = "0", paramLabel = "SERVICE|TASK", description = "The service name, or a task ID.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Option(
            names = {"--tail", "-n"},
            paramLabel = "LINES",
            description = "Show only the last LINES lines of each task. Default: all.")
    private String tail = "all";

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "Show only the lines since a time (2026-03-01T12:00:00Z) or a duration ago (10m).")
    private @Nullable String since;

    @Option(
            names = {"--follow", "-f"},
            description = "Follow the logs until Ctrl-C.")
    private boolean follows;

    @Option(
            names = {"--timestamps", "-t"},
            description = "Show the time of each line.")
    private boolean hasTimestamps;

    @Option(names = "--raw", description = "Print the lines unchanged, without the task's name.")
    private boolean isRaw;

    @Option(names = "--json", description = "Print the last 256 KiB of each current task's log as one JSON object.")
    private boolean json;

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private NetworkOption network = new NetworkOption();

    @Mixin
    private ControlOptions nodeOptions = new ControlOptions();

    @Override
    public Integer call() throws IOException {
        var selection =
                new LogReader.Selection(network.value(), name, lines(), since == null ? null : resolve(since), follows);
        boolean fitsSnapshot = since == null && !hasTimestamps && !isRaw && format.value() == null;
        if (json && !fitsSnapshot) {
            throw new BadInput("--json cannot be combined with --since, --timestamps, --raw or --format:"
                    + " use --format json instead");
        }
        if (json) {
            return printSnapshots(selection.tail());
        }
        LogPrinter.Format lineFormat = format.value() == FormatOption.Format.JSON
                ? (task, line) -> JsonText.line(LogText.object(task, line))
                : new LogText(hasTimestamps, isRaw)::format;
        var printer = new LogPrinter(out(), err(), lineFormat);
        try (var node = ControlClient.connect(nodeOptions.socket())) {
            return new LogReader(node::sendAndWait, node::sendAndWait, selection, printer).read()
                    ? ExitCode.OK
                    : ExitCode.FAILED;
        }
    }

    private @Nullable Integer lines() {
        if (tail.equals("all")) {
            return null;
        }
        if (!tail.matches("\\+?\\d{1,9}")) {
            throw new BadInput("invalid --tail " + tail + ": expected a number of lines, or all");
        }
        int lines = Integer.parseInt(tail);
        if (json && lines > MAX_SNAPSHOT_LINES) {
            throw new BadInput("invalid --tail " + lines + ": expected 0 to " + MAX_SNAPSHOT_LINES);
        }
        return lines;
    }

    /** Resolves {@code --since} once, so that a duration does not move while the logs are read. */
    private static String resolve(String since) {
        return BadInput.validated(
                "invalid --since ", () -> LogTimes.format(LogTimes.parse(since, Clock.system(ZoneId.systemDefault()))));
    }

    /** Prints the end of each task's log as one JSON object, and repeats that to follow the logs. */
    private int printSnapshots(@Nullable Integer lines) throws IOException {
        var positions = new HashMap<String, String>();
        boolean isComplete = true;
        do {
            OutputReply reply;
            try (var node = ControlClient.connect(nodeOptions.socket())) {
                reply = node.sendAndWait(new GetTaskOutput(network.value(), name, lines, positions));
            }
            out().println(JsonText.indented(reply));
            for (OutputReply.Output task : reply.tasks()) {
                if (!task.position().isEmpty()) {
                    positions.put(task.id(), task.position());
                } else if (!task.text().isEmpty()) {
                    isComplete = false; // Output always comes with a position, so this text is an error message.
                }
            }
        } while (follows && !out().checkError() && ClientCommand.pause(LogReader.POLL_INTERVAL));
        return isComplete || follows ? ExitCode.OK : ExitCode.FAILED;
    }
}
