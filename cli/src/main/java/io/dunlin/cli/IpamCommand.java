package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.PoolsReply;
import io.dunlin.daemon.api.request.NodeRequests.GetPools;
import io.dunlin.daemon.api.request.NodeRequests.ReclaimAddresses;
import io.dunlin.daemon.text.NetworkText;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code overlay-node ipam}: manages address pools. */
@Command(
        name = "ipam",
        description = "Manage IP address pools.",
        subcommands = {IpamPlanCommand.class, IpamCommand.Ls.class, IpamCommand.Reclaim.class},
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "  overlay-node ipam plan --default-addr-pool 10.20.0.0/16 --default-addr-pool-mask-length 26",
            "  overlay-node ipam ls               # pools and networks of the node",
            "  overlay-node ipam reclaim host3    # release a failed node's addresses"
        })
final class IpamCommand extends CommandGroup {
    @Command(
            name = "ls",
            aliases = "list",
            description = {
                "List address pools and their usage.",
                "Shows the size of each pool and network, and how much of it is allocated or quarantined. A network's addresses are"
                        + " counted only on the node that allocates them."
            },
            footer = {"  overlay-node ipam ls", "  overlay-node ipam ls --node host1 --json | jq .networks"})
    static final class Ls extends ClientCommand {
        @Override
        Output execute(ControlClient node) throws IOException {
            PoolsReply pools = node.send(new GetPools());
            return new Output(pools, NetworkText.pools(pools));
        }
    }

    @Command(
            name = "reclaim",
            description = {
                "Release the addresses of a permanently failed node.",
                "Without managers, run it on any one host: all hosts then stop waiting for the node, and stop reporting it. Otherwise, a full"
                        + " subnet takes its addresses after an hour, and it is forgotten after pools.reclaimAfter. The addresses of a live node are never released."
            },
            footer = {"  overlay-node ipam reclaim host3", "  overlay-node ipam reclaim host3 --node host1 --json"})
    static final class Reclaim extends ClientCommand {
        @Parameters(paramLabel = "GONE", description = "The name of the failed node.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private String gone;

        @Override
        Output execute(ControlClient node) throws IOException {
            PoolsReply.Reclaimed reclaimed = node.send(new ReclaimAddresses(gone));
            return new Output(
                    reclaimed,
                    List.of("released the addresses of " + reclaimed.endpoints() + " endpoints of node " + gone));
        }
    }
}
