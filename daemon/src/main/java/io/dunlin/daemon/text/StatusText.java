package io.dunlin.daemon.text;

import io.dunlin.daemon.api.reply.KeysReply;
import io.dunlin.daemon.api.reply.PathReply;
import io.dunlin.daemon.api.reply.ReachabilityReply;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.node.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The output of {@code status}. */
public final class StatusText {
    /** The maximum number of endpoints shown per network. The JSON output includes all of them. */
    private static final int MAX_ENDPOINTS = 20;

    private StatusText() {}

    /** Returns the first lines, which name the node and its problems. */
    public static List<String> health(StatusReply status) {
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

    public static List<String> lines(StatusReply status) {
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
        lines.add("socket: " + status.socket());
        status.bottlenecks().forEach(each -> lines.add("bottleneck: " + each));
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
        return Objects.requireNonNullElse(peer.lastContact(), peer.path().kind().equals("direct") ? "never" : "");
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
