package io.dunlin.cli;

import io.dunlin.cli.output.Terminal;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.EngineApiReply;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.daemon.api.request.NodeRequests.GetEngineApi;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.text.StatusText;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code overlay-node status}: summarizes the state of a running node. */
@Command(
        name = "status",
        description = {
            "Show the status of a node.",
            "Shows its problems and their causes, followed by its reachability, its peers with their paths, and its networks, endpoints and services."
        },
        footer = {
            "  overlay-node status",
            "  overlay-node status --watch    # refresh every second until Ctrl-C",
            "  overlay-node status --check    # exit with 1 if there is a problem",
            "  overlay-node status --json | jq .problems"
        })
final class StatusCommand extends ClientCommand {
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(1);

    /** The ECMA-48 sequence that moves the cursor home and clears the screen. */
    private static final String CLEAR = "\u001b[H\u001b[2J";

    @Option(names = "--watch", description = "Refresh the status every second.")
    private boolean watch;

    @Option(names = "--check", description = "Print only the problems, and exit with 1 if there are any.")
    private boolean isCheck;

    private boolean hasProblems;

    @Override
    void validate() {
        if (watch && isCheck) {
            throw new BadInput("--check and --watch cannot be combined: use only one");
        }
    }

    @Override
    Output execute(ControlClient node) throws IOException {
        StatusReply status = node.send(new GetStatus());
        hasProblems = !status.problems().isEmpty();
        if (isCheck) {
            return new Output(status, StatusText.health(status));
        }
        var lines = new ArrayList<>(StatusText.lines(status));
        missingEngineApi(node).ifPresent(lines::add);
        return new Output(status, lines);
    }

    private static Optional<String> missingEngineApi(ControlClient node) throws IOException {
        try {
            EngineApiReply reply = node.send(new GetEngineApi());
            return reply.socket() == null ? Optional.of("no Engine API socket: " + reply.reason()) : Optional.empty();
        } catch (BadInput _) {
            return Optional.empty(); // The Java agent does not know the request.
        }
    }

    @Override
    int exitCode() {
        return isCheck && hasProblems ? ExitCode.FAILED : ExitCode.OK;
    }

    @Override
    boolean shouldRepeat() {
        if (!watch || !pause(REFRESH_INTERVAL)) {
            return false;
        }
        out().println(terminal() == Terminal.ANSI ? CLEAR : "");
        return true;
    }
}
