package io.dunlin.cli;

import io.dunlin.cli.output.NetworkText;
import io.dunlin.cli.output.PathText;
import io.dunlin.cli.output.ServiceText;
import io.dunlin.cli.output.Table;
import io.dunlin.cli.output.Terminal;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.EngineApiReply;
import io.dunlin.daemon.api.reply.KeysReply;
import io.dunlin.daemon.api.reply.PathReply;
import io.dunlin.daemon.api.reply.ReachabilityReply;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.daemon.api.request.NodeRequests.GetEngineApi;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.node.Problem;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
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
    /** The maximum number of endpoints shown per network. The JSON output includes all of them. */
    private static final int MAX_ENDPOINTS = 20;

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
            return new Output(status, health(status));
        }
        var lines = new ArrayList<>(lines(status));
        missingEngineApi(node).ifPresent(lines::add);
        return new Output(status, lines);
    }

    private static Optional<String> missingEngineApi(ControlClient node) throws IOException {
        try {
            EngineApiReply reply = node.send(new GetEngineApi());
            return reply.socket() == null ? Optional.of("no Engine API socket: " + reply.reason()) : Optional.empty();
        } catch (BadInput _) {
            return Optional.empty(); // The Java agent and releases up to 0.2.0 do not know the request.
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

    private static List<String> health(StatusReply status) {
        var lines = new ArrayList<String>();
        lines.add("node " + status.node() + ", data path " + status.dataPath() + ", " + summary(status.problems()));
        status.problems().forEach(each -> lines.add("  " + each.subject() + ": " + each.detail()));
        return lines;
    }

    private static String summary(List<Problem> problems) {
        if (problems.isEmpty()) {
            return "everything is up";
        }
        if (problems.stream().allMatch(each -> each.kind().equals(Problem.WAITING))) {
            return problems.size() + " waiting";
        }
        return problems.size() == 1 ? "1 problem" : problems.size() + " problems";
    }

    static List<String> lines(StatusReply status) {
        var lines = new ArrayList<>(health(status));
        if (status.gossip() != null) {
            lines.add("gossip on " + status.gossip());
        }
        ReachabilityReply reachability = status.reachability();
        if (reachability != null && !reachability.state().equals("unknown")) {
            lines.add("reachability: " + PathText.summary(reachability));
        }
        addPeers(lines, status.peers());
        status.networks().forEach(network -> addNetwork(lines, network));
        status.services().forEach(service -> lines.add("service " + ServiceText.summary(service)));
        KeysReply keys = status.keys();
        if (keys != null) {
            lines.add("keys: " + NetworkText.keys(keys));
        }
        if (status.socket() != null) {
            lines.add("socket: " + status.socket());
        }
        if (status.cipher() != null) {
            lines.add("cipher: " + status.cipher());
        }
        return lines;
    }

    private static void addPeers(List<String> lines, List<StatusReply.Peer> peers) {
        if (peers.isEmpty()) {
            lines.add("no known peers");
            return;
        }
        var table =
                new Table("PEER", "STATE", "DATA PATH", "PACKETS", "LAST CONTACT", "ENDPOINTS", "KEYS", "RTT", "PATH");
        for (StatusReply.Peer peer : peers) {
            PathReply path = peer.state().equals("failed") ? null : peer.path();
            table.row(
                    peer.name(),
                    peer.state(),
                    peer.dataPath().isEmpty() ? "outbound-only" : peer.dataPath(),
                    peer.packets(),
                    lastContact(peer),
                    String.valueOf(peer.endpoints()),
                    Objects.requireNonNullElse(peer.keys(), ""),
                    path == null ? "" : PathText.roundTrip(path.roundTripMillis()),
                    path == null ? "" : PathText.kind(path));
        }
        lines.addAll(table.lines(""));
    }

    /** Returns the time of the last contact. Its absence means "never" only on the direct path, which is always probed. */
    private static String lastContact(StatusReply.Peer peer) {
        PathReply path = peer.path();
        return Objects.requireNonNullElse(
                peer.lastContact(), path == null || path.kind().equals("direct") ? "never" : "");
    }

    private static void addNetwork(List<String> lines, StatusReply.Network network) {
        lines.add("network " + network.name() + ": VNI " + network.vni() + ", " + String.join(", ", network.subnets())
                + ", MTU " + network.mtu() + (network.encrypted() ? ", encrypted" : "")
                + (network.internal() ? ", internal" : ""));
        if (network.endpoints().isEmpty()) {
            return;
        }
        var table = new Table("ENDPOINT", "ADDRESSES", "NODE", "WHERE");
        network.endpoints().stream()
                .limit(MAX_ENDPOINTS)
                .forEach(
                        each -> table.row(each.name(), String.join(", ", each.addresses()), each.node(), each.where()));
        lines.addAll(table.lines("  "));
        int more = network.endpoints().size() - MAX_ENDPOINTS;
        if (more > 0) {
            lines.add("  and " + more + " more (use --json to list all)");
        }
    }
}
