package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.ReloadReply;
import io.dunlin.daemon.api.request.NodeRequests.Reload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code overlay-node reload}: reconciles a running node with its configuration file. */
@Command(
        name = "reload",
        description = {
            "Reload a node's configuration file.",
            "Creates the networks, local and remote endpoints, and services that were added to the file, and removes those that were deleted from it."
                    + " Everything else keeps running with its connections, including objects created from the CLI. An invalid file changes nothing."
                    + " SIGHUP has the same effect."
        },
        footer = {
            "  overlay-node reload --check    # dry run",
            "  overlay-node reload",
            "  overlay-node reload --json | jq .waiting"
        })
final class ReloadCommand extends ClientCommand {
    @Option(names = "--check", description = "Show what would change without applying it.")
    private boolean check;

    @Override
    Output execute(ControlClient node) throws IOException {
        ReloadReply reply = node.sendAndWait(
                new Reload(check),
                () -> printNotice(
                        "waiting for the node to finish reloading (Ctrl-C stops waiting but does not cancel the request)"));
        var lines = new ArrayList<>(reply.lines());
        if (check) {
            lines.addFirst("dry run of \"overlay-node reload\":");
        }
        return new Output(reply, List.copyOf(lines));
    }
}
