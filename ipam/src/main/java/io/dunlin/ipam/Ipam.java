package io.dunlin.ipam;

import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A thread-safe allocator of subnets, addresses, VNIs and ports. It wraps an {@link IpamState} with a lock and a clock.
 *
 * <p>A lock is used because handling a request is faster than handing it off to another thread. The usage listener is
 * called outside the lock, on the thread whose request crossed the usage threshold. The listener may call back into
 * this allocator. A listener that blocks delays only that request, and one that throws does not change its result.
 *
 * <p>If the clock is set back, even between {@link #toBytes} and {@link #read}, each quarantine continues with the time
 * that it had left at the previous call. A clock that is set forward cannot be told from elapsed time.
 */
public final class Ipam {
    private final ReentrantLock lock = new ReentrantLock();
    private final IpamState state;
    private final InstantSource clock;
    private final UsageListener listener;
    /**
     * The usage warnings raised by the current request. They are delivered to the listener after the lock is released.
     */
    private final List<UsageWarning> warnings;

    /** The previous reading of the clock, in milliseconds. Guarded by {@link #lock}. */
    private long latestMillis;

    /** Guarded by {@link #lock}. */
    private @Nullable JournalWriter journal;

    private Ipam(IpamState state, InstantSource clock, UsageListener listener, List<UsageWarning> warnings) {
        this.state = state;
        this.clock = Objects.requireNonNull(clock, "clock");
        this.listener = Objects.requireNonNull(listener, "listener");
        this.warnings = warnings;
        this.latestMillis = state.latestMillis();
    }

    /** Creates an allocator with no allocations. Rejects the same configurations as {@link IpamState#of}. */
    public static Result<Ipam> open(IpamConfig config, InstantSource clock, UsageListener listener) {
        var warnings = new ArrayList<UsageWarning>();
        return switch (IpamState.of(config, (percent, usage) -> warnings.add(new UsageWarning(percent, usage)))) {
            case Granted<IpamState>(IpamState state) -> new Granted<>(new Ipam(state, clock, listener, warnings));
            case Refused<IpamState>(Refusal why) -> new Refused<>(why);
        };
    }

    /**
     * Restores an allocator from the output of {@link #toBytes}, or from the bytes of its {@link Journal}.
     *
     * @throws MalformedStateException if the bytes are not a valid serialized allocator state; see
     *     {@link IpamState#read}
     */
    public static Ipam read(byte[] bytes, InstantSource clock, UsageListener listener) throws MalformedStateException {
        var warnings = new ArrayList<UsageWarning>();
        UsageListener collector = (percent, usage) -> warnings.add(new UsageWarning(percent, usage));
        IpamState state = JournalFormat.isJournal(bytes)
                ? JournalFormat.decode(bytes, collector)
                : IpamState.read(bytes, collector);
        warnings.clear(); // The journal's requests have raised them before.
        var ipam = new Ipam(state, clock, listener, warnings);
        var _ = ipam.locked(ipam::now); // If the clock is behind the state, quarantines continue from this moment.
        return ipam;
    }

    /**
     * Stores the whole state in a journal, and from now on each change before its request returns. A change usually appends a few
     * dozen bytes. When these outgrow the state, or 64 KiB, the journal is replaced.
     *
     * <p>A request whose change cannot be stored throws {@link UncheckedIOException}. It has taken effect in memory, so repeat it.
     * No request returns until that change is stored too.
     *
     * @throws IOException if the state cannot be stored. The allocator then keeps its earlier journal, if it has one
     * @since 0.9.0
     */
    public void journalTo(Journal storage) throws IOException {
        var writer = new JournalWriter(Objects.requireNonNull(storage, "storage"), state);
        lock.lock();
        try {
            writer.storeAll();
            journal = writer;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Adds a pool after the existing ones, unless the allocator already has it. All allocations remain, including
     * claimed subnets in the pool's range. The pool becomes part of the {@linkplain #toBytes saved state}.
     *
     * @return the pool, or the reason for which {@link #open} would reject it, such as an overlap with another pool
     */
    public Result<AddressPool> addPool(AddressPool pool) {
        return change(
                _ -> {
                    invalidateJournal();
                    return state.addPool(pool);
                },
                (_, _) -> List.of());
    }

    /** Returns the current configuration, which includes the added pools. */
    public IpamConfig config() {
        return locked(state::config);
    }

    /** Allocates the next free subnet from the IPv4 or IPv6 address pools. */
    public Result<Subnet> requestSubnet(Requester requester, Family family) {
        return apply(now -> new Command.RequestSubnet(requester, family, now));
    }

    /** Allocates one IPv4 and one IPv6 subnet atomically. */
    public Result<SubnetPair> requestSubnetPair(Requester requester) {
        return apply(now -> new Command.RequestSubnetPair(requester, now));
    }

    /**
     * Allocates a specific subnet, which need not be part of an address pool. No overlapping subnet can be allocated
     * until this one is released.
     */
    public Result<Subnet> claimSubnet(Requester requester, AddressPlan plan) {
        return apply(now -> new Command.ClaimSubnet(requester, plan, now));
    }

    /** Releases a subnet that has no allocated addresses. */
    public Result<Subnet> releaseSubnet(Requester requester, Subnet subnet) {
        return apply(now -> new Command.ReleaseSubnet(requester, subnet, now));
    }

    /** Allocates the next free address in an allocated subnet. */
    public Result<Address> requestAddress(Requester requester, Subnet subnet) {
        return apply(now -> new Command.RequestAddress(requester, subnet, now));
    }

    /**
     * Allocates the next free address in each of two allocated subnets, or in neither.
     *
     * @since 0.9.0
     */
    public Result<AddressPair> requestAddressPair(Requester requester, SubnetPair subnets) {
        Objects.requireNonNull(requester, "requester");
        return change(
                now -> state.requestAddressPair(requester, subnets, now),
                (pair, now) -> List.of(
                        new Command.ClaimAddress(requester, subnets.ipv4(), pair.ipv4(), now),
                        new Command.ClaimAddress(requester, subnets.ipv6(), pair.ipv6(), now)));
    }

    /** Allocates a specific address in an allocated subnet. */
    public Result<Address> claimAddress(Requester requester, Subnet subnet, Address address) {
        return apply(now -> new Command.ClaimAddress(requester, subnet, address, now));
    }

    /** Releases an address that the requester holds. It is quarantined before another requester gets it. */
    public Result<Address> releaseAddress(Requester requester, Subnet subnet, Address address) {
        return apply(now -> new Command.ReleaseAddress(requester, subnet, address, now));
    }

    /** Allocates the next free VNI or port. */
    public Result<Integer> requestNumber(Requester requester, NumberSpace space) {
        return apply(now -> new Command.RequestNumber(requester, space, now));
    }

    /** Allocates a specific VNI or port. */
    public Result<Integer> claimNumber(Requester requester, NumberSpace space, int number) {
        return apply(now -> new Command.ClaimNumber(requester, space, number, now));
    }

    /** Releases a VNI or port that the requester holds. It is quarantined before another requester gets it. */
    public Result<Integer> releaseNumber(Requester requester, NumberSpace space, int number) {
        return apply(now -> new Command.ReleaseNumber(requester, space, number, now));
    }

    private <T> Result<T> apply(LongFunction<Command<T>> command) {
        return change(
                now -> state.apply(command.apply(now)),
                (value, now) -> JournalFormat.effects(command.apply(now), value));
    }

    /** Makes a change, and stores the commands that {@code effects} returns for its value and its time. */
    private <T> Result<T> change(LongFunction<Result<T>> action, BiFunction<T, Long, List<Command<?>>> effects) {
        List<UsageWarning> due;
        Result<T> result;
        lock.lock();
        try {
            // read the clock under the lock, so that commands are applied in timestamp order
            long now = now();
            result = action.apply(now);
            if (journal != null && result instanceof Granted<T>(T value)) {
                journal.store(effects.apply(value, now));
            } else if (journal != null) {
                journal.catchUp();
            }
            due = List.copyOf(warnings);
            warnings.clear();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot store a change in the allocator's journal", e);
        } finally {
            lock.unlock();
        }
        due.forEach(warning -> warning.deliverTo(listener));
        return result;
    }

    private void invalidateJournal() {
        if (journal != null) {
            journal.invalidate();
        }
    }

    /** Reads the clock, and moves the state's timestamps back if the clock has been set back. Requires the lock. */
    private long now() {
        long now = clock.millis();
        if (now < latestMillis) {
            invalidateJournal();
            for (ValuePool<?> pool : state.allPools()) {
                pool.numbers().expireQuarantine(latestMillis);
                pool.numbers().quarantine().rewind(now);
            }
        }
        latestMillis = now;
        return now;
    }

    /**
     * Returns an unmodifiable snapshot of the allocated subnets and their holders, in ascending order. It omits
     * quarantined and reserved values. Other calls wait while it is built, which takes one map entry per allocation.
     */
    public Map<Subnet, Requester> subnets() {
        return snapshot(() -> {
            var holders = new TreeMap<Subnet, Requester>();
            for (Family family : Family.values()) {
                holders.putAll(state.pools(family).holders());
            }
            return holders;
        });
    }

    /** Lists a subnet's allocated addresses like {@link #subnets}. The map is empty if the subnet is not allocated. */
    public Map<Address, Requester> addresses(Subnet subnet) {
        Objects.requireNonNull(subnet, "subnet");
        return snapshot(() -> state.holders(subnet));
    }

    /**
     * Returns the address that a named requester holds in each subnet, without allocating any. It takes one lookup for each
     * subnet that has addresses.
     *
     * @since 0.9.0
     */
    public Map<Subnet, Address> addressesOf(Requester requester) {
        Objects.requireNonNull(requester, "requester");
        return Collections.unmodifiableMap(locked(() -> {
            var held = new TreeMap<Subnet, Address>();
            for (SubnetAddresses pool : state.addresses()) {
                long host = pool.pool().numbers().heldBy(requester);
                if (host != CellTree.NONE) {
                    held.put(pool.plan().subnet(), pool.valueOf(host));
                }
            }
            return held;
        }));
    }

    /** Lists the allocated VNIs or ports like {@link #subnets}. */
    public Map<Integer, Requester> numbers(NumberSpace space) {
        Objects.requireNonNull(space, "space");
        return snapshot(() -> state.numbers(space).holders());
    }

    private <T> Map<T, Requester> snapshot(Supplier<Map<T, Requester>> holders) {
        return Collections.unmodifiableMap(locked(holders));
    }

    /** Returns the gateway and allocation range of a subnet, or empty if the subnet is not allocated. */
    public Optional<AddressPlan> plan(Subnet subnet) {
        return locked(() -> state.plan(subnet));
    }

    /** Returns the current usage of every subnet, VNI and port pool. */
    public List<Usage> usage() {
        return locked(() -> state.usage(now()));
    }

    /** Returns the current address usage of a subnet, or empty if the subnet is not allocated. */
    public Optional<Usage> usage(Subnet subnet) {
        return locked(() -> state.usage(subnet, now()));
    }

    /** Serializes the allocator's entire state. Use {@link #read} to restore it. */
    public byte[] toBytes() {
        return locked(state::toBytes);
    }

    private <T> T locked(Supplier<T> query) {
        lock.lock();
        try {
            return query.get();
        } finally {
            lock.unlock();
        }
    }
}
