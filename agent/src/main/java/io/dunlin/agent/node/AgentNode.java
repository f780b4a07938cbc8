package io.dunlin.agent.node;

import io.dunlin.agent.endpoint.Attachment;
import io.dunlin.agent.endpoint.EndpointOverlay;
import io.dunlin.agent.firewall.EndpointFirewall;
import io.dunlin.agent.log.Console;
import io.dunlin.agent.log.Progress;
import io.dunlin.agent.options.AgentOptions;
import io.dunlin.agent.patch.Overlay;
import io.dunlin.daemon.api.ControlSocket;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.desired.FileReload;
import io.dunlin.daemon.lifecycle.MonitoringPorts;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Refusal;
import io.dunlin.ipam.Subnet;
import io.dunlin.ipsec.SecurityAssociations;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PoolsStatus;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.Origin;
import io.dunlin.node.reconcile.RejectedStateException;
import io.dunlin.node.upkeep.ReconcileLoop;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.HostName;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.swarm.assembly.SwarmMembership;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The node inside the application's JVM. {@link #start} takes these steps, and tells {@link Progress} what each of them
 * is waiting for:
 *
 * <ol>
 *   <li>It finds the {@link Cluster}, and with it the underlay address.
 *   <li>It starts the node, and waits for the state of the cluster.
 *   <li>It opens the network, or creates it.
 *   <li>It sets the access rules of the JVM's service, and makes the JVM's {@link Attachment} to the network.
 *   <li>It opens the control socket.
 *   <li>It waits until the peers know the endpoint and the keys are agreed, so that the first connection works.
 * </ol>
 *
 * <p>Unlike the daemon, it never replaces the node or the endpoint, because the application's sockets live in them.
 */
public final class AgentNode {
    private final AgentOptions options;
    private final Progress progress;
    private final Predicate<String> modules;
    private final Resources resources = new Resources();

    private volatile @Nullable Attachment attachment;
    private volatile @Nullable OverlayNetwork attachedNetwork;
    private volatile String summary = "";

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

    /** Returns the configuration of a node that has no file. One worker is enough for one endpoint. */
    static NodePlan plan(NodeConfig node) {
        return new NodePlan(
                "",
                Map.of(),
                node.workers(1),
                NodeOptions.DEFAULT,
                Optional.empty(),
                SecurityAssociations.NONE,
                List.of(),
                List.of());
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
        Optional<ConfigFile> file = options.config().map(path -> ConfigFile.read(path, options));
        EndpointSpec wanted = file.map(ConfigFile::endpoint).orElseGet(() -> EndpointSpec.named(name()));
        Cluster cluster = cluster(
                file.map(ConfigFile::plan),
                file.map(each -> each.plan().node().name()).orElse(wanted.name()));
        NodePlan plan = cluster.find();
        checkAllocatable(options.subnets(), plan);
        Optional<String> requested = file.flatMap(ConfigFile::network).or(options::network);
        Optional<String> service = options.service().or(() -> Optional.ofNullable(wanted.service()));
        EndpointOptions endpointOptions = endpointOptions(file);
        requested.ifPresent(network -> cluster.checkScope(network, service, endpointOptions.labels()));

        OverlayNode node = start(cluster, plan);
        String networkName = cluster.awaitNetwork(node, requested);
        FileReload networks = openNetworks(node, plan, networkName);
        OverlayNetwork network = networks.networks().network(networkName).orElseThrow();
        attachedNetwork = network;
        checkNetwork(node, network, plan);
        if (wanted.addresses().isEmpty() && isOwner(node, networkName)) {
            checkAllocatable(network.spec().subnets(), plan);
        }
        Optional<SwarmControl> swarm = cluster.follow(node, networks.networks());

        boolean keepsAddress = options.name().isPresent()
                || file.isPresent()
                || options.state().isPresent();
        var attached = new Attachment(node, network, endpointOptions, swarm.isPresent(), keepsAddress, progress);
        resources.add(attached);
        setPolicy(network);
        Endpoint endpoint = attached.attach(service.map(wanted::service).orElse(wanted));
        attachment = attached;
        var firewall = new EndpointFirewall(node, network, endpoint, options.host(), Console::warn);
        resources.add(firewall);
        var overlay = new EndpointOverlay(network, endpoint, firewall);
        resources.add(overlay);

        Optional<ControlSocket> control = new AgentControl(
                        node,
                        networks,
                        cluster,
                        swarm,
                        networkName,
                        service.map(endpoint.spec()::service).orElse(endpoint.spec()),
                        endpointOptions.labels(),
                        modules)
                .open(plan);
        if (control.isPresent()) {
            resources.add(control.get());
            openMonitoringPorts(plan, control.get());
        }
        var peers = new PeerSync(node, progress);
        peers.awaitPeers();
        if (network.spec().isEncrypted()) {
            peers.awaitKeys();
        }
        Optional<String> conflict = attached.conflictOf(endpoint);
        if (conflict.isPresent()) {
            throw new IOException(conflict.get() + ": start this JVM again, with join=HOST of a running member");
        }
        summary = endpoint.spec().name() + " is "
                + endpoint.spec().addresses().stream().map(IpAddress::toString).collect(Collectors.joining(" and "))
                + " on " + (network.spec().isEncrypted() ? "encrypted " : "") + "network " + networkName
                + (options.host().isPrivate() ? ", private" : "") + "; "
                + cluster.describe(node);
        return overlay;
    }

