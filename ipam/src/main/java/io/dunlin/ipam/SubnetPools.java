package io.dunlin.ipam;

import io.dunlin.ipam.Refusal.InQuarantine;
import io.dunlin.ipam.Refusal.NotHeld;
import io.dunlin.ipam.Refusal.Overlaps;
import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The address pools of one address family, from which subnets are allocated. The subnets are numbered consecutively
 * across pools, so a single {@link NumberPool} tracks them all. An explicitly requested subnet that has a different
 * prefix length or lies outside the pools is tracked separately (in {@code others}). Pool subnets that overlap such a
 * subnet cannot be allocated.
 */
final class SubnetPools implements ValuePool.Mapping<Subnet> {
    /** An address pool and the range of indexes assigned to its subnets. */
    private record NumberedPool(AddressPool pool, Segment segment) {
        Subnet subnet(long number) {
            return pool.subnet(number - segment.first());
        }

        long numberOf(Address address) {
            return segment.first() + pool.numberOf(address);
        }
    }

    /**
     * An inclusive range of subnet indexes within one address pool. The range identifies the pool subnets that overlap
     * a given subnet.
     */
    private record Overlap(long first, long last) {}

    private final Family family;
    private final List<NumberedPool> numberedPools = new ArrayList<>();
    private final ValuePool<Subnet> subnets;
    private final DisjointSubnets<Boolean> excluded = new DisjointSubnets<>();
    private final DisjointSubnets<Requester> others = new DisjointSubnets<>();
    private final Map<Requester, Subnet> otherOf = new HashMap<>();

    /**
     * Creates the pools of {@code family}.
     *
     * @param config a valid configuration
     */
    SubnetPools(Family family, IpamConfig config) {
        this.family = family;
        long next = 0;
        for (AddressPool pool : config.pools(family)) {
            numberedPools.add(new NumberedPool(pool, new Segment(next, next + pool.size() - 1)));
            next += pool.size();
        }
        int bits = Math.max(1, Long.SIZE - Long.numberOfLeadingZeros(next));
        var segments = numberedPools.stream().map(NumberedPool::segment).toList();
        var reserved = new CellTree(bits);
        exclude(config.exclusions(), reserved);
        var numbers = new NumberPool(
                bits, segments, reserved, config.policy(), config.quarantine().toMillis());
        this.subnets = new ValuePool<>(numbers, this);
    }

    private void exclude(List<Subnet> exclusions, CellTree reserved) {
        // sort by shortest prefix first, so that nested exclusions are detected and skipped
        exclusions.stream()
                .filter(exclusion -> exclusion.family() == family)
                .sorted((a, b) -> Integer.compare(a.prefix(), b.prefix()))
                .filter(exclusion -> excluded.overlapping(exclusion) == null)
                .forEach(exclusion -> {
                    excluded.put(exclusion, true);
                    overlaps(exclusion).forEach(overlaps -> reserved.take(overlaps.first(), overlaps.last()));
                });
    }

    /** Returns an error if the excluded networks leave a pool without any allocatable subnets, or empty otherwise. */
    Optional<Refusal> refusal() {
        return numberedPools.stream()
                .filter(numbered -> numbered.segment().size() == 0)
                .findFirst()
                .map(numbered -> new Refusal.Invalid("pool " + numbered.pool() + " is empty: all of its "
                        + numbered.pool().size() + " subnets overlap excluded networks"));
    }

    ValuePool<Subnet> pool() {
        return subnets;
    }

    private NumberedPool poolOf(long number) {
        for (NumberedPool numbered : numberedPools) {
            if (numbered.segment().contains(number)) {
                return numbered;
            }
        }
        throw new IllegalArgumentException("no " + family + " pool subnet has index " + number);
    }

    @Override
    public Subnet valueOf(long number) {
        return poolOf(number).subnet(number);
    }

    @Override
    public String name() {
        return numberedPools.isEmpty()
                ? "the empty list of " + family + " pools"
                : numberedPools.stream()
                        .map(numbered -> numbered.pool().toString())
                        .collect(Collectors.joining(", "));
    }

    @Override
    public String nameOf(Segment segment) {
        return poolOf(segment.first()).pool().toString();
    }

    boolean canAllocate(Requester requester, long nowMillis) {
        return otherOf.containsKey(requester) || subnets.numbers().canAllocate(requester, nowMillis);
    }

