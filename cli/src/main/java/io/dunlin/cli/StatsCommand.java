package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.KeysReply;
import io.dunlin.daemon.api.reply.StatsReply;
import io.dunlin.daemon.api.request.NodeRequests.GetStats;
import io.dunlin.daemon.text.NetworkText;
import io.dunlin.node.ClusterStats;
import io.dunlin.vxlan.io.Traffic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;

/** {@code overlay-node stats}: shows a running node's counters. */
@Command(
        name = "stats",
        description = {"Show a node's packet counters.", "Counts packets by stage, and dropped packets by reason."},
        footer = {
            "  overlay-node stats",
            "  overlay-node stats --node host1 --json | jq .drops",
            "  watch -d overlay-node stats --control /run/dunlin/host1.sock"
        })
final class StatsCommand extends ClientCommand {
    @Override
    Output execute(ControlClient node) throws IOException {
        StatsReply stats = node.send(new GetStats());
        return new Output(stats, lines(stats));
    }

    private static List<String> lines(StatsReply stats) {
        var lines = new ArrayList<String>();
        lines.add("node " + stats.node() + ", data path: " + stats.socket());
        for (var network : stats.networks()) {
            lines.add("network " + network.name() + ": VNI " + network.vni() + ", MTU " + network.mtu()
                    + ", local endpoints " + network.endpoints() + ", remote " + network.remotes()
                    + text(network.traffic()));
        }
        ClusterStats cluster = stats.cluster();
        if (cluster != null) {
            lines.add("cluster: members " + cluster.members() + ", other nodes " + cluster.nodes()
                    + ", their endpoints " + cluster.endpoints() + ", conflicts " + cluster.conflicts());
            cluster.refused()
                    .forEach((reason, count) -> lines.add("cluster: refused " + count + " for "
                            + reason.name().toLowerCase(Locale.ROOT)));
        }
        KeysReply keys = stats.keys();
        if (keys != null) {
            lines.add("keys: " + NetworkText.keys(keys));
        }
        lines.add("");
        stats.counters().forEach((counter, count) -> lines.add(row(count, counter.name(), counter.description())));
        lines.add("");
        if (stats.drops().isEmpty()) {
            lines.add("no packets dropped");
        } else {
            lines.add("dropped:");
            stats.drops().forEach((reason, count) -> lines.add(row(count, reason.name(), reason.description())));
        }
        if (!stats.errors().isEmpty()) {
            lines.add("");
            lines.add("failures:");
            stats.errors().forEach((error, count) -> lines.add(String.format(Locale.ROOT, "%,16d  %s", count, error)));
        }
        return lines;
    }

    private static String text(Traffic traffic) {
        return String.format(
                Locale.ROOT, ", sent %,d bytes, received %,d", traffic.sentBytes(), traffic.receivedBytes());
    }

    private static String row(long count, String name, String description) {
        return String.format(
                Locale.ROOT,
                "%,16d  %-26s %s",
                count,
                name.toLowerCase(Locale.ROOT).replace('_', '-'),
                description);
    }
}
