package io.dunlin.agent.node;

import io.dunlin.agent.endpoint.Delivery;
import io.dunlin.agent.endpoint.EndpointOverlay;
import io.dunlin.agent.firewall.EndpointFirewall;
import io.dunlin.agent.log.Console;
import io.dunlin.agent.options.AgentOptions;
import io.dunlin.agent.patch.Overlay;
import io.dunlin.common.log.DefaultListener;
import io.dunlin.common.threads.Resources;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.daemon.lifecycle.MonitoringPorts;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Reachability;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Settings;
import io.dunlin.node.state.records.BackendAdmission;
import io.dunlin.overlay.attach.Member;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.HostName;
import io.dunlin.overlay.join.SwarmCluster;
import io.dunlin.overlay.settings.ConfiguredNode;
import io.dunlin.overlay.settings.EndpointSettings;
import io.dunlin.overlay.settings.JoinSettings;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.overlay.settings.Secret;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The node inside the application's JVM. It is the library's {@link Member}, with what only the agent has: the networks of
 * a configuration file, a firewall for the JVM's sockets on the host, and a control socket.
 */
public final class AgentNode {
    private final AgentOptions options;
    private final Progress progress;
    private final Predicate<String> modules;

    /** Guards against an exit before the member exists. */
    private final Resources resources = new Resources();

    private volatile @Nullable Member member;
    private volatile Member.@Nullable Attached attached;
    private volatile String summary = "";

    /** The node's desired state. Confined to the starting thread. */
    private @Nullable FileReload networks;

    /**
     * Prepares a node.
     *
     * @param modules loads a JDK module on demand, and returns whether the runtime has it
     */
    public AgentNode(AgentOptions options, Progress progress, Predicate<String> modules) {
        this.options = options;
        this.progress = progress;
        this.modules = modules;
    }

    /**
     * Blocks until the endpoint is usable. Call {@link #close} even if this method fails.
     *
     * @throws BadInput if an option or a file is wrong
     * @throws IOException if the node cannot start, or the network contradicts the options
     */
    public Overlay start() throws IOException, InterruptedException {
        if (options.config().isPresent()
                || options.state().isPresent()
                || options.tokenFile().isPresent()) {
            var _ = modules.test("java.logging"); // The YAML parser and the certificate library refer to it.
        }
        Console.demote("no seed has responded yet");
        Optional<ConfigFile> file = options.config().map(path -> ConfigFile.read(path, options, name()));
        if (file.isPresent()) {
            resources.add(file.get().plan().associations()::wipe);
        }
        EndpointSettings wanted = endpoint(file);
        var started = new Member(settings(file, wanted.spec().name()), wanted, progress);
        resources.add(started);
        member = started;
        started.readiness().startBeforeMain();
        options.ready().ifPresent(started.readiness()::use);
        Supervisor early = Supervisor.standalone(); // The status port opens before the node.
        if (options.statusPort().isPresent()) {
            new AgentStatus(started, modules).open(early, options.statusPort().get());
        }

        Member.Attached parts =
                started.attach((node, setup, own, loop) -> open(node, plan(file, setup, own), own.name(), loop));
        attached = parts;
        parts.node().supervisor().include(early);
        var firewall = new EndpointFirewall(
                parts.node(), parts.network(), parts.endpoint(), options.host(), Console::notice, Console::warn);
        started.own(firewall::close);
        var overlay = new EndpointOverlay(
                parts.node().supervisor(),
                parts.network(),
                parts.endpoint(),
                firewall,
                options.names(),
                started.readiness()::ignorePort);
        started.own(overlay::close);
        openControl(started, parts, wanted, overlay);
        started.awaitPeers(parts);
        summary = summarize(parts);
        return overlay;
    }

    private JoinSettings settings(Optional<ConfigFile> file, String endpointName) {
        Optional<NodePlan> plan = file.map(ConfigFile::plan);
        return new JoinSettings(
                plan.map(each -> each.node().name()).orElse(endpointName),
                options.join(),
                options.address(),
                options.keyFile().map(path -> Secret.keyFile(path, DefaultListener.PLAIN)),
                options.tokenFile().map(path -> Secret.tokenFile(path, DefaultListener.PLAIN)),
                options.state(),
                options.networkSettings(file.flatMap(ConfigFile::network).or(options::network)),
                withoutExitHook(options.node()),
                UnaryOperator.identity(),
                plan.map(each -> new ConfiguredNode(
                        options.config().orElseThrow(),
                        each.location(),
                        withoutExitHook(each.values()),
                        !each.associations().equals(SecurityAssociations.NONE))),
                false,
                options.wording(),
                DefaultListener.PLAIN);
    }

    /** The agent {@linkplain #deliver delivers} the remaining data itself, after the application's shutdown hooks. */
    private static Settings withoutExitHook(Settings node) {
        return node.with(NodeSettings.WITHOUT_EXIT_HOOK, true);
    }