    Result<Subnet> request(Requester requester, long nowMillis) {
        subnets.numbers().expireQuarantine(nowMillis);
        Subnet other = otherOf.get(requester);
        return other == null ? subnets.request(requester, nowMillis) : new Granted<>(other);
    }

    Result<Subnet> claim(Subnet wanted, Requester requester, long nowMillis) {
        subnets.numbers().expireQuarantine(nowMillis);
        Optional<Subnet> held = heldBy(requester);
        if (held.isPresent()) {
            return held.get().equals(wanted)
                    ? new Granted<>(wanted)
                    : new Refused<>(
                            new Refusal.HoldsAnother(requester, held.get().toString(), wanted.toString()));
        }
        var exclusion = excluded.overlapping(wanted);
        if (exclusion != null) {
            return new Refused<>(new Overlaps(wanted, exclusion.getKey(), "the excluded network"));
        }
        var other = others.overlapping(wanted);
        if (other != null) {
            return new Refused<>(new Overlaps(wanted, other.getKey(), "the allocated subnet"));
        }
        for (NumberedPool numbered : numberedPools) {
            if (isPoolSubnet(numbered, wanted)) {
                return claimOwn(numbered.numberOf(wanted.base()), wanted, requester, nowMillis);
            }
        }
        return claimOther(wanted, requester);
    }

    private static boolean isPoolSubnet(NumberedPool numbered, Subnet subnet) {
        return numbered.pool().subnetPrefix() == subnet.prefix()
                && numbered.pool().range().contains(subnet);
    }

    private Result<Subnet> claimOwn(long number, Subnet wanted, Requester requester, long nowMillis) {
        Result<Subnet> result = subnets.claim(number, requester, nowMillis);
        return result instanceof Refused<Subnet>(Refusal.Taken _)
                ? new Refused<>(new Overlaps(wanted, wanted, "the allocated subnet"))
                : result;
    }

    private Result<Subnet> claimOther(Subnet wanted, Requester requester) {
        NumberPool numbers = subnets.numbers();
        for (Overlap range : overlaps(wanted)) {
            long taken = numbers.nextTaken(range.first());
            if (taken == CellTree.NONE || taken > range.last() || isShared(taken, wanted)) {
                continue;
            }
            Subnet with = valueOf(taken);
            return new Refused<>(
                    numbers.isInQuarantine(taken)
                            ? new InQuarantine(with.toString(), numbers.quarantineMillis())
                            : new Overlaps(wanted, with, "the allocated subnet"));
        }
        allocateOther(wanted, requester);
        return new Granted<>(wanted);
    }

    private void allocateOther(Subnet subnet, Requester requester) {
        NumberPool numbers = subnets.numbers();
        for (Overlap range : overlaps(subnet)) {
            // skip a pool subnet that is already unavailable because it contains an excluded network or another small
            // subnet
            if (numbers.nextTaken(range.first()) != range.first()) {
                numbers.takeRange(range.first(), range.last());
            }
        }
        others.put(subnet, requester);
        if (!requester.isAnonymous()) {
            otherOf.put(requester, subnet);
        }
    }

    /**
     * Returns whether {@code wanted} would share a larger pool subnet with another network. This is the case if the
     * pool subnet at index {@code number} is larger than {@code wanted}, and already contains an excluded network or
     * another explicitly requested subnet.
     */
    private boolean isShared(long number, Subnet wanted) {
        Subnet whole = valueOf(number);
        return whole.prefix() < wanted.prefix()
                && (subnets.numbers().isReserved(number) || others.overlapping(whole) != null);
    }

    Result<Subnet> release(Subnet subnet, Requester requester, long nowMillis) {
        subnets.numbers().expireQuarantine(nowMillis);
        var other = others.overlapping(subnet);
        if (other != null) {
            if (!other.getKey().equals(subnet) || !other.getValue().equals(requester)) {
                return new Refused<>(new NotHeld(requester, subnet.toString()));
            }
            releaseOther(subnet, requester);
            return new Granted<>(subnet);
        }
        for (NumberedPool numbered : numberedPools) {
            if (isPoolSubnet(numbered, subnet)) {
                return subnets.release(numbered.numberOf(subnet.base()), requester, nowMillis);
            }
        }
        return new Refused<>(new NotHeld(requester, subnet.toString()));
    }

    private void releaseOther(Subnet subnet, Requester requester) {
        others.remove(subnet);
        otherOf.remove(requester, subnet);
        for (Overlap range : overlaps(subnet)) {
            if (!isShared(range.first(), subnet)) {
                subnets.numbers().freeRange(range.first(), range.last());
            }
        }
    }

