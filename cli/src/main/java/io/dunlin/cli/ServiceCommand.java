package io.dunlin.cli;

import io.dunlin.cli.output.Terminal;
import io.dunlin.cli.service.AccessWarnings;
import io.dunlin.common.text.GoDuration;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.request.ServiceRequests.DrainBackend;
import io.dunlin.daemon.api.request.ServiceRequests.InspectService;
import io.dunlin.daemon.api.request.ServiceRequests.ListServices;
import io.dunlin.daemon.api.request.ServiceRequests.RemoveService;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.text.ServiceText;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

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
            ServiceCreateCommand.class,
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
    abstract static class SingleServiceCommand extends NetworkScopedCommand {
        @Parameters(index = "0", paramLabel = "SERVICE", description = "The service name.")
        @SuppressWarnings("NullAway.Init") // set by picocli
        private String service;

        final String service() {
            return service;
        }
    }

    @Command(
            name = "ls",
            aliases = "list",
            description = {
                "List services in all networks.",
                "Prints a table on a terminal, and otherwise one line per service."
            },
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
                    terminal() == Terminal.NONE
                            ? services.services().stream()
                                    .map(ServiceText::summary)
                                    .toList()
                            : ServiceText.table(services.services()));
        }
    }

    @Command(
            name = "inspect",
            description = {
                "Show details of a service.",
                "Shows its settings, its access rules, the nodes that announce it, and each backend with its state and its number of connections from this node."
            },
            footer = {"  overlay-node service inspect web", "  overlay-node service inspect web --json"})
    static final class Inspect extends SingleServiceCommand {
        @Mixin
        FormatOption format = new FormatOption();

        @Override
        Output execute(ControlClient node) throws IOException {
            return toOutput(node.send(new InspectService(network(), service())));
        }
    }

    @Command(
            name = "rm",
            aliases = "remove",
            description = {
                "Remove one or more services.",
                "Without a swarm, this node stops announcing the service. When no node announces it, its virtual IP is released and its connections"
                        + " are closed."
            },
            footer = {"  overlay-node service rm web api", "  overlay-node service rm web --network backend --json"})
    static final class Rm extends NetworkScopedCommand {
        @Parameters(arity = "1..*", paramLabel = "SERVICE", description = "The service names.")
        private List<String> names = new ArrayList<>();

        private int exitCode = ExitCode.OK;

        /** As in Docker, a service that cannot be removed does not keep the others from being removed. */
        @Override
        Output execute(ControlClient node) throws IOException {
            var removed = new ArrayList<ServicesReply.Service>();
            for (String name : names.stream().distinct().toList()) {
                try {
                    removed.addAll(node.send(new RemoveService(network(), name)).services());
                } catch (BadInput e) {
                    if (names.size() == 1) {
                        throw e;
                    }
                    printNotice(OneLine.of(e));
                    exitCode = ExitCode.BAD_INPUT;
                }
            }
            removed.forEach(each -> AccessWarnings.ofRemoval(each).forEach(this::printNotice));
            return new Output(
                    new ServicesReply(removed),
                    removed.stream()
                            .map(each -> "removed: " + ServiceText.summary(each))
                            .toList());
        }

        @Override
        int exitCode() {
            return exitCode;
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
            String text = within;
            if (text == null) {
                return;
            }
            if (resume) {
                throw new BadInput("--within " + within + " and --resume cannot be combined: use only one");
            }
            time = BadInput.validated("--within: ", () -> GoDuration.parse(text));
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

    private static ClientCommand.Output toOutput(ServicesReply one) {
        return new ClientCommand.Output(
                one, one.services(), ServiceText.details(one.services().getFirst()));
    }
}
