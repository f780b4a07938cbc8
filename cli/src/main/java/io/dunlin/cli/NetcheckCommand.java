package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.NetcheckReply;
import io.dunlin.daemon.api.request.NodeRequests.Netcheck;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.text.PathText;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code overlay-node netcheck}: reports how other nodes can reach a running node. */
@Command(
        name = "netcheck",
        description = {
            "Check whether other nodes can dial this node.",
            "Asks another member to dial each of the node's ports. Shows the result, the type of NAT, and the node's links,"
                    + " proxy and relay limits, followed by a remedy for each fault. Exits with 1 if a fault prevents traffic."
        },
        footer = {"  overlay-node netcheck", "  overlay-node netcheck --json | jq .reachability.nat"})
final class NetcheckCommand extends ClientCommand {
    @Option(names = "--timeout", paramLabel = "TIME", description = "Set the timeout of the check. Default: 10s.")
    private @Nullable String timeout;

    private boolean hasFault;

    @Override
    Output execute(ControlClient node) throws IOException {
        NetcheckReply check = node.sendAndWait(new Netcheck(timeout));
        hasFault = check.findings().stream().anyMatch(NetcheckReply.Finding::fault);
        return new Output(check, PathText.report(check));
    }

    @Override
    int exitCode() {
        return hasFault ? ExitCode.FAILED : ExitCode.OK;
    }
}
