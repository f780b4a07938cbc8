package io.dunlin.cluster.state;

import io.dunlin.cluster.bytes.ByteReader;
import io.dunlin.cluster.bytes.ByteWriter;
import io.dunlin.cluster.state.Allocation.EndpointKey;
import io.dunlin.cluster.state.Command.Attach;
import io.dunlin.cluster.state.Outcome.Reason;
import io.dunlin.ipam.Address;
import io.dunlin.ipam.AddressPlan;
import io.dunlin.ipam.Command.ReleaseAddress;
import io.dunlin.ipam.Command.ReleaseNumber;
import io.dunlin.ipam.Command.ReleaseSubnet;
import io.dunlin.ipam.Family;
import io.dunlin.ipam.IpamState;
import io.dunlin.ipam.NumberSpace;
import io.dunlin.ipam.Refusal;
import io.dunlin.ipam.Requester;
import io.dunlin.ipam.Subnet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The network table of the cluster state, including the addresses allocated in each network. Not thread-safe. */
final class Networks {
    private static final int MIN_SKIP_PERCENT = 50;
    private static final int SKIP_SPREAD_PERCENT = 25;

    private final IpamState pools;
    private final SortedMap<String, NetworkEntry> byId = new TreeMap<>();
    private final Map<String, String> idsByName = new TreeMap<>();
    private final SortedMap<String, SortedMap<EndpointKey, Allocation>> allocations = new TreeMap<>();

    /** The removed networks that still hold their subnets and VNI; see {@link NetworkTransitions}. */
    private final SortedMap<String, NetworkEntry> retired = new TreeMap<>();

    Networks(IpamState pools) {
        this.pools = pools;
    }

    Collection<NetworkEntry> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    Collection<NetworkEntry> retired() {
        return Collections.unmodifiableCollection(retired.values());
    }

    Optional<NetworkEntry> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    /** Finds a network by its case-insensitive name. */
    Optional<NetworkEntry> named(String name) {
        return Optional.ofNullable(idsByName.get(lowerCase(name))).flatMap(this::find);
    }

    /** Finds a network by its case-insensitive name, or by its ID. */
    Optional<NetworkEntry> namedOrWithId(String name) {
        return named(name).or(() -> find(name));
    }

    static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    private void put(NetworkEntry network) {
        byId.put(network.id(), network);
        idsByName.put(lowerCase(network.name()), network.id());
    }

    /** Encrypts the networks that await it, including the retired ones, whose tasks may still be running. */
    void encryptAwaiting() {
        for (var table : List.of(byId, retired)) {
            table.replaceAll((_, network) -> network.awaitsEncryption() ? network.encryptedByDefault() : network);
        }
    }

    Outcome create(NetworkEntry requested, boolean isExtended, long nowMillis) {
        if (byId.containsKey(requested.id())
                || retired.containsKey(requested.id())
                || idsByName.containsKey(lowerCase(requested.name()))) {
            return Outcome.rejected(Reason.EXISTS, "network with name " + requested.name() + " already exists");
        }
        Optional<NetworkEntry> ingress =
                byId.values().stream().filter(NetworkEntry::isIngress).findFirst();
        if (requested.isIngress() && ingress.isPresent()) {
            return Outcome.rejected(
                    Reason.EXISTS, "ingress network (" + ingress.get().id() + ") is already present");
        }
        var transaction = new PoolTransaction(pools, nowMillis);
        var requester = new Requester(requested.id());
        int vni = transaction.number(requester, NumberSpace.VNI, requested.vni());
        List<AddressPlan> subnets = new ArrayList<>();
        for (AddressPlan plan : requested.subnets()) {
            if (isExtended && plan.equals(NetworkEntry.ANY_IPV4)) {
                transaction.subnet(requester, Family.IPV4).ifPresent(subnets::add);
                continue;
            }
            subnets.add(plan);
            // A claim is idempotent for its requester, so a subnet that is in use must be claimed under another name.
            boolean isFree = isExtended
                    && subnets(requested).stream().filter(plan.subnet()::equals).count() == 1
                    && byId.values().stream().noneMatch(other -> subnets(other).contains(plan.subnet()));
            transaction.subnet(isFree ? claimant(plan) : requester, plan);
        }
        if (requested.subnets().isEmpty()) {
            pools.config().pools().stream()
                    .map(pool -> pool.range().family())
                    .distinct()
                    .sorted()
                    .forEach(family -> transaction.subnet(requester, family).ifPresent(subnets::add));
        }
        if (transaction.refusal().isPresent()) {
            transaction.rollBack();
            return rejected("network " + requested.name(), transaction.refusal().get());
        }
        put(requested.withAllocation(vni, subnets));
        return Outcome.DONE;
    }

