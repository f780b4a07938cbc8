package io.dunlin.node.state.addresses;

import static io.dunlin.node.state.addresses.IpamAddresses.address;
import static io.dunlin.node.state.addresses.IpamAddresses.cidr;
import static io.dunlin.node.state.addresses.IpamAddresses.ip;
import static io.dunlin.node.state.addresses.IpamAddresses.subnet;

import io.dunlin.ipam.Address;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Command.ClaimAddress;
import io.dunlin.ipam.Command.ClaimNumber;
import io.dunlin.ipam.Command.ClaimSubnet;
import io.dunlin.ipam.Command.ReleaseAddress;
import io.dunlin.ipam.Command.ReleaseNumber;
import io.dunlin.ipam.Command.ReleaseSubnet;
import io.dunlin.ipam.Command.RequestSubnet;
import io.dunlin.ipam.Family;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.NumberSpace;
import io.dunlin.ipam.Refusal;
import io.dunlin.ipam.Requester;
import io.dunlin.ipam.Result;
import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import io.dunlin.ipam.Subnet;
import io.dunlin.ipam.Usage;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.state.addresses.AddressMessage.Attempt;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's record of IPAM allocations. It lists all known networks, so that their subnets and VNIs are not allocated
 * again. For the networks that this node owns, it also lists each endpoint's addresses. Not thread-safe.
 *
 * <p>Subnets are allocated in pool order, and VNIs as described in {@link VniPool}.
 */
final class AddressLedger {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final String self;
    private final IpamState pools;
    private final LongSupplier wallClock;
    private final Map<String, NetworkRecord> networks = new TreeMap<>();
    private final Map<String, Map<Holder, Allocation>> allocations = new TreeMap<>();
    private final Map<String, NetworkRecord> restored = new TreeMap<>();
    private final LongSupplier nanoClock;
    private final long startedNanos;

    /**
     * The initial value of the address pools' logical clock, in milliseconds. It is captured when this ledger is
     * created, and advanced by {@link #endQuarantine}.
     */
    private long startedMillis;

    private LocalRecords local = new LocalRecords();
    private boolean isChanged;
    private boolean hasNewAttempts;
    private boolean createsOwnerless;

    /**
     * The addresses allocated to one endpoint or service.
     *
     * @param attempt the latest known {@linkplain Attempt#number attempt number}
     */
    record Allocation(long attempt, List<IpAddress> addresses) {}

    sealed interface AllocationResult {
        record Allocated(List<IpAddress> addresses) implements AllocationResult {}

        record Denied(String reason) implements AllocationResult {}

        record Exhausted(String reason) implements AllocationResult {}

        /** The requested address was released recently, and cannot be reused until its quarantine period ends. */
        record Quarantined() implements AllocationResult {}

        /** The allocation request is stale: the ledger has already recorded a later attempt for the same endpoint. */
        record Stale(long newest) implements AllocationResult {}
    }

    /**
     * Creates an empty ledger.
     *
     * @param wallClock the time in milliseconds since the epoch, which determines the age of a network
     * @param nanoClock a monotonic clock, which measures quarantine periods
     */
    AddressLedger(String self, IpamState pools, LongSupplier wallClock, LongSupplier nanoClock) {
        this.self = self;
        this.pools = pools;
        this.wallClock = wallClock;
        this.nanoClock = nanoClock;
        this.startedNanos = nanoClock.getAsLong();
        this.startedMillis = pools.latestMillis() == Long.MIN_VALUE ? wallClock.getAsLong() : pools.latestMillis();
    }

    /** Returns whether the ledger has changed since the previous call. */
    boolean getAndClearChanged() {
        boolean was = isChanged;
        isChanged = false;
        return was;
    }

    /** Returns whether there are unsaved changes that no response needs to wait for. */
    boolean hasDeferredChanges() {
        return hasNewAttempts || local.isChanged();
    }

    void markSaved() {
        hasNewAttempts = false;
        local.markSaved();
    }

    LocalRecords local() {
        return local;
    }

    long quarantineNanos() {
        return TimeUnit.MILLISECONDS.toNanos(pools.config().quarantine().toMillis());
    }

    // Networks.

