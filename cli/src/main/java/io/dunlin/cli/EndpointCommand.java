package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.EndpointsReply;
import io.dunlin.daemon.api.request.EndpointRequests.AttachEndpoint;
import io.dunlin.daemon.api.request.EndpointRequests.DetachEndpoint;
import io.dunlin.daemon.api.request.EndpointRequests.ListEndpoints;
import io.dunlin.daemon.api.spec.EndpointJson;
import io.dunlin.daemon.text.NetworkText;
import io.dunlin.node.EndpointSpec;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node endpoint}: manages the endpoints that attach workloads to a node's networks. */
@Command(
        name = "endpoint",
        description = {
            "Manage endpoints.",
            "An endpoint attaches a workload to a network. Endpoints attached from the CLI last until the node stops; to keep one across restarts,"
                    + " declare it in the configuration file."
        },
        subcommands = {EndpointCommand.Ls.class, EndpointCommand.Attach.class, EndpointCommand.Detach.class},
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "  overlay-node endpoint attach --network backend --name db --netns db",
            "  overlay-node endpoint ls",
            "  overlay-node endpoint COMMAND --help    # help for a command"
        })
final class EndpointCommand extends CommandGroup {
    @Command(
            name = "ls",
            aliases = "list",
            description = {
                "List endpoints.",
                "Shows the node's attached endpoints, and its pending endpoints with the reason for each."
            },
            footer = {
                "  overlay-node endpoint ls",
                "  overlay-node endpoint ls --network backend --json | jq .endpoints[].addresses"
            })
    static final class Ls extends ListCommand {
        @Option(names = "--network", paramLabel = "NAME", description = "List only the endpoints of this network.")
        private @Nullable String network;

        @Override
        Output execute(ControlClient node) throws IOException {
            EndpointsReply endpoints = node.send(new ListEndpoints(network));
            return output(
                    endpoints, endpoints.endpoints(), EndpointsReply.Endpoint::name, NetworkText.endpoints(endpoints));
        }
    }

    @Command(
            name = "attach",
            description = {
                "Attach a workload to a network.",
                "Creates an interface with an IP address in the workload's network namespace. As with endpoints in the configuration file, the node"
                        + " waits for a namespace that does not exist yet, and reattaches one that is recreated. Any other obstacle, such as a"
                        + " full subnet, fails the command."
            },
            footer = {
                "  overlay-node endpoint attach --network backend --name db --netns db --device eth0",
                "  overlay-node endpoint attach --name web.2 --pid 4711 --ip 10.1.0.9 --service web"
            })
    static final class Attach extends NetworkScopedCommand {
        private static final Path NAMESPACES = Path.of("/run/netns"); // ip-netns(8)

