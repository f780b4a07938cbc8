package io.dunlin.agent.node;

import io.dunlin.agent.log.Console;
import io.dunlin.agent.log.Progress;
import io.dunlin.agent.options.AgentOptions;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.lifecycle.PeerConfirmation;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.JoinTokenText;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.assembly.MemberStatus;
import io.dunlin.swarm.assembly.SwarmAgent;
import io.dunlin.swarm.assembly.SwarmJoin;
import io.dunlin.swarm.assembly.SwarmMembership;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A swarm, which the node joins as a worker that runs no tasks and publishes no ports. With a state directory, it stays
 * a member when it exits. Without one, it is a temporary node.
 */
final class SwarmCluster implements Cluster {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

    private final AgentOptions options;
    private final Optional<NodePlan> file;
    private final String name;
    private final Optional<Path> directory;
    private final Progress progress;
    private final Resources resources;

    private volatile @Nullable SwarmMembership membership;

    SwarmCluster(AgentOptions options, Optional<NodePlan> file, String name, Progress progress, Resources resources) {
        this.options = options;
        this.file = file;
        this.name = name;
        this.directory = options.state();
        this.progress = progress;
        this.resources = resources;
    }

    @Override
    public NodePlan find() throws IOException, InterruptedException {
        if (options.keyFile().isPresent() || !options.subnets().isEmpty()) {
            throw new BadInput(directory.orElseThrow()
                    + " belongs to a member of a swarm, whose managers decide on keys and subnets:"
                    + " remove key-file and subnet, or choose another state directory");
        }
        if (!options.access().policy().isOpen()) {
            throw new BadInput(
                    directory.orElseThrow() + " belongs to a member of a swarm, whose managers decide on access rules:"
                            + " remove allow-from, and run \"overlay-node service update --allow-from\" on a manager");
        }
        if (options.network().isEmpty()
                && file.map(plan -> plan.networks().isEmpty()).orElse(true)) {
            throw new BadInput(
                    "in a swarm, the option network is required: \"overlay-node network ls\" lists them on a manager");
        }
        SwarmMembership opened = directory.isPresent() && SwarmMembership.exists(directory.get()) ? resume() : join();
        resources.add(opened);
        membership = opened;
        progress.advance();
        progress.blockedBy("no manager of the swarm has sent this node its configuration");
        opened.awaitLostAssignments();
        opened.activate();
        progress.advance();
        if (opened.status().isManager()) {
            Console.warn(
                    "this JVM is a manager, so the swarm's quorum depends on it: demote it, and use the worker token in future");
        }
        String address = address(opened.status().managers());
        return file.orElseGet(
                () -> AgentNode.plan(NodeConfig.named(name).dataPath(address).port(opened.dataPathPort())));
    }

    private SwarmMembership resume() throws IOException {
        SwarmMembership resumed = SwarmMembership.resume(settings());
        List<HostPort> managers = options.join(SwarmConfig.MANAGER_PORT);
        if (!managers.isEmpty()) {
            try {
                resumed.findManagers(resolve(managers));
            } catch (IOException e) {
                Console.warn("using the managers that " + directory.orElseThrow() + " lists, not " + managers + ": "
                        + OneLine.of(e));
            }
        }
        return resumed;
    }

    private SwarmMembership join() throws IOException, InterruptedException {
        String token = JoinTokenText.read(options.tokenFile().orElseThrow());
        try {
            SwarmMembership.checkToken(token);
        } catch (IllegalArgumentException e) {
            throw new BadInput("token file " + options.tokenFile().orElseThrow() + ": " + e.getMessage(), e);
        }
        List<HostPort> managers = options.join(SwarmConfig.MANAGER_PORT);
        if (managers.isEmpty()) {
            throw new BadInput("joining a swarm needs the address of a manager: add join=HOST[:PORT]");
        }
        JoinTokenText.warning(options.tokenFile().orElseThrow()).ifPresent(Console::warn);
        var join = new SwarmJoin(token);
        progress.blockedBy("the request to join the swarm at " + managers + " has not been answered yet");
        while (true) {
            try {
                return join.attempt(settings(), resolve(managers));
            } catch (IOException e) {
                if (SwarmJoin.isLocalFailure(e)) {
                    throw e;
                }
                progress.blockedBy("cannot join the swarm: " + OneLine.of(e));
                Thread.sleep(RETRY_INTERVAL);
            }
        }
    }

