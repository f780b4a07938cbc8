package io.dunlin.node.assembly;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.GossipListener;
import io.dunlin.gossip.RowChange;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.links.routing.RoutingOptions;
import io.dunlin.node.KeysConfig;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.PortPolicy;
import io.dunlin.node.Problem;
import io.dunlin.node.background.Agent;
import io.dunlin.node.managers.Allocations;
import io.dunlin.node.managers.CheckedGossip;
import io.dunlin.node.managers.Managers;
import io.dunlin.node.managers.SignsOfLife;
import io.dunlin.node.nat.NodeTraversal;
import io.dunlin.node.nat.probes.PathProber;
import io.dunlin.node.platform.PortProbes;
import io.dunlin.node.platform.PortSearch;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.runtime.ShutdownSequence;
import io.dunlin.node.runtime.ShutdownSequence.Component;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.addresses.AddressCluster;
import io.dunlin.node.state.addresses.GossipedAddresses;
import io.dunlin.node.state.addresses.MemberAddresses;
import io.dunlin.node.state.addresses.SubnetOrder;
import io.dunlin.node.state.keys.ClusterKeys;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.LatestRows;
import io.dunlin.node.state.peers.LostPeers;
import io.dunlin.node.state.peers.NameProbe;
import io.dunlin.node.state.queries.PeerQueries;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.node.state.records.NodeRecordSigner;
import io.dunlin.node.state.security.KeyPolicy;
import java.io.IOException;
import java.net.BindException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops the cluster components of a node: gossip, address allocation, key rotation, data-path probes and
 * NAT traversal. Each runs on its own thread. Thread-safe.
 */
final class NodeCluster {
    private static final PrintableLog LOG = PrintableLog.of(NodeCluster.class);

    private final NodeEnvironment env;
    private final NodeMembership membership;
    private final ShutdownSequence shutdown;
    private final NodeOptions options;
    private final SecureRandom entropy;
    private final NodeTraversal traversal;
    private final PathProber prober;
    private final PeerQueries queries;
    private final DerivedState derived;
    private final Supplier<SubnetOrder> subnetOrder;
    private final @Nullable Managers managers;
    private final Agent<List<ClusterMember.Update>> lostPeersThread;
    private final AtomicBoolean isGraceCheckScheduled = new AtomicBoolean();

    /** The address allocator. Assigned once during startup; the gossip thread may still see null. */
    private volatile @Nullable GossipedAddresses addresses;

    /** The allocation check of a swarm node. Assigned once during startup. */
    private volatile @Nullable CheckedGossip checked;

    /** Whether the current batch has been recorded, and must not be when it is repeated. Confined to its thread. */
    private boolean isBatchRecorded;

    NodeCluster(
            NodeEnvironment env,
            NodeMembership membership,
            ShutdownSequence shutdown,
            NodeOptions options,
            SecureRandom entropy,
            NodeTraversal traversal,
            PathProber prober,
            PeerQueries queries,
            DerivedState derived,
            Supplier<SubnetOrder> subnetOrder) {
        this.env = env;
        this.membership = membership;
        this.shutdown = shutdown;
        this.options = options;
        this.entropy = entropy;
        this.traversal = traversal;
        this.prober = prober;
        this.queries = queries;
        this.derived = derived;
        this.subnetOrder = subnetOrder;
        this.managers = membership.managers().orElse(null);
        this.lostPeersThread = new Agent<>(
                "lost peers",
                env.supervisor().timer("dunlin-lost-peer-check-" + env.name()),
                _ -> {},
                () -> {},
                env.errors());
    }

