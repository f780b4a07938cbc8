package io.dunlin.overlay.join;

import io.dunlin.common.log.DefaultListener;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Resources;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Settings;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.overlay.seeds.Underlay;
import io.dunlin.overlay.settings.ConfiguredNode;
import io.dunlin.overlay.settings.EndpointSettings;
import io.dunlin.overlay.settings.JoinRefusedException;
import io.dunlin.overlay.settings.JoinSettings;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.assembly.SwarmAgent;
import io.dunlin.swarm.assembly.SwarmJoin;
import io.dunlin.swarm.assembly.SwarmMembership;
import io.dunlin.swarm.overlay.PlaintextNetworkException;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A swarm, which the node joins as a worker that runs no tasks and publishes no ports. With a state directory, it stays a
 * member when it exits. Without one, it is a temporary node.
 */
public final class SwarmCluster implements Cluster {
    private static final PrintableLog LOG = PrintableLog.of(SwarmCluster.class);
    private static final String CREATE_NETWORK =
            "create one on a manager with \"overlay-node network create --attachable NAME\"";

    /** A manager that lags behind the leader rejects a token that has just been created. Four attempts take a second. */
    private static final int TOLERATED_REJECTIONS = 4;

    private final JoinSettings settings;
    private final Optional<Path> directory;
    private final Optional<Settings> file;
    private final Progress progress;
    private final Resources resources;
    private final NodeToken token;

    private volatile @Nullable SwarmMembership membership;
    private volatile @Nullable SwarmAgent agent;
    private int rejections; // confined to the starting thread

    SwarmCluster(JoinSettings settings, Progress progress, Resources resources) {
        this.settings = settings;
        this.directory = settings.state();
        this.file = settings.file().map(ConfiguredNode::node);
        this.progress = progress;
        this.resources = resources;
        this.token = new NodeToken(settings, progress);
    }

    @Override
    public Settings find() throws IOException, InterruptedException {
        if (settings.key().isPresent() || !settings.network().subnets().isEmpty()) {
            throw new BadInput(directory.orElseThrow()
                    + " belongs to a member of a swarm, whose managers decide on keys and subnets: remove "
                    + settings.wording().option("key-file") + " and subnet, or choose another state directory");
        }
        if (directory.isPresent() && settings.network().name().isEmpty()) {
            // Otherwise each restart would need a manager, and would fail once the swarm has a second network.
            throw new BadInput("a member of a swarm with a state directory must name its network: add "
                    + settings.wording().option("network", "NAME"));
        }
        boolean isMember = directory.isPresent() && SwarmMembership.exists(directory.get());
        if (isMember) {
            StateLock.acquire(directory.orElseThrow(), progress, resources);
        }
        Optional<SwarmMembership> resumed = isMember ? resume() : Optional.empty();
        SwarmMembership opened = resumed.isPresent() ? resumed.get() : join();
        resources.add(opened);
        if (!isMember && directory.isPresent()) { // The join has created it.
            StateLock.acquire(directory.get(), progress, resources);
        }
        membership = opened;
        progress.advance();
        progress.blockedBy("no manager of the swarm has sent this node its configuration");
        if (resumed.isPresent()) {
            opened.awaitLostAssignments();
        }
        activate(opened);
        progress.advance();
        if (opened.status().isManager()) {
            LOG.warn(
                    "this JVM is a manager, so the swarm's quorum depends on it: demote it, and use the worker token in future");
        }
        if (file.isPresent()) {
            return file.get();
        }
        NodeConfig node = NodeConfig.named(settings.name()).workers(1).port(opened.dataPathPort());
        return settings.applyTo(node)
                .parse(NodeSettings.DATA_PATH, address(opened.status().managers()));
    }

    private void activate(SwarmMembership opened) throws IOException, InterruptedException {
        while (true) {
            try {
                opened.activate();
                return;
            } catch (IOException e) {
                retryAfter(e);
            }
        }
    }

