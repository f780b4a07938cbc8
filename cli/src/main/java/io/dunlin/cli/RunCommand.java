package io.dunlin.cli;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.common.log.LevelListener;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.daemon.api.ControlPath;
import io.dunlin.daemon.config.EngineApiSetting;
import io.dunlin.daemon.config.ListenAddress;
import io.dunlin.daemon.config.ListenerCheck;
import io.dunlin.daemon.config.NamesReader;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.config.PlanCheck;
import io.dunlin.daemon.config.StatePaths;
import io.dunlin.daemon.config.UnsatisfiableSettings;
import io.dunlin.daemon.engine.EngineApiSocket;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.daemon.lifecycle.FileWatcher;
import io.dunlin.daemon.lifecycle.HostAddress;
import io.dunlin.daemon.lifecycle.MonitoringPorts;
import io.dunlin.daemon.lifecycle.NodeHost;
import io.dunlin.daemon.lifecycle.NodeSupervisor;
import io.dunlin.daemon.lifecycle.StateDirectory;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.NamesConfig;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.HostName;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.vxlan.io.linux.internal.Linux;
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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code overlay-node run}: runs a node until a signal stops it. */
@Command(
        name = "run",
        description = {
            "Run a node.",
            "Runs until SIGTERM or SIGINT (Ctrl-C). The whole configuration file is validated before the system is changed, and a failed start is"
                    + " cleaned up."
        },
        footer = {"  overlay-node run --config node.yaml", "  overlay-node run --config node.yaml --check && echo fine"
        },
        modelTransformer = RunCommand.WithNodeYaml.class)
