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

/** {@code overlay-node service update}: what a service runs, and which ports of hosts lead to it. */
@Command(
        name = "update",
        description =
                "Changes what a service runs, and which ports of the hosts lead to it. Where it runs something else, tasks are exchanged step by"
                        + " step, and each one's connections may end first.",
        footer = {
            "  overlay-node service update --image nginx:1.27 --update-parallelism 2 --update-delay 10s web",
            "  overlay-node service update --args \"--port 8080 --verbose\" --env-add LEVEL=debug api",
            "  overlay-node service update --publish-add 8080:80 web",
            "  overlay-node service update --publish-rm 80 web      none leads to its port 80 any more"
        })
final class ServiceUpdateCommand extends ServiceCommand.OfService {
    @Option(
            names = {"--publish-add", "--publish"},
            paramLabel = "PORT",
            description =
                    "One more port, as for \"service create --publish\"; several times for several. It takes the place of"
                            + " what was published there.")
    private List<String> added = new ArrayList<>();

    @Option(
            names = "--publish-rm",
            paramLabel = "TARGET",
            description =
                    "The service's port that no port of the hosts is to lead to: 80, 53/udp, or 8080:80 for one of several.")
    private List<String> removed = new ArrayList<>();

    @Mixin
    private TaskOptions tasks = new TaskOptions();

    @Option(names = "--image", paramLabel = "IMAGE", description = "The image that it runs from now on.")
    private @Nullable String image;

    /** Takes what follows as it is: arguments look like options. */
    static final class AsTyped implements IParameterConsumer {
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
            parameterConsumer = AsTyped.class,
            paramLabel = "ARGUMENTS",
            description = "Arguments of its program or image, with blanks between them, in place of those that it has.")
    private @Nullable String arguments;

    @Option(names = "--env-add", paramLabel = "NAME=VALUE", description = "A variable that its tasks get.")
    private List<String> environment = new ArrayList<>();

    @Option(names = "--env-rm", paramLabel = "NAME", description = "A variable that they lose.")
    private List<String> withoutEnvironment = new ArrayList<>();

    @Option(
            names = "--force",
            description = "Replace its tasks also if nothing else changes, and fetch its image again.")
    private boolean isForced;

    @Option(
            names = "--mount-add",
            paramLabel = "/HOST:/INSIDE[:ro]",
            description = "A directory of the hosts that its image sees.")
    private List<String> mounts = new ArrayList<>();

    @Option(names = "--mount-rm", paramLabel = "/INSIDE", description = "A path where it is to see none.")
    private List<String> withoutMounts = new ArrayList<>();

    @Option(
            names = "--secret-add",
            paramLabel = "SECRET",
            description = "A secret that its tasks get, as for \"service create --secret\".")
    private List<String> secrets = new ArrayList<>();

    @Option(names = "--secret-rm", paramLabel = "NAME", description = "A secret that they lose.")
    private List<String> withoutSecrets = new ArrayList<>();

    @Option(names = "--constraint-add", paramLabel = "CONDITION", description = "Nodes that its tasks run on.")
    private List<String> constraints = new ArrayList<>();

    @Option(names = "--constraint-rm", paramLabel = "CONDITION", description = "A condition that no longer holds.")
    private List<String> withoutConstraints = new ArrayList<>();

    private TaskChange taskChange = TaskChange.NONE;
    private PublishedChange portChange = PublishedChange.NONE;

    @Override
    void check() {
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
            throw new BadInput("nothing is to change: give --publish-add, --publish-rm, --image or another option");
        }
    }

    @Override
    Answer ask(ControlClient node) throws IOException {
        TaskChange changed = taskChange.equals(TaskChange.NONE) ? null : taskChange;
        return ServiceCommand.answer(node.send(UpdateService.of(network(), service(), portChange, changed)));
    }
}
