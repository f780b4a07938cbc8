package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.ExplainReply;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.request.NetworkRequests.ListNetworks;
import io.dunlin.daemon.api.request.NodeRequests.Explain;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.text.ExplainText;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node explain}: says why a client can or cannot reach a target. */
@Command(
        name = "explain",
        description = {
            "Say why a client cannot reach a service, an endpoint or a published port.",
            "Makes a real connection attempt, prints one line for each stage, and ends with the cause and its fix. Run it"
                    + " on the client's node. Exits with 0 only if the target is reachable."
        },
        footer = {
            "  overlay-node explain --from api.1 db:5432",
            "  overlay-node explain dns:53/udp",
            "  overlay-node explain host2:8080    # a published port"
        })
final class ExplainCommand extends ClientCommand {
    @Parameters(
            paramLabel = "NAME:PORT[/udp]",
            description = "The name or address of a service, an endpoint or a node, and a port.")
    private String target = "";

    @Option(
            names = "--from",
            paramLabel = "ENDPOINT",
            description = "Connect from this local endpoint or task. Default: an agent's own, or else a temporary one.")
    private @Nullable String from;

    @Option(
            names = "--network",
            paramLabel = "NAME",
            description = "Connect from this network. Default: the one that has the target.")
    private @Nullable String network;

    private boolean isReachable;

    @Override
    Output execute(ControlClient node) throws IOException {
        ExplainReply reply = ask(node);
        isReachable = reply.verdict().equals(ExplainReply.REACHABLE);
        return new Output(reply, ExplainText.lines(reply));
    }

    /** Sends the request. If it is rejected, and the node does not know the network, names those that it knows. */
    private ExplainReply ask(ControlClient node) throws IOException {
        try {
            return node.send(new Explain(target, from, network));
        } catch (BadInput e) {
            if (network == null) {
                throw e;
            }
            List<String> known;
            try {
                known = node.send(new ListNetworks(null)).networks().stream()
                        .filter(each -> !each.notAttached())
                        .map(NetworksReply.Network::name)
                        .toList();
            } catch (IOException | BadInput hint) {
                e.addSuppressed(hint);
                throw e;
            }
            throw known.isEmpty() || known.contains(network)
                    ? e
                    : new BadInput(e.getMessage() + "; this node knows the networks " + String.join(", ", known), e);
        }
    }

    @Override
    int exitCode() {
        return isReachable ? ExitCode.OK : ExitCode.FAILED;
    }
}