final class RunCommand extends ConsoleCommand implements Callable<Integer> {
    /** Appends the configuration file reference to the examples in the help. */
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
            footer.add("The command prints \"node NAME is ready\" when the node forwards packets, and");
            footer.add("\"node NAME is warm\" when it has reached full speed.");
            command.usageMessage().footer(footer.toArray(String[]::new));
            return command;
        }
    }

    /**
     * A placeholder for interface addresses during {@code --check}, taken from the RFC 5737 documentation range. The
     * check may run on a host that lacks the configured interface.
     */
    private static final PrintableLog LOG = PrintableLog.of(RunCommand.class);

    private static final IpAddress PLACEHOLDER_ADDRESS = IpAddress.parse("192.0.2.1");

    /**
     * The maximum time to wait for the node before reporting readiness to the service manager anyway. The limit is
     * needed because the host or an endpoint may wait indefinitely for an IP address. The service manager would delay
     * dependent units, and eventually kill the node for starting too slowly.
     */
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description =
                    "Read the configuration from FILE (YAML, see below). Optional for a swarm node. A file that contains only comments is ignored.")
    private @Nullable Path config;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Set the node name if there is no configuration file. Default: the host name.")
    private @Nullable String name;

    @Option(
            names = "--state",
            paramLabel = "DIRECTORY",
            description =
                    "Set the directory for the node's swarm state. Default: /var/lib/dunlin/NAME for root, otherwise"
                            + " $${XDG_STATE_HOME:-~/.local/state}/dunlin/NAME.")
    private @Nullable Path state;

    @Mixin
    private PoolOptions pools = new PoolOptions();

    @Option(
            names = "--dns",
            paramLabel = "ADDRESS[:PORT]",
            description =
                    "Set an upstream DNS server for external names, overriding the configuration file. Repeatable.")
    private List<String> dns = List.of();

    @Option(
            names = "--docker",
            arity = "0..1",
            fallbackValue = "/run",
            paramLabel = "DIRECTORY",
            description =
                    "Serve the \"dunlin\" network driver for Docker, and run swarm service containers with Docker, falling back to Podman."
                            + " DIRECTORY contains docker.sock or podman/podman.sock. Default: /run.")
    private @Nullable Path docker;

    @Option(
            names = "--engine-api",
            paramLabel = "PATH|true|false",
            description =
                    "Serve Docker's Engine API on the socket PATH, on the default socket, or not at all, overriding the configuration file."
                            + " With [PATH,]group=NAME, the members of that group can use the socket too."
                            + " Default: $${XDG_RUNTIME_DIR:-/run}/dunlin/engine/docker.sock, unless another node has it.")
    private @Nullable String engineApi;

    @Option(
            names = "--live-restore",
            description =
                    "Keep swarm tasks running when SIGTERM stops the node, for the restarted node to adopt. SIGINT still stops them.")
    private boolean liveRestore;

    @Mixin
    private SettingFlags settings = new SettingFlags();

    @Mixin
    private LogOptions log = new LogOptions();

    @Option(
            names = "--metrics",
            paramLabel = "ADDRESS:PORT",
            description =
                    "Serve Prometheus metrics at /metrics on this address, overriding the configuration file. A port without an address listens on loopback.")
    private @Nullable String metrics;

    @Option(
            names = "--ui",
            paramLabel = "ADDRESS:PORT",
            description =
                    "Serve the read-only web UI on this address, overriding the configuration file. A port without an address listens on loopback.")
    private @Nullable String ui;

    @Option(names = "--check", description = "Validate the configuration file and exit.")
    private boolean check;

    @Option(
            names = "--watch",
            description =
                    "Reload the configuration file whenever it changes, as \"overlay-node reload\" and SIGHUP do.")
    private boolean watch;

    @Option(
            names = "--unsafe-show-keys",
            description =
                    "Allow \"overlay-node keys wireshark\" to print the keys of encrypted networks. Anyone with access to the control socket can"
                            + " then decrypt the traffic, so use this only for debugging.")
    private boolean unsafeShowKeys;

    @Override
    public Integer call() throws Exception {
        if (config == null && (check || watch)) {
            throw new BadInput(
                    (check ? "--check" : "--watch") + " requires a configuration file: set it with --config");
        }
        if (check) {
            out().println(config + ": " + check());
            return ExitCode.OK;
        }
        log.apply();
        // Linking takes a tenth of the start, so another core does it while this thread reads the configuration.
        Thread.ofPlatform().daemon().name("dunlin-native-linker").start(Linux::link);
        Consumer<String> warn = line -> LOG.warn("{}", line);
        var notifier = SystemdNotifier.of(System.getenv(), warn);
        LevelListener printer = log.progressPrinter(out(), InstantSource.system());
        LevelListener progress = (level, line) -> {
            printer.accept(level, line);
            notifier.status(line);
        };
        Runnable reportReady = notifier.readyWithin(READY_TIMEOUT);
        Optional<NodePlan> plan = file(progress).map(Supplier::get);
        plan.ifPresent(each -> each.warnings().forEach(warn));
        plan.ifPresent(UnsatisfiableSettings::check);
        checkOptions(plan);
        awaitListeners(plan, progress);
        if (plan.isEmpty()) {
            settings.checkTlsPort();
        }
        if (state != null && Files.isDirectory(state)) {
            PrivateFiles.claimDirectory(state);
        }
        NodeHost host = host(plan, progress);
        var ports = new MonitoringPorts(metrics(plan), ui(plan));
        FileWatcher changes = watch && config != null ? new FileWatcher(host.supervisor(), config) : null;
        var shutdown = new NodeShutdown(host, notifier, progress, line -> LOG.error("{}", line));
        shutdown.install(liveRestore || plan.filter(NodePlan::hasLiveRestore).isPresent());
        try {
            host.open(ports);
            host.openEngineApi(
                    engineApi(plan),
                    Optional.ofNullable(docker).map(Path::toAbsolutePath).or(() -> plan.flatMap(NodePlan::docker)));
            Optional<NodeSupervisor> node = host.start(plan);
            if (!SighupHandler.install(() -> notifier.reload(() -> host.reload("SIGHUP")))) {
                warn.accept(
                        "cannot install a SIGHUP handler, so SIGHUP will stop the node: use \"overlay-node reload\" to reload the configuration");
            }
            if (changes != null) {
                changes.start(() -> host.reload(config + " has changed"));
            }
            if (node.isPresent()) {
                node.get().awaitReady();
                reportReady.run();
                host.warmUp(node.get());
            } else {
                reportReady.run(); // The node is ready for "swarm init" or "swarm join".
            }
        } catch (Exception e) {
            cleanUpFailedStart(shutdown, changes);
            throw e;
        }
        shutdown.await();
        return ExitCode.OK;
    }

    /** Waits for the addresses of the listeners, which may be assigned after the node has been started. */
    private void awaitListeners(Optional<NodePlan> plan, Consumer<String> progress)
            throws IOException, InterruptedException {
        for (Optional<HostPort> listen : List.of(metrics(plan), ui(plan), settings.tlsListen(plan))) {
            if (listen.isPresent()) {
                HostAddress.awaitListener(listen.get(), Thread::sleep, progress);
            }
        }
    }

    /**
     * Cleans up after a failed start. This runs before the caller prints the error, so that the error is the last line
     * of output.
     */
    private void cleanUpFailedStart(NodeShutdown shutdown, @Nullable FileWatcher changes) {
        try {
            if (changes != null) {
                changes.close();
            }
            shutdown.afterFailedStart();
        } catch (IOException | RuntimeException e) {
            LOG.error("cannot clean up after the failed start: {}", OneLine.of(e));
        }
    }

    /**
     * Runs the startup checks without changing anything, and returns the message to print. Addresses, ports and
     * namespaces need not exist yet.
     */
    private String check() {
        Optional<NodePlan> plan = file(_ -> {}).map(_ -> plan(RunCommand::placeholder));
        checkOptions(plan);
        Path control = control(plan);
        plan.ifPresent(each -> {
            StatePaths.check(each, control);
            UnsatisfiableSettings.check(each);
            PlanCheck.checkKeys(each);
            each.warnings().forEach(this::printNotice);
        });
        return plan.map(each -> "the configuration of node " + each.node().name() + " is valid")
                .orElse("the file has only comments, so the node waits for a swarm");
    }

    /** Stands in for an interface's address. Only loopback matters to the checks, because it needs no key. */
    private static IpAddress placeholder(String device) {
        return device.equals("lo") ? IpAddress.parse("127.0.0.1") : PLACEHOLDER_ADDRESS;
    }

    /**
     * Validates the options that take effect only after the node has started or joined a swarm, so that invalid values
     * fail fast.
     */
    private void checkOptions(Optional<NodePlan> plan) {
        var _ = withDnsServers(UpstreamConfig.of(List.of()));
        if (state != null && Files.exists(state) && !Files.isDirectory(state)) {
            throw new BadInput("--state " + state + " is not a directory");
        }
        ListenerCheck.check(metrics(plan), ui(plan), settings.tlsListen(plan), plan);
        EngineApiSetting setting = engineApi(plan);
        if (setting.isRequired()) {
            var _ = EngineApiSocket.path(setting);
        }
    }

    private EngineApiSetting engineApi(Optional<NodePlan> plan) {
        return BadInput.validated(
                "--engine-api ",
                () -> Optional.ofNullable(engineApi)
                        .map(EngineApiSetting::parse)
                        .or(() -> plan.flatMap(NodePlan::engineApi))
                        .orElse(EngineApiSetting.IF_AVAILABLE));
    }

    private Optional<HostPort> metrics(Optional<NodePlan> plan) {
        return address("--metrics", metrics).or(() -> plan.flatMap(NodePlan::metrics));
    }

    private Optional<HostPort> ui(Optional<NodePlan> plan) {
        return address("--ui", ui).or(() -> plan.flatMap(NodePlan::ui));
    }

    private static Optional<HostPort> address(String flag, @Nullable String text) {
        return BadInput.validated(flag + " ", () -> Optional.ofNullable(text).map(ListenAddress::parse));
    }

    /**
     * Returns a supplier that rereads the configuration file on each call. Returns an empty {@code Optional} if no file
     * was given or the file contains only comments.
     */
    private Optional<Supplier<NodePlan>> file(Consumer<String> progress) {
        if (config != null && !NodeFile.hasOnlyComments(config)) {
            return Optional.of(() -> plan(device -> HostAddress.ofInterface(device, Thread::sleep, progress)));
        }
        if (pools.isPresent()) {
            throw new BadInput(
                    "--default-addr-pool requires --config with a file that defines a node: for a swarm, set the pools with \"swarm init\"");
        }
        return Optional.empty();
    }

    private NodeHost host(Optional<NodePlan> plan, Consumer<String> progress) {
        String node = name(plan);
        Path directory = state != null ? state : StateDirectory.ofThisUser(node);
        return new NodeHost(
                node, file(progress), this::withOverrides, directory, control(plan), unsafeShowKeys, progress);
    }

    /** Returns the node name from the configuration file, or else the value of {@code --name}, or else the host name. */
    private String name(Optional<NodePlan> plan) {
        if (plan.isPresent()) {
            return plan.get().node().name();
        }
        if (name != null) {
            try {
                LegalName.check("node", name);
            } catch (IllegalArgumentException e) {
                throw new BadInput("--name: " + e.getMessage(), e);
            }
            return name;
        }
        return HostName.toNodeName(HostName.ofThisHost());
    }

    private Path control(Optional<NodePlan> plan) {
        return ControlPath.checked(
                plan.flatMap(NodePlan::control).orElseGet(() -> ControlPath.of(name(plan), System.getenv())));
    }

    /** Reads the configuration file and applies the overrides. The function resolves the names of interfaces. */
    NodePlan plan(Function<String, IpAddress> interfaces) {
        return withOverrides(withPools(NodeFile.read(Objects.requireNonNull(config), interfaces)));
    }

    /**
     * Applies the overrides that also apply to a node without a configuration file.
     */
    private NodePlan withOverrides(NodePlan plan) {
        NodePlan served = withDnsServers(plan).with(settings.given());
        if (unsafeShowKeys) {
            served = served.with(NodeSettings.BUNDLES, false); // Wireshark cannot decode them.
        }
        return docker == null ? served : served.docker(docker.toAbsolutePath());
    }

    /** Overrides the configured upstream DNS servers with the {@code --dns} values, if any. */
    private NodePlan withDnsServers(NodePlan plan) {
        if (dns.isEmpty()) {
            return plan;
        }
        NamesConfig inFile = plan.node().names();
        UpstreamConfig upstream = inFile.upstream() == null ? UpstreamConfig.of(List.of()) : inFile.upstream();
        return plan.with(NodeSettings.NAMES, inFile.upstream(withDnsServers(upstream)));
    }

    private UpstreamConfig withDnsServers(UpstreamConfig upstream) {
        return BadInput.validated(
                "--dns: ",
                () -> upstream.servers(dns.stream().map(NamesReader::server).toList()));
    }

    /** Overrides the configured address pools if any pool option is given on the command line. */
    private NodePlan withPools(NodePlan plan) {
        if (!pools.isPresent()) {
            return plan;
        }
        PoolsConfig inFile = plan.node().pools();
        IpamConfig given = pools.config();
        try {
            return plan.with(
                    NodeSettings.POOLS,
                    inFile.ranges(new IpamConfig(
                            given.pools(),
                            inFile.ranges().exclusions(),
                            inFile.ranges().policy(),
                            inFile.ranges().quarantine())));
        } catch (IllegalArgumentException e) {
            throw new BadInput(e.getMessage() == null ? "invalid address pools" : e.getMessage(), e);
        }
    }
}
