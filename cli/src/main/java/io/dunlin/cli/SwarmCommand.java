package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.SwarmReply;
import io.dunlin.daemon.api.request.SwarmRequests.BackUpSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.GetJoinToken;
import io.dunlin.daemon.api.request.SwarmRequests.InitSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.JoinSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.LeaveSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.RestoreSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.StopTasks;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.JoinTokenText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node swarm}: manages a running node's membership in a swarm. */
@Command(
        name = "swarm",
        description = {
            "Manage a swarm.",
            "A swarm is a cluster whose managers use Raft to agree on its nodes, networks, addresses and services. These commands act on a"
                    + " running node."
        },
        subcommands = {
            SwarmCommand.Init.class,
            SwarmCommand.Join.class,
            SwarmCommand.JoinToken.class,
            SwarmTrustCommands.Ca.class,
            SwarmTrustCommands.Update.class,
            SwarmCommand.Leave.class,
            SwarmCommand.Stop.class,
            SwarmCommand.Backup.class,
            SwarmCommand.Restore.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "  overlay-node run &    # start a node first",
            "  overlay-node swarm init --advertise-addr eth0",
            "  overlay-node swarm join --token-file token 192.168.99.100:2377"
        })
final class SwarmCommand extends CommandGroup {
    private static List<String> joinInstructions(String role, SwarmReply swarm) {
        return List.of(
                "To add a " + role + " to this swarm, run the following command:",
                "",
                "    overlay-node swarm join --token " + swarm.token() + " "
                        + swarm.managers().getFirst());
    }

    /** Returns the given first line, followed by the instructions for joining as a worker. */
    private static List<String> withJoinInstructions(String first, SwarmReply swarm) {
        var lines = new ArrayList<>(List.of(first, ""));
        lines.addAll(joinInstructions("worker", swarm));
        return lines;
    }

    @Command(
            name = "init",
            description = {
                "Initialize a swarm.",
                "The node becomes the first manager. Its existing networks become swarm networks, and their endpoints keep their addresses."
            },
            footer = {
                "  overlay-node swarm init",
                "  overlay-node swarm init --advertise-addr 192.168.99.100 --default-addr-pool 10.20.0.0/16",
                "  overlay-node swarm init --force-new-cluster    # recover from a lost quorum"
            })
    static final class Init extends ClientCommand {
        @Mixin
        private AddressOptions addresses = new AddressOptions();

        @Option(
                names = "--default-addr-pool",
                paramLabel = "CIDR",
                description = "Add an address pool to allocate subnets from. Repeatable. Default: 10.0.0.0/8.")
        private List<String> pools = new ArrayList<>();

        @Option(
                names = "--default-addr-pool-mask-length",
                paramLabel = "LENGTH",
                description =
                        "Set the prefix length of the subnets allocated from the pools. Default: 24 for IPv4, 64 for IPv6.")
        private @Nullable Integer maskLength;

        @Option(
                names = "--force-new-cluster",
                description =
                        "Create a new cluster with this node as its only manager, keeping the swarm's state. Use it when the quorum is permanently lost.")
        private boolean isForced;

        @Mixin
        private HeartbeatOption heartbeat = new HeartbeatOption();

        @Override
        void validate() {
            var _ = heartbeat.period();
        }

        @Override
        Output execute(ControlClient node) throws IOException {
            SwarmReply swarm = node.sendAndWait(new InitSwarm(addresses.toAddresses(), pools, maskLength, isForced));
            heartbeat.apply(node);
            List<String> lines = withJoinInstructions(
                    "Swarm initialized: current node (" + swarm.node() + ") is now a manager.", swarm);
            lines.addAll(
                    List.of(
                            "",
                            "To add a manager to this swarm, run 'overlay-node swarm join-token manager' and follow the instructions."));
            return new Output(swarm, lines);
        }
    }

    @Command(
            name = "join",
            description = {
                "Join a swarm as a worker or manager.",
                "The token determines the role; get it with \"swarm join-token\" on a manager. A node that is already a member needs no token,"
                        + " and only updates the managers' addresses."
            },
            footer = {
                "  overlay-node swarm join --token SWMTKN-1-… 192.168.99.100:2377",
                "  overlay-node swarm join --token-file /run/secrets/token manager1 manager2",
                "  overlay-node swarm join --token-file token swarm.example.com:443    # a member's TLS port",
                "  overlay-node swarm join 10.1.0.100    # the managers have new addresses",
                "  ssh manager1 overlay-node swarm join-token -q worker | overlay-node swarm join --token-file - manager1"
            })
    static final class Join extends ClientCommand {
        @Option(
                names = "--token",
                paramLabel = "TOKEN",
                description =
                        "Set the join token. It is visible in the host's process list; use --token-file to avoid that.")
        private @Nullable String token;

        @Option(
                names = "--token-file",
                paramLabel = "FILE",
                description = "Read the join token from FILE, or from standard input if FILE is -.")
        private @Nullable Path tokenFile;

        @Mixin
        private AddressOptions addresses = new AddressOptions();

        @Parameters(
                paramLabel = "MANAGER[:PORT]",
                arity = "1..*",
                description =
                        "The addresses of one or more managers. At least one must respond. Any member's gossip port or TLS port works too.")
        private List<String> managers = new ArrayList<>();

        private @Nullable String text;

        @Override
        void validate() {
            if (token != null && tokenFile != null) {
                throw new BadInput("--token and --token-file cannot be combined: use only one");
            }
            text = tokenFile == null ? token : JoinTokenText.read(tokenFile);
        }