    /** Makes the networks that this node creates {@linkplain NetworkRecord#isOwnerless ownerless}. */
    void createOwnerlessNetworks() {
        createsOwnerless = true;
    }

    Map<String, NetworkRecord> networks() {
        return networks;
    }

    /** Returns whether the state file had this network when the node started, with or without encryption. */
    boolean wasRestored(String network, NetworkRecord record) {
        NetworkRecord stored = restored.get(network);
        return stored != null && stored.hasSameAddresses(record);
    }

    @Nullable
    NetworkRecord own(String network) {
        NetworkRecord known = networks.get(network);
        return known != null && known.owner().equals(self) ? known : null;
    }

    /**
     * Creates a network owned by this node, allocating its VNI and subnets from the pools unless they are specified.
     */
    Result<NetworkRecord> create(NetworkSpec requested, NetworkOptions options) {
        removeNetwork(requested.name());
        // retry the claims of known networks, because a claim that was rejected earlier may succeed now
        networks.forEach(this::claim);
        long since = wallClock.getAsLong();
        Requester requester = poolRequester(requested.name(), since);
        Vni vni = requested.vni();
        if (vni == null) {
            switch (VniPool.request(pools, requested.name(), requester, now())) {
                case Granted<Integer>(Integer number) -> vni = new Vni(number);
                case Refused<Integer>(Refusal reason) -> {
                    return new Refused<>(reason);
                }
            }
        }
        List<Cidr> subnets = new ArrayList<>(requested.subnets());
        if (subnets.isEmpty()) {
            for (Family family : families(pools.config())) {
                switch (pools.apply(new RequestSubnet(requester, family, now()))) {
                    case Granted<Subnet>(Subnet subnet) -> subnets.add(cidr(subnet));
                    case Refused<Subnet>(Refusal reason) -> {
                        release(requester, vni, subnets);
                        return new Refused<>(reason);
                    }
                }
            }
        }
        var record = new NetworkRecord(
                vni,
                subnets,
                requested.isEncrypted(),
                requested.isInternal(),
                options.hasMulticast(),
                self,
                since,
                createsOwnerless);
        learn(requested.name(), record);
        return new Granted<>(record);
    }

    /**
     * Returns the IPAM requester ID for claiming a specific VNI or subnet. It is used for explicitly configured values,
     * and for networks that other nodes own.
     */
    private static Requester claimant(String network) {
        return new Requester(network);
    }

    /**
     * Returns the IPAM requester ID used to allocate a VNI or subnet from the pools. The ID includes the network's
     * creation time, so that a retry gets new values instead of the quarantined values of the previous attempt.
     */
    private static Requester poolRequester(String network, long sinceMillis) {
        return new Requester(network + " " + sinceMillis);
    }

