package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.OutputReply;
import io.dunlin.daemon.api.request.ServiceRequests.GetTaskOutput;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code overlay-node service logs}: prints the output of a service's tasks on all nodes. */
@Command(
        name = "logs",
        description = "Show the logs of a service's tasks on all nodes.",
        footer = {"  overlay-node service logs web", "  overlay-node service logs --tail 20 --follow web"})
final class ServiceLogsCommand extends ServiceCommand.SingleServiceCommand {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final int MAX_LINES = 10_000;

    @Option(
            names = {"--tail", "-n"},
            paramLabel = "LINES",
            description = "Show only the last LINES lines of each task. Default: all retained lines, up to 10000.")
    private @Nullable Integer lines;

    @Option(
            names = {"--follow", "-f"},
            description = "Follow the logs until Ctrl-C.")
    private boolean follows;

    private final Map<String, String> positions = new HashMap<>();
    private boolean isIncomplete;

    @Override
    void validate() {
        if (lines != null && (lines < 0 || lines > MAX_LINES)) {
            throw new BadInput("invalid --tail " + lines + ": expected 0 to " + MAX_LINES);
        }
    }

    @Override
    Output execute(ControlClient node) throws IOException {
        OutputReply output = node.send(new GetTaskOutput(network(), service(), lines, positions));
        var text = new ArrayList<String>();
        for (OutputReply.Output task : output.tasks()) {
            List<String> own = task.text().lines().toList();
            own.forEach(line -> text.add(task.name() + "@" + task.node() + " | " + line));
            if (!task.position().isEmpty()) {
                positions.put(task.id(), task.position());
            } else if (!task.text().isEmpty() && !task.node().isEmpty()) {
                // Real log output always comes with a log position to resume from, so text without a position is an
                // error message.
                isIncomplete = true;
            }
        }
        return new Output(output, output.tasks(), text);
    }

    @Override
    int exitCode() {
        return isIncomplete && !follows ? ExitCode.FAILED : ExitCode.OK;
    }

    @Override
    boolean shouldRepeat(PrintWriter out) {
        out.flush();
        return follows && pause(POLL_INTERVAL);
    }
}