    private SwarmMembership.Settings settings() throws IOException {
        String address = address(options.join(SwarmConfig.MANAGER_PORT));
        return new SwarmMembership.Settings(
                name,
                directory.orElse(null),
                new HostPort(address, SwarmConfig.MANAGER_PORT),
                address,
                this::log,
                file.map(plan -> plan.options().links()).orElse(LinkOptions.DEFAULT));
    }

    /** A temporary node that has been removed has lost its address for good, which the user must learn at any log level. */
    private void log(String line) {
        SwarmMembership current = membership;
        if (current != null && directory.isEmpty() && current.isRemoved()) {
            Console.warn(line);
        } else {
            Console.info(line);
        }
    }

    private static List<InetSocketAddress> resolve(List<HostPort> managers) {
        return managers.stream()
                .map(each -> new InetSocketAddress(each.host(), each.port()))
                .toList();
    }

    private String address(List<HostPort> managers) throws IOException {
        if (file.isPresent()) {
            return String.valueOf(file.get().node().dataPath());
        }
        if (options.address().isPresent()) {
            return IpAddress.of(Underlay.named(options.address().get().host())).toString();
        }
        Optional<InetAddress> routed = resolve(managers).stream()
                .filter(manager -> !manager.isUnresolved())
                .flatMap(manager -> Underlay.sourceFor(manager.getAddress()).stream())
                .findFirst();
        return IpAddress.of(routed.isPresent() ? routed.get() : Underlay.automatic())
                .toString();
    }

    private SwarmMembership member() {
        return Objects.requireNonNull(membership, "the swarm has not been found yet");
    }

    @Override
    public void checkScope(String network, Optional<String> service, Map<String, String> labels) {
        Optional<String> refusal =
                member().scopeRefusal(network, service.stream().toList(), labels);
        if (refusal.isPresent()) {
            throw new BadInput(refusal.get());
        }
    }

    @Override
    public OverlayNode start(NodePlan plan) throws IOException {
        return member().startNode(
                        plan.node(),
                        plan.options(),
                        String.valueOf(plan.options().reachedAt(plan.node())));
    }

    @Override
    public String awaitNetwork(OverlayNode node, Optional<String> requested) throws InterruptedException {
        String network = requested.orElseThrow(
                () -> new BadInput("the file has several networks: choose one with network=NAME"));
        progress.blockedBy("no manager of the swarm responds");
        while (!member().hasNetwork(network)) {
            String error = member().status().error();
            progress.blockedBy(
                    error.isEmpty()
                            ? "the swarm has no network \"" + network
                                    + "\": run \"overlay-node network create --attachable " + network
                                    + "\" on a manager"
                            : "cannot reach the swarm's managers: " + error);
            Thread.sleep(RETRY_INTERVAL);
        }
        progress.advance();
        progress.blockedBy("no node of the swarm responds to gossip");
        if (directory.isEmpty()) {
            // A temporary node has just reached a manager, so it has a peer. The result is checked after the attach.
            var _ = PeerConfirmation.of(node).await(PeerConfirmation.JOIN_TIMEOUT);
        }
        while (!node.waitsFor().isEmpty()) {
            node.peers().synchronize();
            Thread.sleep(Duration.ofMillis(20));
        }
        progress.advance();
        return network;
    }

    @Override
    public Optional<SwarmControl> follow(OverlayNode node, NetworkReconciler networks) {
        SwarmAgent agent =
                member().startAgent(node, networks, new SwarmAgent.Settings(List.of(), false, Console::info));
        resources.add(agent);
        return Optional.of(new SwarmControl(agent.swarm(), agent::isManager));
    }

    @Override
    public Optional<MemberStatus> membership() {
        return Optional.of(member().status());
    }

    @Override
    public String describe(OverlayNode node) {
        return (directory.isEmpty() ? "temporary node " : "node ") + node.name() + " of swarm "
                + member().status().swarmId();
    }
}