    /** Returns the options of the JVM's endpoint. The labels of the agent's options replace those of the file by key. */
    private EndpointOptions endpointOptions(Optional<ConfigFile> file) {
        var labels = new HashMap<>(file.map(ConfigFile::labels).orElse(Map.of()));
        labels.putAll(options.access().labels());
        try {
            return EndpointOptions.DEFAULT.labels(labels);
        } catch (IllegalArgumentException e) {
            throw new BadInput(e);
        }
    }

    /** Sets the rules of the JVM's service. Without the option, the rules that others have set stay in force. */
    private void setPolicy(OverlayNetwork network) throws IOException {
        AccessPolicy policy = options.access().policy();
        if (!policy.isOpen()) {
            try {
                network.policies().set(options.service().orElseThrow(), policy);
            } catch (IllegalStateException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
    }

    /** The default name tells apart the JVMs of one host, unless a state directory needs the same name on each start. */
    private String name() {
        return options.name()
                .orElseGet(() -> options.state().isPresent()
                        ? HostName.toNodeName(HostName.ofThisHost())
                        : HostName.withSuffix("-" + ProcessHandle.current().pid()));
    }

    private Cluster cluster(Optional<NodePlan> file, String name) throws IOException {
        if (options.state().isPresent()) {
            Path state = options.state().get();
            if (Files.exists(state) && !Files.isDirectory(state)) {
                throw new BadInput("state " + state + " is not a directory");
            }
            if (options.tokenFile().isPresent() || SwarmMembership.exists(state)) {
                return new SwarmCluster(options, file, name, progress, resources);
            }
            try {
                Files.createDirectories(state);
            } catch (IOException e) {
                throw new BadInput("cannot create the state directory " + state + ": " + OneLine.reason(e), e);
            }
        }
        return options.tokenFile().isPresent()
                ? new SwarmCluster(options, file, name, progress, resources)
                : new GossipCluster(options, file, name, progress);
    }

    private OverlayNode start(Cluster cluster, NodePlan plan) throws IOException {
        try {
            resources.add(plan.associations()::wipe);
            OverlayNode node = cluster.start(plan);
            resources.add(node);
            if (!plan.associations().equals(SecurityAssociations.NONE)) {
                node.associate(plan.associations());
            }
            return node;
        } catch (IllegalArgumentException e) {
            throw new BadInput(plan.location() + e.getMessage(), e);
        }
    }

    private FileReload openNetworks(OverlayNode node, NodePlan plan, String name) throws IOException {
        NodePlan complete = plan.networks().isEmpty()
                ? plan.networks(List.of(
                        DesiredNetwork.empty(Origin.file(""), options.networkSpec(name), options.networkOptions())))
                : plan;
        var loop = new ReconcileLoop();
        resources.add(loop);
        FileReload networks = FileReload.of(node, complete, () -> complete, loop, Console::info);
        try {
            networks.networks().start();
        } catch (RejectedStateException | IllegalStateException e) {
            throw new IOException(e.getMessage(), e);
        }
        networks.networks().hold(name, "the application");
        return networks;
    }

    private void checkNetwork(OverlayNode node, OverlayNetwork network, NodePlan plan) throws IOException {
        NetworkSpec spec = network.spec();
        if (options.isEncrypted() && !spec.isEncrypted()) {
            throw new IOException("network \"" + spec.name() + "\" is not encrypted, but the option "
                    + options.encryptionOption() + " requires it");
        }
        if (options.hasMulticast() && !network.options().hasMulticast()) {
            throw new IOException(
                    "network \"" + spec.name() + "\" has no multicast, but the option multicast requires it:"
                            + " add \"multicast: true\" to the network in the configuration file");
        }
        if (spec.isEncrypted() && node.keys().isEmpty() && plan.associations().equals(SecurityAssociations.NONE)) {
            throw new IOException("network \"" + spec.name()
                    + "\" is encrypted, but this node has no key: add key-file=FILE on all nodes");
        }
        for (Map.Entry<Cidr, String> route : HostRoutes.list().entrySet()) {
            for (Cidr subnet : spec.subnets()) {
                // A daemon on this host may have a TUN device in the same network, which hides nothing.
                if (subnet.overlaps(route.getKey()) && !route.getValue().startsWith("dunlin")) {
                    Console.warn("subnet " + subnet + " overlaps the host's route to " + route.getKey() + " on "
                            + route.getValue()
                            + ", so this JVM cannot reach those hosts: create the network with another subnet");
                }
            }
        }
        List<PoolsStatus.Network> known = node.pools().networks();
        if (isOwner(node, spec.name())
                && known.size() > 1
                && network.peers().count() == 0
                && options.config().isEmpty()) {
            Console.warn("no other node is in network " + spec.name() + ": the cluster's networks are "
                    + known.stream().map(PoolsStatus.Network::name).collect(Collectors.joining(", ")));
        }
    }

    private static boolean isOwner(OverlayNode node, String network) {
        return node.pools().networks().stream()
                .anyMatch(each -> each.name().equals(network) && each.owner().equals(node.name()));
    }

    /** Rejects subnets in which this node could never allocate an address, however long it waited. */
    private static void checkAllocatable(List<Cidr> subnets, NodePlan plan) {
        IpAddress underlay = plan.node().dataPath();
        for (Cidr subnet : subnets) {
            if (underlay != null && subnet.contains(underlay)) {
                throw new BadInput("subnet " + subnet + " contains this host's address " + underlay
                        + ": choose a subnet that the hosts do not use");
            }
            Optional<Refusal> refusal =
                    AddressPlan.of(Subnet.parse(subnet.toString())).refusal();
            if (refusal.isPresent()) {
                throw new BadInput(refusal.get().message() + ": choose another subnet");
            }
        }
    }

    private void openMonitoringPorts(NodePlan plan, ControlSocket control) throws IOException {
        if (plan.metrics().isPresent() || plan.ui().isPresent()) {
            var ports = new MonitoringPorts(plan.metrics(), plan.ui());
            resources.add(ports);
            ports.open(control, Console::info);
        }
    }

    /** Returns the network of this JVM. Must not be called before {@link #start} has returned. */
    public OverlayNetwork network() {
        return Objects.requireNonNull(attachedNetwork, "the node has not started");
    }

    /** Returns one line that says where the JVM is, and how others join it. */
    public String summary() {
        return summary;
    }

    /** Stops new connections to the JVM's service from reaching it. Existing connections continue. */
    public void drainService() {
        Attachment current = attachment;
        if (current != null) {
            current.drainService();
        }
    }

    /** Closes the application's connections, and waits as long as their peers keep accepting the remaining data. */
    public void deliver() {
        Attachment current = attachment;
        try {
            if (current != null) {
                current.deliver(options.timeout());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Leaves the cluster and stops the node. */
    public void close() {
        resources.close();
    }
}
