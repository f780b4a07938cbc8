package io.dunlin.node.state.addresses;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.addresses.AddressMessage.Addresses;
import io.dunlin.node.state.addresses.AddressMessage.Binding;
import io.dunlin.node.state.addresses.AddressMessage.SubnetId;
import io.dunlin.node.state.addresses.SimulatedGossip.Held;
import io.dunlin.node.state.addresses.SimulatedGossip.HolderKey;
import io.dunlin.node.state.addresses.SimulatedGossip.Rows;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks a {@link World} after every event. Two hosts may own or use one address only while they have an {@linkplain Excuses
 * excuse}. A JVM is never asked, so it may choose any address, but no host may allocate one whose row it has received.
 */
final class Referee {
    final Set<String> failures = new TreeSet<>();
    final LongSummaryStatistics openWaits = new LongSummaryStatistics();
    final Map<String, Long> longestAttach = new HashMap<>();

    /** Whether the scenario can make hosts forget one that is cut off. The {@link History} says whether they have. */
    boolean allowsForgetting;

    /** Whether the hosts have always been in contact, so that names must be unique. */
    boolean checksNames;

    long allocations;
    long takeovers;
    long excusedDuplicates;
    long cutOff;
    long movedDevices;

    final History history;

    private final World world;
    private final Map<Allocator, AddressSet> owned = new HashMap<>();
    private final Map<Allocator, AddressSet> used = new HashMap<>();
    private final Map<SimulatedHost, Long> takeoversOf = new HashMap<>();
    private final Excuses excuses;

    Referee(World world) {
        this.world = world;
        this.history = new History(world);
        this.excuses = new Excuses(world);
    }

    void fail(String what) {
        failures.add(what);
    }

    /** Notes a message that a node sends, and returns what to run when it is delivered. */
    Runnable onSent(Bytes bytes) {
        AddressMessage message = AddressMessageFormat.decode(bytes).orElseThrow();
        Set<String> relayed = history.onSent(message);
        long number = world.messages;
        if (message.isAnswer() && message.body() instanceof Addresses body && body.state() != null) {
            Binding declared = body.state().declared();
            AddressSet passed =
                    body.transfer().plus(AddressSet.of(declared == null ? AddressSet.NONE : declared.number()));
            excuses.pass(body.subnet(), message.from(), message.to(), passed);
        }
        return () -> {
            if (history.isCurrent(message)) {
                history.onDelivered(message, relayed);
                if (message.body() instanceof Addresses body && body.state() != null) {
                    excuses.onState(body.subnet(), message.from(), message.to(), number);
                }
            }
        };
    }

    /** Checks what the host has gained, against the running hosts and the state of the stopped ones. */
    void afterEvent(SimulatedHost host) {
        long count = host.protocol.context().takeovers().get();
        boolean isTakeover = count > takeoversOf.getOrDefault(host, 0L);
        if (isTakeover) {
            takeoversOf.put(host, count);
            takeovers++;
        }
        for (Allocator allocator : host.protocol.subnets().all()) {
            AddressSet gained = added(owned, allocator, allocator.share().owned());
            AddressSet allocated = added(used, allocator, allocator.share().used());
            // A host that is alone can gain an address and make it a virtual IP in one event.
            gained = isTakeover ? gained.plus(allocated.minus(allocator.share().owned())) : gained;
            if (!gained.isEmpty()) {
                checkGain(host, allocator.id(), gained, isTakeover && world.allowsTakeovers);
            }
        }
    }

    /** Records an allocator's addresses, and returns those that it did not have after the previous event. */
    private static AddressSet added(Map<Allocator, AddressSet> latest, Allocator allocator, AddressSet now) {
        AddressSet before = Objects.requireNonNullElse(latest.put(allocator, now), AddressSet.EMPTY);
        return now.equals(before) ? AddressSet.EMPTY : now.minus(before);
    }

