package io.dunlin.node.state.addresses;

import io.dunlin.node.state.addresses.AddressMessage.SubnetId;
import io.dunlin.node.state.addresses.SimulatedGossip.Held;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks a {@link World} after every event. Two hosts may own or use one address only under the stated exceptions. */
final class Referee {
    final Set<String> failures = new TreeSet<>();
    final LongSummaryStatistics openWaits = new LongSummaryStatistics();
    final Map<String, Long> longestAttach = new HashMap<>();

    /** Whether a host can have been forgotten, because others have lost their state while it was cut off. */
    boolean allowsForgetting;

    /** Whether the hosts have always been in contact, so that names must be unique. */
    boolean checksNames;

    long allocations;
    long takeovers;
    long excusedDuplicates;
    long cutOff;
    long movedDevices;

    private final World world;
    private final Map<Allocator, AddressSet> owned = new HashMap<>();
    private final Map<SimulatedHost, Long> takeoversOf = new HashMap<>();
    private final Map<SubnetId, AddressSet> excused = new HashMap<>();

    Referee(World world) {
        this.world = world;
    }

    void fail(String what) {
        failures.add(what);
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
            AddressSet now = allocator.share().owned();
            AddressSet before = owned.put(allocator, now);
            AddressSet gained = now.equals(before)
                    ? AddressSet.EMPTY
                    : now.minus(Objects.requireNonNullElse(before, AddressSet.EMPTY));
            // A host that is alone can gain an address and make it a virtual IP in one event.
            gained = isTakeover ? gained.plus(allocator.share().used().minus(now)) : gained;
            if (!gained.isEmpty()) {
                checkGain(host, allocator.id(), gained, isTakeover && world.allowsTakeovers);
            }
        }
    }

    private void checkGain(SimulatedHost host, SubnetId subnet, AddressSet gained, boolean isTakeover) {
        for (SimulatedHost other : Stream.concat(world.hosts.values().stream(), world.down.values().stream())
                .toList()) {
            Roster.Peer listed = host.protocol.context().roster().peer(other.name);
            boolean isForgotten = allowsForgetting
                    && (listed == null || host.protocol.context().roster().hasRetired(other.name));
            for (Allocator theirs : other.equals(host)
                    ? List.<Allocator>of()
                    : other.protocol.subnets().all()) {
                AddressSet overlap = gained.intersect(
                        theirs.share().owned().plus(theirs.share().used()));
                if (!theirs.id().equals(subnet)) {
                    continue;
                }
                if (isTakeover || isForgotten) {
                    // The other host may be about to receive them in a transfer, so its whole silence is covered.
                    excused.merge(subnet, listed == null || !listed.isLive() ? gained : overlap, AddressSet::plus);
                } else if (!overlap.minus(excused.getOrDefault(subnet, AddressSet.EMPTY))
                                .isEmpty()
                        && other.isRunning()) {
                    fail("two shares");
                }
            }
        }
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
        forEachHolder(network, record, (other, theirs) -> {
            if (theirs.address().equals(address) && !other.equals(holder)) {
                if (excused.getOrDefault(
                                new SubnetId(record.vni(), record.subnets().getFirst()), AddressSet.EMPTY)
                        .contains(AddressSet.numberOf(address))) {
                    excusedDuplicates++;
                } else {
                    fail("duplicate");
                }
            } else if (checksNames && other.equals(holder) && !theirs.address().equals(address)) {
                fail("names");
            }
        });
    }

    private void forEachHolder(String network, NetworkRecord record, BiConsumer<String, Held> action) {
        for (SimulatedHost other : world.hosts.values()) {
            NetworkRecord theirs = other.open.get(network);
            if (theirs != null && theirs.hasSameAddresses(record)) {
                other.heldIn(network).forEach(action);
            }
        }
    }

    /** Checks that contact has ended every duplicate, and every overlap of shares that are in use. */
    void checkContact() {
        var shares = new HashMap<SubnetId, AddressSet>();
        for (SimulatedHost host : world.hosts.values()) {
            host.open.forEach((network, record) -> {
                var holders = new HashMap<IpAddress, String>();
                forEachHolder(network, record, (holder, held) -> {
                    if (!holders.computeIfAbsent(held.address(), _ -> holder).equals(holder)) {
                        fail("lasting duplicate");
                    }
                });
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
