package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.SwarmReply;
import io.dunlin.daemon.api.request.SwarmRequests.BackUpSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.GetJoinToken;
import io.dunlin.daemon.api.request.SwarmRequests.InitSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.JoinSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.LeaveSwarm;
import io.dunlin.daemon.api.request.SwarmRequests.RestoreSwarm;
import io.dunlin.daemon.config.JoinTokenText;
import io.dunlin.daemon.errors.BadInput;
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

/** {@code overlay-node swarm}: the place of a running node in a swarm. */
@Command(
        name = "swarm",
        description =
                "Begins a swarm on a running node, has it join one, and leave it again. A swarm's managers decide together about its nodes, networks,"
                        + " addresses and services.",
        subcommands = {
            SwarmCommand.Init.class,
            SwarmCommand.Join.class,
            SwarmCommand.JoinToken.class,
            SwarmTrustCommands.Ca.class,
            SwarmTrustCommands.Update.class,
            SwarmCommand.Leave.class,
            SwarmCommand.Backup.class,
            SwarmCommand.Restore.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "  overlay-node run &                               a node that waits for a swarm",
            "  overlay-node swarm init --advertise-addr eth0",
            "  overlay-node swarm join --token-file token 192.168.99.100:2377"
        })
final class SwarmCommand extends CommandGroup {
    /** Says how others join. */
    private static List<String> toAdd(String role, SwarmReply swarm) {
        return List.of(
                "To add a " + role + " to this swarm, run the following command:",
                "",
                "    overlay-node swarm join --token " + swarm.token() + " "
                        + swarm.managers().getFirst());
    }

    /** Says that a swarm is there, and how workers join. */
    private static List<String> begun(String first, SwarmReply swarm) {
        var lines = new ArrayList<>(List.of(first, ""));
        lines.addAll(toAdd("worker", swarm));
        return lines;
    }

    @Command(
            name = "init",
            description =
                    "Begins a swarm with a running node as its manager. Networks that the node has come along, and their endpoints keep their"
                            + " addresses.",
            footer = {
                "  overlay-node swarm init",
                "  overlay-node swarm init --advertise-addr 192.168.99.100 --default-addr-pool 10.20.0.0/16",
                "  overlay-node swarm init --force-new-cluster      the other managers are lost for good"
            })
    static final class Init extends Question {
        @Mixin
        private AddressOptions addresses = new AddressOptions();

        @Option(
                names = "--default-addr-pool",
                paramLabel = "CIDR",
                description = "A range that networks get their subnets from; may be repeated. Default: 10.0.0.0/8.")
        private List<String> pools = new ArrayList<>();

        @Option(
                names = "--default-addr-pool-mask-length",
                paramLabel = "LENGTH",
                description = "Prefix length of those subnets. Default: 24 for IPv4, 64 for IPv6.")
        private @Nullable Integer maskLength;

        @Option(
                names = "--force-new-cluster",
                description =
                        "On a manager whose swarm can decide nothing, as the others are lost for good: it goes on alone, with all that there was.")
        private boolean isForced;

        @Override
        Answer ask(ControlClient node) throws IOException {
            SwarmReply swarm = node.sendAndWait(new InitSwarm(addresses.given(), pools, maskLength, isForced));
            List<String> lines =
                    begun("Swarm initialized: current node (" + swarm.node() + ") is now a manager.", swarm);
            lines.addAll(
                    List.of(
                            "",
                            "To add a manager to this swarm, run 'overlay-node swarm join-token manager' and follow the instructions."));
            return new Answer(swarm, lines);
        }
    }

    @Command(
            name = "join",
            description =
                    "Has a running node join a swarm, as a worker or as a manager: the token says which. \"swarm join-token\" prints it on a manager."
                            + " On a node that is already a member it needs no token, and only updates where the managers are.",
            footer = {
                "  overlay-node swarm join --token SWMTKN-1-… 192.168.99.100:2377",
                "  overlay-node swarm join --token-file /run/secrets/token manager1 manager2",
                "  overlay-node swarm join 10.1.0.100               the managers have new addresses",
                "  ssh manager1 overlay-node swarm join-token -q worker | overlay-node swarm join --token-file - manager1"
            })
    static final class Join extends Question {
        @Option(
                names = "--token",
                paramLabel = "TOKEN",
                description =
                        "What lets it in. Whoever lists this host's processes sees it: --token-file does not show it.")
        private @Nullable String token;

        @Option(
                names = "--token-file",
                paramLabel = "FILE",
                description = "A file that has the token; -: standard input.")
        private @Nullable Path tokenFile;

