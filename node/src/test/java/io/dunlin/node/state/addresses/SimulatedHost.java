package io.dunlin.node.state.addresses;

import io.dunlin.node.AllocationTimeoutException;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.RefusedException;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.state.addresses.AddressMessage.SubnetId;
import io.dunlin.node.state.addresses.SimulatedGossip.Held;
import io.dunlin.node.state.addresses.SimulatedGossip.HolderKey;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.Precedence;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One incarnation of a node: the real protocol, and a runtime that repeats refused calls and attaches the loser of a conflict again. */
final class SimulatedHost {
    private static final long FIRST_MILLIS = 1_800_000_000_000L;

    /** The rank of a JVM's address, which loses against any that a host has allocated. */
    private static final Precedence SELF_ASSIGNED = new Precedence(Long.MAX_VALUE, 0);

    final String name;
    final boolean isHost;
    final MemoryDisk disk;
    final SimulatedGossip gossip;
    final AddressProtocol protocol;
    final Map<String, NetworkRecord> open = new TreeMap<>();

    /** The addresses of the endpoints and services, and those that have none yet, by network and holder. */
    final Map<String, Map<String, Held>> held = new TreeMap<>();

    final Map<String, Set<String>> waiting = new TreeMap<>();
    final List<String> refusals = new ArrayList<>();
    long pausedUntil;

    /** The specification with which networks are opened. */
    UnaryOperator<NetworkSpec> specs = spec -> spec;

    NetworkOptions options = NetworkOptions.DEFAULT;

    private final World world;
    private final Map<String, Long> openings = new HashMap<>();
    private final Map<List<String>, IpAddress> devices = new HashMap<>();

