package io.dunlin.cli;

import io.dunlin.cli.service.AccessWarnings;
import io.dunlin.cli.service.Convergence;
import io.dunlin.cli.service.EnvFile;
import io.dunlin.cli.service.Mounts;
import io.dunlin.cli.service.TaskFlags;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.request.ServiceRequests.CreateService;
import io.dunlin.daemon.api.spec.AccessChange;
import io.dunlin.daemon.api.spec.PublishedChange;
import io.dunlin.daemon.api.spec.ServiceChange;
import io.dunlin.daemon.api.spec.TaskChange;
import io.dunlin.daemon.api.spec.TaskInputs;
import io.dunlin.daemon.api.spec.TaskPlacement;
import io.dunlin.daemon.api.spec.TaskWorkload;
import io.dunlin.daemon.text.ServiceText;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.NetworkAttachment;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.TaskOption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node service create}: creates a service, with or without tasks. */
@Command(
        name = "create",
        description = {
            "Create a service.",
            "In a swarm, the service can run a container image, or a host program given after --. Without a swarm, several nodes can create"
                    + " the same service, and it exists as long as one of them is running."
        },
        footer = {
            "  overlay-node service create --name web --replicas 3 --publish 8080:80 nginx",
            "  overlay-node service create --name www --network front --network back busybox httpd -f -h /www",
            "  overlay-node service create --name api --replicas 3 --publish 8081:8080 -- ./api --port 8080",
            "  overlay-node service create --name migrate --mode replicated-job -- ./migrate",
            "  overlay-node service create --name db --allow-from api:5432 --allow-from label=team=ops postgres",
            "  overlay-node service create web --port 80:8080",
            "  overlay-node service create dns --port 53/udp --port 53 --vip 10.0.0.53",
            "  overlay-node service create web --publish 8080:80    # host port 8080 to port 80",
            "  overlay-node service create api --health tcp:8080 --health-interval 1s --health-timeout 0.2s",
            "  overlay-node service create peers --mode dnsrr --network backend --json"
        })
final class ServiceCreateCommand extends ConvergingCommand {
    @Parameters(
            arity = "0..*",
            paramLabel = "SERVICE | IMAGE [ARGUMENT...]",
            description =
                    "The service name: letters, digits, dots, underscores and hyphens. If --name is set, this argument is the image to run, and everything after it"
                            + " is passed to the container. To run a host program, omit the image and put the program and its arguments after --.")
    private List<String> words = new ArrayList<>();

    @Option(
            names = "--name",
            paramLabel = "SERVICE",
            description = "Set the name of a service that runs an image or a program.")
    private @Nullable String name;

    @Option(
            names = "--mode",
            paramLabel = "replicated|global|replicated-job|global-job",
            description =
                    "Set the service mode. A global service has one task on every node, and a job's tasks run to completion."
                            + " Also accepts the values of --endpoint-mode. Default: replicated.")
    private @Nullable String mode;

    @Option(
            names = {"-p", "--publish"},
            paramLabel = "PORT",
            description =
                    "Publish a service port on the hosts, as 8080:80, 192.0.2.1:8080:80 or published=8080,target=80,protocol=tcp,mode=ingress."
                            + " In a swarm, the port is published on every node (ingress routing mesh); otherwise, only on this node. Repeatable.")
    private List<String> published = new ArrayList<>();

    @Option(
            names = {"-l", "--label"},
            paramLabel = "KEY=VALUE",
            description = "Set a label on the service. Repeatable.")
    private List<String> labels = new ArrayList<>();

    @Option(
            names = "--allow-from",
            paramLabel = "RULE",
            split = "\\s*,\\s*",
            hideParamSyntax = true,
            description = {
                "Accept only the listed callers. Repeatable, or separated by commas. Default: everyone.",
                "A rule is SOURCE[:PORT[-PORT]][/tcp|udp|sctp|icmp], with the backend's ports. SOURCE is a service name, endpoint=NAME, label=KEY=VALUE,"
                        + " a subnet, or \"outside\" for the clients of published ports."
            })
    private List<String> allowed = new ArrayList<>();

    @Option(
            names = "--allow-mode",
            paramLabel = "enforce|audit",
            description = "Refuse what the access rules do not allow, or only count it. Default: enforce.")
    private @Nullable String allowMode;

    @Option(
            names = {"--env", "-e"},
            paramLabel = "NAME=VALUE",
            description =
                    "Set an environment variable in the tasks. NAME alone copies it from this command's environment. Repeatable.")
    private List<String> environment = new ArrayList<>();