        @Mixin
        private AddressOptions addresses = new AddressOptions();

        @Parameters(
                paramLabel = "MANAGER[:PORT]",
                arity = "1..*",
                description = "Where a manager is reached; of several one has to answer.")
        private List<String> managers = new ArrayList<>();

        private @Nullable String text;

        @Override
        void check() {
            if (token != null && tokenFile != null) {
                throw new BadInput("both --token and --token-file are given: keep one");
            }
            text = tokenFile == null ? token : JoinTokenText.read(tokenFile);
        }

        @Override
        Answer ask(ControlClient node) throws IOException {
            SwarmReply swarm = node.sendAndWait(
                    new JoinSwarm(text, managers, addresses.given()),
                    () -> say("the node is still joining (Ctrl-C ends this command alone)"));
            String done = text == null ? "This node found its swarm again, as a " : "This node joined a swarm as a ";
            return new Answer(swarm, List.of(done + swarm.role() + "."));
        }
    }

    @Command(
            name = "join-token",
            description = "Shows what nodes join the swarm with, on a manager.",
            footer = {
                "  overlay-node swarm join-token worker",
                "  overlay-node swarm join-token --quiet manager > token",
                "  overlay-node swarm join-token --rotate worker    makes those of before worthless"
            })
    static final class JoinToken extends Question {
        @Parameters(paramLabel = "worker|manager", description = "What they are to be.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String role;

        @Option(
                names = "--rotate",
                description = "Make the tokens worthless that there were, and a new one. Nodes that joined stay.")
        private boolean isNew;

        @Option(
                names = {"-q", "--quiet"},
                description = "Print the token alone.")
        private boolean isQuiet;

        @Override
        Answer ask(ControlClient node) throws IOException {
            SwarmReply swarm = node.sendAndWait(new GetJoinToken(role, isNew));
            String token = Objects.requireNonNull(swarm.token());
            if (isQuiet) {
                return new Answer(swarm, List.of(token));
            }
            var lines = new ArrayList<String>();
            if (isNew) {
                lines.addAll(List.of("Successfully rotated " + role + " join token.", ""));
            }
            lines.addAll(toAdd(role, swarm));
            return new Answer(swarm, lines);
        }
    }

    @Command(
            name = "backup",
            description =
                    "Keeps all that the swarm is in a new file, while it goes on: nodes, networks, addresses, services, and its root with the key."
                            + " Whoever has the file can let nodes in.",
            footer = {"  overlay-node swarm backup /var/backups/swarm.backup"})
    static final class Backup extends Question {
        @Parameters(paramLabel = "FILE", description = "A new file, which the manager writes with mode 0600.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private Path file;

        @Override
        Answer ask(ControlClient node) throws IOException {
            String path = file.toAbsolutePath().toString();
            SwarmReply swarm = node.sendAndWait(new BackUpSwarm(path));
            return new Answer(swarm, List.of("Swarm " + swarm.swarm() + " is kept in " + path + "."));
        }
    }

    @Command(
            name = "restore",
            description =
                    "Begins again with a swarm that a backup has, on any host, with this node as its manager. Surviving nodes find it if it has a former"
                            + " manager's address; otherwise run \"swarm join\" with the new address on each.",
            footer = {"  overlay-node swarm restore --advertise-addr eth0 /var/backups/swarm.backup"})
    static final class Restore extends Question {
        @Mixin
        private AddressOptions addresses = new AddressOptions();

        @Parameters(paramLabel = "FILE", description = "What \"swarm backup\" wrote.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private Path file;

        @Override
        Answer ask(ControlClient node) throws IOException {
            SwarmReply swarm =
                    node.sendAndWait(new RestoreSwarm(file.toAbsolutePath().toString(), addresses.given()));
            return new Answer(
                    swarm, begun("Swarm restored: current node (" + swarm.node() + ") is now its manager.", swarm));
        }
    }

    @Command(
            name = "leave",
            description =
                    "Has a running node leave its swarm. The addresses of its endpoints are free. The last manager takes the swarm with it.",
            footer = {"  overlay-node swarm leave", "  overlay-node swarm leave --force                 also a manager"
            })
    static final class Leave extends Question {
        @Option(
                names = {"-f", "--force"},
                description =
                        "Also if it is a manager, even if the swarm would lose its quorum, or if no manager hears of it.")
        private boolean isForced;

        @Override
        Answer ask(ControlClient node) throws IOException {
            SwarmReply before = node.sendAndWait(new LeaveSwarm(isForced), () -> say("the node is still leaving"));
            return new Answer(before, List.of("Node left the swarm."));
        }
    }
}
