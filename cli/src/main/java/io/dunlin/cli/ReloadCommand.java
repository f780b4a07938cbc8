package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.ReloadReply;
import io.dunlin.daemon.api.request.NodeRequests.Reload;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code overlay-node reload}: brings a running node to what its file says now. */
@Command(
        name = "reload",
        description =
                "Has a running node read its file again: networks, endpoints, remotes and services that the file wants no more are taken down,"
                        + " new ones are put up, and all others stay up with their connections. A file that is wrong changes nothing. SIGHUP"
                        + " does the same. What commands made stays.",
        footer = {
            "  overlay-node reload --check              what would change",
            "  overlay-node reload",
            "  overlay-node reload --json | jq .waiting"
        })
final class ReloadCommand extends Question {
    @Option(names = "--check", description = "Say what would change, and change nothing.")
    private boolean check;

    @Override
    Answer ask(ControlClient node) throws IOException {
        ReloadReply reply = node.sendAndWait(
                new Reload(check),
                () -> say("the node is still at it (Ctrl-C ends this command and not what the node does)"));
        var lines = new ArrayList<>(reply.lines());
        if (check) {
            lines.addFirst("with \"overlay-node reload\":");
        }
        return new Answer(reply, List.copyOf(lines));
    }
}