    /**
     * Finds the pool subnets that overlap {@code subnet}. Returns one range of subnet indexes for each affected address
     * pool.
     */
    private List<Overlap> overlaps(Subnet subnet) {
        var overlaps = new ArrayList<Overlap>();
        for (NumberedPool numbered : numberedPools) {
            Subnet range = numbered.pool().range();
            if (subnet.contains(range)) {
                overlaps.add(new Overlap(
                        numbered.segment().first(), numbered.segment().last()));
            } else if (range.contains(subnet)) {
                overlaps.add(new Overlap(numbered.numberOf(subnet.base()), numbered.numberOf(subnet.last())));
            }
        }
        return overlaps;
    }

    private Optional<Subnet> heldBy(Requester requester) {
        Subnet other = otherOf.get(requester);
        if (other != null) {
            return Optional.of(other);
        }
        long number = subnets.numbers().heldBy(requester);
        return number == CellTree.NONE ? Optional.empty() : Optional.of(valueOf(number));
    }

    boolean isHeld(Subnet subnet, Requester requester) {
        var other = others.overlapping(subnet);
        if (other != null) {
            return other.getKey().equals(subnet) && other.getValue().equals(requester);
        }
        return numberedPools.stream()
                .anyMatch(numbered -> isPoolSubnet(numbered, subnet)
                        && subnets.numbers().isHeld(numbered.numberOf(subnet.base()), requester));
    }

    boolean isAllocated(Subnet subnet) {
        var other = others.overlapping(subnet);
        if (other != null) {
            return other.getKey().equals(subnet);
        }
        return numberedPools.stream()
                .anyMatch(numbered -> isPoolSubnet(numbered, subnet)
                        && subnets.numbers().isAllocated(numbered.numberOf(subnet.base())));
    }

    /**
     * Returns the explicitly requested subnets that lie outside the pools or have a different prefix length, in address
     * order.
     */
    Map<Subnet, Requester> others() {
        return Collections.unmodifiableMap(others.all());
    }

    /** Returns a new map from the allocated subnets to their holders. It omits pool subnets that are only blocked. */
    Map<Subnet, Requester> holders() {
        CellTree listed = subnets.numbers().allocated();
        for (Subnet other : others.all().keySet()) {
            overlaps(other).forEach(range -> listed.free(range.first(), range.last()));
        }
        Map<Subnet, Requester> holders = subnets.holders(listed);
        holders.putAll(others.all());
        return holders;
    }

    /**
     * Takes over the state of the same pools without the last one. Their subnets keep their indexes. An explicitly
     * requested subnet either becomes a subnet of the new pool, or blocks those that it overlaps.
     */
    void inherit(SubnetPools fewer) {
        NumberPool numbers = subnets.numbers();
        numbers.inherit(fewer.subnets.numbers());
        fewer.others.all().forEach((subnet, requester) -> {
            if (isPoolSubnet(numberedPools.getLast(), subnet)) {
                var _ = claim(subnet, requester, numbers.quarantine().nowMillis())
                        .orElseThrow();
            } else {
                allocateOther(subnet, requester);
            }
        });
    }

    /** Returns the total number of subnets in all pools. */
    long size() {
        return numberedPools.isEmpty() ? 0 : numberedPools.getLast().segment().last() + 1;
    }

    /**
     * Restores an explicitly requested subnet during deserialization. This method is for subnets that lie outside the
     * address pools or differ from the pool's subnet size. The pools must have been restored first.
     *
     * @throws IllegalArgumentException if the subnet could not have been allocated
     */
    void restore(Subnet subnet, Requester requester) {
        boolean isOther = subnet.family() == family
                && AddressPlan.of(subnet).refusal().isEmpty()
                && numberedPools.stream().noneMatch(numbered -> isPoolSubnet(numbered, subnet))
                && excluded.overlapping(subnet) == null
                && others.overlapping(subnet) == null;
        StateFormat.check(isOther, subnet + " is not a valid explicitly allocated subnet");
        StateFormat.check(
                requester.isAnonymous() || heldBy(requester).isEmpty(), requester + " holds more than one subnet");
        NumberPool numbers = subnets.numbers();
        for (Overlap range : overlaps(subnet)) {
            StateFormat.check(
                    numbers.isAllocatedAnonymously(range.first(), range.last()) || isShared(range.first(), subnet),
                    "pool subnets are marked as free, but the allocated subnet " + subnet + " overlaps them");
        }
        allocateOther(subnet, requester);
    }
}
