package io.dunlin.daemon.swarm;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.daemon.api.Route;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.docker.DockerPlugin;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.overlay.seeds.SeedProbe;
import io.dunlin.runners.TaskRunners;
import io.dunlin.runners.containers.ContainerTasks;
import io.dunlin.runners.programs.Programs;
import io.dunlin.swarm.TaskRunner;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.assembly.SwarmAgent;
import io.dunlin.swarm.assembly.SwarmMembership;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the daemon's node as a swarm member. The managers supply the gossip, network and address settings, so the
 * corresponding settings in the configuration file are ignored. Thread-safe.
 */
final class SwarmMode implements ClusterMode {
    private static final PrintableLog LOG = PrintableLog.of(SwarmMode.class);

    private final SwarmMembership membership;
    private final Path directory;
    private final SeedProbe routes;
    private final RunningSwarm runningSwarm;

    /** The Engine API socket that this daemon serves. */
    private final Optional<Path> engineApi;

    /** The runtime directory of the container engine. */
    private final Optional<Path> engineDirectory;

    private volatile SwarmAddresses addresses;

    /** The last {@link #substitute} through which a manager has responded. */
    private volatile @Nullable LocalAddress confirmed;

    /** The swarm agent of the most recently started node, or null before the first start. */
    private volatile @Nullable SwarmAgent agent;

    /** Whether {@link #agent} is open. It becomes true only under this object's lock. */
    private volatile boolean isSupervising;

    /** Whether the tasks were stopped without an agent, so that the next one must not start any. Guarded by this. */
    private boolean areTasksStopped;

    SwarmMode(
            SwarmMembership membership,
            SwarmAddresses addresses,
            Path directory,
            SeedProbe routes,
            RunningSwarm runningSwarm,
            Optional<Path> engineApi,
            Optional<Path> engineDirectory) {
        this.engineDirectory = engineDirectory;
        this.runningSwarm = runningSwarm;
        this.engineApi = engineApi;
        this.membership = membership;
        this.addresses = addresses;
        this.directory = directory;
        this.routes = routes;
    }

    SwarmMembership membership() {
        return membership;
    }

    SwarmAddresses addresses() {
        return addresses;
    }

    /**
     * Returns the address to use while the node's own interface has none: that of the route to the swarm. A manager
     * must have responded, because a default route may merely lead to a public interface that has come up first.
     */
    Optional<LocalAddress> substitute() {
        if (!needsSubstitute()) {
            confirmed = null;
            return Optional.empty();
        }
        LocalAddress known = confirmed;
        if (known != null && LocalAddress.all().contains(known)) {
            return Optional.of(known);
        }
        for (HostPort member : membership.contactAddresses()) {
            Optional<LocalAddress> source = routes.sourceAddress(member).flatMap(LocalAddress::of);
            if (source.isPresent() && responds(member)) {
                confirmed = source.get();
                return source;
            }
        }
        return Optional.empty();
    }

    /** Opens a new connection, because the existing ones look alive for a while after their address has gone. */
    private boolean responds(HostPort member) {
        try {
            var _ = membership.findManagers(List.of(member.address()));
            return true;
        } catch (IOException e) {
            LOG.debug("no manager responds at {}: {}", member, e.getMessage());
            return false;
        }
    }

    /** A manager stays on its interface, because the other nodes look for it there. */
    private boolean needsSubstitute() {
        return addresses.isAutomatic()
                && addresses.isOffline()
                && !membership.status().isManager();
    }

    private String advertise(NodePlan plan) {
        return needsSubstitute() ? String.valueOf(plan.node().dataPath()) : addresses.currentAdvertiseAddress();
    }

    Optional<SwarmControl> control() {
        return Optional.ofNullable(agent).map(running -> controlOf(running, Optional.empty()));
    }

    private static SwarmControl controlOf(SwarmAgent agent, Optional<ContainerTasks> containers) {
        ImageResolver images =
                containers.<ImageResolver>map(runner -> runner::digest).orElse(ImageResolver.NONE);
        return new SwarmControl(agent.swarm(), agent::isManager, images);
    }

    /** Stores the host's new addresses, which take effect when the node restarts. */
    void moveTo(SwarmAddresses next) throws IOException {
        next.write(directory);
        addresses = next;
    }

