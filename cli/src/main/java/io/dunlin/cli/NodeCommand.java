package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.daemon.api.request.MemberRequests.ListNodes;
import io.dunlin.daemon.api.request.MemberRequests.RemoveNode;
import io.dunlin.daemon.api.request.MemberRequests.UpdateNode;
import io.dunlin.daemon.api.request.Request;
import io.dunlin.daemon.text.SwarmText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node node}: manages the nodes of a swarm. */
@Command(
        name = "node",
        description = {
            "Manage swarm nodes.",
            "Run these commands on a manager. Identify a node by its name or ID, or use \"self\" for the local node."
        },
        subcommands = {
            NodeCommand.Ls.class,
            NodeCommand.Inspect.class,
            NodeCommand.Promote.class,
            NodeCommand.Demote.class,
            NodeCommand.Update.class,
            NodeCommand.Rm.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {"  overlay-node node ls", "  overlay-node node promote host2", "  overlay-node node rm --force host3"
        })
final class NodeCommand extends CommandGroup {

    @Command(
            name = "ls",
            aliases = "list",
            description = "List the nodes in the swarm.",
            footer = {
                "  overlay-node node ls",
                "  overlay-node node ls --quiet",
                "  overlay-node node ls --json | jq .nodes[].name",
                "  overlay-node node ls --format json | jq .name"
            })
    static final class Ls extends ListCommand {
        @Override
        Output execute(ControlClient node) throws IOException {
            NodesReply nodes = node.sendAndWait(new ListNodes(null));
            return output(nodes, nodes.nodes(), NodesReply.Node::id, SwarmText.nodes(nodes), SwarmText.warnings(nodes));
        }
    }

    /** The base class of commands that take one or more nodes and send a request for each in turn. */
    abstract static class PerNodeCommand extends ClientCommand {
        @Parameters(paramLabel = "NODE", arity = "1..*", description = "Node names or IDs, or \"self\".")
        private List<String> nodes = new ArrayList<>();

        abstract Request<NodesReply> request(String node);

        /** Returns the lines to print for a node after its request has succeeded. */
        abstract List<String> lines(NodesReply.Node node);

        boolean revokesManagerRole(NodesReply.Node node) {
            return false;
        }

        @Override
        final Output execute(ControlClient control) throws IOException {
            var all = new ArrayList<NodesReply.Node>();
            for (String each : nodes) {
                for (NodesReply.Node node : control.sendAndWait(request(each)).nodes()) {
                    all.add(node);
                    if (revokesManagerRole(node)) {
                        printNotice(node.name()
                                + " may still have the swarm's root CA key. To lock it out as a manager, run"
                                + " \"overlay-node swarm ca --rotate\" on a remaining manager.");
                    }
                }
            }
            return new Output(
                    new NodesReply(all),
                    all,
                    all.stream().flatMap(node -> lines(node).stream()).toList());
        }
    }

    /** The base class of commands that can change the role of nodes. */
    abstract static class RoleCommand extends PerNodeCommand {
        @Option(
                names = {"-f", "--force"},
                description = "Change the role even if the swarm would lose its quorum.")
        boolean isForced;
    }

    @Command(
            name = "inspect",
            description = "Show details of one or more nodes.",
            footer = {"  overlay-node node inspect self", "  overlay-node node inspect host2 --json"})
    static final class Inspect extends PerNodeCommand {
        @Mixin
        FormatOption format = new FormatOption();

        @Override
        Request<NodesReply> request(String node) {
            return new ListNodes(node);
        }

        @Override
        List<String> lines(NodesReply.Node node) {
            return SwarmText.details(node);
        }
    }

    @Command(
            name = "promote",
            description = {
                "Promote one or more workers to manager.",
                "Use an odd number of managers: with two, the swarm loses its quorum if either one fails."
            },
            footer = {"  overlay-node node promote host2 host3"})
    static final class Promote extends RoleCommand {
        @Override
        Request<NodesReply> request(String node) {
            return UpdateNode.ofRole(node, "manager", isForced);
        }

        @Override
        List<String> lines(NodesReply.Node node) {
            return List.of("Node " + node.name() + " promoted to a manager in the swarm.");
        }
    }

    @Command(
            name = "demote",
            description = {
                "Demote one or more managers to worker.",
                "A former manager may still have the root CA key: run \"swarm ca --rotate\" afterwards to lock it out."
            },
            footer = {"  overlay-node node demote host2"})
    static final class Demote extends RoleCommand {
        @Override
        Request<NodesReply> request(String node) {
            return UpdateNode.ofRole(node, "worker", isForced);
        }

        @Override
        boolean revokesManagerRole(NodesReply.Node node) {
            return true;
        }

        @Override
        List<String> lines(NodesReply.Node node) {
            return List.of("Manager " + node.name() + " demoted in the swarm.");
        }
    }

    @Command(
            name = "update",
            description = "Update the role, availability or labels of nodes.",
            footer = {
                "  overlay-node node update --availability drain host2",
                "  overlay-node node update --label-add rack=7 --label-rm old host2"
            })
    static final class Update extends RoleCommand {
        @Option(
                names = "--availability",
                paramLabel = "active|pause|drain",
                description =
                        "Set whether tasks are scheduled on the node: active accepts new tasks, pause keeps only the running ones, drain moves them to other nodes.")
        private @Nullable String availability;

        @Option(names = "--role", paramLabel = "worker|manager", description = "Set the node's role.")
        private @Nullable String role;

        @Option(names = "--label-add", paramLabel = "KEY=VALUE", description = "Add or update a label. Repeatable.")
        private Map<String, String> labels = new LinkedHashMap<>();

        @Option(names = "--label-rm", paramLabel = "KEY", description = "Remove a label. Repeatable.")
        private List<String> without = new ArrayList<>();

        @Override
        Request<NodesReply> request(String node) {
            return new UpdateNode(node, role, availability, labels, without, isForced);
        }

        @Override
        boolean revokesManagerRole(NodesReply.Node node) {
            return "worker".equalsIgnoreCase(role);
        }

        @Override
        List<String> lines(NodesReply.Node node) {
            return List.of(node.name());
        }
    }

    @Command(
            name = "rm",
            aliases = "remove",
            description = {
                "Remove one or more nodes from the swarm.",
                "Their certificates are rejected, the gossip and data path keys are rotated, and their addresses are released.",
                "A node that has ever been a manager may still have the root CA key: run \"swarm ca --rotate\" afterwards to lock it out."
            },
            footer = {
                "  overlay-node node rm host3",
                "  overlay-node node rm --force host3    # even if it is up or is a manager"
            })
    static final class Rm extends PerNodeCommand {
        @Option(
                names = {"-f", "--force"},
                description =
                        "Remove the node even if it is up or is a manager, and even if the swarm would lose its quorum.")
        private boolean isForced;

        @Override
        Request<NodesReply> request(String node) {
            return new RemoveNode(node, isForced);
        }

        @Override
        boolean revokesManagerRole(NodesReply.Node node) {
            return node.role().equals("manager");
        }

        @Override
        List<String> lines(NodesReply.Node node) {
            return List.of(node.name());
        }
    }
}