    /**
     * Returns the owner of a subnet that a user has chosen. It is the same for every network, so that a network can be
     * removed and created again without waiting for the quarantine. The new network has another VNI.
     */
    private static Requester claimant(AddressPlan plan) {
        return new Requester("subnet:" + plan.subnet());
    }

    /**
     * Removes a network, but keeps its allocations until it is {@linkplain #release(NetworkEntry, boolean, long)
     * released}.
     *
     * @param isDispensable matches the endpoints that do not prevent the removal
     */
    Outcome retire(String id, Predicate<ClusterState.Attached> isDispensable) {
        NetworkEntry network = byId.get(id);
        if (network == null) {
            return notFound(id);
        }
        List<ClusterState.Attached> users =
                attached(id).stream().filter(isDispensable.negate()).toList();
        if (!users.isEmpty()) {
            ClusterState.Attached first = users.getFirst();
            return Outcome.rejected(
                    Reason.IN_USE,
                    "network " + network.name() + " is in use by endpoint " + first.endpoint() + " of node "
                            + first.node() + (users.size() > 1 ? " and " + (users.size() - 1) + " more" : ""));
        }
        byId.remove(id);
        idsByName.remove(lowerCase(network.name()));
        retired.put(id, network);
        return Outcome.DONE;
    }

    /** Releases the addresses, subnets and VNI of a retired network. */
    void release(NetworkEntry network, boolean isExtended, long nowMillis) {
        allocations
                .getOrDefault(network.id(), Collections.emptySortedMap())
                .values()
                .forEach(allocation -> release(network, allocation, nowMillis));
        allocations.remove(network.id());
        var requester = new Requester(network.id());
        for (AddressPlan plan : network.subnets()) {
            var _ = pools.apply(new ReleaseSubnet(requester, plan.subnet(), nowMillis));
            if (isExtended) { // The pools refuse the release by the one that does not hold the subnet.
                var _ = pools.apply(new ReleaseSubnet(claimant(plan), plan.subnet(), nowMillis));
            }
        }
        var _ = pools.apply(new ReleaseNumber(requester, NumberSpace.VNI, network.vni(), nowMillis));
        retired.remove(network.id());
    }

    // ------------------------------------------------------------------ addresses

    /** Returns the addresses of an endpoint; empty if it is not attached. */
    List<Address> addresses(String network, String node, String endpoint) {
        Allocation allocation =
                allocations.getOrDefault(network, Collections.emptySortedMap()).get(new EndpointKey(node, endpoint));
        return allocation == null ? List.of() : allocation.addresses();
    }

    /** Returns the IDs of the nodes that have endpoints in a network. */
    Set<String> nodesIn(String network) {
        var nodes = new HashSet<String>();
        SortedMap<EndpointKey, Allocation> all = allocations.getOrDefault(network, Collections.emptySortedMap());
        for (var rest = all;
                !rest.isEmpty();
                rest = all.tailMap(EndpointKey.after(rest.firstKey().node()))) {
            nodes.add(rest.firstKey().node());
        }
        return Collections.unmodifiableSet(nodes);
    }

    List<ClusterState.Attached> attached(String network) {
        return allocations.getOrDefault(network, Collections.emptySortedMap()).entrySet().stream()
                .map(each -> new ClusterState.Attached(
                        each.getKey().node(),
                        each.getKey().endpoint(),
                        each.getValue().addresses()))
                .toList();
    }