    void start(LostPeers.Node forLostPeers, ClusterKeys.Node forKeys, PathProber.Node forProbes) throws IOException {
        NodeConfig config = env.config();
        if (managers == null) {
            GossipedAddresses.requireUnusedStateFile(config);
        }
        prober.watch(
                () -> env.platform().underlayMtu(env.dataPath()),
                vtep -> env.platform().pathMtu(env.dataPath(), vtep),
                env.underlayMtu());
        GossipConfig gossip = config.gossip();
        if (gossip == null) {
            derived.start(env, () -> {});
            startAddresses(AddressCluster.STANDALONE);
            return;
        }
        var ports = new PortProbes(env.nanoClock());
        shutdown.add(Component.LOST_PEERS, () -> stopChecks(ports));
        shutdown.add(Component.PATHS, traversal::stop);
        var lostPeers =
                new LostPeers(env.name(), forLostPeers, ports::probe, env.nanoClock(), lostPeersThread::schedule);
        derived.start(env, () -> {
            scheduleGraceCheck(Duration.ZERO, lostPeers);
            membership.onNodesChanged();
        });
        RoutingOptions routing = traversal.start(gossip);
        if (managers != null) {
            startAllocationCheck(managers, lostPeers);
        }
        NodeRecord self = traversal.record();
        ClusterMember member = ClusterMember.start(
                (complete, listener) -> startGossip(complete, listener, routing),
                KeyPolicy.withListenAddress(gossip, env.dataPath()),
                self,
                new NodeRecordSigner(membership.newAuthenticator()),
                batch -> dispatch(batch, lostPeers),
                this::onMessage,
                env.supervisor(),
                env.limits());
        shutdown.add(Component.GOSSIP, member::close);
        membership.setMember(member);
        if (managers != null) {
            managers.onMembers(member::dialableAddresses);
        }
        traversal.onMemberStarted(member, self);
        startAddresses(new MemberAddresses(member));
        if (member.isEncrypted()) {
            startKeys(config, forKeys);
        }
        prober.start(forProbes, gossip.profile().probeInterval());
    }

    /** Starts gossip on the first port that the policy allows and that is not in use. */
    private Gossip startGossip(GossipConfig config, GossipListener listener, RoutingOptions routing)
            throws IOException {
        HostPort listen = config.listen();
        HostPort advertise = config.advertise();
        boolean isFixed = listen.port() == 0 || advertise != null && advertise.port() != 0;
        PortPolicy policy = isFixed ? PortPolicy.FIXED : options.ports();
        Gossip gossip = PortSearch.gossip(config.name(), policy, listen.port(), GossipConfig.DEFAULT_PORT)
                .bind(port ->
                        startOnce(config.listen(new HostPort(listen.host(), port).toString()), listener, routing));
        if (!gossip.config().listen().equals(listen)) {
            LOG.debug(
                    "node {}: gossip on {} (a free port instead of {})",
                    config.name(),
                    gossip.config().listen(),
                    listen.port());
        }
        traversal.onGossipStarted(gossip);
        return gossip;
    }

    /** Starts gossip on the configured port. If that port belongs to a node with the same name, the search must end. */
    private Gossip startOnce(GossipConfig config, GossipListener listener, RoutingOptions routing) throws IOException {
        try {
            return env.platform().startGossip(config, listener, routing);
        } catch (BindException e) {
            if (NameProbe.isRunning(config, entropy)) {
                throw new IOException(
                        "a node named \"" + config.name() + "\" is already running on " + config.listen()
                                + ": stop it, or give this node another name",
                        e);
            }
            // A killed process keeps its ports while the kernel removes its devices, and the probe has waited for that.
            // On another port, a restarted seed would never be found.
            return env.platform().startGossip(config, listener, routing);
        }
    }

    /** In a swarm, only the announcements that match the managers' allocations reach the node. */
    private void startAllocationCheck(Managers managers, LostPeers lostPeers) {
        var node = new CheckedGossip.Node() {
            @Override
            public void allocate(Allocations allocations) {
                derived.allocate(allocations, managers::allocations);
            }

            @Override
            public void learn(List<ClusterMember.Update> batch) {
                NodeCluster.this.learn(batch, lostPeers);
            }

            @Override
            public void replace(LatestRows rows) {
                derived.replace(rows);
            }

            @Override
            public void reject(String owner, String reason) {
                derived.reject(owner, reason);
            }
        };
        CheckedGossip started = CheckedGossip.start(env.name(), managers, node, env.nanoClock(), env.errors());
        shutdown.add(Component.ALLOCATION_CHECK, started::stop);
        checked = started;
    }

    /** Returns a problem for each rebuild that is pending after a failure. */
    List<Problem> rebuildProblems() {
        CheckedGossip check = checked;
        return check == null
                ? derived.problems()
                : Stream.concat(derived.problems().stream(), check.problems().stream())
                        .toList();
    }

    private void startAddresses(AddressCluster others) throws IOException {
        if (managers != null) {
            shutdown.add(Component.ADDRESSES, managers::stop);
            membership.setAddresses(managers.addresses(env.dataPath(), others, env.nanoClock()));
            return;
        }
        GossipedAddresses started = GossipedAddresses.start(env, options.isSelfAssigning(), others, subnetOrder);
        shutdown.add(Component.ADDRESSES, () -> started.stop(true));
        membership.setAddresses(started);
        addresses = started;
    }

