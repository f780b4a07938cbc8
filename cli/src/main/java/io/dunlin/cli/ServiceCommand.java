package io.dunlin.cli;

import io.dunlin.cli.output.ServiceText;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.request.ServiceRequests.CreateService;
import io.dunlin.daemon.api.request.ServiceRequests.DrainBackend;
import io.dunlin.daemon.api.request.ServiceRequests.InspectService;
import io.dunlin.daemon.api.request.ServiceRequests.ListServices;
import io.dunlin.daemon.api.request.ServiceRequests.RemoveService;
import io.dunlin.daemon.api.spec.PublishedChange;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.daemon.api.spec.TaskInputs;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.overlay.HealthCheckOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * {@code overlay-node service}: manages services. A service has one name and address, and load-balances connections
 * across several endpoints.
 */
@Command(
        name = "service",
        description = {
            "Manage services.",
            "A service has a DNS name and a virtual IP, and balances connections across backends on any node. A swarm can run the backends as"
                    + " tasks, from a container image or a host program. Otherwise, add backends with \"endpoint attach --service\"."
        },
        subcommands = {
            ServiceCommand.Create.class,
            ServiceUpdateCommand.class,
            ServiceCommand.Ls.class,
            ServiceCommand.Inspect.class,
            ServiceCommand.Rm.class,
            ServiceCommand.Drain.class,
            ServiceTaskCommands.Ps.class,
            ServiceTaskCommands.Scale.class,
            ServiceTaskCommands.Rollback.class,
            ServiceLogsCommand.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "  overlay-node service create web --port 80:8080",
            "  overlay-node service create --name web --replicas 3 --publish 8080:80 nginx",
            "  overlay-node service ls",
            "  overlay-node service drain web web.2    # no new connections to backend web.2"
        })
final class ServiceCommand extends CommandGroup {
    /** The base class of commands that act on one existing service. */
    abstract static class SingleServiceCommand extends NetworkScopedCommand {
        @Parameters(index = "0", paramLabel = "SERVICE", description = "The service name.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private String service;

        final String service() {
            return service;
        }
    }

    @Command(
            name = "create",
            description = {
                "Create a service.",
                "In a swarm, the service can run a container image, or a host program given after --. Without a swarm, several nodes can create"
                        + " the same service, and it exists as long as one of them is running."
            },
            footer = {
                "  overlay-node service create --name web --replicas 3 --publish 8080:80 nginx",
                "  overlay-node service create --name api --replicas 3 --publish 8081:8080 -- ./api --port 8080",
                "  overlay-node service create web --port 80:8080",
                "  overlay-node service create dns --port 53/udp --port 53 --vip 10.0.0.53",
                "  overlay-node service create web --publish 8080:80    # host port 8080 to port 80",
                "  overlay-node service create api --health tcp:8080 --health-interval 1s --health-timeout 0.2s",
                "  overlay-node service create peers --mode dnsrr --network backend --json"
            })
    static final class Create extends NetworkScopedCommand {
        @Parameters(
                arity = "0..*",
                paramLabel = "SERVICE | IMAGE [ARGUMENT...]",
                description =
                        "The service name: letters, digits, dots, underscores and hyphens. If --name is set, this argument is the image to run; put the image's arguments after --."
                                + " To run a host program, omit the image and put the program and its arguments after --.")
        private List<String> words = new ArrayList<>();

        @Option(
                names = "--name",
                paramLabel = "SERVICE",
                description = "Set the name of a service that runs an image or a program.")
        private @Nullable String name;

        @Mixin
        private TaskOptions tasks = new TaskOptions();

        @Option(
                names = {"--env", "-e"},
                paramLabel = "NAME=VALUE",
                description = "Set an environment variable in the tasks. Repeatable.")
        private List<String> environment = new ArrayList<>();

        @Option(
                names = "--mount",
                paramLabel = "/HOST:/INSIDE[:ro]",
                description = "Bind-mount a host directory into the containers. Repeatable.")
        private List<String> mounts = new ArrayList<>();

        @Option(
                names = "--secret",
                paramLabel = "SECRET",
                description =
                        "Expose a secret to the tasks in /run/secrets. Specify NAME or source=NAME,target=FILE,uid=0,gid=0,mode=0400. Repeatable.")
        private List<String> secrets = new ArrayList<>();

        @Option(
                names = "--constraint",
                paramLabel = "CONDITION",
                description =
                        "Add a placement constraint, such as node.role==worker, node.hostname!=host1 or node.labels.zone==a. Repeatable.")
        private List<String> constraints = new ArrayList<>();

