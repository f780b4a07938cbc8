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
import io.dunlin.swarm.overlay.HealthParts;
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

/** {@code overlay-node service}: one name and address for several endpoints. */
@Command(
        name = "service",
        description =
                "Makes, shows and removes services: one name and one virtual IP for several endpoints, on whichever nodes they are. A swarm also"
                        + " runs them: programs, or images of containers. Otherwise an endpoint says which service it stands behind.",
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
            "  overlay-node service ls                  services that the running node knows",
            "  overlay-node service drain web web.2     no new connections for one backend"
        })
final class ServiceCommand extends CommandGroup {
    /** A question about one service that is there. */
    abstract static class OfService extends NetworkQuestion {
        @Parameters(index = "0", paramLabel = "SERVICE", description = "The service's name.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String service;

        final String service() {
            return service;
        }
    }

    @Command(
            name = "create",
            description =
                    "Makes a service. In a swarm it can run: an image, or after -- a program of the hosts. Outside of one the node joins in telling of"
                            + " it where another node has made the same, for as long as a node that was asked for it runs.",
            footer = {
                "  overlay-node service create --name web --replicas 3 --publish 8080:80 nginx",
                "  overlay-node service create --name api --replicas 3 --publish 8081:8080 -- ./api --port 8080",
                "  overlay-node service create web --port 80:8080",
                "  overlay-node service create dns --port 53/udp --port 53 --vip 10.0.0.53",
                "  overlay-node service create web --publish 8080:80    port 8080 of all hosts leads to it",
                "  overlay-node service create api --health tcp:8080 --health-interval 1s --health-timeout 0.2s",
                "  overlay-node service create peers --mode dnsrr --network backend --json"
            })
    static final class Create extends NetworkQuestion {
        @Parameters(
                arity = "0..*",
                paramLabel = "SERVICE | IMAGE [ARGUMENT...]",
                description =
                        "Its name: letters, digits, dots, underscores and hyphens. After --name: the image that it runs, with arguments after --."
                                + " A program with its arguments stands after -- alone.")
        private List<String> words = new ArrayList<>();

        @Option(names = "--name", paramLabel = "SERVICE", description = "The name of a service that runs something.")
        private @Nullable String name;

        @Mixin
        private TaskOptions tasks = new TaskOptions();

        @Option(
                names = {"--env", "-e"},
                paramLabel = "NAME=VALUE",
                description = "A variable for its tasks; several times for several.")
        private List<String> environment = new ArrayList<>();

        @Option(
                names = "--mount",
                paramLabel = "/HOST:/INSIDE[:ro]",
                description = "A directory of the hosts that an image sees; several times for several.")
        private List<String> mounts = new ArrayList<>();

        @Option(
                names = "--secret",
                paramLabel = "SECRET",
                description =
                        "A secret that its tasks find in /run/secrets: NAME, or source=NAME,target=FILE,uid=0,gid=0,mode=0400; several times for several.")
        private List<String> secrets = new ArrayList<>();

        @Option(
                names = "--constraint",
                paramLabel = "CONDITION",
                description =
                        "Nodes that its tasks run on: node.role==worker, node.hostname!=host1, node.labels.zone==a;"
                                + " several times for several.")
        private List<String> constraints = new ArrayList<>();

        @Option(
                names = "--placement-pref",
                paramLabel = "spread=KEY",
                description = "Spread tasks over the values of this first: spread=node.labels.zone.")
        private List<String> preferences = new ArrayList<>();

        @Spec
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private CommandSpec spec;

        @Option(
                names = "--port",
                paramLabel = "PORT[:TARGET][/udp]",
                description =
                        "A port it offers, and the one backends listen on; several times for several. Default: all.")
        private List<String> ports = new ArrayList<>();

        @Option(
                names = {"-p", "--publish"},
                paramLabel = "PORT",
                description = "A port of the hosts that leads to one it offers: 8080:80, 192.0.2.1:8080:80, or"
                        + " published=8080,target=80,protocol=tcp,mode=ingress; several times for several."
                        + " In a swarm all nodes have it, else the one that is asked.")
        private List<String> published = new ArrayList<>();

        @Option(
                names = "--vip",
                paramLabel = "ADDRESS",
                description = "Its virtual IP; a second one of the other IP version. Default: one of each subnet.")
        private List<String> vips = new ArrayList<>();

        @Option(
                names = "--endpoint-mode",
                paramLabel = "vip|dnsrr",
                description = "vip, or dnsrr: its name leads to the backends themselves. Default: vip.")
        private @Nullable String endpointMode;

        @Option(
                names = "--mode",
                paramLabel = "replicated|global",
                description =
                        "global: one task runs on every node. Default: replicated. The modes of endpoints are taken here"
                                + " as well.")
        private @Nullable String mode;

