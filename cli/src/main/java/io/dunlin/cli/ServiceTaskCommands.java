package io.dunlin.cli;

import io.dunlin.cli.output.ServiceText;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.daemon.api.request.ServiceRequests.ListTasks;
import io.dunlin.daemon.api.request.ServiceRequests.UpdateService;
import io.dunlin.daemon.api.spec.PublishedChange;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.daemon.errors.BadInput;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code overlay-node service} that act on a service's tasks in a swarm. */
final class ServiceTaskCommands {
    private ServiceTaskCommands() {}

    @Command(
            name = "ps",
            aliases = "tasks",
            description = "List the tasks of a service, with their nodes and states.",
            footer = {"  overlay-node service ps web", "  overlay-node service tasks web --json"})
    static final class Ps extends ServiceCommand.SingleServiceCommand {
        @Mixin
        private FormatOption format = new FormatOption();

        @Override
        FormatOption format() {
            return format;
        }

        @Override
        Output execute(ControlClient node) throws IOException {
            TasksReply tasks = node.send(new ListTasks(network(), service()));
            return new Output(
                    tasks,
                    tasks.tasks(),
                    ServiceText.tasks(tasks, InstantSource.system().millis()));
        }
    }

    @Command(
            name = "scale",
            description = "Scale one or more replicated services.",
            footer = {"  overlay-node service scale web=5", "  overlay-node service scale web=5 api=2"})
    static final class Scale extends NetworkScopedCommand {
        private static final Pattern FORM = Pattern.compile("([^=]+)=(\\d{1,9})");

        @Parameters(
                arity = "1..*",
                paramLabel = "SERVICE=COUNT",
                description = "A service name and its new number of replicas.")
        private List<String> given = new ArrayList<>();

        private final Map<String, Integer> counts = new LinkedHashMap<>();

        @Override
        void validate() {
            for (String each : given) {
                var parts = FORM.matcher(each);
                if (!parts.matches()) {
                    throw new BadInput("invalid argument \"" + each + "\": expected SERVICE=COUNT, such as web=5");
                }
                counts.put(parts.group(1), Integer.parseInt(parts.group(2)));
            }
        }

        @Override
        Output execute(ControlClient node) throws IOException {
            var all = new ArrayList<ServicesReply.Service>();
            for (Map.Entry<String, Integer> each : counts.entrySet()) {
                var request = UpdateService.of(
                        network(), each.getKey(), PublishedChange.NONE, TaskChange.scale(each.getValue()));
                all.addAll(node.send(request).services());
            }
            return new Output(
                    new ServicesReply(all),
                    all,
                    all.stream().map(ServiceText::summary).toList());
        }
    }

    @Command(
            name = "rollback",
            description = "Roll back a service to its previous configuration.",
            footer = {"  overlay-node service rollback web"})
    static final class Rollback extends ServiceCommand.SingleServiceCommand {
        @Override
        Output execute(ControlClient node) throws IOException {
            return ServiceCommand.toOutput(node.send(UpdateService.rollBack(network(), service())));
        }
    }
}
