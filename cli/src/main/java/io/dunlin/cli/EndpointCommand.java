package io.dunlin.cli;

import io.dunlin.cli.output.NetworkText;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.EndpointsReply;
import io.dunlin.daemon.api.request.EndpointRequests.AttachEndpoint;
import io.dunlin.daemon.api.request.EndpointRequests.DetachEndpoint;
import io.dunlin.daemon.api.request.EndpointRequests.ListEndpoints;
import io.dunlin.daemon.api.spec.EndpointJson;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.EndpointSpec;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node endpoint}: the workloads that a running node attaches to its networks. */
@Command(
        name = "endpoint",
        description =
                "Shows the endpoints of a running node, attaches workloads to its networks and detaches them. What is attached so lasts until the"
                        + " node ends; the node's file is for what is to be there after each start.",
        subcommands = {EndpointCommand.Ls.class, EndpointCommand.Attach.class, EndpointCommand.Detach.class},
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "  overlay-node endpoint attach --network backend --name db --netns db",
            "  overlay-node endpoint ls",
            "  overlay-node endpoint COMMAND --help     more about a command"
        })
final class EndpointCommand extends CommandGroup {
    @Command(
            name = "ls",
            description =
                    "Shows the endpoints of a running node, one a line: those that are attached, and those that wait and why.",
            footer = {
                "  overlay-node endpoint ls",
                "  overlay-node endpoint ls --network backend --json | jq .endpoints[].addresses"
            })
    static final class Ls extends ListQuestion {
        @Option(names = "--network", paramLabel = "NAME", description = "Only those of this network.")
        private @Nullable String network;

        @Override
        Answer ask(ControlClient node) throws IOException {
            EndpointsReply endpoints = node.send(new ListEndpoints(network));
            return answer(
                    endpoints, endpoints.endpoints(), EndpointsReply.Endpoint::name, NetworkText.endpoints(endpoints));
        }
    }

    @Command(
            name = "attach",
            description =
                    "Attaches a workload to a network of a running node: makes a device in its namespace, with an address. The node keeps it"
                            + " attached, as one of its file: a namespace that is not there yet is waited for, and one that ends and comes back"
                            + " is attached again.",
            footer = {
                "  overlay-node endpoint attach --network backend --name db --netns db --device eth0",
                "  overlay-node endpoint attach --name web.2 --pid 4711 --ip 10.1.0.9 --service web"
            })
    static final class Attach extends NetworkQuestion {
        private static final Path NAMESPACES = Path.of("/run/netns"); // ip-netns(8)

        @Option(
                names = "--name",
                required = true,
                paramLabel = "NAME",
                description = "The endpoint's name, unique in its network.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String name;

        @Option(
                names = "--ip",
                paramLabel = "ADDRESS",
                description = "Its address; a second one of the other IP version. Default: one of each subnet.")
        private List<String> addresses = new ArrayList<>();

        @Option(
                names = "--netns",
                paramLabel = "NAME|PATH",
                description =
                        "The workload's network namespace: a name of \"ip netns\", or a path. Default: the node's own.")
        private @Nullable String namespace;

        @Option(names = "--pid", paramLabel = "PID", description = "A process in that namespace, in place of --netns.")
        private @Nullable Long pid;

        @Option(
                names = "--device",
                paramLabel = "NAME",
                defaultValue = EndpointSpec.DEFAULT_DEVICE,
                description = "The interface in the namespace. Default: ${DEFAULT-VALUE}.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String device;

        @Option(
                names = "--route",
                paramLabel = "CIDR",
                description = "A further destination that is reached through the interface; may be repeated.")
        private List<String> routes = new ArrayList<>();

        @Option(
                names = "--gateway",
                description = "It reaches addresses beyond the overlay through the node: TCP, UDP and ping.")
        private boolean hasGateway;

        @Option(names = "--service", paramLabel = "SERVICE", description = "The service that it stands behind.")
        private @Nullable String service;

        @Option(
                names = "--weight",
                paramLabel = "N",
                defaultValue = "1",
                description = "Its share of the service's new connections, 1 to 100. Default: ${DEFAULT-VALUE}.")
        private int weight;

        @SuppressWarnings("NullAway.Init") // check() sets it
        private EndpointSpec asked;

        @Override
        void check() {
            try {
                asked = new EndpointSpec(
                        name,
                        addresses.stream().map(IpAddress::parse).toList(),
                        device,
                        place(),
                        routes.stream().map(Cidr::parse).toList(),
                        service,
                        weight);
            } catch (IllegalArgumentException e) {
                throw new BadInput(String.valueOf(e.getMessage()), e);
            }
        }

        private EndpointSpec.Place place() {
            if (namespace != null && pid != null) {
                throw new BadInput("both --netns " + namespace + " and --pid " + pid + " are given: keep one");
            }
            if (pid != null) {
                if (pid < 1 || pid > Integer.MAX_VALUE) {
                    throw new BadInput("--pid " + pid + ": allowed are the numbers of running processes, from 1");
                }
                return new EndpointSpec.Place.NamespacePid(pid);
            }
            if (namespace == null) {
                return new EndpointSpec.Place.OwnNamespace();
            }
            if (namespace.isEmpty() || namespace.equals(".") || namespace.equals("..")) {
                throw new BadInput("--netns \"" + namespace + "\": allowed are a name such as web1, and a path");
            }
            // A path begins where the command runs, which the node does not know.
            return new EndpointSpec.Place.NamespacePath(
                    namespace.contains("/")
                            ? Path.of(namespace).toAbsolutePath().normalize()
                            : NAMESPACES.resolve(namespace));
        }

        @Override
        Answer ask(ControlClient node) throws IOException {
            EndpointsReply attached = node.sendAndWait(
                    new AttachEndpoint(network(), EndpointJson.of(asked, hasGateway)),
                    () -> say(
                            "the node is still attaching it: it waits for an address (Ctrl-C ends this command and not"
                                    + " what the node does)"));
            return new Answer(attached, NetworkText.endpoints(attached));
        }
    }

    @Command(
            name = "detach",
            description =
                    "Detaches an endpoint of a running node: its device, its name and its connections end. One of the node's file is back with the"
                            + " next reload or start.",
            footer = {
                "  overlay-node endpoint detach --network backend db",
                "  overlay-node endpoint detach web.2 --node host1 --json"
            })
    static final class Detach extends NetworkQuestion {
        @Parameters(paramLabel = "ENDPOINT", description = "The endpoint's name.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String endpoint;

        @Override
        Answer ask(ControlClient node) throws IOException {
            EndpointsReply before = node.send(new DetachEndpoint(network(), endpoint));
            return new Answer(before, List.of("detached: " + endpoint));
        }
    }
}
