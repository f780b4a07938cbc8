package io.dunlin.cli;

import io.dunlin.cli.output.FlowText;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.FlowsReply;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import io.dunlin.daemon.api.request.FlowRequests.GetServiceMap;
import io.dunlin.daemon.api.request.FlowRequests.ListFlows;
import io.dunlin.daemon.api.spec.FlowSelection;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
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
        footer = {
            "  overlay-node flows",
            "  overlay-node flows --all-nodes --service db --verdict refused",
            "  overlay-node flows --suggest-rules --service db"
        })
final class FlowsCommand extends ClientCommand {
    @Mixin
    private FlowFilterOptions filter = new FlowFilterOptions();

    @Option(
            names = "--all-nodes",
            description = "Ask the other nodes too. In a swarm, only a manager learns all their flows.")
    private boolean allNodes;

    @Option(
            names = "--suggest-rules",
            description =
                    "Print the commands that make each service admit the calls seen on all nodes. Changes nothing.")
    private boolean suggestRules;

    @Override
    void validate() {
        FlowSelection only = filter.selection();
        if (suggestRules && (only.endpoint() != null || only.verdict() != null)) {
            throw new BadInput("--suggest-rules must consider all callers: remove --endpoint and --verdict");
        }
    }

    @Override
    Output execute(ControlClient node) throws IOException {
        FlowSelection only = filter.selection();
        if (suggestRules) {
            return suggest(node.send(new GetServiceMap()), only.service());
        }
        FlowsReply reply =
                node.send(new ListFlows(allNodes ? "cluster" : null, only.endpoint(), only.service(), only.verdict()));
        if (reply.flows().isEmpty()) {
            filter.unknownNames(node).forEach(this::printNotice);
        }
        return new Output(
                reply,
                reply.flows(),
                FlowText.table(reply, Instant.now()),
                reply.warnings().stream().map(each -> "warning: " + each).toList());
    }

    private static Output suggest(ServiceMapReply map, @Nullable String name) {
        List<ServiceMapReply.Service> services = map.services().stream()
                .filter(service -> name == null || service.name().equalsIgnoreCase(name))
                .toList();
        if (name != null && services.isEmpty()) {
            throw new BadInput("unknown service \"" + name + "\": list the services with overlay-node service ls");
        }
        var selected = new ServiceMapReply(services, map.calls(), map.warnings(), map.since(), map.nodes());
        return new Output(selected, FlowText.suggestions(selected, Instant.now()));
    }
}