    /** Returns a node's endpoints in a network, ordered by name. */
    List<NodeView.Endpoint> endpoints(String network, String node) {
        return allocations
                .getOrDefault(network, Collections.emptySortedMap())
                .subMap(new EndpointKey(node, ""), EndpointKey.after(node))
                .entrySet()
                .stream()
                .map(each -> new NodeView.Endpoint(
                        network, each.getKey().endpoint(), each.getValue().addresses()))
                .toList();
    }

    Outcome attach(Attach command, boolean isSwarmEndpoint, long nowMillis) {
        NetworkEntry network = byId.get(command.network());
        if (network == null) {
            return notFound(command.network());
        }
        if (!network.isAttachable() && !isSwarmEndpoint) {
            return Outcome.rejected(
                    Reason.NOT_ALLOWED,
                    "network " + network.name()
                            + " is not attachable: only the swarm's tasks can use it (create an attachable one with \"network create --attachable\")");
        }
        Optional<Outcome> checkInSubnets = checkInSubnets(network, command.requested());
        if (checkInSubnets.isPresent()) {
            return checkInSubnets.get();
        }
        SortedMap<EndpointKey, Allocation> allocated = allocations.computeIfAbsent(network.id(), _ -> new TreeMap<>());
        var key = new EndpointKey(command.node(), command.endpoint());
        Allocation before = allocated.get(key);
        if (before != null
                && (command.requested().isEmpty() || command.requested().equals(before.addresses()))) {
            return Outcome.DONE;
        }
        if (before != null) {
            // Release the old addresses first, because the IPAM pools allow each requester only one address per subnet.
            release(network, before, nowMillis);
        }
        var requester = before != null ? before.requester() : new Requester(key.node() + "/" + key.endpoint());
        var transaction = new PoolTransaction(pools, nowMillis);
        List<Address> addresses = allocate(network, requester, command.requested(), transaction);
        if (transaction.refusal().isPresent()) {
            transaction.rollBack();
            if (before != null) {
                allocate(
                        network,
                        requester,
                        before.addresses(),
                        new PoolTransaction(
                                // Restore the old addresses. They are quarantined, but their previous owner may reclaim
                                // them.
                                pools, nowMillis));
            }
            return rejected(
                    "endpoint " + command.endpoint(), transaction.refusal().get());
        }
        allocated.put(key, new Allocation(requester, addresses));
        return Outcome.DONE;
    }

    /** Allocates the requested addresses in a network, or one address in each subnet if none are requested. */
    List<Address> allocate(
            NetworkEntry network, Requester requester, List<Address> requested, PoolTransaction transaction) {
        var addresses = new ArrayList<Address>();
        for (AddressPlan plan : network.subnets()) {
            if (requested.isEmpty()) {
                transaction.address(requester, plan.subnet()).ifPresent(addresses::add);
            }
        }
        for (Address address : requested) {
            subnetOf(network, address)
                    .flatMap(subnet -> transaction.address(requester, subnet, address))
                    .ifPresent(addresses::add);
        }
        return addresses;
    }

    /** Returns a rejection if a requested address lies outside the network's subnets. */
    static Optional<Outcome> checkInSubnets(NetworkEntry network, List<Address> requested) {
        return requested.stream()
                .filter(address -> subnetOf(network, address).isEmpty())
                .findFirst()
                .map(address -> Outcome.rejected(
                        Reason.INVALID,
                        address + " is not in any subnet of network " + network.name() + ", which has "
                                + subnets(network)));
    }

    private static List<Subnet> subnets(NetworkEntry network) {
        return network.subnets().stream().map(AddressPlan::subnet).toList();
    }

    private static Optional<Subnet> subnetOf(NetworkEntry network, Address address) {
        return subnets(network).stream()
                .filter(subnet -> subnet.contains(address))
                .findFirst();
    }

