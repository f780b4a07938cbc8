package io.dunlin.cli;

import io.dunlin.daemon.api.ControlPath;
import io.dunlin.daemon.config.DeadEnds;
import io.dunlin.daemon.config.ListenAddress;
import io.dunlin.daemon.config.ListenerCheck;
import io.dunlin.daemon.config.NamesReader;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.config.StatePaths;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.errors.OneLine;
import io.dunlin.daemon.lifecycle.FileWatch;
import io.dunlin.daemon.lifecycle.HostAddress;
import io.dunlin.daemon.lifecycle.NodeHost;
import io.dunlin.daemon.lifecycle.NodeSupervisor;
import io.dunlin.daemon.lifecycle.StateDirectory;
import io.dunlin.daemon.lifecycle.WatchPorts;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.PrintableText;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.lb.LegalName;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.node.NamesConfig;
import io.dunlin.node.PoolsConfig;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code overlay-node run}: a node as a file describes it, until a signal ends it. */
@Command(
        name = "run",
        description =
                "Runs a node as a file describes it, until SIGTERM or SIGINT (Ctrl-C). The whole file is checked before anything on"
                        + " the system is touched; a start that fails leaves nothing behind.",
        footer = {"  overlay-node run --config node.yaml", "  overlay-node run --config node.yaml --check && echo fine"
        },
        modelTransformer = RunCommand.WithNodeYaml.class)
