package io.dunlin.node.state.addresses;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.RefusedException;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.state.addresses.AddressMessage.Addresses;
import io.dunlin.node.state.addresses.AddressMessage.Hello;
import io.dunlin.node.state.addresses.AddressMessage.Host;
import io.dunlin.node.state.addresses.AddressMessage.Names;
import io.dunlin.node.state.addresses.Roster.Peer;
import io.dunlin.node.state.addresses.Share.Holding;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.Precedence;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * One node's part in allocation without managers (docs/internals/addresses.md). It is a pure state machine: time, randomness,
 * gossip and the disk are given to it. A <em>host</em> is a node that is not self-assigning, and does this:
 *
 * <ol>
 *   <li>It learns the other hosts, including missing ones ({@link Roster}), and joins their cluster ({@link Bootstrap}).
 *   <li>To open a network, it agrees with them on a definition ({@link Opening}).
 *   <li>It gathers a share of each subnet, and allocates from it ({@link Allocator}).
 *   <li>It remembers the addresses that vanish from gossip ({@link Sightings}).
 *   <li>It retires if it stops without addresses to keep.
 * </ol>
 *
 * <p>A JVM only opens networks, and stores the addresses that it has chosen. Confined to one thread, except where noted.
 */
final class AddressProtocol implements AddressCluster.Watcher {
    private final Context context;
    private final Bootstrap bootstrap;
    private final Sightings sightings;
    private final Subnets subnets;
    private final Networks networks;
    private final RunningClock.Alarm discovery;

    /** The addresses that devices still have, by network and endpoint. */
    private final Map<List<String>, List<IpAddress>> onDevices = new HashMap<>();

    private long knownBootstrapTime;
    private long steppedEpoch;
    private long rowsArrivedAt = AddressTimes.NEVER;
    private boolean hasRemovedLeftovers;
    private boolean isStopped;
    private volatile boolean knowsCluster;

    /** Whether a call has had to wait because this host has not joined a cluster. */
    private volatile boolean isHeldUp;

    /** The settings of a node. */
    record Setup(
            String self,
            boolean isHost,
            boolean hasSeeds,
            AddressTimes times,
            IpamConfig pools,
            Supplier<SubnetOrder> order) {}

    AddressProtocol(
            Setup setup,
            AddressCluster cluster,
            RunningClock clock,
            RandomGenerator random,
            StoredState store,
            StoredState.Content stored) {
        var roster = new Roster(setup.self(), setup.times(), clock, store, setup.isHost() ? stored.hosts() : List.of());
        long incarnation = setup.isHost() ? Math.max(clock.wallMillis(), stored.incarnation() + 1) : 0;
        knownBootstrapTime = setup.isHost() ? stored.bootstrapTime() : 0;
        var messenger = new Messenger(
                setup.self(), cluster, roster, store, incarnation, knownBootstrapTime, random.nextLong(1L << 40));
        context = new Context(
                setup.self(), cluster, setup.times(), clock, random, store, roster, messenger, new AtomicLong());
        bootstrap = new Bootstrap(context, this::onBootstrapTimeChanged);
        sightings = new Sightings(context, stored.absent());
        subnets = new Subnets(context, setup.pools(), sightings, bootstrap::isAlone);
        networks = new Networks(
                context, new SubnetSearch(context, setup.pools(), setup.order()), subnets, this::knowsCluster, stored);
        discovery = clock.new Alarm(() -> discover(setup.hasSeeds()));
    }

    void start() {
        knowsCluster = context.times().gossipDelay() == 0;
        discovery.setIn(0);
        hostsChanged();
    }

    Networks networks() {
        return networks;
    }

    Subnets subnets() {
        return subnets;
    }

    Context context() {
        return context;
    }

    /** Implements {@link AddressAuthority#knowsCluster}. Thread-safe. */
    boolean knowsCluster() {
        return knowsCluster;
    }

    private void discover(boolean hasSeeds) {
        long now = context.now();
        AddressTimes times = context.times();
        rowsArrivedAt = context.cluster().hasRowsOfOthers() ? Math.min(rowsArrivedAt, now) : rowsArrivedAt;
        knowsCluster |= now - rowsArrivedAt >= times.gossipDelay()
                || now >= (hasSeeds ? times.responseTimeout() : times.gossipDelay());
        if (!knowsCluster) {
            discovery.setIn(times.gossipDelay() / 10);
        }
    }

    /** Returns why calls wait, if this host has yet to join a cluster. Thread-safe. */
    Optional<String> obstacle() {
        return isHeldUp && knowsCluster ? context.describeSeeds() : Optional.empty();
    }

