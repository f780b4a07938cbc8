package io.dunlin.cli;

import io.dunlin.cli.service.AccessWarnings;
import io.dunlin.cli.service.Convergence;
import io.dunlin.cli.service.EnvFile;
import io.dunlin.cli.service.Mounts;
import io.dunlin.cli.service.TaskFlags;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.ServiceTasks;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.request.ServiceRequests.InspectService;
import io.dunlin.daemon.api.request.ServiceRequests.UpdateService;
import io.dunlin.daemon.api.spec.AccessChange;
import io.dunlin.daemon.api.spec.PublishedChange;
import io.dunlin.daemon.api.spec.ServiceChange;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.daemon.api.spec.TaskInputs;
import io.dunlin.daemon.api.spec.TaskPlacement;
import io.dunlin.daemon.api.spec.TaskWorkload;
import io.dunlin.daemon.text.ServiceText;
import io.dunlin.lb.Strategy;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.spec.ShellWords;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code overlay-node service update}: changes a service's tasks, labels, access rules, strategy and ports. */
@Command(
        name = "update",
        description = {
            "Update a service.",
            "Changes what the service runs, which ports it publishes and who may call it. Tasks are replaced in a rolling update, and each task's connections are"
                    + " drained before it stops. Omitted options keep their current values; the defaults below do not apply."
                    + " An empty value removes an option such as --health-cmd or --hostname, and --init=false turns a flag off."
        },
        footer = {
            "  overlay-node service update --image nginx:1.27 --update-parallelism 2 --update-delay 10s web",
            "  overlay-node service update --args \"--port 8080 --verbose\" --env-add LEVEL=debug api",
            "  overlay-node service update --network-add back --detach api",
            "  overlay-node service update --allow-from-add batch:5432 --allow-from-rm label=team=ops db",
            "  overlay-node service update --publish-add 8080:80 web",
            "  overlay-node service update --publish-rm 80 web    # unpublish service port 80"
        })
final class ServiceUpdateCommand extends ConvergingCommand {
    @Mixin
    private ServiceTarget target = new ServiceTarget();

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

    @Option(
            names = "--image",
            paramLabel = "IMAGE",
            description =
                    "Set the container image. Its tag is resolved to a digest; if that fails, the update is forced.")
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

    @Option(
            names = "--force",
            description =
                    "Replace the tasks even if nothing has changed, and pull the image again. A digest stays the same: use --image to resolve the tag again.")
    private boolean isForced;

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

    @Option(names = "--label-add", paramLabel = "KEY=VALUE", description = "Add or update a label of the service.")
    private List<String> labels = new ArrayList<>();

    @Option(names = "--label-rm", paramLabel = "KEY", description = "Remove a label of the service.")
    private List<String> withoutLabels = new ArrayList<>();

    @Option(
            names = "--allow-from",
            paramLabel = "RULE",
            split = "\\s*,\\s*",
            hideParamSyntax = true,
            description =
                    "Replace all access rules, in the format of \"service create --allow-from\". No task is restarted. Repeatable.")
    private List<String> allowed = new ArrayList<>();

    @Option(
            names = "--allow-from-add",
            paramLabel = "RULE",
            split = "\\s*,\\s*",
            hideParamSyntax = true,
            description = "Add an access rule. Repeatable.")
    private List<String> allowedAdded = new ArrayList<>();

    @Option(
            names = "--allow-from-rm",
            paramLabel = "RULE",
            split = "\\s*,\\s*",
            hideParamSyntax = true,
            description =
                    "Remove an access rule, and close the connections that only it allowed. Removing the last one leaves the rule \"nobody\". Repeatable.")
    private List<String> allowedRemoved = new ArrayList<>();

    @Option(
            names = "--allow-mode",
            paramLabel = "enforce|audit",
            description = "Refuse what the access rules do not allow, or only count it.")
    private @Nullable String allowMode;

    @Option(names = "--allow-all", description = "Remove all access rules, so that the service accepts everything.")
    private boolean allowsAll;