    private static List<Family> families(IpamConfig config) {
        return config.pools().stream()
                .map(pool -> pool.range().family())
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * Records an existing network, and marks its VNI and subnets as allocated unless another network already uses them.
     * If the record replaces one with the same VNI and subnets, and this node owns both, the allocations are kept. That happens
     * when an owner has restarted without its state, and has created its network again before meeting its peers.
     */
    void learn(String network, NetworkRecord record) {
        NetworkRecord before = networks.get(network);
        if (record.equals(before)) {
            return;
        }
        boolean staysOwn = before != null
                && before.owner().equals(self)
                && record.owner().equals(self)
                && record.hasSameAddresses(before);
        Map<Holder, Allocation> kept = staysOwn ? allocations(network) : Map.of();
        if (before != null && record.hasSameAddresses(before)) {
            releaseNetwork(network);
        } else {
            removeNetwork(network);
        }
        if (staysOwn) {
            endQuarantine(); // The pools hold the subnets under the creation time of the replaced definition.
        }
        networks.put(network, record);
        claim(network, record);
        registerAgain(network, kept);
        isChanged = true;
    }

    /** Returns whether this node's pools would let it allocate in a network. Exclusions and other networks can prevent it. */
    boolean canAllocateIn(String network, NetworkRecord record) {
        return record.subnets().stream()
                .map(subnet -> subnetRejection(network, record, subnet))
                .allMatch(refusal -> refusal == null || refusal instanceof Refusal.InQuarantine);
    }

    /**
     * Prepares the subnets of a network that this node has just taken over.
     *
     * @param latest the addresses that the previous owner allocated last, as far as they are known
     * @param percent how many of the free addresses after those are left to the previous owner
     */
    void continueAfter(String network, NetworkRecord record, List<IpAddress> latest, int percent) {
        for (Cidr subnet : record.subnets()) {
            if (subnetRejection(network, record, subnet) instanceof Refusal.InQuarantine) {
                endQuarantine(); // This node created the network, and has only just yielded it.
                claim(network, record);
            }
            IpAddress after =
                    latest.stream().filter(subnet::contains).findFirst().orElse(subnet.address(1));
            pools.skipAfter(subnet(subnet), address(after), percent);
        }
        isChanged = true;
    }

    /** Makes all released values available at once, so that a value that is still in use can change its holder. */
    void endQuarantine() {
        startedMillis += pools.config().quarantine().toMillis() + 1;
    }

    /**
     * Marks a network's VNI and subnets as allocated. A rejected claim is ignored, because it means that the VNI or
     * subnet is already unavailable for allocation.
     */
    private void claim(String network, NetworkRecord record) {
        var _ = pools.apply(
                new ClaimNumber(claimant(network), NumberSpace.VNI, record.vni().value(), now()));
        record.subnets().forEach(subnet -> claimSubnet(claimant(network), subnet));
    }

    private Result<Subnet> claimSubnet(Requester network, Cidr subnet) {
        return pools.apply(new ClaimSubnet(network, AddressPlan.of(subnet(subnet)), now()));
    }

    /** Removes a network. Its VNI, subnets and addresses can be reused after a quarantine period. */
    void removeNetwork(String network) {
        local.remove(network);
        releaseNetwork(network);
    }

    private void releaseNetwork(String network) {
        NetworkRecord record = networks.get(network);
        if (record != null) {
            dropAllocations(network);
            networks.remove(network);
            release(claimant(network), record.vni(), record.subnets());
            release(poolRequester(network, record.createdAtMillis()), record.vni(), record.subnets());
            isChanged = true;
        }
    }

    private void dropAllocations(String network) {
        NetworkRecord record = networks.get(network);
        Map<Holder, Allocation> dropped = allocations.remove(network);
        if (record != null && dropped != null) {
            dropped.forEach((holder, allocation) -> releaseAddresses(record, holder, allocation.addresses()));
        }
    }

    private void release(Requester network, Vni vni, List<Cidr> subnets) {
        var _ = pools.apply(new ReleaseNumber(network, NumberSpace.VNI, vni.value(), now()));
        for (Cidr subnet : subnets) {
            var _ = pools.apply(new ReleaseSubnet(network, subnet(subnet), now()));
        }
    }

    // Addresses in the networks that this node owns.

    /** Returns the allocations in a network that this node owns. */
    Map<Holder, Allocation> allocations(String network) {
        return allocations.getOrDefault(network, Map.of());
    }

    /**
     * Allocates addresses for an endpoint in a network that this node owns. A repeated request returns the same
     * addresses.
     *
     * @param wanted the addresses to claim, or an empty list for one from each subnet
     */
    AllocationResult request(String network, Holder holder, long attempt, List<IpAddress> wanted) {
        return request(network, holder, attempt, wanted, _ -> false);
    }

    /**
     * Allocates addresses for an endpoint, skipping addresses that are known to be in use.
     *
     * @param isUsedElsewhere tests whether an address is in use although this ledger has no allocation for it;
     *     automatic allocation skips such addresses
     */
    AllocationResult request(
            String network, Holder holder, long attempt, List<IpAddress> wanted, Predicate<IpAddress> isUsedElsewhere) {
        NetworkRecord record = own(network);
        if (record == null) {
            return new AllocationResult.Denied("network \"" + network + "\" is not owned by node " + self);
        }
        Allocation existing = allocations(network).get(holder);
        if (existing != null && attempt < existing.attempt()) {
            return new AllocationResult.Stale(existing.attempt());
        }
        if (existing != null && (wanted.isEmpty() || wanted.equals(existing.addresses()))) {
            return recordAllocation(network, holder, attempt, existing.addresses());
        }
        Allocation shared = existing == null ? known(network, holder) : null;
        if (shared != null && (wanted.isEmpty() || wanted.equals(shared.addresses()))) {
            return new AllocationResult.Allocated(shared.addresses());
        }
        if (existing != null) {
            releaseAddresses(
                    record, holder, existing.addresses()); // a request for different addresses releases the old ones
            remove(network, holder);
        }
        var granted = new ArrayList<IpAddress>();
        Refusal refusal = wanted.isEmpty()
                ? allocateNext(network, record, holder, isUsedElsewhere, granted)
                : allocateExact(network, record, holder, wanted, granted);
        if (refusal != null) {
            releaseAddresses(record, holder, granted);
            return switch (refusal) {
                case Refusal.InQuarantine _ -> new AllocationResult.Quarantined();
                case Refusal.Exhausted _ -> new AllocationResult.Exhausted(refusal.message());
                default -> new AllocationResult.Denied(describe(refusal, network, wanted));
            };
        }
        return recordAllocation(network, holder, attempt, granted);
    }

    /**
     * Returns the existing allocation of an endpoint or service, or null. For a service, the lookup ignores which node
     * requested the allocation. All nodes that announce a service share its virtual IPs, even while the node that
     * created the service is down.
     */
    @Nullable
    Allocation known(String network, Holder holder) {
        Allocation own = allocations(network).get(holder);
        if (own != null || !HolderNames.isVips(holder.name())) {
            return own;
        }
        Stream<Holder> announcers = allocations(network).keySet().stream();
        return announcers
                .filter(each -> each.name().equalsIgnoreCase(holder.name()))
                .findFirst()
                .map(allocations(network)::get)
                .orElse(null);
    }

    private AllocationResult recordAllocation(String network, Holder holder, long attempt, List<IpAddress> addresses) {
        var allocation = new Allocation(attempt, List.copyOf(addresses));
        Allocation before =
                allocations.computeIfAbsent(network, _ -> new TreeMap<>()).put(holder, allocation);
        // If a crash loses a new attempt number, a late release can at worst quarantine an address that its holder
        // announces.
        isChanged |= before == null || !before.addresses().equals(addresses);
        hasNewAttempts |= !allocation.equals(before);
        return new AllocationResult.Allocated(allocation.addresses());
    }

    private @Nullable Refusal allocateNext(
            String network,
            NetworkRecord record,
            Holder holder,
            Predicate<IpAddress> isUsedElsewhere,
            List<IpAddress> granted) {
        for (Cidr subnet : record.subnets()) {
            Refusal missing = subnetRejection(network, record, subnet);
            if (missing != null) {
                return missing;
            }
            switch (new NextAddress(pools, isUsedElsewhere).allocate(holder.requester(), subnet, now())) {
                case Granted<Address>(Address address) -> granted.add(ip(address));
                case Refused<Address>(Refusal reason) -> {
                    return reason;
                }
            }
        }
        return null;
    }

    private @Nullable Refusal allocateExact(
            String network, NetworkRecord record, Holder holder, List<IpAddress> wanted, List<IpAddress> granted) {
        for (IpAddress address : wanted) {
            Cidr subnet = subnetOf(record, address);
            if (subnet == null) {
                return new Refusal.Invalid(
                        address + " is not in network \"" + network + "\", whose subnets are " + record.subnets());
            }
            Refusal missing = subnetRejection(network, record, subnet);
            if (missing != null) {
                return missing;
            }
            var claim = new ClaimAddress(holder.requester(), subnet(subnet), address(address), now());
            if (pools.apply(claim) instanceof Refused<Address>(Refusal reason)) {
                return reason;
            }
            granted.add(address);
        }
        return null;
    }

    /**
     * Returns the reason why the subnet cannot be used for allocation (for example, another network claimed it first),
     * or null if the subnet is usable.
     */
    private @Nullable Refusal subnetRejection(String network, NetworkRecord record, Cidr subnet) {
        boolean isTaken = claimSubnet(poolRequester(network, record.createdAtMillis()), subnet) instanceof Granted;
        return !isTaken && claimSubnet(claimant(network), subnet) instanceof Refused<Subnet>(Refusal reason)
                ? reason
                : null;
    }

    private String describe(Refusal refusal, String network, List<IpAddress> wanted) {
        for (IpAddress address : wanted) {
            for (Map.Entry<Holder, Allocation> each : allocations(network).entrySet()) {
                if (refusal instanceof Refusal.Taken
                        && each.getValue().addresses().contains(address)) {
                    return address + " is allocated to "
                            + HolderNames.describe(each.getKey().name()) + " of node "
                            + each.getKey().node();
                }
            }
        }
        return refusal.message();
    }

    /**
     * Releases the addresses of an endpoint or service. Returns false if it has no addresses, or if the request's
     * attempt number is stale.
     */
    boolean release(String network, Holder holder, long attempt) {
        Allocation existing = allocations(network).get(holder);
        NetworkRecord record = own(network);
        if (existing == null || record == null || attempt < existing.attempt()) {
            return false;
        }
        releaseAddresses(record, holder, existing.addresses());
        remove(network, holder);
        return true;
    }

    /** Releases the addresses of an endpoint or service without a quarantine. */
    void abandon(String network, Holder holder) {
        Allocation existing = allocations(network).get(holder);
        NetworkRecord record = own(network);
        if (existing == null || record == null) {
            return;
        }
        for (IpAddress address : existing.addresses()) {
            Cidr subnet = subnetOf(record, address);
            if (subnet != null) {
                var _ = pools.abandon(new ReleaseAddress(holder.requester(), subnet(subnet), address(address), now()));
            }
        }
        remove(network, holder);
    }

    /** Returns whether a holder would get back an address that it has released. */
    boolean isInQuarantineFor(NetworkRecord record, Holder holder) {
        return record.subnets().stream()
                .anyMatch(subnet -> pools.hasInQuarantine(subnet(subnet), holder.requester(), now()));
    }

    private void remove(String network, Holder holder) {
        Map<Holder, Allocation> ofNetwork = allocations.get(network);
        if (ofNetwork != null) {
            ofNetwork.remove(holder);
        }
        isChanged = true;
    }

    private void releaseAddresses(NetworkRecord record, Holder holder, Collection<IpAddress> addresses) {
        for (IpAddress address : addresses) {
            Cidr subnet = subnetOf(record, address);
            if (subnet != null) {
                var _ = pools.apply(new ReleaseAddress(holder.requester(), subnet(subnet), address(address), now()));
            }
        }
    }

    // Usage and serialization.

    /**
     * Returns the usage of the subnet pools and the VNI pool. Port pools are omitted, because this ledger does not
     * manage them.
     */
    List<Usage> usage() {
        return pools.usage(now()).subList(0, pools.config().pools().size() + 1);
    }

    Optional<Usage> usage(Cidr subnet) {
        return pools.usage(subnet(subnet), now());
    }

    byte[] toBytes() {
        local.retainNetworks(networks.keySet());
        return LedgerFormat.encode(networks, allocations, pools.toBytes(), local);
    }

    /** Restores stored state, which may have been written with a different pool configuration. */
    void restore(LedgerFormat.Content content, boolean isSamePools) {
        networks.putAll(content.networks());
        restored.putAll(content.networks());
        allocations.putAll(content.allocations());
        local = content.local();
        if (!isSamePools) {
            networks.forEach(this::claim);
            new LinkedHashMap<>(allocations).forEach(this::registerAgain);
            isChanged = true;
        }
    }

    /** Registers a network's allocations in address pools that have been recreated. */
    private void registerAgain(String network, Map<Holder, Allocation> ofNetwork) {
        allocations.remove(network);
        ofNetwork.forEach((holder, allocation) -> {
            var _ = request(network, holder, allocation.attempt(), allocation.addresses());
        });
    }

    /**
     * Returns the logical time of the address pools, in milliseconds. This clock resumes from the stored time, so it
     * does not advance while the node is down. It is also unaffected by wall clock adjustments, which could otherwise
     * keep addresses quarantined for years.
     */
    private long now() {
        return startedMillis + (nanoClock.getAsLong() - startedNanos) / NANOS_PER_MILLI;
    }

    private static @Nullable Cidr subnetOf(NetworkRecord record, IpAddress address) {
        return record.subnets().stream()
                .filter(subnet -> subnet.contains(address))
                .findFirst()
                .orElse(null);
    }
}