    /** Returns empty, and deletes the membership, if the node is out of the swarm and has a scoped token with which to return. */
    private Optional<SwarmMembership> resume() throws IOException {
        SwarmMembership resumed = SwarmMembership.resume(memberSettings());
        List<HostPort> managers = settings.join(SwarmConfig.MANAGER_PORT);
        if (!managers.isEmpty()) {
            try {
                resumed.findManagers(resolve(managers));
            } catch (IOException e) {
                if (SwarmJoin.isRemoval(e) && token.isScoped()) {
                    LOG.warn("joining the swarm again, as a new node: {}", OneLine.of(e));
                    resumed.leave(true);
                    resumed.deleteKeyRing();
                    return Optional.empty();
                }
                LOG.warn(
                        "using the managers that {} lists, not {}: {}",
                        directory.orElseThrow(),
                        managers,
                        OneLine.of(e));
            }
        }
        return Optional.of(resumed);
    }

    private SwarmMembership join() throws IOException, InterruptedException {
        var join = new SwarmJoin(token.readForJoin());
        List<HostPort> managers = settings.join(SwarmConfig.MANAGER_PORT);
        if (managers.isEmpty()) {
            throw new BadInput("joining a swarm needs the address of a manager: add "
                    + settings.wording().option("join", "HOST[:PORT]"));
        }
        progress.blockedBy("the request to join the swarm at " + managers + " has not been answered yet");
        while (true) {
            try {
                return join.attempt(memberSettings(), resolve(managers));
            } catch (IOException e) {
                retryAfter(e);
            }
        }
    }

    /** Sleeps until a request to the managers is due again, or throws if another attempt would fail too. */
    private void retryAfter(IOException failure) throws IOException, InterruptedException {
        if (SwarmJoin.isLocalFailure(failure)) {
            throw failure;
        }
        if (SwarmJoin.isRejection(failure) && ++rejections > TOLERATED_REJECTIONS) {
            var refusal = new JoinRefusedException("cannot join the swarm: " + OneLine.of(failure), failure);
            if (!SwarmJoin.isUntrusted(failure)) {
                throw refusal; // It comes from the token's own swarm, so no other address would help.
            }
            progress.refusedBy(refusal);
        } else {
            progress.blockedBy(settings.wording().swarmUnreachable(OneLine.of(failure)));
        }
        progress.awaitRetry();
    }

    private SwarmMembership.Settings memberSettings() throws IOException {
        String address = address(settings.join(SwarmConfig.MANAGER_PORT));
        return new SwarmMembership.Settings(
                settings.name(),
                directory.orElse(null),
                new HostPort(address, SwarmConfig.MANAGER_PORT),
                address,
                settings.log(),
                NodeOptions.of(file.orElse(settings.node())).links());
    }

    private static List<InetSocketAddress> resolve(List<HostPort> managers) {
        return managers.stream()
                .map(each -> new InetSocketAddress(each.host(), each.port()))
                .toList();
    }

    private String address(List<HostPort> managers) throws IOException {
        if (file.isPresent()) {
            return file.get().get(NodeSettings.DATA_PATH).toString();
        }
        if (settings.address().isPresent()) {
            return IpAddress.of(Underlay.named(settings.address().get().host())).toString();
        }
        Optional<InetAddress> routed = resolve(managers).stream()
                .filter(manager -> !manager.isUnresolved())
                .flatMap(manager -> Underlay.sourceFor(manager.getAddress()).stream())
                .findFirst();
        return IpAddress.of(routed.isPresent() ? routed.get() : Underlay.automatic())
                .toString();
    }

    /** Returns the node's membership, once {@link #find} has returned. */
    public SwarmMembership membership() {
        return Objects.requireNonNull(membership, "the swarm has not been found yet");
    }