    private void checkGain(SimulatedHost host, SubnetId subnet, AddressSet gained, boolean isTakeover) {
        world.all().filter(other -> other.isHost && !other.equals(host)).forEach(other -> {
            if ((isTakeover && history.isSilent(host.name, other.name))
                    || (allowsForgetting && history.isForgotten(host.name, other.name))) {
                // This covers more than the other host has now, because a transfer to it may be under way.
                excuses.add(subnet, host.name, other.name, gained);
            }
            AddressSet theirs = other.allocator(subnet)
                    .map(each -> each.share().owned().plus(each.share().used()))
                    .orElse(AddressSet.EMPTY);
            AddressSet overlap = gained.intersect(theirs).minus(excuses.between(subnet, host.name, other.name));
            if (other.isRunning() && !overlap.isEmpty()) {
                fail("two shares");
            }
        });
    }

    void onOpened(SimulatedHost host, String network, NetworkRecord record, long wait) {
        openWaits.accept(wait);
        for (SimulatedHost other : checksNames ? world.hosts.values() : List.<SimulatedHost>of()) {
            other.open.forEach((name, theirs) -> {
                if (name.equals(network) != theirs.overlaps(record)) {
                    fail("names");
                }
            });
        }
    }

    void onAllocated(SimulatedHost host, String network, String holder, long wait, @Nullable IpAddress onDevice) {
        allocations++;
        longestAttach.merge(host.name, wait, Math::max);
        afterEvent(host);
        NetworkRecord record = Objects.requireNonNull(host.open.get(network));
        IpAddress address =
                Objects.requireNonNull(host.heldIn(network).get(holder)).address();
        movedDevices += onDevice != null && !onDevice.equals(address) ? 1 : 0;
        var subnet = new SubnetId(record.vni(), record.subnets().getFirst());
        for (SimulatedHost other : members(network, record)) {
            other.heldIn(network).forEach((name, theirs) -> {
                boolean isSameAddress = theirs.address().equals(address);
                if (isSameAddress && !name.equals(holder)) {
                    onDuplicate(host, other, subnet, new HolderKey(record.vni(), name), theirs);
                } else if (checksNames && !isSameAddress && name.equals(holder)) {
                    fail("names");
                }
            });
        }
    }

    /** Judges a node that has just given a holder the address of another. */
    private void onDuplicate(SimulatedHost host, SimulatedHost other, SubnetId subnet, HolderKey key, Held theirs) {
        if (host.isHost && other.isHost) {
            if (excuses.between(subnet, host.name, other.name).contains(AddressSet.numberOf(theirs.address()))) {
                excusedDuplicates++;
            } else {
                fail("duplicate");
            }
        } else {
            Rows rows = host.gossip.replicas.get(other.name);
            if (rows != null && theirs.equals(rows.holders().get(key))) {
                fail("announced address");
            }
        }
    }

    /** Returns the running nodes that have a network open with the given VNI and subnets. */
    private List<SimulatedHost> members(String network, NetworkRecord record) {
        return world.hosts.values().stream()
                .filter(each ->
                        each.open.containsKey(network) && each.open.get(network).hasSameAddresses(record))
                .toList();
    }

    /** Checks that contact has ended every duplicate, and every overlap of shares that are in use. */
    void checkContact() {
        var shares = new HashMap<SubnetId, AddressSet>();
        for (SimulatedHost host : world.hosts.values()) {
            host.open.forEach((network, record) -> {
                var holders = new HashMap<IpAddress, String>();
                members(network, record)
                        .forEach(member -> member.heldIn(network).forEach((holder, held) -> {
                            if (!holders.computeIfAbsent(held.address(), _ -> holder)
                                    .equals(holder)) {
                                fail("lasting duplicate");
                            }
                        }));
                for (Allocator allocator : Objects.requireNonNull(
                                host.protocol.networks().find(network))
                        .allocators()) {
                    if (!shares.getOrDefault(allocator.id(), AddressSet.EMPTY)
                            .intersect(allocator.share().owned())
                            .isEmpty()) {
                        fail("lasting overlap");
                    }
                    shares.merge(allocator.id(), allocator.share().owned(), AddressSet::plus);
                }
            });
        }
    }

    void checkNobodyWaits() {
        world.hosts.values().stream().filter(SimulatedHost::isWaiting).findAny().ifPresent(_ -> fail("stuck"));
    }
}