final class RunCommand implements Callable<Integer> {
    /** Shows the reference of a node's file below the examples. */
    static final class WithNodeYaml implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            var footer = new ArrayList<>(List.of(command.usageMessage().footer()));
            footer.add("");
            footer.add("node.yaml:");
            NodeFile.reference()
                    .lines()
                    .map(line -> "  " + line.replace("${", "$${"))
                    .forEach(footer::add);
            footer.add("");
            footer.add(
                    "\"node NAME is ready\" is printed when the node carries packets, \"node NAME is warm\" when it does so at"
                            + " full speed.");
            command.usageMessage().footer(footer.toArray(String[]::new));
            return command;
        }
    }

    /** Stands for the address of an interface when only the file is checked, perhaps on another host (RFC 5737). */
    private static final IpAddress SOME_ADDRESS = IpAddress.parse("192.0.2.1");

    /** A service manager starts nothing that comes behind the node before that is ready, and ends what takes too long: an endpoint may wait for its address for ever. */
    private static final Duration LONGEST_START = Duration.ofSeconds(30);

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description =
                    "The node's file (YAML, see below). Not needed for a node that is to be part of a swarm; one with comments alone is as none.")
    private @Nullable Path config;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The name of a node without a file. Default: the host's.")
    private @Nullable String name;

    @Option(
            names = "--state",
            paramLabel = "DIRECTORY",
            description =
                    "Where the node keeps what it knows of its swarm. Default: /var/lib/dunlin/NAME for root, else"
                            + " $${XDG_STATE_HOME:-~/.local/state}/dunlin/NAME.")
    private @Nullable Path state;

    @Mixin
    private PoolOptions pools = new PoolOptions();

    @Option(
            names = "--dns",
            paramLabel = "ADDRESS[:PORT]",
            description =
                    "A server to ask for names that no network knows, in place of those in the file; may be repeated.")
    private List<String> dns = List.of();

    @Option(
            names = "--docker",
            arity = "0..1",
            fallbackValue = "/run",
            paramLabel = "DIRECTORY",
            description =
                    "Serve Docker's daemon as its network driver \"dunlin\", and run the images of a swarm's services: by Docker, or else by Podman."
                            + " DIRECTORY has docker.sock or podman/podman.sock, if that is not /run.")
    private @Nullable Path docker;

    @Mixin
    private LogOptions log = new LogOptions();

    @Option(
            names = "--metrics",
            paramLabel = "ADDRESS:PORT",
            description =
                    "Where scrapers such as Prometheus read /metrics; a port alone: on the loopback. In place of the"
                            + " file's.")
    private @Nullable String metrics;

    @Option(
            names = "--ui",
            paramLabel = "ADDRESS:PORT",
            description =
                    "Where browsers see a page about the node, which changes nothing; a port alone: on the loopback."
                            + " In place of the file's.")
    private @Nullable String ui;

    @Option(names = "--check", description = "Check the file and do nothing else.")
    private boolean check;

    @Option(
            names = "--watch",
            description = "Read the file again whenever it has changed, as \"overlay-node reload\" and SIGHUP do.")
    private boolean watch;

    @Option(
            names = "--unsafe-show-keys",
            description =
                    "Let \"overlay-node keys wireshark\" print the keys of encrypted networks: whoever may use the control socket can"
                            + " then read the traffic. To look for a fault, not to run with.")
    private boolean unsafeShowKeys;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private void note(String note) {
        spec.commandLine().getErr().println(PrintableText.of(note));
    }

    @Override
    public Integer call() throws Exception {
        var out = spec.commandLine().getOut();
        if (config == null && (check || watch)) {
            throw new BadInput((check ? "--check" : "--watch") + " looks at a file: name it with --config");
        }
        if (check) {
            out.println(config + ": " + check());
            return ExitCode.OK;
        }
        log.apply();
        var supervisor = Supervisor.of(System.getenv(), this::note);
        Consumer<String> steps = log.steps(out, InstantSource.system()).andThen(supervisor::status);
        Optional<NodePlan> plan = file(steps).map(Supplier::get);
        plan.ifPresent(each -> each.notes().forEach(this::note));
        plan.ifPresent(each -> DeadEnds.ofFile(each).forEach(line -> note("warning: " + line)));
        checkOptions(plan);
        NodeHost host = host(plan, steps);
        WatchPorts ports = watchPorts(plan);
        FileWatch changes = watch && config != null ? new FileWatch(config) : null;
        var stopped = new CountDownLatch(1);
        // A signal runs this, also while the node waits for something; the JVM then ends with 128 + the signal's
        // number.
        var onSignal = new Thread(() -> {
            supervisor.stopping();
            try {
                host.close();
                steps.accept("node " + host.name() + " stopped");
            } catch (IOException e) {
                spec.commandLine().getErr().println(OneLine.of(e));
            }
            stopped.countDown();
        });
        Runtime.getRuntime().addShutdownHook(onSignal);
        try {
            host.open(ports);
            Optional<NodeSupervisor> node = host.start(plan);
            if (!HangUp.takeFor(() -> supervisor.reload(() -> host.reload("SIGHUP")))) {
                out.println("SIGHUP ends the node: overlay-node reload has it read its file again");
            }
            if (changes != null) {
                changes.start(() -> host.reload(config + " has changed"));
            }
            if (node.isPresent()) {
                node.get().awaitReady(LONGEST_START);
                supervisor.ready();
                node.get().awaitReady();
                host.warmUp(node.get());
            } else {
                supervisor.ready(); // to be asked into a swarm
            }
        } catch (Exception e) {
            abandon(host, onSignal, changes);
            throw e;
        }
        stopped.await();
        return ExitCode.OK;
    }

    /** Cleans up after a failed start before the caller prints the reason, so that the reason is the last line of the output. */
    private void abandon(NodeHost host, Thread onSignal, @Nullable FileWatch changes) {
        try {
            Runtime.getRuntime().removeShutdownHook(onSignal);
        } catch (IllegalStateException _) {
            return; // a signal has ended the start, and the hook is cleaning up
        }
        try {
            if (changes != null) {
                changes.close();
            }
            host.close();
        } catch (IOException | RuntimeException e) {
            note("cannot clean up after the failed start: " + OneLine.of(e));
        }
    }

    /** Makes the checks of a start without changing anything, and returns the verdict. Addresses, ports and namespaces may still appear by then. */
    private String check() {
        Optional<NodePlan> plan = file(_ -> {}).map(_ -> plan(_ -> SOME_ADDRESS));
        checkOptions(plan);
        Path control = ControlPath.checked(
                plan.map(RunCommand::control).orElseGet(() -> ControlPath.of(name(), System.getenv())));
        plan.ifPresent(each -> {
            StatePaths.check(each, control);
            DeadEnds.ofFile(each).stream().findFirst().ifPresent(line -> {
                throw new BadInput(line);
            });
            each.notes().forEach(this::note);
        });
        return plan.map(each -> "node " + each.node().name() + " is well described")
                .orElse("nothing but comments: the node waits for a swarm");
    }

    /** Checks the options that would otherwise be read only once the node has started, or has joined a swarm. */
    private void checkOptions(Optional<NodePlan> plan) {
        try {
            var _ = UpstreamConfig.of(List.of())
                    .servers(dns.stream().map(NamesReader::server).toList());
        } catch (IllegalArgumentException e) {
            throw new BadInput("--dns: " + e.getMessage(), e);
        }
        if (state != null && Files.exists(state) && !Files.isDirectory(state)) {
            throw new BadInput("--state " + state + " is not a directory");
        }
        ListenerCheck.check(metrics(plan), ui(plan), plan);
    }

    private WatchPorts watchPorts(Optional<NodePlan> plan) {
        return new WatchPorts(metrics(plan), ui(plan));
    }

    private Optional<HostPort> metrics(Optional<NodePlan> plan) {
        return address("--metrics", metrics).or(() -> plan.flatMap(NodePlan::metrics));
    }

    private Optional<HostPort> ui(Optional<NodePlan> plan) {
        return address("--ui", ui).or(() -> plan.flatMap(NodePlan::ui));
    }

    private static Optional<HostPort> address(String flag, @Nullable String text) {
        try {
            return Optional.ofNullable(text).map(ListenAddress::parse);
        } catch (IllegalArgumentException e) {
            throw new BadInput(flag + " " + e.getMessage(), e);
        }
    }

    private boolean isCommentAlone() {
        return NodeFile.isCommentAlone(Objects.requireNonNull(config));
    }

    /** Reads the node's file, as often as it is asked; empty: there is none, or one with comments alone. */
    private Optional<Supplier<NodePlan>> file(Consumer<String> steps) {
        if (config != null && !isCommentAlone()) {
            return Optional.of(() -> plan(device -> HostAddress.ofInterface(device, Thread::sleep, steps)));
        }
        if (pools.areGiven()) {
            throw new BadInput(
                    "--default-addr-pool goes with --config, and a file that describes a node: a swarm gets its pools from \"swarm init\"");
        }
        return Optional.empty();
    }

    private NodeHost host(Optional<NodePlan> plan, Consumer<String> steps) {
        String node = plan.map(each -> each.node().name()).orElseGet(this::name);
        Path directory = state != null ? state : StateDirectory.ofThisUser(node);
        return new NodeHost(
                node,
                file(steps),
                this::withGiven,
                directory,
                ControlPath.checked(
                        plan.map(RunCommand::control).orElseGet(() -> ControlPath.of(node, System.getenv()))),
                unsafeShowKeys,
                steps);
    }

    /** Returns the name of a node without a file: the host's, unless {@code --name} gives one. */
    private String name() {
        if (name != null) {
            try {
                LegalName.check("node", name);
            } catch (IllegalArgumentException e) {
                throw new BadInput("--name: " + e.getMessage(), e);
            }
            return name;
        }
        return HostName.legal(HostName.ofThisHost());
    }

    private static Path control(NodePlan plan) {
        return plan.control().orElseGet(() -> ControlPath.of(plan.node().name(), System.getenv()));
    }

    /** What the file says, but for what is given here. */
    NodePlan plan() {
        return withGiven(withPools(NodeFile.read(Objects.requireNonNull(config))));
    }

    /** The same, with a way to find the address of an interface that it names. */
    private NodePlan plan(Function<String, IpAddress> interfaces) {
        return withGiven(withPools(NodeFile.read(Objects.requireNonNull(config), interfaces)));
    }

    /** Adds what is given here and holds for a node without a file as well. */
    private NodePlan withGiven(NodePlan plan) {
        NodePlan served = withServers(plan);
        return docker == null ? served : served.docker(docker.toAbsolutePath());
    }

    /** Servers that are given here take the place of those in the file. */
    private NodePlan withServers(NodePlan plan) {
        if (dns.isEmpty()) {
            return plan;
        }
        NamesConfig inFile = plan.node().names();
        UpstreamConfig upstream = inFile.upstream() == null ? UpstreamConfig.of(List.of()) : inFile.upstream();
        try {
            return plan.names(inFile.upstream(
                    upstream.servers(dns.stream().map(NamesReader::server).toList())));
        } catch (IllegalArgumentException e) {
            throw new BadInput("--dns: " + e.getMessage(), e);
        }
    }

    /** Ranges that are given here take the place of those in the file. */
    private NodePlan withPools(NodePlan plan) {
        if (!pools.areGiven()) {
            return plan;
        }
        PoolsConfig inFile = plan.node().pools();
        IpamConfig given = pools.config();
        try {
            return plan.pools(inFile.ranges(new IpamConfig(
                    given.pools(),
                    inFile.ranges().exclusions(),
                    inFile.ranges().policy(),
                    inFile.ranges().quarantine())));
        } catch (IllegalArgumentException e) {
            throw new BadInput(e.getMessage() == null ? "address pools" : e.getMessage(), e);
        }
    }
}
