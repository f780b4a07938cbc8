package io.dunlin.cli;

import io.dunlin.cli.service.Convergence;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.daemon.api.request.ServiceRequests.ListTasks;
import io.dunlin.daemon.api.request.ServiceRequests.UpdateService;
import io.dunlin.daemon.api.spec.PublishedChange;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.daemon.text.ServiceText;
import io.dunlin.daemon.text.TaskText;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.SwarmTask;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subcommands of {@code overlay-node service} that act on a service's tasks in a swarm. */
final class ServiceTaskCommands {
    private ServiceTaskCommands() {}

    @Command(
            name = "ps",
            aliases = "tasks",
            description = "List the current and finished tasks of a service, with their nodes, health and errors.",
            footer = {"  overlay-node service ps web", "  overlay-node service tasks web --json"})
    static final class Ps extends ServiceCommand.SingleServiceCommand {
        private static final String CURRENT = "desired-state=running";
        private static final String FINISHED = "desired-state=shutdown";

        @Option(
                names = {"-f", "--filter"},
                paramLabel = "FILTER",
                description = "Show only the current tasks (" + CURRENT + ") or only the others (" + FINISHED + ").")
        private @Nullable String filter;

        @Option(
                names = {"-q", "--quiet"},
                description = "Print only task IDs.")
        private boolean isQuiet;

        @Mixin
        FormatOption format = new FormatOption();

        @Override
        void validate() {
            if (filter != null && !filter.equals(CURRENT) && !filter.equals(FINISHED)) {
                throw new BadInput("unknown --filter " + filter + ": expected " + CURRENT + " or " + FINISHED);
            }
        }

        @Override
        Output execute(ControlClient node) throws IOException {
            TasksReply all = node.send(new ListTasks(network(), service()));
            var shown = new TasksReply(
                    all.tasks().stream()
                            .filter(task ->
                                    filter == null || task.is(SwarmTask.State.ENDING) == filter.equals(FINISHED))
                            .toList(),
                    all.waitsFor(),
                    CURRENT.equals(filter) ? List.of() : all.history());
            // Scripts that read JSON lines expect only the current tasks, unless they ask for the others.
            List<TasksReply.Task> rows = Stream.concat(shown.tasks().stream(), shown.history().stream())
                    .toList();
            return new Output(
                    shown,
                    filter == null ? shown.tasks() : rows,
                    isQuiet
                            ? rows.stream().map(TasksReply.Task::id).toList()
                            : TaskText.table(shown, InstantSource.system().millis()));
        }
    }

    @Command(
            name = "scale",
            description = "Scale one or more replicated services.",
            footer = {"  overlay-node service scale web=5", "  overlay-node service scale web=5 api=2"})
    static final class Scale extends ConvergingCommand {
        private static final Pattern FORM = Pattern.compile("([^=]+)=(\\d{1,9})");

        @Parameters(
                arity = "1..*",
                paramLabel = "SERVICE=COUNT",
                description = "A service name and its new number of replicas.")
        private List<String> given = new ArrayList<>();

        @Mixin
        private NetworkOption network = new NetworkOption();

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
                        network.value(), each.getKey(), PublishedChange.NONE, TaskChange.scale(each.getValue()));
                try {
                    all.addAll(node.send(request).services());
                } catch (IOException | RuntimeException e) {
                    all.forEach(scaled -> printNotice("service " + scaled.name() + " has been scaled"));
                    throw e;
                }
            }
            return follow(
                    node, new ServicesReply(all), Convergence.Goal.UPDATE, each -> List.of(ServiceText.summary(each)));
        }
    }

    @Command(
            name = "rollback",
            description = "Roll back a service to its previous configuration.",
            footer = {"  overlay-node service rollback web", "  overlay-node service rollback --full web"})
    static final class Rollback extends ConvergingCommand {
        @Mixin
        private ServiceTarget target = new ServiceTarget();

        @Option(
                names = "--full",
                description =
                        "Undo the whole last update, as Docker does, including labels, access rules, ports, strategy and replica count. Default: only what the tasks run.")
        private boolean isFull;

        @Override
        Output execute(ControlClient node) throws IOException {
            ServicesReply reply = node.send(UpdateService.rollBack(target.network(), target.service(), isFull));
            return follow(node, reply, Convergence.Goal.ROLLBACK, ServiceText::details);
        }
    }
}