    @Option(
            names = "--strategy",
            paramLabel = "round-robin|least-flows|client-hash",
            description =
                    "Set the load-balancing strategy (swarm only). No task is restarted, but open connections may be reset.")
    private @Nullable String strategy;

    @Option(names = "--rollback", description = "Undo the whole last update, like \"service rollback --full\".")
    private boolean rollsBack;

    @Mixin
    private TaskFlags flags = TaskFlags.forUpdate();

    private ServiceChange change = ServiceChange.NONE;

    @Override
    void validate() {
        TaskChange taskChange = taskChange();
        change = new ServiceChange(
                new PublishedChange(PublishedChange.parse(added), PublishedChange.parse(removed)),
                taskChange.equals(TaskChange.NONE) ? null : taskChange,
                Labels.parse("--label-add", labels),
                withoutLabels,
                null,
                new AccessChange(allowed, allowedAdded, allowedRemoved, allowMode, allowsAll).validated(),
                BadInput.validated(() -> strategy == null ? null : Strategy.parse(strategy)));
        boolean isChanged = !change.equals(ServiceChange.NONE) || tasks.sendsRegistryLogin();
        if (rollsBack == isChanged) {
            throw new BadInput(
                    rollsBack
                            ? "--rollback cannot be combined with other changes: roll back first, then update"
                            : "nothing to update: specify --publish-add, --publish-rm, --image or another option");
        }
    }

    private TaskChange taskChange() {
        Mounts mounts = Mounts.of(flags.values(TaskOption.MOUNT));
        return new TaskChange(
                new TaskWorkload(
                        null,
                        image,
                        arguments == null ? null : split(arguments),
                        isForced,
                        image != null && tasks.skipsImageResolution()),
                new TaskInputs(
                        EnvFile.inherit(environment, System.getenv()),
                        withoutEnvironment,
                        mounts.plain(),
                        flags.removals(TaskOption.MOUNT),
                        secrets,
                        withoutSecrets),
                new TaskPlacement(false, constraints, withoutConstraints, List.of(), false),
                tasks.settings(null),
                flags.change(Map.of(TaskOption.MOUNT, mounts.options())),
                tasks.rollbackPolicy());
    }

    private static List<String> split(String arguments) {
        try {
            return ShellWords.split(arguments);
        } catch (IllegalArgumentException e) {
            throw new BadInput(e.getMessage() + " in: " + arguments, e);
        }
    }

    @Override
    Output execute(ControlClient node) throws IOException {
        if (rollsBack) {
            ServicesReply reply = node.send(UpdateService.rollBack(target.network(), target.service(), true));
            return follow(node, reply, Convergence.Goal.ROLLBACK, ServiceText::details);
        }
        ServiceChange complete = tasks.sendsRegistryLogin()
                ? change.registryAuth(
                        tasks.registryLogin(image == null ? currentImage(node) : image, this::printNotice))
                : change;
        UpdateService request = UpdateService.of(target.network(), target.service(), complete);
        // A registry can take longer to answer than the usual timeout allows.
        ServicesReply reply = image == null ? node.send(request) : node.sendAndWait(request);
        if (reply.services().isEmpty()) {
            return new Output(reply, List.of("removed the access rules of the former service " + target.service()));
        }
        if (image != null) {
            tasks.imageWarning(reply.services().getFirst()).ifPresent(this::printNotice);
        }
        if (!change.access().equals(AccessChange.NONE)
                || !change.ports().added().isEmpty()) {
            AccessWarnings.of(node, reply.services().getFirst(), change.access())
                    .forEach(this::printNotice);
        }
        return follow(node, reply, Convergence.Goal.UPDATE, ServiceText::details);
    }

    /** Returns the image that the service runs, or null if it runs none. */
    private @Nullable String currentImage(ControlClient node) throws IOException {
        ServiceTasks current = node.send(new InspectService(target.network(), target.service()))
                .services()
                .getFirst()
                .tasks();
        return current != null && current.kind().equals(TaskSpec.IMAGE)
                ? current.runs().getFirst()
                : null;
    }
}
