package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.LeaderRounds;
import io.dunlin.cluster.state.Heartbeat;
import io.dunlin.common.threads.Loop;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.links.LinkServer;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.managers.Allocations;
import io.dunlin.node.managers.Managers;
import io.dunlin.node.platform.Platform;
import io.dunlin.node.state.addresses.AddressAuthority;
import io.dunlin.node.state.addresses.AddressCluster;
import io.dunlin.swarm.service.stored.ParsedServices;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connects an overlay node to the managers of its swarm. */
public final class SwarmManagers implements Managers {
    /**
     * The time allowed for peer discovery through gossip. A node that has discovered no peers by then assumes that it
     * is the only node.
     */
    private static final Duration DISCOVERY_TIME = Duration.ofSeconds(2);

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final ClusterMember membership;
    private final Host host;
    private final ParsedServices parsed = new ParsedServices();
    private final AtomicReference<SwarmAllocations> allocations = new AtomicReference<>(SwarmAllocations.NONE);
    private volatile @Nullable ManagedAddresses addresses;
    private volatile @Nullable AccessReconciler access;
    private volatile @Nullable AddressRenewal renewal;
    private volatile @Nullable LeaderRounds keyRounds;
    private volatile @Nullable Loop keyRotator;

    public SwarmManagers(ClusterMember membership, Host host) {
        this.membership = membership;
        this.host = host;
    }

    /** Starts the node that these managers serve. */
    public OverlayNode startNode(NodeConfig config, NodeOptions options) throws IOException {
        return startNode(config, options, Platform.choose(config));
    }

    /** Starts the node that these managers serve, on the given platform. */
    public OverlayNode startNode(NodeConfig config, NodeOptions options, Platform platform) throws IOException {
        OverlayNode node = OverlayNode.start(config, options, this, platform);
        // The membership's threads are older than the node, and go on when it restarts.
        node.supervisor().include(host.supervisor());
        return node;
    }

    /**
     * Starts applying the swarm's access rules to the node that was started with this object, until it is closed. Must
     * be called before the node attaches an endpoint.
     */
    public void enforceRulesOn(OverlayNode node, Consumer<String> log) {
        var started = new AccessReconciler(membership, node, log);
        access = started;
        started.start();
    }

    /** Starts the {@link AddressRenewal} of the temporary node that was started with this object. */
    public void renewAddressesOn(OverlayNode node, Consumer<String> log) {
        var started = new AddressRenewal(node, log);
        renewal = started;
        Objects.requireNonNull(addresses, "the node has not been started").setRefusalListener(started::onRefused);
        started.start();
    }

    private void beforeAttach(String network) {
        AccessReconciler rules = access;
        if (rules != null) {
            rules.prepare(network);
        }
    }

    @Override
    public AddressAuthority addresses(IpAddress dataPath, AddressCluster cluster, LongSupplier nanoClock) {
        long discoveryDeadline = nanoClock.getAsLong() + DISCOVERY_TIME.toNanos();
        var started = new ManagedAddresses(
                membership,
                host,
                dataPath,
                () -> cluster.others() > 0 || nanoClock.getAsLong() - discoveryDeadline > 0,
                this::beforeAttach);
        addresses = started;
        return started;
    }

    @Override
    public Allocations allocations() {
        return allocations.updateAndGet(before -> before.update(membership.assignments(), parsed));
    }

    @Override
    public Runnable watchAllocations(Runnable listener) {
        var last = new AtomicReference<@Nullable Assignments>();
        Consumer<Assignments> added = next -> {
            Assignments before = last.getAndSet(next);
            if (before == null
                    || !before.view().equals(next.view())
                    || !before.roster().equals(next.roster())
                    || !before.allocations().equals(next.allocations())) {
                listener.run();
            }
        };
        membership.addListener(added);
        return () -> membership.removeListener(added);
    }

    @Override
    public boolean isRemoved(String node) {
        return membership
                .assignments()
                .filter(assignments -> assignments.view().removed().contains(node))
                .isPresent();
    }

    @Override
    public boolean isManager(String node) {
        return membership
                .assignments()
                .flatMap(assignments -> assignments
                        .roster()
                        .flatMap(roster -> roster.find(node))
                        .filter(entry -> assignments.view().managers().contains(entry.id())))
                .isPresent();
    }

    @Override
    public PeerAuthenticator authenticator() {
        return new SwarmAuthenticator(membership, host.random());
    }

    @Override
    public void onKeyRotationRequested(Runnable rotate) {
        var rounds = new LeaderRounds(membership, host);
        keyRounds = rounds;
        var rotations = new RequestedRotations(membership, host.clock(), rotate);
        Loop rotator = host.supervisor()
                .loop("dunlin-key-rotation-" + membership.node(), Loop.OnFailure.RESTART, () -> {
                    rounds.await(POLL_INTERVAL, rotations.rotateIfDue());
                    return true;
                });
        keyRotator = rotator;
        rotator.start();
    }

    @Override
    public boolean isPinned() {
        return membership.assignments().filter(each -> each.view().raftId() > 0).isPresent();
    }

    @Override
    public List<HostPort> linkSeeds() {
        return Stream.concat(membership.entryPoints().stream(), currentManagers(id -> !id.equals(membership.node())))
                .map(LinkTunnels::hostPort)
                .distinct()
                .toList();
    }

    /** Returns this node's own manager first, and then the others in random order, which spreads the connections. */
    @Override
    public List<InetSocketAddress> managerAddresses() {
        var others = new ArrayList<>(
                currentManagers(id -> !id.equals(membership.node())).toList());
        Collections.shuffle(others, host.random());
        return Stream.concat(currentManagers(membership.node()::equals), others.stream())
                .toList();
    }

    private Stream<InetSocketAddress> currentManagers(Predicate<String> isWanted) {
        return membership.assignments().stream()
                .flatMap(assignments -> assignments.view().managers().stream())
                .filter(isWanted)
                .flatMap(id -> membership.find(id).stream());
    }

    @Override
    public Optional<Duration> gracePeriod() {
        return membership.assignments().flatMap(each -> each.view().heartbeat()).map(Heartbeat::gracePeriod);
    }

    @Override
    public boolean isOutForGood() {
        return membership.isRemoved();
    }

    @Override
    public void onMembers(Supplier<List<InetSocketAddress>> members) {
        membership.setDetours(members);
    }

    @Override
    public void onLinkServer(LinkServer server) {
        if (host.tunnels() instanceof LinkTunnels tunnels) {
            tunnels.setServer(server);
        }
    }

    @Override
    public void onHomeLinks(List<HostPort> dialed, boolean hasRoamed) {
        // Storing the addresses writes a file, and the caller must not block.
        var _ = host.supervisor()
                .spawn(
                        "dunlin-entry-points",
                        () -> membership.onLinksChanged(
                                dialed.stream().map(HostPort::address).toList(), hasRoamed));
    }

    @Override
    public void stop() {
        membership.setDetours(List::of);
        if (host.tunnels() instanceof LinkTunnels tunnels) {
            tunnels.setServer(null);
        }
        ManagedAddresses allocator = addresses;
        if (allocator != null) {
            allocator.stop();
        }
        AccessReconciler rules = access;
        if (rules != null) {
            rules.stop();
        }
        AddressRenewal renewing = renewal;
        if (renewing != null) {
            renewing.stop();
        }
        Loop rotator = keyRotator;
        if (rotator != null) {
            rotator.stop();
        }
        LeaderRounds rounds = keyRounds;
        if (rounds != null) {
            rounds.close();
        }
    }
}