        @Option(
                names = "--placement-pref",
                paramLabel = "spread=KEY",
                description = "Spread tasks evenly over the values of a node label, such as spread=node.labels.zone.")
        private List<String> preferences = new ArrayList<>();

        @Spec
        @SuppressWarnings("NullAway.Init") // set by picocli
        private CommandSpec spec;

        @Option(
                names = "--port",
                paramLabel = "PORT[:TARGET][/udp]",
                description =
                        "Expose PORT on the virtual IP and forward it to port TARGET of the backends. Repeatable. Default: all ports.")
        private List<String> ports = new ArrayList<>();

        @Option(
                names = {"-p", "--publish"},
                paramLabel = "PORT",
                description =
                        "Publish a service port on the hosts, as 8080:80, 192.0.2.1:8080:80 or published=8080,target=80,protocol=tcp,mode=ingress."
                                + " In a swarm, the port is published on every node (ingress routing mesh); otherwise, only on this node. Repeatable.")
        private List<String> published = new ArrayList<>();

        @Option(
                names = "--vip",
                paramLabel = "ADDRESS",
                description =
                        "Set the virtual IP. Repeat for the other IP version. Default: one address from each subnet.")
        private List<String> vips = new ArrayList<>();

        @Option(
                names = "--endpoint-mode",
                paramLabel = "vip|dnsrr",
                description =
                        "Set whether the service name resolves to a virtual IP (vip) or to the backends (dnsrr, DNS round-robin). Default: vip.")
        private @Nullable String endpointMode;

        @Option(
                names = "--mode",
                paramLabel = "replicated|global",
                description =
                        "Set the service mode. global runs one task on every node. Also accepts the values of --endpoint-mode. Default: replicated.")
        private @Nullable String mode;

        @Option(
                names = "--strategy",
                paramLabel = "round-robin|least-flows|client-hash",
                defaultValue = "round-robin",
                description = "Set the load-balancing strategy for new connections. Default: ${DEFAULT-VALUE}.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private String strategy;

        @Option(names = "--prefer-local", description = "Prefer healthy backends on the client's node.")
        private boolean prefersLocal;

        @Option(
                names = "--health",
                paramLabel = "tcp:PORT|udp:PORT",
                description =
                        "Enable a health check. A backend is healthy if it accepts a TCP connection or replies to a UDP datagram on this port.")
        private @Nullable String health;

        @Option(
                names = "--health-interval",
                paramLabel = "TIME",
                description = "Set the time between health checks, such as 0.5s, 5s or 1m. Default: 5s.")
        private @Nullable String interval;

        @Option(
                names = "--health-timeout",
                paramLabel = "TIME",
                description = "Set the timeout of a health check. Default: 2s, or the interval if that is shorter.")
        private @Nullable String timeout;

        @Option(
                names = "--health-retries",
                paramLabel = "COUNT",
                description = "Set the number of consecutive failed checks that make a backend unhealthy. Default: 3.")
        private @Nullable Integer retries;

        @SuppressWarnings("NullAway.Init") // set during validation
        private ServiceSpec serviceSpec;

        /** The task settings of the service, or null if the service has no tasks. */
        private @Nullable TaskChange running;

        @Override
        void validate() {
            var command = TaskCommand.of(spec.commandLine().getParseResult().originalArgs(), words, name);
            boolean isGlobal = "global".equalsIgnoreCase(mode);
            boolean hasTaskMode = isGlobal || "replicated".equalsIgnoreCase(mode);
            running = command.checked(taskChange(command, isGlobal), hasTaskMode);
            String endpoints = Stream.of(endpointMode, hasTaskMode ? null : mode)
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse("vip");
            try {
                ServiceSpec spec = ServiceSpec.named(command.service()).strategy(Strategy.parse(strategy));
                for (String vip : vips) {
                    spec = spec.vip(vip);
                }
                for (String port : ports) {
                    spec = spec.port(ServicePort.parse(port));
                }
                spec = Service.Mode.parse(endpoints) == Service.Mode.VIP ? spec : spec.dnsRoundRobin();
                spec = prefersLocal ? spec.preferLocal() : spec;
                var parts = new HealthCheckOptions(
                        health,
                        interval == null ? null : time("--health-interval", interval),
                        timeout == null ? null : time("--health-timeout", timeout),
                        retries);
                serviceSpec = parts.of(spec);
                PublishedPort.check(serviceSpec, PublishedChange.parse(published));
            } catch (IllegalArgumentException e) {
                throw new BadInput(String.valueOf(e.getMessage()), e);
            }
        }

        private TaskChange taskChange(TaskCommand command, boolean isGlobal) {
            return new TaskChange(
                    command.workload(),
                    TaskInputs.adding(environment, TaskOptions.mounts(mounts), secrets),
                    tasks.process(command.defaultDirectory()),
                    tasks.placement(isGlobal, constraints, List.of(), preferences),
                    tasks.rollout());
        }

        @Override
        Output execute(ControlClient node) throws IOException {
            return toOutput(
                    node.sendAndWait(
                            CreateService.of(network(), serviceSpec, PublishedChange.parse(published), running),
                            () -> printNotice(
                                    "waiting for the cluster to create the service (Ctrl-C stops waiting but does not cancel the request)")));
        }
    }