        @Option(
                names = "--name",
                required = true,
                paramLabel = "NAME",
                description = "Set the endpoint name, which must be unique in the network. Required.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private String name;

        @Option(
                names = "--ip",
                paramLabel = "ADDRESS",
                description =
                        "Set the IP address. Repeat for the other IP version. Default: one address from each subnet.")
        private List<String> addresses = new ArrayList<>();

        @Option(
                names = "--netns",
                paramLabel = "NAME|PATH",
                description =
                        "Set the workload's network namespace, as an \"ip netns\" name or a path. Default: the node's namespace.")
        private @Nullable String namespace;

        @Option(
                names = "--pid",
                paramLabel = "PID",
                description = "Use the network namespace of this process instead of --netns.")
        private @Nullable Long pid;

        @Option(
                names = "--device",
                paramLabel = "NAME",
                defaultValue = EndpointSpec.DEFAULT_DEVICE,
                description = "Set the interface name in the namespace. Default: ${DEFAULT-VALUE}.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private String device;

        @Option(names = "--route", paramLabel = "CIDR", description = "Add a route through the interface. Repeatable.")
        private List<String> routes = new ArrayList<>();

        @Option(
                names = "--gateway",
                description = "Allow TCP, UDP and ping to addresses outside the overlay, through the node.")
        private boolean hasGateway;

        @Mixin
        EgressOptions egress = new EgressOptions();

        @Option(
                names = "--send-rate",
                paramLabel = "RATE",
                description = "Limit what the workload sends per second, such as 20Mbit.")
        private @Nullable String sendRate;

        @Option(
                names = "--receive-rate",
                paramLabel = "RATE",
                description = "Limit what the workload receives per second, such as 20Mbit.")
        private @Nullable String receiveRate;

        @Option(
                names = "--service",
                paramLabel = "SERVICE",
                description = "Add the endpoint to this service as a backend.")
        private @Nullable String service;

        @Option(
                names = "--weight",
                paramLabel = "N",
                defaultValue = "1",
                description = "Set the load-balancing weight for new connections, 1 to 100. Default: ${DEFAULT-VALUE}.")
        private int weight;

        @Option(
                names = {"-l", "--label"},
                paramLabel = "KEY=VALUE",
                description = "Set a label, which access rules can match and servers can read. Repeatable.")
        private List<String> labels = new ArrayList<>();

        @SuppressWarnings("NullAway.Init") // set during validation
        private EndpointJson endpoint;

        @Override
        void validate() {
            try {
                var spec = new EndpointSpec(
                        name,
                        addresses.stream().map(IpAddress::parse).toList(),
                        device,
                        place(),
                        routes.stream().map(Cidr::parse).toList(),
                        service,
                        weight);
                endpoint = EndpointJson.of(spec, hasGateway, Labels.parse("--label", labels))
                        .limits(egress.toJson(), sendRate, receiveRate);
                var _ = endpoint.toDesired();
            } catch (IllegalArgumentException e) {
                throw new BadInput(String.valueOf(e.getMessage()), e);
            }
        }

        private EndpointSpec.Place place() {
            if (namespace != null && pid != null) {
                throw new BadInput("--netns " + namespace + " and --pid " + pid + " cannot be combined: use only one");
            }
            if (pid != null) {
                if (pid < 1 || pid > Integer.MAX_VALUE) {
                    throw new BadInput("invalid --pid " + pid + ": expected the ID of a running process, 1 or greater");
                }
                return new EndpointSpec.Place.NamespacePid(pid);
            }
            if (namespace == null) {
                return new EndpointSpec.Place.OwnNamespace();
            }
            if (namespace.isEmpty() || namespace.equals(".") || namespace.equals("..")) {
                throw new BadInput("invalid --netns \"" + namespace + "\": expected a name such as web1, or a path");
            }
            // A relative path is resolved here, because the node does not know this command's working directory.
            return new EndpointSpec.Place.NamespacePath(
                    namespace.contains("/")
                            ? Path.of(namespace).toAbsolutePath().normalize()
                            : NAMESPACES.resolve(namespace));
        }

        @Override
        Output execute(ControlClient node) throws IOException {
            EndpointsReply attached = node.sendAndWait(
                    new AttachEndpoint(network(), endpoint),
                    () -> printNotice(
                            "waiting for the node to allocate an address (Ctrl-C stops waiting but does not cancel the request)"));
            return new Output(attached, NetworkText.endpoints(attached));
        }
    }

    @Command(
            name = "detach",
            description = {
                "Detach an endpoint.",
                "Removes its interface and DNS name, and closes its connections. An endpoint declared in the configuration file is attached again"
                        + " at the next reload or restart. With --json, finalTraffic has its final counters."
            },
            footer = {
                "  overlay-node endpoint detach --network backend db",
                "  overlay-node endpoint detach web.2 --node host1 --json"
            })
    static final class Detach extends NetworkScopedCommand {
        @Parameters(paramLabel = "ENDPOINT", description = "The endpoint name.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private String endpoint;

        @Override
        Output execute(ControlClient node) throws IOException {
            EndpointsReply before = node.send(new DetachEndpoint(network(), endpoint));
            return new Output(before, List.of("detached: " + endpoint));
        }
    }
}