    private void startKeys(NodeConfig config, ClusterKeys.Node node) throws IOException {
        KeysConfig keys = config.keys();
        var started = new ClusterKeys(
                config.name(),
                new KeysConfig(keys.rotation().forPacketsOf(env.underlayMtu()), keys.ringFile()),
                node,
                env.nanoClock(),
                env.wallClock(),
                env.platform().vmGeneration(),
                entropy,
                env.errors(),
                env.supervisor().timer("dunlin-key-rotation-" + config.name()));
        shutdown.add(Component.KEY_ROTATION, started::stop);
        shutdown.add(Component.KEYS, started::wipe);
        started.start();
        membership.setKeys(started);
        if (managers != null) {
            managers.onKeyRotationRequested(started::rotate);
        }
    }

    /** Passes on a batch of gossip updates. {@link LostPeers} needs each removal, so a rebuild cannot replace its part. */
    private void dispatch(List<ClusterMember.Update> batch, LostPeers lostPeers) {
        if (!isBatchRecorded) {
            CheckedGossip check = checked;
            if (check == null) {
                learn(batch, lostPeers);
            } else {
                check.learn(batch);
            }
            isBatchRecorded = true;
        }
        try {
            lostPeers.learn(batch);
        } catch (RuntimeException e) {
            if (Supervisor.isOutOfMemory(e)) {
                throw e;
            }
            env.errors().record("cannot watch lost peers", e); // A bug would recur, and block all later updates.
        }
        isBatchRecorded = false;
    }

    private void learn(List<ClusterMember.Update> batch, LostPeers lostPeers) {
        derived.learn(batch);
        try {
            if (batch.stream().anyMatch(NodeCluster::isFailure) || derived.awaitsRestarts()) {
                scheduleGraceCheck(Duration.ZERO, lostPeers);
            }
            if (batch.stream().anyMatch(NodeCluster::changesNode)) {
                membership.onNodesChanged();
            }
        } catch (Throwable e) {
            derived.invalidate(e);
        }
    }

    private static boolean changesNode(ClusterMember.Update update) {
        return update instanceof ClusterMember.Update.Changed && update.table().equals(NodeRecord.TABLE);
    }

    private static boolean isFailure(ClusterMember.Update update) {
        return update instanceof ClusterMember.Update.Changed(RowChange.Removed removed)
                && removed.cause() == RowChange.Cause.OWNER_FAILED;
    }

    private void stopChecks(PortProbes ports) {
        lostPeersThread.stop();
        try {
            ports.close();
        } catch (IOException e) {
            env.errors().record("cannot close the probes of failed nodes", e);
        }
    }

    private void scheduleGraceCheck(Duration delay, LostPeers lostPeers) {
        if (!isGraceCheckScheduled.getAndSet(true)) {
            try {
                lostPeersThread.schedule(delay, () -> checkGracePeriods(lostPeers));
            } catch (Error e) {
                isGraceCheckScheduled.set(false); // Otherwise no later failure would start a check either.
                throw e;
            }
        }
    }

    private void checkGracePeriods(LostPeers lostPeers) {
        isGraceCheckScheduled.set(false);
        SignsOfLife signs = membership.signsOfLife();
        signs.replace(lostPeers.mayBeAlive());
        derived.expireGracePeriods(signs::mayBeAlive)
                .ifPresentOrElse(next -> scheduleGraceCheck(next, lostPeers), signs::clear);
    }

    private void onMessage(Bytes message) {
        queries.onMessage(message);
        membership.keys().ifPresent(keys -> keys.onMessage(message));
        GossipedAddresses allocator = addresses;
        if (allocator != null) {
            allocator.onMessage(message);
        }
    }

    /**
     * Stops the background threads. They may be waiting for the node's lock, so the caller must not hold that lock.
     * Idempotent.
     *
     * @param keepsDevices whether devices outlive the node
     */
    void stop(boolean keepsDevices) {
        prober.stop();
        lostPeersThread.stop();
        traversal.stop();
        membership.keys().ifPresent(ClusterKeys::stop);
        GossipedAddresses allocator = addresses;
        if (allocator != null) {
            allocator.stop(keepsDevices);
        }
        if (managers != null) {
            managers.stop();
        }
    }
}