    @Command(
            name = "ls",
            description = "List services in all networks.",
            footer = {"  overlay-node service ls", "  overlay-node service ls --node host1 --json | jq .services[].vips"
            })
    static final class Ls extends ListCommand {
        @Override
        Output execute(ControlClient node) throws IOException {
            ServicesReply services = node.send(new ListServices());
            return output(
                    services,
                    services.services(),
                    ServicesReply.Service::name,
                    services.services().stream().map(ServiceText::summary).toList());
        }
    }

    @Command(
            name = "inspect",
            description = {
                "Show details of a service.",
                "Shows the nodes that announce the service, and each backend with its state and its number of connections from this node."
            },
            footer = {"  overlay-node service inspect web", "  overlay-node service inspect web --json"})
    static final class Inspect extends SingleServiceCommand {
        @Mixin
        private FormatOption format = new FormatOption();

        @Override
        FormatOption format() {
            return format;
        }

        @Override
        Output execute(ControlClient node) throws IOException {
            return toOutput(node.send(new InspectService(network(), service())));
        }
    }

    @Command(
            name = "rm",
            description = {
                "Remove a service.",
                "Without a swarm, this node stops announcing the service. When no node announces it, its virtual IP is released and its connections"
                        + " are closed."
            },
            footer = {"  overlay-node service rm web", "  overlay-node service rm web --network backend --json"})
    static final class Rm extends SingleServiceCommand {
        @Override
        Output execute(ControlClient node) throws IOException {
            ServicesReply before = node.send(new RemoveService(network(), service()));
            return new Output(
                    before,
                    List.of("removed: " + ServiceText.summary(before.services().getFirst())));
        }
    }

    @Command(
            name = "drain",
            description = {
                "Stop sending new connections to a backend.",
                "The backend must be on this node. Existing connections continue until --within expires, and are then reset. \"service inspect\""
                        + " shows how many remain."
            },
            footer = {
                "  overlay-node service drain web web.2 --within 5m",
                "  overlay-node service drain web web.2 --resume    # stop draining"
            })
    static final class Drain extends SingleServiceCommand {
        private static final Duration MAX_TIMEOUT = Duration.ofHours(24);

        @Parameters(
                index = "1",
                paramLabel = "BACKEND",
                description = "The name of the backend's endpoint on this node.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private String backend;

        @Option(
                names = "--within",
                paramLabel = "TIME",
                description =
                        "Set the time after which remaining connections are reset, such as 30s, 10m or 2h, up to 24h. Default: 10m.")
        private @Nullable String within;

        @Option(names = "--resume", description = "Stop draining, and send new connections to the backend again.")
        private boolean resume;

        private Duration time = Duration.ofMinutes(10);

        @Override
        void validate() {
            if (within == null) {
                return;
            }
            if (resume) {
                throw new BadInput("--within " + within + " and --resume cannot be combined: use only one");
            }
            time = time("--within", within);
            if (time.isNegative() || time.compareTo(MAX_TIMEOUT) > 0) {
                throw new BadInput("invalid --within " + within + ": expected 0s to 24h");
            }
        }

        @Override
        Output execute(ControlClient node) throws IOException {
            return toOutput(node.send(
                    new DrainBackend(network(), service(), backend, resume ? null : time.toMillis(), resume)));
        }
    }

    private static Duration time(String option, String text) {
        try {
            return NodeFile.duration(text);
        } catch (IllegalArgumentException e) {
            throw new BadInput(option + ": " + e.getMessage(), e);
        }
    }

    static ClientCommand.Output toOutput(ServicesReply one) {
        return new ClientCommand.Output(
                one, one.services(), ServiceText.details(one.services().getFirst()));
    }
}