    /**
     * Drains and stops the tasks on this host, and returns when they have ended. Without this call, tasks keep running
     * when the node is closed, and the next node adopts them.
     */
    void stopTasks() throws IOException {
        synchronized (this) {
            if (!isSupervising) {
                areTasksStopped = true;
                Map<String, TaskSpec> assigned = membership.assignedTasks();
                survivors(assigned).stop(assigned.keySet(), Set.copyOf(membership.finishedTasks()));
                return;
            }
        }
        Objects.requireNonNull(agent).stopTasks();
    }

    /**
     * Stops the tasks on this host, and deletes the containers and logs that are kept for the task history.
     *
     * @param assigned the tasks that the node had before it left its swarm
     */
    void removeTasks(Map<String, TaskSpec> assigned) throws IOException {
        synchronized (this) {
            if (!isSupervising) {
                survivors(assigned).stop(Set.of(), Set.of());
                return;
            }
        }
        Objects.requireNonNull(agent).removeTasks();
    }

    private SurvivingTasks survivors(Map<String, TaskSpec> assigned) {
        return new SurvivingTasks(directory, engineDirectory.map(this::containers), assigned);
    }

    private ContainerTasks containers(Path run) {
        var runner = new ContainerTasks(run);
        return engineApi.map(runner::engineApi).orElse(runner);
    }

    /** Tells the managers that this node is about to restart, so that they do not reschedule its tasks at once. */
    void releaseTasks() throws IOException {
        SwarmAgent running = agent;
        if (running != null) {
            running.releaseTasks();
        }
    }

    @Override
    public OverlayNode start(NodePlan plan) throws IOException {
        String advertise = advertise(plan);
        return membership.startNode(
                plan.node(),
                addresses.device() == null ? plan.options().advertise(advertise) : plan.options(),
                advertise);
    }

    @Override
    public Optional<GossipConfig> gossip(NodePlan plan) {
        try {
            return Optional.of(membership.gossipConfig(plan.node(), advertise(plan)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the configuration without the networks that do not exist in the swarm yet. */
    @Override
    public NodePlan initialPlan(NodePlan plan) {
        return plan.networks(plan.networks().stream()
                .filter(each -> membership.hasNetwork(each.name()))
                .toList());
    }

    @Override
    public synchronized Session startSession(
            OverlayNode node, NetworkReconciler networks, NodePlan plan, Consumer<String> log) {
        List<DesiredNetwork> missing = plan.networks().stream()
                .filter(each -> networks.wanted().network(each.name()).isEmpty())
                .toList();
        Optional<ContainerTasks> containers =
                plan.docker().map(run -> containers(run).logTo(log));
        var settings = new SwarmAgent.Settings(runners(containers, log), true, log);
        SwarmAgent started = membership.startAgent(node, networks, areTasksStopped ? settings.stopped() : settings);
        agent = started;
        isSupervising = true;
        areTasksStopped = false;
        runningSwarm.set(controlOf(started, containers));
        return new Running(
                started,
                containers,
                runningSwarm,
                new PendingNetworks(
                        node.supervisor(), missing, networks, started.networks(), membership::hasNetwork, log),
                () -> isSupervising = false);
    }

    /**
     * Returns the task runners. The runners do not start the Docker network driver; the daemon starts it separately,
     * because the driver is also used outside a swarm.
     */
    private List<TaskRunner> runners(Optional<ContainerTasks> containers, Consumer<String> log) {
        var runners = new ArrayList<TaskRunner>();
        Programs.unavailableReason()
                .ifPresentOrElse(
                        why -> LOG.info(log, "this host cannot run programs as service tasks: " + why),
                        () -> runners.add(TaskRunners.programs(directory)));
        containers.ifPresent(runners::add);
        return runners;
    }

    private record Running(
            SwarmAgent agent,
            Optional<ContainerTasks> containers,
            RunningSwarm runningSwarm,
            PendingNetworks pendingNetworks,
            Runnable onClose)
            implements Session {

        @Override
        public List<Route> routes() {
            return List.of();
        }

        @Override
        public Optional<SwarmControl> swarm() {
            return Optional.of(controlOf(agent, containers));
        }

        @Override
        public JoinPolicy joinPolicy() {
            return agent.networks();
        }

        @Override
        public void useDockerDriver(DockerPlugin driver) {
            containers.ifPresent(runner -> runner.useDriver(driver));
        }

        @Override
        public void close() {
            onClose.run();
            runningSwarm.set(null);
            pendingNetworks.close();
            agent.close();
        }
    }
}