    void release(NetworkEntry network, Allocation allocation, long nowMillis) {
        for (Address address : allocation.addresses()) {
            subnetOf(network, address)
                    .ifPresent(subnet ->
                            pools.apply(new ReleaseAddress(allocation.requester(), subnet, address, nowMillis)));
        }
    }

    Outcome detach(String id, String node, String endpoint, long nowMillis) {
        NetworkEntry network = byId.containsKey(id) ? byId.get(id) : retired.get(id);
        Allocation allocation = network == null
                ? null
                : allocations.getOrDefault(id, new TreeMap<>()).remove(new EndpointKey(node, endpoint));
        if (network != null && allocation != null) {
            release(network, allocation, nowMillis);
        }
        return Outcome.DONE; // Detaching is idempotent: it succeeds even if the endpoint is not attached.
    }

    /** Releases the addresses of a removed node's endpoints, or transfers them to the node that replaces it. */
    void handOver(String node, Optional<String> successor, long nowMillis) {
        allocations.forEach((id, allocated) -> List.copyOf(allocated.keySet()).forEach(key -> {
            if (!key.node().equals(node)) {
                return;
            }
            if (successor.isPresent()) {
                allocated.put(new EndpointKey(successor.get(), key.endpoint()), allocated.get(key));
                allocated.remove(key);
            } else {
                detach(id, node, key.endpoint(), nowMillis);
            }
        }));
    }

    /**
     * Advances the allocators past the addresses, subnets and VNIs that would be allocated next. After a restore from a
     * backup, some of those may have been allocated since the backup was taken, and may still be in use on running
     * nodes.
     *
     * @param manager the ID of the manager that takes over. It varies the number of skipped values, so that two
     *     restores of the same backup do not resume at the same position
     */
    void skipLostAllocations(String manager) {
        pools.skip(
                MIN_SKIP_PERCENT + Math.floorMod(manager.hashCode(), SKIP_SPREAD_PERCENT),
                byId.values().stream()
                        .flatMap(network -> subnets(network).stream())
                        .toList());
    }

    static Outcome notFound(String id) {
        return Outcome.rejected(Reason.NOT_FOUND, "network " + id + " not found");
    }

    /**
     * Converts an IPAM allocation failure to a request outcome.
     *
     * @param subject the object whose allocation failed, used as the prefix of the error message
     */
    static Outcome rejected(String subject, Refusal why) {
        Reason reason = switch (why) {
            case Refusal.Exhausted _ -> Reason.EXHAUSTED;
            case Refusal.Taken _, Refusal.Overlaps _, Refusal.InQuarantine _, Refusal.HoldsAnother _ -> Reason.EXISTS;
            case Refusal.InUse _ -> Reason.IN_USE;
            case Refusal.Reserved _, Refusal.NotHeld _, Refusal.Invalid _ -> Reason.INVALID;
        };
        return Outcome.rejected(reason, subject + ": " + why.message());
    }

    // ------------------------------------------------------------------ encoding

    void write(ByteWriter out) {
        out.list(byId.values(), (each, network) -> network.write(each));
        out.list(
                allocations.entrySet(),
                (each, of) -> each.string(of.getKey())
                        .list(
                                of.getValue().entrySet(),
                                (one, allocation) -> allocation
                                        .getValue()
                                        .write(one.string(allocation.getKey().node())
                                                .string(allocation.getKey().endpoint()))));
    }

    static Networks read(ByteReader in, IpamState pools) {
        var networks = new Networks(pools);
        in.list(NetworkEntry::read).forEach(networks::put);
        in.list(each -> {
            var allocated = new TreeMap<EndpointKey, Allocation>();
            networks.allocations.put(each.string(), allocated);
            return each.list(
                    one -> allocated.put(new EndpointKey(one.string(), one.string()), Allocation.read(one)) == null);
        });
        return networks;
    }

    void writeExtension(ByteWriter out) {
        out.list(retired.values(), (each, network) -> network.write(each));
    }

    void readExtension(ByteReader in) {
        in.list(NetworkEntry::read).forEach(network -> retired.put(network.id(), network));
    }
}