    /** Returns the JVM's endpoint. The labels of the agent's options replace those of the file by key. */
    private EndpointSettings endpoint(Optional<ConfigFile> file) {
        EndpointSpec spec = file.map(ConfigFile::endpoint).orElseGet(() -> EndpointSpec.named(name()));
        var labels = new HashMap<>(file.map(ConfigFile::labels).orElse(Map.of()));
        labels.putAll(options.access().labels());
        return BadInput.validated(() -> new EndpointSettings(
                options.service().map(spec::service).orElse(spec),
                EndpointOptions.DEFAULT.labels(labels).labels(),
                options.access().policy(),
                options.access().ruleMode(),
                options.name().isPresent()
                        || (file.isPresent() && !spec.name().equals(name()))
                        || options.state().isPresent()));
    }

    /** The default name tells apart the JVMs of one host, unless a state directory needs the same name on each start. */
    private String name() {
        return options.name()
                .orElseGet(() -> options.state().isPresent()
                        ? HostName.toNodeName(HostName.ofThisHost())
                        : HostName.withSuffix("-" + ProcessHandle.current().pid()));
    }

    /** Returns the file's configuration, or else the same for the options. It has at least the JVM's network. */
    private static NodePlan plan(Optional<ConfigFile> file, Settings setup, DesiredNetwork own) {
        NodePlan plan = file.map(ConfigFile::plan).orElseGet(() -> NodePlan.of(Map.of(), setup));
        return plan.networks().isEmpty() ? plan.networks(List.of(own)) : plan;
    }

    private NetworkReconciler open(OverlayNode node, NodePlan plan, String name, ReconcileLoop loop)
            throws IOException {
        try {
            if (!plan.associations().equals(SecurityAssociations.NONE)) {
                node.associate(plan.associations());
            }
        } catch (IllegalArgumentException e) {
            throw new BadInput(plan.location() + e.getMessage(), e);
        }
        FileReload opened = FileReload.of(node, plan, () -> plan, loop, Console::info);
        networks = opened;
        opened.networks().start();
        opened.networks().hold(name, "the application");
        return opened.networks();
    }

    private void openControl(Member owner, Member.Attached parts, EndpointSettings wanted, EndpointOverlay overlay)
            throws IOException {
        FileReload reload = Objects.requireNonNull(networks);
        NodePlan plan = reload.rules().plan();
        Optional<ControlSocket> control = new AgentControl(
                        parts.node(),
                        reload,
                        parts.swarm().map(SwarmCluster::membership),
                        parts.swarm()
                                .map(SwarmCluster::agent)
                                .map(agent -> new SwarmControl(agent.swarm(), agent::isManager)),
                        parts.network().spec().name(),
                        () -> Optional.ofNullable(wanted.spec().service())
                                .map(parts.endpoint().spec()::service)
                                .orElse(parts.endpoint().spec()),
                        wanted.labels(),
                        overlay::translate,
                        modules)
                .open(plan);
        if (control.isEmpty()) {
            return;
        }
        owner.own(control.get()::close);
        if (plan.metrics().isPresent() || plan.ui().isPresent()) {
            var ports = new MonitoringPorts(plan.metrics(), plan.ui());
            owner.own(ports::close);
            ports.open(control.get(), Console::info);
        }
    }

    private String summarize(Member.Attached parts) {
        EndpointSpec endpoint = parts.endpoint().spec();
        NetworkSpec network = parts.network().spec();
        return endpoint.name() + " is "
                + endpoint.addresses().stream().map(IpAddress::toString).collect(Collectors.joining(" and "))
                + " on " + (network.isEncrypted() ? "encrypted " : "") + "network " + network.name()
                + (options.host().isPrivate() ? ", private" : "") + "; " + place(parts);
    }

    private String place(Member.Attached parts) {
        OverlayNode node = parts.node();
        if (parts.swarm().isPresent()) {
            return (options.state().isEmpty() ? "temporary node " : "node ") + node.name() + " of swarm "
                    + parts.swarm().get().membership().status().swarmId();
        }
        if (node.gossipAddress().isEmpty()) {
            return "without gossip";
        }
        if (node.paths().reachability().state() == Reachability.State.OUTBOUND_ONLY) {
            return "outbound-only, so others must join through another node";
        }
        GossipConfig gossip = Objects.requireNonNull(node.config().gossip());
        return (gossip.isPlaintext() && gossip.keyRing() == null
                        ? "without key-file, anyone who reaches this port can use"
                        : "others can use")
                + " join=" + node.gossipAddress().get();
    }

    /** Returns the network of this JVM. Must not be called before {@link #start} has returned. */
    public OverlayNetwork network() {
        return Objects.requireNonNull(attached, "the node has not started").network();
    }

    /** Returns one line that says where the JVM is, and how others join it. */
    public String summary() {
        return summary;
    }

    /** Makes the JVM its service's last resort, since shutdown hooks may still serve, and waits until its listeners can close. */
    public void drainService() {
        Member current = member;
        if (current != null) {
            current.drainService(BackendAdmission.LAST_RESORT);
        }
    }

    /** Closes the application's connections, and waits as long as their peers keep accepting the remaining data. */
    public void deliver() {
        Member.Attached parts = attached;
        if (parts != null) {
            new Delivery(parts.endpoint()).run(options.waitLimit());
        }
    }

    /** Leaves the cluster and stops the node. */
    public void close() {
        try {
            resources.close();
        } catch (IOException | RuntimeException e) {
            Console.log(Console.Level.WARN, "the node did not stop cleanly", e);
        }
    }
}
