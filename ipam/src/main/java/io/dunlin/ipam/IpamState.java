package io.dunlin.ipam;

import io.dunlin.ipam.Command.ClaimAddress;
import io.dunlin.ipam.Command.ClaimNumber;
import io.dunlin.ipam.Command.ClaimSubnet;
import io.dunlin.ipam.Command.ReleaseAddress;
import io.dunlin.ipam.Command.ReleaseNumber;
import io.dunlin.ipam.Command.ReleaseSubnet;
import io.dunlin.ipam.Command.RequestAddress;
import io.dunlin.ipam.Command.RequestNumber;
import io.dunlin.ipam.Command.RequestSubnet;
import io.dunlin.ipam.Command.RequestSubnetPair;
import io.dunlin.ipam.Refusal.Invalid;
import io.dunlin.ipam.Refusal.NotHeld;
import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedCollection;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic state machine that tracks the owner of each allocated subnet, address, VNI and port. The result of
 * {@link #apply} depends only on the preceding commands. Replicas that apply the same log therefore reach the same
 * state, with identical {@linkplain #toBytes serialized forms}. Not thread-safe; use {@link Ipam} for concurrent
 * access.
 */
public final class IpamState {
    private IpamConfig config;
    private final UsageListener listener;
    private final Map<Family, SubnetPools> subnets = new EnumMap<>(Family.class);
    /** The address pool of each allocated subnet, which is created on the first request for an address. */
    private final TreeMap<Subnet, SubnetAddresses> addresses = new TreeMap<>();

    /**
     * The bitmaps that reserve the default gateway address, keyed by the number of host bits. Subnets of the same size
     * without an explicit gateway share one bitmap.
     */
    private final Map<Integer, CellTree> gateways = new HashMap<>();

    private final Map<NumberSpace, ValuePool<Integer>> numbers = new EnumMap<>(NumberSpace.class);

    private IpamState(IpamConfig config, UsageListener listener) {
        this.config = config;
        this.listener = listener;
        for (Family family : Family.values()) {
            subnets.put(family, new SubnetPools(family, config));
        }
        for (NumberSpace space : NumberSpace.values()) {
            numbers.put(space, newNumbers(space));
        }
    }

    private ValuePool<Integer> newNumbers(NumberSpace space) {
        var segment = new Segment(space.first(), space.last());
        int bits = Integer.SIZE - Integer.numberOfLeadingZeros(space.max());
        var pool = new NumberPool(bits, List.of(segment), new CellTree(bits), config.policy(), quarantineMillis());
        return new ValuePool<>(pool, new NumbersOf(space));
    }

    private record NumbersOf(NumberSpace space) implements ValuePool.Mapping<Integer> {
        @Override
        public Integer valueOf(long number) {
            return Math.toIntExact(number);
        }

        @Override
        public String name() {
            return space + "s " + space.first() + " to " + space.last();
        }

        @Override
        public String nameOf(Segment segment) {
            return name();
        }
    }

    /**
     * Creates an allocator state in which nothing is allocated. Fails if {@link IpamConfig#refusal} rejects the
     * configuration, or if the excluded networks cover an entire pool.
     */
    public static Result<IpamState> of(IpamConfig config, UsageListener listener) {
        Objects.requireNonNull(listener, "listener");
        Optional<Refusal> refusal = config.refusal();
        if (refusal.isPresent()) {
            return new Refused<>(refusal.get());
        }
        var state = new IpamState(config, listener);
        for (SubnetPools pools : state.subnets.values()) {
            Optional<Refusal> empty = pools.refusal();
            if (empty.isPresent()) {
                return new Refused<>(empty.get());
            }
        }
        return new Granted<>(state);
    }

    /**
     * Deserializes the output of {@link #toBytes} from this version or an earlier one.
     *
     * @throws MalformedStateException if the bytes are not a valid state
     */
    public static IpamState read(byte[] bytes, UsageListener listener) throws MalformedStateException {
        return StateFormat.decode(bytes, listener);
    }

    /** Serializes the entire state in a format that later versions can read. Equal states produce equal bytes. */
    public byte[] toBytes() {
        return StateFormat.encode(this);
    }

    public IpamConfig config() {
        return config;
    }

    /** Applies a command atomically: it either succeeds completely or has no effect. */
    @SuppressWarnings("unchecked") // each case returns the result type that its command declares
    public <T> Result<T> apply(Command<T> command) {
        return (Result<T>)
                switch (command) {
                    case RequestSubnet request -> apply(request);
                    case RequestSubnetPair request -> apply(request);
                    case ClaimSubnet claim -> apply(claim);
                    case ReleaseSubnet release -> apply(release);
                    case RequestAddress request -> apply(request);
                    case ClaimAddress claim -> apply(claim);
                    case ReleaseAddress release -> apply(release);
                    case RequestNumber request -> apply(request);
                    case ClaimNumber claim -> apply(claim);
                    case ReleaseNumber release -> apply(release);
                };
    }

    private Result<Subnet> apply(RequestSubnet request) {
        SubnetPools pools = pools(request.family());
        return checkUsage(pools.pool(), pools.request(request.requester(), request.nowMillis()));
    }

    private Result<SubnetPair> apply(RequestSubnetPair request) {
        for (SubnetPools pools : subnets.values()) {
            if (!pools.canAllocate(request.requester(), request.nowMillis())) {
                return new Refused<>(pools.pool().exhausted());
            }
        }
        Result<Subnet> ipv4 = pools(Family.IPV4).request(request.requester(), request.nowMillis());
        Result<Subnet> ipv6 = pools(Family.IPV6).request(request.requester(), request.nowMillis());
        subnets.values().forEach(pools -> pools.pool().warn(listener));
        return new Granted<>(new SubnetPair(ipv4.orElseThrow(), ipv6.orElseThrow()));
    }

    private Result<Subnet> apply(ClaimSubnet claim) {
        Optional<Refusal> refusal = claim.plan().refusal();
        if (refusal.isPresent()) {
            return new Refused<>(refusal.get());
        }
        Subnet subnet = claim.plan().subnet();
        SubnetPools pools = pools(subnet.family());
        boolean isNew = !pools.isAllocated(subnet);
        Result<Subnet> result = pools.claim(subnet, claim.requester(), claim.nowMillis());
        if (isNew && result instanceof Granted && !claim.plan().equals(AddressPlan.of(subnet))) {
            addresses.put(subnet, newAddresses(claim.plan()));
        }
        return checkUsage(pools.pool(), result);
    }

    private Result<Subnet> apply(ReleaseSubnet release) {
        Subnet subnet = release.subnet();
        SubnetPools pools = pools(subnet.family());
        SubnetAddresses used = addresses.get(subnet);
        if (used != null && pools.isHeld(subnet, release.requester())) {
            long granted = used.pool().numbers().allocatedCount();
            if (granted != 0) {
                return new Refused<>(new Refusal.InUse(subnet, granted));
            }
        }
        Result<Subnet> result = pools.release(subnet, release.requester(), release.nowMillis());
        if (result instanceof Granted) {
            addresses.remove(subnet);
        }
        return checkUsage(pools.pool(), result);
    }

    private Result<Address> apply(RequestAddress request) {
        SubnetAddresses pool = addressesOf(request.subnet());
        if (pool == null) {
            return new Refused<>(notGranted(request.subnet()));
        }
        return checkUsage(pool.pool(), pool.request(request.requester(), request.nowMillis()));
    }

    /** Implements {@link Ipam#requestAddressPair}. */
    Result<AddressPair> requestAddressPair(Requester requester, SubnetPair pair, long nowMillis) {
        if (pair.ipv4().family() != Family.IPV4 || pair.ipv6().family() != Family.IPV6) {
            return Invalid.because(pair.ipv4() + " and " + pair.ipv6() + " are not an IPv4 and an IPv6 subnet");
        }
        for (Subnet subnet : List.of(pair.ipv4(), pair.ipv6())) {
            SubnetAddresses pool = addressesOf(subnet);
            if (pool == null || !pool.pool().numbers().canAllocate(requester, nowMillis)) {
                return new Refused<>(
                        pool == null ? notGranted(subnet) : pool.pool().exhausted());
            }
        }
        return new Granted<>(new AddressPair(
                apply(new RequestAddress(requester, pair.ipv4(), nowMillis)).orElseThrow(),
                apply(new RequestAddress(requester, pair.ipv6(), nowMillis)).orElseThrow()));
    }

    private Result<Address> apply(ClaimAddress claim) {
        SubnetAddresses pool = addressesOf(claim.subnet());
        if (pool == null) {
            return new Refused<>(notGranted(claim.subnet()));
        }
        return checkUsage(pool.pool(), pool.claim(claim.address(), claim.requester(), claim.nowMillis()));
    }

    private Result<Address> apply(ReleaseAddress release) {
        SubnetAddresses pool = addresses.get(release.subnet());
        if (pool == null) {
            return new Refused<>(
                    new NotHeld(release.requester(), release.address().toString()));
        }
        return checkUsage(pool.pool(), pool.release(release.address(), release.requester(), release.nowMillis()));
    }

    private Result<Integer> apply(RequestNumber request) {
        ValuePool<Integer> pool = numbers(request.space());
        return checkUsage(pool, pool.request(request.requester(), request.nowMillis()));
    }

    private Result<Integer> apply(ClaimNumber claim) {
        NumberSpace space = claim.space();
        if (claim.number() < 1 || claim.number() > space.max()) {
            return Invalid.because(space + " " + claim.number() + " is out of range: expected 1 to " + space.max());
        }
        ValuePool<Integer> pool = numbers(space);
        return checkUsage(pool, pool.claim(claim.number(), claim.requester(), claim.nowMillis()));
    }

    private Result<Integer> apply(ReleaseNumber release) {
        NumberSpace space = release.space();
        if (release.number() < 1 || release.number() > space.max()) {
            return new Refused<>(new NotHeld(release.requester(), space + " " + release.number()));
        }
        ValuePool<Integer> pool = numbers(space);
        return checkUsage(pool, pool.release(release.number(), release.requester(), release.nowMillis()));
    }

    private <T> Result<T> checkUsage(ValuePool<?> changed, Result<T> result) {
        changed.warn(listener);
        return result;
    }

    private @Nullable SubnetAddresses addressesOf(Subnet subnet) {
        SubnetAddresses known = addresses.get(subnet);
        if (known == null && pools(subnet.family()).isAllocated(subnet)) {
            known = newAddresses(AddressPlan.of(subnet));
            addresses.put(subnet, known);
        }
        return known;
    }

    private static Refusal notGranted(Subnet subnet) {
        return new Invalid(subnet + " is not an allocated subnet");
    }

    SubnetAddresses newAddresses(AddressPlan plan) {
        CellTree gateway = plan.gateway() == null
                ? gateways.computeIfAbsent(plan.subnet().hostBits(), _ -> SubnetAddresses.gateway(plan))
                : SubnetAddresses.gateway(plan);
        return new SubnetAddresses(plan, gateway, config.policy(), quarantineMillis());
    }

    private long quarantineMillis() {
        return config.quarantine().toMillis();
    }

    /**
     * Advances the allocation cursor of every pool past a percentage of its free values. This applies to the subnet,
     * VNI and port pools, and to the addresses of the given subnets. Skipped values stay free and can be requested
     * explicitly, but {@link Policy#NEXT_FIT} allocates them last. Use this after restoring an old backup, because the
     * values that would be allocated next may have been handed out after the backup was taken. It has no effect under
     * {@link Policy#LOWEST_FIRST}.
     *
     * @param percent the percentage of each pool's free values to skip, from 0 to 99
     * @param granted the subnets whose addresses are skipped; subnets that are not allocated are ignored
     */
    public void skip(int percent, Collection<Subnet> granted) {
        if (percent < 0 || percent > 99) {
            throw new IllegalArgumentException("cannot skip " + percent + " % of a pool: expected 0 to 99");
        }
        List<Subnet> skipped = List.copyOf(granted); // This rejects null before anything changes.
        subnets.values().forEach(pools -> CursorSkip.skip(pools.pool().numbers(), percent));
        numbers.values().forEach(pool -> CursorSkip.skip(pool.numbers(), percent));
        for (Subnet subnet : skipped) {
            SubnetAddresses pool = addressesOf(subnet);
            if (pool != null) {
                CursorSkip.skip(pool.pool().numbers(), percent);
            }
        }
    }

    /** Returns the gateway and allocation range of a subnet, or empty if the subnet is not allocated. */
    public Optional<AddressPlan> plan(Subnet subnet) {
        SubnetAddresses known = addresses.get(subnet);
        if (known != null) {
            return Optional.of(known.plan());
        }
        return pools(subnet.family()).isAllocated(subnet) ? Optional.of(AddressPlan.of(subnet)) : Optional.empty();
    }

    /** Returns the usage of every subnet, VNI and port pool as of the last command. */
    public List<Usage> usage() {
        var usage = new ArrayList<Usage>();
        subnets.values().forEach(pools -> usage.addAll(pools.pool().usage()));
        numbers.values().forEach(pool -> usage.addAll(pool.usage()));
        return usage;
    }

    /**
     * Returns the usage of every pool at the given time. Like a command, this call frees released values whose
     * quarantine period has expired, and thus modifies the state. Replicas must therefore call it at the same log
     * position, or use {@link #usage()} instead.
     */
    public List<Usage> usage(long nowMillis) {
        subnets.values().forEach(pools -> pools.pool().numbers().expireQuarantine(nowMillis));
        numbers.values().forEach(pool -> pool.numbers().expireQuarantine(nowMillis));
        return usage();
    }

    /**
     * Returns the address usage of a subnet at the given time, or empty if the subnet is not allocated. Like
     * {@link #usage(long)}, this call frees released addresses whose quarantine period has expired.
     */
    public Optional<Usage> usage(Subnet subnet, long nowMillis) {
        SubnetAddresses used = addresses.get(subnet);
        if (used != null) {
            used.pool().numbers().expireQuarantine(nowMillis);
        }
        return usage(subnet);
    }

    /**
     * Returns the address usage of a subnet as of the last command applied to that subnet, or empty if the subnet is
     * not allocated.
     */
    public Optional<Usage> usage(Subnet subnet) {
        return plan(subnet)
                .map(plan -> addresses.getOrDefault(subnet, newAddresses(plan)))
                .map(pool -> pool.pool().usage().getFirst());
    }

    /**
     * Lists a subnet's addresses that are in quarantine, each with the requester that may have it back. That requester is
     * anonymous if nobody may.
     *
     * @hidden
     */
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
    public Stream<Map.Entry<Address, Requester>> inQuarantine(Subnet subnet) {
        SubnetAddresses pool = addresses.get(subnet);
        return pool == null
                ? Stream.empty()
                : pool.pool().numbers().quarantine().entries().stream()
                        .flatMap(entry -> LongStream.rangeClosed(entry.first, entry.last)
                                .mapToObj(number -> Map.entry(pool.valueOf(number), entry.requester)));
    }

    /**
     * Returns the latest command timestamp in milliseconds, or {@link Long#MIN_VALUE} if no command has been applied.
     * After a restore, the caller can resume its clock from this value. Released values then stay quarantined for the
     * rest of their quarantine period, and their previous owners can still reclaim them.
     */
    public long latestMillis() {
        return allPools().stream()
                .mapToLong(pool -> pool.numbers().quarantine().nowMillis())
                .max()
                .orElse(Long.MIN_VALUE);
    }

    List<ValuePool<?>> allPools() {
        var pools = new ArrayList<ValuePool<?>>(numbers.values());
        subnets.values().forEach(each -> pools.add(each.pool()));
        addresses.values().forEach(each -> pools.add(each.pool()));
        return pools;
    }

    /** Implements {@link Ipam#addPool}. This is not a command, so a replicated state never gains a pool. */
    Result<AddressPool> addPool(AddressPool pool) {
        Family family = pool.range().family();
        if (config.pools().contains(pool)) {
            return new Granted<>(pool);
        }
        return switch (of(config.pool(pool), listener)) {
            case Refused<IpamState>(Refusal why) -> new Refused<>(why);
            case Granted<IpamState>(IpamState larger) -> {
                larger.pools(family).inherit(pools(family));
                subnets.put(family, larger.pools(family));
                config = larger.config;
                yield new Granted<>(pool);
            }
        };
    }

    SubnetPools pools(Family family) {
        return Objects.requireNonNull(subnets.get(family));
    }

    ValuePool<Integer> numbers(NumberSpace space) {
        return Objects.requireNonNull(numbers.get(space));
    }

    /** Returns the per-subnet address pools that have been created so far, sorted by subnet. */
    SequencedCollection<SubnetAddresses> addresses() {
        return addresses.sequencedValues();
    }

    Map<Address, Requester> holders(Subnet subnet) {
        SubnetAddresses used = addresses.get(subnet);
        return used == null ? Map.of() : used.pool().holders();
    }

    void restore(SubnetAddresses pool) {
        addresses.put(pool.plan().subnet(), pool);
    }
}
