package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.WhoisReply;
import io.dunlin.daemon.api.request.CallerRequests.Whois;
import io.dunlin.daemon.errors.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node whois}: shows the endpoint behind an overlay address. */
@Command(
        name = "whois",
        description = {
            "Show the endpoint that has an overlay address.",
            "Shows its name, node, services and labels, and whether its network is encrypted. Exits with 1 if the address"
                    + " is not that of a workload, as for a client of a published port."
        },
        footer = {
            "  overlay-node whois 10.0.0.7",
            "  overlay-node whois --network backend --json 10.0.0.7:49152 | jq .caller.services"
        })
final class WhoisCommand extends ClientCommand {
    @Parameters(paramLabel = "ADDRESS", description = "An IP address. A port after it is ignored.")
    private String address = "";

    @Option(
            names = "--network",
            paramLabel = "NAME",
            description = "Search only this network. Default: the one whose subnets contain the address.")
    private @Nullable String network;

    private boolean isFound;

    @Override
    Output execute(ControlClient node) throws IOException {
        WhoisReply reply = node.send(new Whois(address, network));
        WhoisReply.Endpoint caller = reply.caller();
        isFound = caller != null;
        return caller == null
                ? new Output(reply, List.of(reply), List.of(), List.of(Objects.requireNonNull(reply.reason())))
                : new Output(reply, describe(caller));
    }

    private static List<String> describe(WhoisReply.Endpoint caller) {
        List<String> labels = caller.labels().entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .toList();
        return List.of(
                "Endpoint:   " + caller.endpoint(),
                "Node:       " + (caller.node().isEmpty() ? "none (static remote)" : caller.node()),
                "Network:    " + caller.network() + (caller.encrypted() ? " (encrypted)" : " (not encrypted)"),
                "Addresses:  " + list(caller.addresses()),
                "Services:   " + list(caller.services()),
                "Labels:     " + list(labels),
                "Verified:   " + (caller.verified() ? "yes" : "no"));
    }

    private static String list(List<String> values) {
        return values.isEmpty() ? "-" : String.join(", ", values);
    }

    @Override
    int exitCode() {
        return isFound ? ExitCode.OK : ExitCode.FAILED;
    }
}