    private void onBootstrapTimeChanged() {
        boolean isVoid = knownBootstrapTime != 0;
        knownBootstrapTime = context.messenger().bootstrapTime();
        isHeldUp = false;
        context.roster().distrustAll();
        subnets.all().forEach(each -> each.onBootstrapTimeChanged(isVoid));
        networks.step();
    }

    /** Does the housekeeping. Call this once in every {@link AddressTimes#TICK}. */
    void tick() {
        long now = context.now();
        context.roster().expire(context.cluster()::isAlive);
        remind();
        sightings.expire();
        subnets.expire();
        networks.expire();
        if (!hasRemovedLeftovers && now >= AddressTimes.LEFTOVER_RETENTION) {
            removeLeftovers();
        }
        stepAll(); // This also resumes whatever a failure has interrupted.
        context.store().trySync();
    }

    /** Asks the hosts that gossip shows, but that have not answered, or whose incarnation is listed as outdated or retired. */
    private void remind() {
        for (Peer peer : context.roster().peers()) {
            if (peer.needsReminder()) {
                context.messenger().remind(peer, bootstrap.hello());
            }
        }
    }

    private void stepAll() {
        steppedEpoch = context.roster().epoch();
        bootstrap.step();
        networks.step();
        subnets.step();
    }

    // Gossip.

    void onMessage(Bytes bytes) {
        AddressMessage message = AddressMessageFormat.decode(bytes).orElse(null);
        context.now();
        if (isStopped
                || message == null
                || !message.to().equals(context.self())
                || !context.messenger().accept(message)) {
            return;
        }
        if (context.messenger().isHost() && message.incarnation() != 0) {
            bootstrap.onMessage(message);
        }
        if (message.isAnswer() || context.messenger().isHost()) {
            switch (message.body()) {
                case Hello _ when message.isAnswer() -> onRetirements(message.hosts());
                case Hello _ -> context.messenger().answer(message, bootstrap.hello());
                case Names names -> networks.onMessage(message, names);
                case Addresses addresses -> subnets.onMessage(message, addresses);
            }
        }
        if (steppedEpoch != context.roster().epoch()) {
            stepAll();
        }
    }

    private void onRetirements(List<Host> hosts) {
        hosts.stream().map(Host::name).filter(context.roster()::hasRetired).forEach(sightings::reclaim);
    }

    @Override
    public void hostsChanged() {
        context.now();
        context.roster().onRows(context.cluster().hosts());
        sightings.expire();
        stepAll();
    }

    @Override
    public void networkChanged(String network, String node) {
        networks.onRowChanged(network, node);
    }

    @Override
    public void announced(Vni vni, String node, String holder, List<IpAddress> addresses) {
        sightings.onAnnounced(vni, node, HolderNames.normalize(holder), AddressSet.of(addresses));
    }

    @Override
    public void vanished(Vni vni, String node, String holder, boolean isWithdrawn) {
        sightings.onVanished(vni, node, HolderNames.normalize(holder), isWithdrawn);
    }

    // Calls.

    CompletableFuture<NetworkRecord> open(NetworkSpec spec, NetworkOptions options) {
        return noteWait(networks.open(spec, options));
    }

    private <T> CompletableFuture<T> noteWait(CompletableFuture<T> result) {
        isHeldUp |= !result.isDone() && context.messenger().isHost() && knownBootstrapTime == 0;
        return result;
    }

    private List<Allocator> allocators(String network) {
        Networks.Network open = networks.find(network);
        return open == null ? List.of() : open.allocators();
    }

    /** A holder's address in each subnet, and their rank. */
    record Allocation(List<IpAddress> addresses, Precedence precedence) {}

