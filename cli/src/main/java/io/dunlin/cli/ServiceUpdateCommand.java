package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.ServiceRequests.UpdateService;
import io.dunlin.daemon.api.spec.PublishedChange;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.daemon.api.spec.TaskInputs;
import io.dunlin.daemon.api.spec.TaskWorkload;
import io.dunlin.daemon.errors.BadInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code overlay-node service update}: changes a service's tasks and published ports. */
@Command(
        name = "update",
        description = {
            "Update a service.",
            "Changes what the service runs and which ports it publishes. Tasks are replaced in a rolling update, and each task's connections are"
                    + " drained before it stops. Omitted options keep their current values; the defaults below do not apply."
        },
        footer = {
            "  overlay-node service update --image nginx:1.27 --update-parallelism 2 --update-delay 10s web",
            "  overlay-node service update --args \"--port 8080 --verbose\" --env-add LEVEL=debug api",
            "  overlay-node service update --publish-add 8080:80 web",
            "  overlay-node service update --publish-rm 80 web    # unpublish service port 80"
        })
final class ServiceUpdateCommand extends ServiceCommand.SingleServiceCommand {
    @Option(
            names = {"--publish-add", "--publish"},
            paramLabel = "PORT",
            description = "Add or replace a published port, in the format of \"service create --publish\". Repeatable.")
    private List<String> added = new ArrayList<>();

    @Option(
            names = "--publish-rm",
            paramLabel = "TARGET",
            description =
                    "Remove a published port by its target port, such as 80 or 53/udp. If several share that target, use the form 8080:80 to select one.")
    private List<String> removed = new ArrayList<>();

    @Mixin
    private TaskOptions tasks = new TaskOptions();

    @Option(names = "--image", paramLabel = "IMAGE", description = "Set the container image.")
    private @Nullable String image;

    /** Consumes the next command-line argument verbatim, even if it looks like an option. */
    static final class VerbatimConsumer implements IParameterConsumer {
        @Override
        public void consumeParameters(Stack<String> words, ArgSpec option, CommandSpec command) {
            if (words.isEmpty()) {
                throw new ParameterException(command.commandLine(), "Missing required parameter for option '--args'");
            }
            option.setValue(words.pop());
        }
    }

    @Option(
            names = "--args",
            parameterConsumer = VerbatimConsumer.class,
            paramLabel = "ARGUMENTS",
            description = "Replace the arguments of the program or image with this space-separated list.")
    private @Nullable String arguments;

    @Option(names = "--env-add", paramLabel = "NAME=VALUE", description = "Add or update an environment variable.")
    private List<String> environment = new ArrayList<>();

    @Option(names = "--env-rm", paramLabel = "NAME", description = "Remove an environment variable.")
    private List<String> withoutEnvironment = new ArrayList<>();

    @Option(names = "--force", description = "Replace the tasks even if nothing has changed, and pull the image again.")
    private boolean isForced;

    @Option(
            names = "--mount-add",
            paramLabel = "/HOST:/INSIDE[:ro]",
            description = "Bind-mount a host directory into the containers.")
    private List<String> mounts = new ArrayList<>();

    @Option(names = "--mount-rm", paramLabel = "/INSIDE", description = "Remove a mount by its path in the container.")
    private List<String> withoutMounts = new ArrayList<>();

    @Option(
            names = "--secret-add",
            paramLabel = "SECRET",
            description = "Add a secret, in the format of \"service create --secret\".")
    private List<String> secrets = new ArrayList<>();

    @Option(names = "--secret-rm", paramLabel = "NAME", description = "Remove a secret.")
    private List<String> withoutSecrets = new ArrayList<>();

    @Option(names = "--constraint-add", paramLabel = "CONDITION", description = "Add a placement constraint.")
    private List<String> constraints = new ArrayList<>();

    @Option(names = "--constraint-rm", paramLabel = "CONDITION", description = "Remove a placement constraint.")
    private List<String> withoutConstraints = new ArrayList<>();

    private TaskChange taskChange = TaskChange.NONE;
    private PublishedChange portChange = PublishedChange.NONE;

    @Override
    void validate() {
        taskChange = new TaskChange(
                new TaskWorkload(null, image, arguments == null ? null : ShellWords.split(arguments), isForced),
                new TaskInputs(
                        environment,
                        withoutEnvironment,
                        TaskOptions.mounts(mounts),
                        withoutMounts,
                        secrets,
                        withoutSecrets),
                tasks.process(null),
                tasks.placement(false, constraints, withoutConstraints, List.of()),
                tasks.rollout());
        portChange = new PublishedChange(PublishedChange.parse(added), PublishedChange.parse(removed));
        if (portChange.equals(PublishedChange.NONE) && taskChange.equals(TaskChange.NONE)) {
            throw new BadInput("nothing to update: specify --publish-add, --publish-rm, --image or another option");
        }
    }

    @Override
    Output execute(ControlClient node) throws IOException {
        TaskChange changed = taskChange.equals(TaskChange.NONE) ? null : taskChange;
        return ServiceCommand.toOutput(node.send(UpdateService.of(network(), service(), portChange, changed)));
    }
}
