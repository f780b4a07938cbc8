package io.dunlin.cli;

import io.dunlin.cli.output.FlowText;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.FlowsReply;
import io.dunlin.daemon.api.request.FlowRequests.ListFlows;
import io.dunlin.daemon.api.spec.FlowSelection;
import java.io.IOException;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code overlay-node flows}: lists who has recently called whom. */
@Command(
        name = "flows",
        description = {
            "List who has recently called whom.",
            "Shows the caller, the target, the port, the verdict and the number of calls, most recent first."
        },
        footer = {"  overlay-node flows", "  overlay-node flows --all-nodes --service db --verdict refused"})
final class FlowsCommand extends ClientCommand {
    @Mixin
    private FlowFilterOptions filter = new FlowFilterOptions();

    @Option(
            names = "--all-nodes",
            description = "Ask the other nodes too. In a swarm, only a manager learns all their flows.")
    private boolean allNodes;

    @Override
    void validate() {
        var _ = filter.selection();
    }

    @Override
    Output execute(ControlClient node) throws IOException {
        FlowSelection only = filter.selection();
        FlowsReply reply =
                node.send(new ListFlows(allNodes ? "cluster" : null, only.endpoint(), only.service(), only.verdict()));
        return new Output(
                reply,
                reply.flows(),
                FlowText.table(reply, Instant.now()),
                reply.warnings().stream().map(each -> "warning: " + each).toList());
    }
}