    SimulatedHost(World world, String name, List<String> seeds, MemoryDisk disk, boolean isHost) {
        this.world = world;
        this.name = name;
        this.isHost = isHost;
        this.disk = disk;
        this.gossip = new SimulatedGossip(world, this, seeds);
        long skew = world.random.nextLong(-2000, 2000);
        long responseTimeout = 5 * World.SECOND;
        var times = new AddressTimes(
                responseTimeout,
                world.allowsTakeovers ? responseTimeout : 100_000 * responseTimeout,
                World.SECOND,
                world.pools.quarantine().toNanos(),
                Duration.ofDays(30).toNanos());
        var clock = new RunningClock(
                () -> world.now,
                () -> FIRST_MILLIS + skew + world.now / 1_000_000,
                (delay, task) -> world.at((double) delay.toNanos() / World.SECOND, this, task));
        var store = new StoredState(disk, new ErrorLog(name, () -> world.now));
        var setup = new AddressProtocol.Setup(
                name,
                isHost,
                !seeds.isEmpty(),
                times,
                world.pools,
                () -> new SubnetOrder(world.pools.pools(), List.of()));
        try {
            this.protocol = new AddressProtocol(
                    setup, gossip, clock, world.random.split(), store, store.load(name, disk.read()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void start(@Nullable SimulatedHost before) {
        protocol.start();
        tick();
        if (before != null) {
            before.held.forEach((network, holders) -> holders.forEach((holder, each) -> {
                if (isHost && !HolderNames.isVips(holder)) {
                    devices.put(List.of(network, holder), each.address());
                }
                attach(network, holder);
            }));
        }
    }

    private void tick() {
        protocol.tick();
        world.at(5, this, this::tick);
    }

    boolean isRunning() {
        return equals(world.hosts.get(name));
    }

    boolean isPaused() {
        return pausedUntil > world.now;
    }

    Map<String, Held> heldIn(String network) {
        return held.computeIfAbsent(network, _ -> new TreeMap<>());
    }

    Set<String> waitingIn(String network) {
        return waiting.computeIfAbsent(network, _ -> new TreeSet<>());
    }

    Optional<Allocator> allocator(SubnetId subnet) {
        return protocol.subnets().all().stream()
                .filter(each -> each.id().equals(subnet))
                .findAny();
    }

    boolean isWaiting() {
        return !openings.isEmpty() || waiting.values().stream().anyMatch(holders -> !holders.isEmpty());
    }

    void open(String network) {
        long attempt = world.nextSerial();
        long since = world.now;
        if (open.containsKey(network) || openings.putIfAbsent(network, attempt) != null) {
            return;
        }
        var _ = protocol.open(specs.apply(NetworkSpec.named(network)), options).whenComplete((record, failure) -> {
            if (!Objects.equals(openings.get(network), attempt)) {
                return;
            }
            if (failure == null) {
                openings.remove(network);
                open.put(network, record);
                world.referee.onOpened(this, network, record, world.now - since);
                List.copyOf(waitingIn(network)).forEach(holder -> world.at(0, this, () -> request(network, holder)));
            } else {
                retry(failure, () -> {
                    if (openings.remove(network, attempt)) {
                        open(network);
                    }
                });
            }
        });
    }

    private void retry(Throwable failure, Runnable again) {
        Throwable cause = failure instanceof CompletionException ? Objects.requireNonNull(failure.getCause()) : failure;
        if (!(cause instanceof RefusedException || cause instanceof AllocationTimeoutException)) {
            world.referee.fail("exception " + cause + " at " + cause.getStackTrace()[0]);
        }
        refusals.add(String.valueOf(cause.getMessage()));
        world.at(1, this, again);
    }

    String attach(String network) {
        return attach(network, "e" + world.nextSerial());
    }

    String attach(String network, String holder) {
        if (!heldIn(network).containsKey(holder) && waitingIn(network).add(holder)) {
            if (open.containsKey(network)) {
                world.at(0, this, () -> request(network, holder));
            } else {
                world.at(0, this, () -> open(network));
            }
        }
        return holder;
    }

    private void request(String network, String holder) {
        NetworkRecord record = open.get(network);
        long since = world.now;
        if (record == null || !waitingIn(network).contains(holder)) {
            return;
        }
        if (!isHost) {
            selfAssign(network, record, holder);
            return;
        }
        Optional.ofNullable(devices.get(List.of(network, holder)))
                .ifPresent(address -> protocol.prefer(network, holder, List.of(address)));
        var _ = protocol.attach(network, holder).whenComplete((allocation, failure) -> {
            if (failure != null) {
                retry(failure, () -> request(network, holder));
            } else {
                var result = new Held(allocation.addresses().getFirst(), allocation.precedence());
                onAllocated(network, record, holder, result, since);
            }
        });
    }

    /** Derives an address from the holder's name as a JVM does, and skips those that this node or any row shows. */
    private void selfAssign(String network, NetworkRecord record, String holder) {
        Cidr subnet = record.subnets().getFirst();
        Stream<Held> announced = gossip.replicas.values().stream()
                .flatMap(rows -> rows.holders().entrySet().stream())
                .filter(row -> row.getKey().vni().equals(record.vni()))
                .map(Map.Entry::getValue);
        List<IpAddress> taken = Stream.concat(announced, heldIn(network).values().stream())
                .map(Held::address)
                .toList();
        AddressSet free = AddressSet.allocatable(subnet).minus(AddressSet.within(subnet, taken));
        if (free.isEmpty()) {
            world.at(1, this, () -> request(network, holder));
            return;
        }
        long number = free.lowest(1 + Math.floorMod(holder.hashCode(), free.size()))
                .highest(1)
                .first();
        IpAddress address = AddressSet.address(subnet, number);
        protocol.claim(network, holder, List.of(address));
        onAllocated(network, record, holder, new Held(address, SELF_ASSIGNED), world.now);
    }

    private void onAllocated(String network, NetworkRecord record, String holder, Held result, long since) {
        if (waitingIn(network).remove(holder)) {
            heldIn(network).put(holder, result);
            world.referee.onAllocated(
                    this, network, holder, world.now - since, devices.remove(List.of(network, holder)));
            gossip.put(new HolderKey(record.vni(), holder), result);
            world.at(
                    0,
                    this,
                    () -> List.copyOf(gossip.replicas.values())
                            .forEach(rows -> rows.holders().forEach(this::onRow)));
        }
    }

    /** Applies the node's rule for conflicts. */
    void onRow(HolderKey key, Held theirs) {
        open.forEach((network, record) -> {
            for (var own : record.vni().equals(key.vni())
                    ? List.copyOf(heldIn(network).entrySet())
                    : List.<Map.Entry<String, Held>>of()) {
                String holder = own.getKey();
                if (own.getValue().address().equals(theirs.address()) && !holder.equals(key.holder())) {
                    int order = Precedence.BEST_FIRST.compare(
                            theirs.precedence(), own.getValue().precedence());
                    if (order < 0 || (order == 0 && key.holder().compareTo(holder) < 0)) {
                        world.referee.cutOff++;
                        detach(network, holder);
                        attach(network, holder);
                        break;
                    }
                }
            }
        });
    }

    void detach(String network, String holder) {
        waitingIn(network).remove(holder);
        devices.remove(List.of(network, holder));
        protocol.release(network, holder, true);
        if (heldIn(network).remove(holder) != null) {
            gossip.put(new HolderKey(Objects.requireNonNull(open.get(network)).vni(), holder), null);
        }
    }

    void detachAll(String network) {
        Stream.concat(heldIn(network).keySet().stream(), waitingIn(network).stream())
                .toList()
                .forEach(holder -> detach(network, holder));
    }

    void close(String network) {
        detachAll(network);
        openings.remove(network);
        open.remove(network);
        protocol.networks().close(network, false);
    }
}