        @Option(
                names = "--strategy",
                paramLabel = "round-robin|least-flows|client-hash",
                defaultValue = "round-robin",
                description =
                        "Which backend a new connection goes to: round-robin, least-flows or client-hash. Default: ${DEFAULT-VALUE}.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String strategy;

        @Option(
                names = "--prefer-local",
                description = "A connection stays on the client's node where a healthy backend is there.")
        private boolean prefersLocal;

        @Option(
                names = "--health",
                paramLabel = "tcp:PORT|udp:PORT",
                description = "Backends get connections as long as they accept one there, or send a datagram back.")
        private @Nullable String health;

        @Option(
                names = "--health-interval",
                paramLabel = "TIME",
                description = "From one question to the next, like 0.5s, 5s, 1m. Default: 5s.")
        private @Nullable String interval;

        @Option(
                names = "--health-timeout",
                paramLabel = "TIME",
                description = "For an answer. Default: 2s, or the interval if that is shorter.")
        private @Nullable String timeout;

        @Option(
                names = "--health-retries",
                paramLabel = "COUNT",
                description = "Questions in a row without an answer that make it unhealthy. Default: 3.")
        private @Nullable Integer retries;

        @SuppressWarnings("NullAway.Init") // check() sets it
        private ServiceSpec asked;

        /** Null: nothing is to run. */
        private @Nullable TaskChange running;

        @Override
        void check() {
            var command = TaskCommand.of(spec.commandLine().getParseResult().originalArgs(), words, name);
            boolean isGlobal = "global".equalsIgnoreCase(mode);
            boolean isOfTasks = isGlobal || "replicated".equalsIgnoreCase(mode);
            running = command.checked(taskChange(command, isGlobal), isOfTasks);
            String endpoints = Stream.of(endpointMode, isOfTasks ? null : mode)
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
                var parts = new HealthParts(
                        health,
                        interval == null ? null : time("--health-interval", interval),
                        timeout == null ? null : time("--health-timeout", timeout),
                        retries);
                asked = parts.of(spec);
                PublishedPort.check(asked, PublishedChange.parse(published));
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
        Answer ask(ControlClient node) throws IOException {
            return answer(node.sendAndWait(
                    CreateService.of(network(), asked, PublishedChange.parse(published), running),
                    () -> say(
                            "the node is still making it: it waits for the network's owner, as long as its pools' patience is"
                                    + " (Ctrl-C ends this command and not what the node does)")));
        }
    }

    @Command(
            name = "ls",
            description = "Shows the services of all networks of a running node, one a line.",
            footer = {"  overlay-node service ls", "  overlay-node service ls --node host1 --json | jq .services[].vips"
            })
    static final class Ls extends ListQuestion {
        @Override
        Answer ask(ControlClient node) throws IOException {
            ServicesReply services = node.send(new ListServices());
            return answer(
                    services,
                    services.services(),
                    ServicesReply.Service::name,
                    services.services().stream().map(ServiceText::summary).toList());
        }
    }

    @Command(
            name = "inspect",
            description =
                    "Shows all of a service: who tells of it, its backends, their state, and how many connections of this node each has.",
            footer = {"  overlay-node service inspect web", "  overlay-node service inspect web --json"})
    static final class Inspect extends OfService {
        @Mixin
        private FormatOption format = new FormatOption();

        @Override
        FormatOption format() {
            return format;
        }

        @Override
        Answer ask(ControlClient node) throws IOException {
            return answer(node.send(new InspectService(network(), service())));
        }
    }

    @Command(
            name = "rm",
            description =
                    "The running node tells of a service no more. Unless another node does, its virtual IP is free and its connections end.",
            footer = {"  overlay-node service rm web", "  overlay-node service rm web --network backend --json"})
    static final class Rm extends OfService {
        @Override
        Answer ask(ControlClient node) throws IOException {
            ServicesReply before = node.send(new RemoveService(network(), service()));
            return new Answer(
                    before,
                    List.of("removed: " + ServiceText.summary(before.services().getFirst())));
        }
    }

    @Command(
            name = "drain",
            description =
                    "A backend of the running node gets no new connections; those it has go on until --within is over, and are then reset."
                            + " \"service inspect\" shows how many are left.",
            footer = {
                "  overlay-node service drain web web.2 --within 5m",
                "  overlay-node service drain web web.2 --resume    it gets connections again"
            })
    static final class Drain extends OfService {
        private static final Duration MOST = Duration.ofHours(24);

        @Parameters(index = "1", paramLabel = "BACKEND", description = "The endpoint's name, on the running node.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String backend;

        @Option(
                names = "--within",
                paramLabel = "TIME",
                description = "What is left then is reset: like 30s, 10m, 2h, up to 24h. Default: 10m.")
        private @Nullable String within;

        @Option(names = "--resume", description = "The opposite: it gets new connections again.")
        private boolean resume;

        private Duration time = Duration.ofMinutes(10);

        @Override
        void check() {
            if (within == null) {
                return;
            }
            if (resume) {
                throw new BadInput(
                        "both --within " + within + " and --resume are given: leave out the one or the other");
            }
            time = time("--within", within);
            if (time.isNegative() || time.compareTo(MOST) > 0) {
                throw new BadInput("--within " + within + ": allowed are 0s to 24h");
            }
        }

        @Override
        Answer ask(ControlClient node) throws IOException {
            return answer(node.send(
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

    static Question.Answer answer(ServicesReply one) {
        return new Question.Answer(
                one, one.services(), ServiceText.details(one.services().getFirst()));
    }
}