    /** Allocates an address in each subnet. If that fails, the caller must {@link #release} the holder. */
    CompletableFuture<Allocation> attach(String network, String holder) {
        List<Allocator> allocators = allocators(network);
        if (allocators.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new RefusedException(Reason.CLOSED, "network \"" + network + "\" is closed"));
        }
        List<IpAddress> onDevice = Objects.requireNonNullElse(onDevices.remove(List.of(network, holder)), List.of());
        var result = new CompletableFuture<Allocation>();
        List<CompletableFuture<Holding>> parts = allocators.stream()
                .map(each -> each.requests()
                        .add(
                                holder,
                                AddressSet.within(each.id().range(), onDevice).first()))
                .toList();
        parts.forEach(part -> {
            var _ = part.whenComplete((_, failure) -> {
                if (failure != null) {
                    result.completeExceptionally(failure);
                } else if (parts.stream().allMatch(each -> each.isDone() && !each.isCompletedExceptionally())) {
                    result.complete(allocation(
                            allocators,
                            parts.stream().map(CompletableFuture::join).toList()));
                }
            });
        });
        allocators.forEach(Allocator::step);
        return noteWait(result);
    }

    private static Allocation allocation(List<Allocator> allocators, List<Holding> holdings) {
        List<IpAddress> addresses = IntStream.range(0, holdings.size())
                .mapToObj(i -> AddressSet.address(
                        allocators.get(i).id().range(),
                        holdings.get(i).numbers().first()))
                .toList();
        return new Allocation(
                addresses,
                holdings.stream()
                        .map(each -> Objects.requireNonNull(each.precedence()))
                        .min(Precedence.BEST_FIRST)
                        .orElseThrow());
    }

    /** Notes static addresses, or those that a JVM has chosen. Only the latter are stored. */
    void claim(String network, String holder, List<IpAddress> addresses) {
        for (Allocator allocator : allocators(network)) {
            AddressSet numbers = AddressSet.within(allocator.id().range(), addresses);
            if (context.messenger().isHost()) {
                allocator.claim(holder, new Holding(numbers, null));
            } else {
                allocator.share().hold(holder, new Holding(numbers, numbers.size() == 1 ? new Precedence(0, 0) : null));
                allocator.share().inQuarantine();
            }
        }
    }

    /** Returns the stored addresses of a JVM's holders. */
    Map<String, List<IpAddress>> stored(String network) {
        var stored = new HashMap<String, List<IpAddress>>();
        for (Allocator allocator : allocators(network)) {
            allocator
                    .share()
                    .holdings()
                    .forEach((holder, holding) -> stored.computeIfAbsent(holder, _ -> new ArrayList<>())
                            .add(AddressSet.address(
                                    allocator.id().range(), holding.numbers().first())));
        }
        stored.values()
                .removeIf(addresses -> addresses.size() < allocators(network).size());
        return stored;
    }

    void prefer(String network, String endpoint, List<IpAddress> addresses) {
        onDevices.put(List.of(network, endpoint), addresses);
    }

    void expect(String network, String holder) {
        allocators(network).forEach(each -> each.share().expect(holder));
    }

    /**
     * Releases a holder's addresses, and cancels its wait.
     *
     * @param wasUsed false after a failed attach, whose new addresses are free at once, and whose stored ones stay
     */
    void release(String network, String holder, boolean wasUsed) {
        onDevices.remove(List.of(network, holder));
        for (Allocator allocator : allocators(network)) {
            allocator.requests().cancel(holder);
            if (wasUsed) {
                allocator.share().release(holder, true);
            } else {
                allocator.share().abandon(holder);
            }
        }
    }

    void removeLeftovers() {
        hasRemovedLeftovers = true;
        networks.removeLeftovers();
    }

    /** Returns whether another host is listed, has retired, or has left addresses or egress rules behind. */
    boolean knows(String node) {
        return context.roster().peer(node) != null
                || sightings.remembers(node)
                || networks.egress().remembers(node);
    }

    /** Retires another host, and returns how many of its endpoints' addresses this one has forgotten. */
    int reclaim(String node) {
        context.now();
        if (!knows(node)) {
            List<String> missing =
                    context.roster().missing().stream().map(peer -> peer.name).toList();
            throw new RefusedException(
                    RefusedException.Reason.NOT_FOUND,
                    "node \"" + node
                            + "\" is not a known host: check its name, and run this on a node that has a network"
                            + (missing.isEmpty() ? "" : ". The missing hosts are " + missing));
        }
        if (context.roster().peer(node) != null) {
            context.messenger().announceRetirement(node);
        }
        networks.egress().reclaim(node);
        int endpoints = sightings.reclaim(node);
        networks.expire();
        context.store().trySync();
        stepAll();
        return endpoints;
    }

    /**
     * Saves the state. A host retires unless it must keep addresses, and has to join again at its next start.
     *
     * @param keepsDevices whether persistent devices outlive the node
     */
    void stop(boolean keepsDevices) {
        boolean hasStoredAddresses = context.store().isDurable()
                && subnets.all().stream().anyMatch(each -> each.share().hasAllocatedEndpoints());
        if (context.messenger().isHost()
                && context.times().gossipDelay() != 0
                && !keepsDevices
                && !hasStoredAddresses
                && !isLastWitness()) {
            context.now();
            subnets.all().forEach(each -> each.share().retire());
            context.messenger().retire();
        }
        context.store().trySync();
        subnets.all().forEach(Allocator::close);
        isStopped = true;
    }

    /** Returns whether all other listed hosts are missing, so that nobody would hear of a retirement, or remember them. */
    private boolean isLastWitness() {
        List<String> hosts = context.roster().peers().stream()
                .map(peer -> peer.name)
                .filter(name -> !context.roster().hasRetired(name))
                .toList();
        return !hosts.isEmpty() && hosts.stream().noneMatch(context.cluster()::isAlive);
    }
}
