package io.dunlin.overlay.attach;

import io.dunlin.common.log.DefaultListener;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Resources;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Refusal;
import io.dunlin.ipam.Subnet;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.MemoryCluster;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PoolsStatus;
import io.dunlin.node.Problem;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.Origin;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Settings;
import io.dunlin.node.state.records.BackendAdmission;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.overlay.join.Cluster;
import io.dunlin.overlay.join.PeerConfirmation;
import io.dunlin.overlay.join.PeerSync;
import io.dunlin.overlay.join.SwarmCluster;
import io.dunlin.overlay.settings.ConfiguredNode;
import io.dunlin.overlay.settings.EndpointSettings;
import io.dunlin.overlay.settings.JoinRefusedException;
import io.dunlin.overlay.settings.JoinSettings;
import io.dunlin.overlay.settings.NetworkSettings;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.overlay.settings.RuleMode;
import io.dunlin.overlay.settings.Wording;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One program's node and endpoint. Thread-safe. It starts in these steps, and tells {@link Progress} what each of them is
 * waiting for:
 *
 * <ol>
 *   <li>It finds the {@link Cluster}, and with it the underlay address.
 *   <li>It starts the node, and waits for the state of the cluster.
 *   <li>It opens the network, or creates it.
 *   <li>It sets the access rules of the program's service, and makes the program's {@link Attachment} to the network.
 *   <li>It waits until the peers know the endpoint and the necessary keys are agreed, so that the first connection works.
 * </ol>
 *
 * <p>All steps treat a failure by its kind:
 *
 * <ul>
 *   <li>No response, or no quorum, is retried.
 *   <li>A wrong setting, a failure of this host, and a key or token that a member has refused end the start at once.
 *   <li>What somebody else can remedy, such as a missing network or a name in use, is retried too, because a deployment
 *       starts its parts in any order. A {@linkplain JoinSettings#isGuest guest} has no time limit, so it fails instead.
 * </ul>
 *
 * <p>Unlike the daemon, it never replaces the node or the endpoint, because the program's sockets live in them. If
 * the endpoint loses its address, the node moves it to another.
 */
public final class Member implements Closeable {
    private static final PrintableLog LOG = PrintableLog.of(Member.class);
    private static final long POLL_MILLIS = 100;

    /** How long an abandoned start may take to end. If it is still dialing then, it cleans up when that has failed. */
    private static final long ABORT_MILLIS = 5000;

    private final JoinSettings settings;
    private final EndpointSettings wanted;
    private final Progress progress;
    private final MemberRules rules;
    private final Resources resources = new Resources();
    private final ProgramReadiness readiness = new ProgramReadiness();

    private volatile Optional<MemoryCluster> memory = Optional.empty();
    private volatile @Nullable Attachment attachment;
    private volatile @Nullable Attached running;

    /** Opens the networks of a node that has just started. */
    public interface Networks {
        /** Opens only the program's network, and lets the program open others on the node. */
        Networks OWN = (node, _, own, loop) -> {
            var _ = node.network(own.spec(), own.networkOptions());
            var reconciler = NetworkReconciler.shared(
                    node, loop, DefaultListener.of(node.name()).quiet());
            var _ = reconciler.claim(own.name());
            return reconciler;
        };

        /** Returns a reconciler in which a network with the name of {@code own} is open. */
        NetworkReconciler open(OverlayNode node, Settings setup, DesiredNetwork own, ReconcileLoop loop)
                throws IOException;
    }

    /**
     * The running parts of a member.
     *
     * @param swarm the swarm that the node has joined, if any
     */
    public record Attached(OverlayNode node, OverlayNetwork network, Endpoint endpoint, Optional<SwarmCluster> swarm) {}

    public Member(JoinSettings settings, EndpointSettings wanted, Progress progress) {
        this.settings = settings;
        this.wanted = wanted;
        this.progress = progress;
        this.rules = new MemberRules(wanted);
    }

    /** Makes the node join a cluster in memory. Call this before the start. */
    public void runIn(MemoryCluster cluster) {
        memory = Optional.of(cluster);
    }

    public boolean hasService() {
        return wanted.spec().service() != null;
    }

    /**
     * Takes all steps on another thread, while this one enforces the time limit. If that fails, the member is closed.
     *
     * @throws BadInput if a setting or a file is wrong
     * @throws JoinRefusedException if the cluster does not admit the node
     * @throws IOException if the node cannot start in time, or the network contradicts the settings
     */
    public Attached start() throws IOException, InterruptedException {
        var steps = new FutureTask<>(() -> {
            Attached attached = attach(Networks.OWN);
            awaitPeers(attached);
            return attached;
        });
        var starter = new Thread(steps, "dunlin-start-" + settings.name());
        starter.setDaemon(true);
        try {
            starter.start();
            CipherWarmUp.run(); // This thread would only wait.
            return await(steps);
        } catch (IOException | InterruptedException | RuntimeException | Error e) {
            // The caller gets nothing to close, so whatever has started must end here.
            try (resources) {
                starter.interrupt();
                starter.join(ABORT_MILLIS);
            } catch (IOException | RuntimeException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
    }

    private Attached await(Future<Attached> steps) throws IOException, InterruptedException {
        while (true) {
            try {
                return steps.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException _) {
                progress.check();
            } catch (ExecutionException e) {
                switch (e.getCause()) {
                    case IOException failure -> throw failure;
                    case RuntimeException failure -> throw failure;
                    case Error failure -> throw failure;
                    case null, default -> throw new IOException("the start was interrupted", e);
                }
            }
        }
    }

    /** Takes the first four steps on this thread, without a time limit. Call {@link #close} even if this method fails. */
    public Attached attach(Networks networks) throws IOException, InterruptedException {
        Cluster cluster = Cluster.of(settings, memory, progress, resources);
        if (cluster.hasManagers() && wanted.ruleMode() != RuleMode.SHARED) {
            throw new BadInput(settings.state().map(Path::toString).orElse("the token")
                    + " belongs to a member of a swarm, whose managers decide on access rules: remove "
                    + settings.wording().option(wanted.policy().isOpen() ? "rules" : "allow-from")
                    + ", and run \"overlay-node service update --allow-from\" on a manager");
        }
        Settings setup = cluster.find();
        checkAllocatable(settings.network().subnets(), setup);
        OverlayNode node = startNode(cluster, setup);
        cluster.followSecret(node);

        String name = cluster.awaitNetwork(node, wanted);
        NetworkReconciler reconciler = open(networks, node, setup, name, cluster.hasManagers());
        OverlayNetwork network = reconciler.find(name).orElseThrow();
        checkNetwork(node, network, setup);
        Optional<SwarmCluster> swarm = Optional.empty();
        Map<String, String> labels = settings.isGuest() ? Map.of() : wanted.labels();
        if (cluster instanceof SwarmCluster joined) {
            joined.follow(node, reconciler);
            swarm = Optional.of(joined);
            labels = settings.isGuest() ? joined.scopeLabels() : labels;
        }

        var started = new Attachment(
                network,
                EndpointOptions.DEFAULT.labels(labels).metadata(wanted.metadata()),
                wanted.strategy(),
                cluster.hasManagers(),
                wanted.keepsAddress(),
                settings.isGuest(),
                progress);
        resources.add(started);
        rules.beforeAttach(network);
        Endpoint endpoint = started.attach(wanted.spec(), node);
        attachment = started;
        readiness.start(
                node, SocketStack.of(endpoint.socketHost()), started.backend().orElse(null));
        return new Attached(node, network, endpoint, swarm);
    }

    /** Takes the last step on this thread. */
    public void awaitPeers(Attached attached) throws IOException, InterruptedException {
        var peers = new PeerSync(attached.node(), settings, progress);
        peers.awaitPeers(
                attached.network().spec().isEncrypted(), attached.swarm().isPresent());
        for (Problem problem : attached.node().health().problems()) {
            if (problem.kind().equals(Problem.FATAL)) {
                throw new IOException(problem.subject() + ": " + problem.detail());
            }
            if (problem.kind().equals(Problem.SECURITY)) {
                LOG.warn("node {}: {}: {}", attached.node().name(), problem.subject(), problem.detail());
            }
        }
        if (rules.afterStart(attached.network())) {
            // The change must outlive a program that exits at once.
            var _ = PeerConfirmation.of(attached.node()).await(Duration.ZERO);
        }
        logStart(attached);
        running = attached;
        readiness.onJoined();
    }

    /** Returns the member's parts, once it has taken all steps. */
    public Optional<Attached> running() {
        return Optional.ofNullable(running);
    }

    public ProgramReadiness readiness() {
        return readiness;
    }

    private static void logStart(Attached attached) {
        OverlayNode node = attached.node();
        NetworkSpec network = attached.network().spec();
        LOG.info(
                "node {}: started at {} in network {} ({}), data path on port {}{}",
                node.name(),
                attached.endpoint().spec().addresses().getFirst(),
                network.name(),
                network.isEncrypted()
                        ? "encrypted"
                                + node.cipherEngine().map(" with "::concat).orElse("")
                        : "not encrypted",
                node.dataPathPort(),
                node.gossipAddress().map(address -> ", gossip on " + address).orElse(""));
    }

    private OverlayNode startNode(Cluster cluster, Settings setup) throws IOException {
        try {
            OverlayNode node = cluster.start(setup);
            resources.add(node::close);
            return node;
        } catch (IllegalArgumentException e) {
            throw new BadInput(settings.file().map(ConfiguredNode::location).orElse("") + e.getMessage(), e);
        }
    }

    private NetworkReconciler open(
            Networks networks, OverlayNode node, Settings setup, String name, boolean hasManagers) throws IOException {
        var loop = new ReconcileLoop(node.supervisor());
        resources.add(loop::close);
        NetworkSettings own = settings.network();
        // A swarm then refuses a plaintext network.
        NetworkSpec spec = hasManagers && !own.isPlaintext() ? own.spec(name).encrypted() : own.spec(name);
        try {
            return networks.open(node, setup, DesiredNetwork.empty(Origin.file(""), spec, own.options()), loop);
        } catch (IllegalStateException | IllegalArgumentException e) {
            boolean isKnownAsPlaintext = node.clusterNetworks().stream()
                    .anyMatch(each -> each.name().equalsIgnoreCase(name) && !each.isEncrypted());
            boolean isPlaintext = (hasManagers && SwarmCluster.isPlaintextRefusal(e))
                    || (isKnownAsPlaintext
                            && !own.isPlaintext()
                            && settings.file().isEmpty()
                            && node.keys().isPresent());
            String message = isPlaintext ? settings.wording().plaintextNetwork(name) : OneLine.of(e);
            if (settings.isGuest()) {
                throw new BadInput(message, e);
            }
            throw new IOException(message, e);
        }
    }

    private void checkNetwork(OverlayNode node, OverlayNetwork network, Settings setup) throws IOException {
        NetworkSpec spec = network.spec();
        Wording wording = settings.wording();
        if (settings.network().requiresEncryption() && !spec.isEncrypted()) {
            throw new IOException("network \"" + spec.name() + "\" is not encrypted, but the option "
                    + wording.option("encrypted") + " requires it");
        }
        if (settings.network().hasMulticast() && !network.options().hasMulticast()) {
            throw new IOException(
                    "network \"" + spec.name() + "\" has no multicast, but the option multicast requires it:"
                            + " add \"multicast: true\" to the network in the configuration file");
        }
        if (spec.isEncrypted()
                && node.keys().isEmpty()
                && node.gossipAddress().isPresent()
                && !settings.file().map(ConfiguredNode::hasStaticKeys).orElse(false)) {
            throw new IOException("network \"" + spec.name() + "\" is encrypted, but this node has no key: add "
                    + wording.option("key-file", "FILE") + " on all nodes");
        }
        List<PoolsStatus.Network> known = node.clusterNetworks();
        if (known.stream()
                .noneMatch(
                        each -> each.name().equals(spec.name()) && each.owner().equals(node.name()))) {
            return;
        }
        if (known.size() > 1 && network.peers().count() == 0 && settings.file().isEmpty()) {
            LOG.warn(
                    "no other node is in network {}: the cluster's networks are {}",
                    spec.name(),
                    known.stream().map(PoolsStatus.Network::name).collect(Collectors.joining(", ")));
        }
        if (wanted.spec().addresses().isEmpty()) {
            checkAllocatable(spec.subnets(), setup);
        }
    }

    /** Rejects subnets in which this node could never allocate an address, however long it waited. */
    private static void checkAllocatable(List<Cidr> subnets, Settings setup) {
        IpAddress underlay = setup.getOrNull(NodeSettings.DATA_PATH);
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

    /** Closes the resource with this member, before all that has been started so far. */
    public void own(Closeable resource) throws IOException {
        resources.add(resource);
    }

    /** Implements {@link io.dunlin.overlay.Overlay#drain}, after which the program gets only the remaining connections. */
    public void drainService(BackendAdmission remaining) {
        readiness.onDraining();
        Optional<ServiceBackend> backend = Optional.ofNullable(attachment).flatMap(Attachment::backend);
        try {
            if (running != null && backend.isPresent()) {
                backend.get().drain(remaining);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // The backend is withdrawn, and only the wait was cut short.
        }
    }

    /** Leaves the cluster and stops the node. Idempotent. */
    @Override
    public void close() throws IOException {
        resources.close();
    }
}