        @Override
        Output execute(ControlClient node) throws IOException {
            SwarmReply swarm = node.sendAndWait(
                    new JoinSwarm(text, managers, addresses.toAddresses()),
                    () -> printNotice(
                            "waiting for the node to join (Ctrl-C stops waiting but does not cancel the request)"));
            String done = text == null ? "This node reconnected to its swarm as a " : "This node joined a swarm as a ";
            if (swarm.warning() != null) {
                printNotice("warning: " + swarm.warning());
            }
            var lines = new ArrayList<>(List.of(done + swarm.role() + "."));
            if (swarm.isOutboundOnly()) {
                lines.add(
                        "It is outbound-only: NAT or a firewall keeps other nodes from dialing it, so it connects to them.");
            }
            return new Output(swarm, lines);
        }
    }

    @Command(
            name = "join-token",
            description = {"Show or rotate a join token.", "Run this command on a manager."},
            footer = {
                "  overlay-node swarm join-token worker",
                "  overlay-node swarm join-token --quiet manager > token",
                "  overlay-node swarm join-token --rotate worker    # invalidate earlier tokens"
            })
    static final class JoinToken extends ClientCommand {
        @Parameters(paramLabel = "worker|manager", description = "The role that the token grants.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private String role;

        @Option(
                names = "--rotate",
                description =
                        "Create a new token and invalidate the earlier ones. Nodes that have already joined are not affected.")
        private boolean isNew;

        @Option(
                names = {"-q", "--quiet"},
                description = "Print only the token.")
        private boolean isQuiet;

        @Override
        Output execute(ControlClient node) throws IOException {
            SwarmReply swarm = node.sendAndWait(new GetJoinToken(role, isNew));
            String token = Objects.requireNonNull(swarm.token());
            if (isQuiet) {
                return new Output(swarm, List.of(token));
            }
            var lines = new ArrayList<String>();
            if (isNew) {
                lines.addAll(List.of("Successfully rotated " + role + " join token.", ""));
            }
            lines.addAll(joinInstructions(role, swarm));
            return new Output(swarm, lines);
        }
    }

    @Command(
            name = "backup",
            description = {
                "Back up the swarm's state to a file.",
                "The swarm keeps running. The backup contains its nodes, networks, addresses and services, and the root CA with its private key,"
                        + " so anyone who has the file can admit nodes to the swarm."
            },
            footer = {"  overlay-node swarm backup /var/backups/swarm.backup"})
    static final class Backup extends ClientCommand {
        @Parameters(paramLabel = "FILE", description = "The file to create, with mode 0600. It must not exist yet.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private Path file;

        @Override
        Output execute(ControlClient node) throws IOException {
            String path = file.toAbsolutePath().toString();
            SwarmReply swarm = node.sendAndWait(new BackUpSwarm(path));
            return new Output(swarm, List.of("Swarm " + swarm.swarm() + " backed up to " + path + "."));
        }
    }

    @Command(
            name = "restore",
            description = {
                "Restore a swarm from a backup.",
                "Works on any host, and makes this node the manager. Surviving nodes reconnect if this host has a former manager's address; otherwise run"
                        + " \"swarm join\" with the new address on each of them."
            },
            footer = {"  overlay-node swarm restore --advertise-addr eth0 /var/backups/swarm.backup"})
    static final class Restore extends ClientCommand {
        @Mixin
        private AddressOptions addresses = new AddressOptions();

        @Parameters(paramLabel = "FILE", description = "A file written by \"swarm backup\".")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private Path file;

        @Override
        Output execute(ControlClient node) throws IOException {
            SwarmReply swarm =
                    node.sendAndWait(new RestoreSwarm(file.toAbsolutePath().toString(), addresses.toAddresses()));
            return new Output(
                    swarm,
                    withJoinInstructions(
                            "Swarm restored: current node (" + swarm.node() + ") is now its manager.", swarm));
        }
    }

    @Command(
            name = "stop-tasks",
            description = {
                "Drain and stop the tasks on this node.",
                "Use it before the host or its container engine shuts down. It needs no manager. The node keeps forwarding packets, and accepts no"
                        + " tasks until it restarts."
            },
            footer = {"  overlay-node swarm stop-tasks"})
    static final class Stop extends ClientCommand {
        @Override
        Output execute(ControlClient node) throws IOException {
            SwarmReply swarm = node.sendAndWait(new StopTasks(), () -> printNotice("waiting for the tasks to stop"));
            return new Output(swarm, List.of("Node " + swarm.name() + " runs no tasks until it restarts."));
        }
    }

    @Command(
            name = "leave",
            description = {
                "Leave the swarm.",
                "The addresses of the node's endpoints are released. If the last manager leaves, the swarm is deleted."
            },
            footer = {"  overlay-node swarm leave", "  overlay-node swarm leave --force    # on a manager"})
    static final class Leave extends ClientCommand {
        @Option(
                names = {"-f", "--force"},
                description =
                        "Leave even if this node is a manager, the swarm would lose its quorum, or no manager is reachable.")
        private boolean isForced;

        @Override
        Output execute(ControlClient node) throws IOException {
            SwarmReply before =
                    node.sendAndWait(new LeaveSwarm(isForced), () -> printNotice("waiting for the node to leave"));
            return new Output(before, List.of("Node left the swarm."));
        }
    }
}