    @Option(
            names = "--env-file",
            paramLabel = "FILE",
            description =
                    "Read environment variables from a file of NAME=VALUE lines. --env overrides them. Repeatable.")
    private List<Path> environmentFiles = new ArrayList<>();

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
            description =
                    "Spread tasks evenly over the values of a node label, such as spread=node.labels.zone. Repeatable.")
    private List<String> preferences = new ArrayList<>();

    @Mixin
    private TaskOptions tasks = new TaskOptions();

    @Mixin
    private TaskFlags flags = TaskFlags.forCreate();

    @Mixin
    private ServiceBalancingOptions balancing = new ServiceBalancingOptions();

    @SuppressWarnings("NullAway.Init") // set during validation
    private CreateService request;

    @Override
    void validate() {
        var command = TaskCommand.of(commandLine().getParseResult().originalArgs(), words, name);
        Optional<Replicas.Mode> taskMode = Stream.of(Replicas.Mode.values())
                .filter(each -> each.text().equalsIgnoreCase(mode))
                .findFirst();
        TaskWorkload workload = command.workload(tasks.skipsImageResolution());
        boolean hasTasks = !workload.equals(TaskWorkload.NONE);
        boolean isTimingForCheck = balancing.hasHealthCheck() || !hasTasks;
        try {
            Optional<String> network = soleNetwork();
            TaskChange change = command.checked(
                    taskChange(command, taskMode.orElse(Replicas.Mode.REPLICATED), network, isTimingForCheck),
                    taskMode.isPresent());
            if (hasTasks && taskMode.isEmpty() && mode != null && !mode.matches("(?i)vip|dnsrr")) {
                throw new BadInput(
                        "unknown mode \"" + mode + "\": expected replicated, global, replicated-job or global-job");
            }
            ServiceSpec spec = balancing.spec(
                    command.service(),
                    taskMode.isPresent() ? "vip" : Objects.requireNonNullElse(mode, "vip"),
                    isTimingForCheck ? flags : null);
            var ports = new PublishedChange(PublishedChange.parse(published), List.of());
            PublishedPort.check(spec, ports.added());
            var settings = new ServiceChange(
                    ports,
                    change,
                    Labels.parse("--label", labels),
                    List.of(),
                    tasks.registryLogin(workload.image(), this::printNotice),
                    AccessChange.of(allowed, allowMode).validated(),
                    null);
            request = CreateService.of(network.orElse(null), spec, settings);
        } catch (IllegalArgumentException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Returns the network if exactly one is given, without aliases. It is then the service's own network, and not a
     * task option.
     */
    private Optional<String> soleNetwork() {
        List<String> networks = flags.values(TaskOption.NETWORK);
        if (networks.size() != 1) {
            return Optional.empty();
        }
        if (!networks.getFirst().contains("=")) {
            return Optional.of(networks.getFirst());
        }
        NetworkAttachment network = TaskOption.NETWORK.parse(networks.getFirst());
        return network.aliases().isEmpty() ? Optional.of(network.name()) : Optional.empty();
    }

    private TaskChange taskChange(
            TaskCommand command, Replicas.Mode taskMode, Optional<String> soleNetwork, boolean isTimingForCheck) {
        Mounts mounts = Mounts.of(flags.values(TaskOption.MOUNT));
        var overrides = new HashMap<TaskOption<?>, List<String>>();
        overrides.put(TaskOption.MOUNT, mounts.options());
        if (soleNetwork.isPresent()) {
            overrides.put(TaskOption.NETWORK, List.of());
        }
        if (isTimingForCheck && flags.values(TaskOption.HEALTH_CMD).isEmpty()) {
            TaskChange.HEALTH_TIMING.forEach(option -> overrides.put(option, List.of()));
        }
        var variables = new ArrayList<String>();
        environmentFiles.forEach(file -> variables.addAll(EnvFile.read(file, System.getenv())));
        variables.addAll(EnvFile.inherit(environment, System.getenv()));
        List<String> spread = preferences.stream()
                .map(preference -> preference.replaceFirst("^spread=", ""))
                .toList();
        boolean isGlobal = taskMode == Replicas.Mode.GLOBAL || taskMode == Replicas.Mode.GLOBAL_JOB;
        boolean isJob = taskMode == Replicas.Mode.REPLICATED_JOB || taskMode == Replicas.Mode.GLOBAL_JOB;
        return new TaskChange(
                command.workload(tasks.skipsImageResolution()),
                TaskInputs.adding(variables, mounts.plain(), secrets),
                new TaskPlacement(isGlobal, constraints, List.of(), spread, isJob),
                tasks.settings(command.defaultDirectory()),
                flags.change(overrides),
                tasks.rollbackPolicy());
    }

    @Override
    Output execute(ControlClient node) throws IOException {
        ServicesReply created = node.sendAndWait(
                request,
                () -> printNotice(
                        "waiting for the cluster to create the service (Ctrl-C stops waiting but does not cancel the request)"));
        ServicesReply.Service service = created.services().getFirst();
        if (flags.values(TaskOption.NETWORK).isEmpty() && service.maker().equals(ServicesReply.SWARM)) {
            printNotice("service " + service.name()
                    + (service.tasks() == null
                            ? " joined network " + service.network() + " (use --network to choose another)"
                            : " is isolated from other services (use --network to connect it)"));
        }
        tasks.imageWarning(service).ifPresent(this::printNotice);
        AccessWarnings.of(node, service, AccessChange.of(allowed, allowMode)).forEach(this::printNotice);
        return follow(node, created, Convergence.Goal.CREATE, ServiceText::details);
    }
}