    @Override
    public OverlayNode start(Settings setup) throws IOException {
        NodeConfig config = NodeConfig.of(setup);
        NodeOptions options = NodeOptions.of(setup).sharedHeap();
        if (settings.state().isPresent()) {
            options = options.policyFile(settings.state().get().resolve(config.name() + ".policies"));
        }
        return membership().startNode(config, options, String.valueOf(options.reachedAt(config)));
    }

    @Override
    public void followSecret(OverlayNode node) throws IOException {
        token.follow(node, membership(), resources);
    }

    @Override
    public String awaitNetwork(OverlayNode node, EndpointSettings endpoint) throws IOException, InterruptedException {
        progress.blockedBy("no manager of the swarm responds");
        String network = settings.network().name().isPresent()
                ? settings.network().name().get()
                : onlyAttachableNetwork();
        String service = endpoint.spec().service();
        Optional<String> refusal =
                membership().scopeRefusal(network, service == null ? List.of() : List.of(service), endpoint.labels());
        if (refusal.isPresent()) {
            throw new BadInput(refusal.get());
        }
        if (settings.isGuest()) {
            network = requireAttachable(network);
        }
        while (!membership().hasNetwork(network)) {
            String error = membership().status().error();
            progress.retryAfter(
                    error.isEmpty()
                            ? "the swarm has no network \"" + network
                                    + "\": run \"overlay-node network create --attachable " + network
                                    + "\" on a manager"
                            : "cannot reach the swarm's managers: " + error);
        }
        progress.advance();
        new PeerSync(node, settings, progress).awaitSwarmState();
        return network;
    }

    private List<String> attachableNetworks() throws IOException, InterruptedException {
        while (true) {
            try {
                return membership().attachableNetworks();
            } catch (IOException e) {
                retryAfter(e);
            }
        }
    }

    private String onlyAttachableNetwork() throws IOException, InterruptedException {
        List<String> attachable = attachableNetworks();
        if (attachable.size() != 1) {
            throw new BadInput(
                    attachable.isEmpty()
                            ? "the swarm has no attachable network: " + CREATE_NETWORK
                            : "the swarm has several attachable networks, choose one with "
                                    + settings.wording().option("network") + ": " + String.join(", ", attachable));
        }
        return attachable.get(0);
    }

    /** Returns the name of an attachable network as the swarm spells it. */
    private String requireAttachable(String network) throws IOException, InterruptedException {
        List<String> attachable = attachableNetworks();
        return attachable.stream()
                .filter(network::equalsIgnoreCase)
                .findFirst()
                .orElseThrow(() -> new BadInput((membership().hasNetwork(network)
                                ? "network " + network + " is not attachable, so only the swarm's tasks can use it: "
                                : "the swarm has no network \"" + network + "\": ")
                        + (attachable.isEmpty()
                                ? CREATE_NETWORK
                                : "expected one of " + String.join(", ", attachable))));
    }

    /** Starts to apply the swarm's services to the node's open networks. */
    public void follow(OverlayNode node, NetworkReconciler networks) throws IOException {
        agent = membership()
                .startAgent(node, networks, new SwarmAgent.Settings(List.of(), false, DefaultListener.of(node.name())));
        resources.add(agent()::close);
    }

    /** Returns what applies the swarm's services to the node, once {@link #follow} has been called. */
    public SwarmAgent agent() {
        return Objects.requireNonNull(agent, "the swarm is not followed yet");
    }

    /** Returns the labels that the node's token grants. */
    public Map<String, String> scopeLabels() {
        return membership().scopeLabels();
    }

    /** Returns whether a call has failed because the managers have rejected this node. */
    public static boolean isRejection(Exception failure) {
        return failure.getCause() instanceof IOException cause && SwarmJoin.isRejection(cause);
    }

    /** Returns whether a network was refused because the swarm has marked it as plaintext. */
    public static boolean isPlaintextRefusal(Exception failure) {
        return failure.getCause() instanceof PlaintextNetworkException;
    }
}
