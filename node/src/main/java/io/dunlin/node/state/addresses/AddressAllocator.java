package io.dunlin.node.state.addresses;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.lb.LegalName;
import io.dunlin.node.state.addresses.AddressLedger.Allocation;
import io.dunlin.node.state.addresses.AddressLedger.AllocationResult;
import io.dunlin.node.state.addresses.AddressMessage.Attempt;
import io.dunlin.node.state.addresses.AddressMessage.Content;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The server side of the address allocation protocol. It allocates addresses in the networks that this node owns, and
 * reclaims unused addresses. Confined to the thread of {@link AddressProtocol}.
 *
 * <p>An address that a node announces counts as allocated to that node, and is never given to another endpoint. If a live node does not announce one of its
 * allocated addresses, the allocator asks that node whether the address is still in use. The addresses of a failed or
 * stopped node are retained for {@code PoolsConfig.reclaimAfter}. If a subnet is exhausted, they are reclaimed earlier,
 * starting with the endpoint that has been absent the longest.
 */
final class AddressAllocator {
    private static final PrintableLog LOG = PrintableLog.of(AddressAllocator.class);

    /**
     * The interval between audits, which compare the allocated addresses with the addresses announced through gossip.
     */
    static final Duration AUDIT_INTERVAL = Duration.ofSeconds(5);

    /**
     * The grace period for a node to announce a newly allocated address. When it expires, the node is asked whether the
     * address is still in use.
     */
    static final Duration ANNOUNCEMENT_GRACE = Duration.ofSeconds(10);

    private final String self;
    private final AddressLedger ledger;
    private final NetworkDefinitions definitions;
    private final AddressCluster cluster;
    private final AddressTimes times;
    private final Sender sender;
    private final VirtualIps virtualIps;
    private final Map<Unannounced, Long> unannouncedSince = new TreeMap<>(Unannounced.ORDER);
    /** The definition that each network had when its announced addresses were first recorded. */
    private final Map<String, NetworkRecord> audited = new HashMap<>();

    private long auditedAt = AddressTimes.NEVER;

    /** An address allocation whose endpoint or service is not announced through gossip. */
    private record Unannounced(String network, Holder holder, long attempt) {
        static final Comparator<Unannounced> ORDER = Comparator.comparing(Unannounced::network)
                .thenComparing(Unannounced::holder)
                .thenComparingLong(Unannounced::attempt);
    }

    /**
     * Sends a protocol message to a node, which may be the local node. Sending is deferred until the allocations that
     * the message depends on have been persisted.
     */
    @FunctionalInterface
    interface Sender {
        void send(String to, Attempt attempt, Content content);
    }

    AddressAllocator(
            String self,
            AddressLedger ledger,
            NetworkDefinitions definitions,
            AddressCluster cluster,
            AddressTimes times,
            Sender sender) {
        this.self = self;
        this.ledger = ledger;
        this.definitions = definitions;
        this.cluster = cluster;
        this.times = times;
        this.sender = sender;
        this.virtualIps = new VirtualIps(cluster);
    }

    /**
     * Handles an address allocation request. If this node is not (or not yet) allowed to allocate in the network, it
     * sends no response and the requester retries. Existing allocations are confirmed immediately, so that a node that
     * restarts without its peers can reattach its endpoints. New allocations are deferred until this node has had time
     * to receive the other nodes' state.
     */
    void onRequest(String from, Attempt attempt, List<IpAddress> wanted, long now) {
        var holder = new Holder(from, attempt.endpoint());
        NetworkRecord own = ledger.own(attempt.network());
        Set<IpAddress> inUse = own != null && wanted.isEmpty() ? announcedByOthers(own, holder) : Set.of();
        releaseIfInUse(attempt, holder, inUse);
        boolean hasAllocation = wanted.isEmpty() && ledger.known(attempt.network(), holder) != null;
        boolean mayAnswer =
                hasAllocation ? definitions.isOwn(attempt.network()) : definitions.mayAllocate(attempt.network(), now);
        // A node whose announcements have not arrived yet may already use the address that would be allocated.
        boolean isPremature = !hasAllocation && wanted.isEmpty() && isAbsent(holder);
        if (!mayAnswer || isPremature) {
            return;
        }
        if (own != null) {
            auditNewDefinition(attempt.network(), own);
        }
        Optional<String> conflict = own == null ? Optional.empty() : conflict(attempt.network(), own, holder, wanted);
        if (conflict.isPresent()) {
            ledger.release(attempt.network(), holder, attempt.number());
            sender.send(from, attempt, new Content.Refused(conflict.get()));
            return;
        }
        Predicate<IpAddress> isVip = each -> own != null
                && conflict(attempt.network(), own, holder, List.of(each)).isPresent();
        switch (ledger.request(attempt.network(), holder, attempt.number(), wanted, isVip.or(inUse::contains))) {
            case AllocationResult.Allocated(var addresses) ->
                sender.send(from, attempt, new Content.Granted(addresses));
            case AllocationResult.Denied(var reason) -> {
                boolean isFreeSoon = wanted.isEmpty() && reclaimLongestAbsent(attempt.network());
                String more = isFreeSoon ? "; an address will be free soon" : "";
                sender.send(from, attempt, new Content.Refused(reason + more));
            }
            case AllocationResult.Stale(long newest) -> sender.send(from, attempt, new Content.Stale(newest));
            case AllocationResult.Quarantined() -> {}
        }
    }

    /** Returns the addresses that other holders announce. The ledger lacks those announced since the last audit. */
    private Set<IpAddress> announcedByOthers(NetworkRecord network, Holder holder) {
        Map<Holder, List<IpAddress>> announced = announced(network);
        announced.remove(holder);
        var addresses = new HashSet<IpAddress>();
        announced.values().forEach(addresses::addAll);
        return addresses;
    }

    /**
     * Releases the addresses retained for an endpoint that attaches again, if another has begun to use one of them. A
     * repeated request releases nothing, because the endpoint may already have received the response.
     */
    private void releaseIfInUse(Attempt attempt, Holder holder, Set<IpAddress> inUse) {
        Allocation retained = ledger.allocations(attempt.network()).get(holder);
        if (retained != null && attempt.number() > retained.attempt() && mustYield(holder, retained, inUse)) {
            ledger.release(attempt.network(), holder, attempt.number());
        }
    }

    private static boolean mustYield(Holder holder, Allocation allocation, Set<IpAddress> inUse) {
        return !HolderNames.isVips(holder.name())
                && allocation.addresses().stream().anyMatch(inUse::contains);
    }

    /**
     * Records the announced addresses if the network's definition is new to this allocator. If it replaces a definition
     * that this node created without any peers, the endpoints of the older network take precedence, because they have
     * been running for longer.
     */
    private void auditNewDefinition(String network, NetworkRecord own) {
        NetworkRecord before = audited.put(network, own);
        if (own.equals(before)) {
            return;
        }
        if (before != null && own.isOlderThan(before)) {
            Map<Holder, List<IpAddress>> older = announced(own);
            older.keySet().removeAll(ledger.allocations(network).keySet());
            var inUse = new HashSet<IpAddress>();
            older.values().forEach(inUse::addAll);
            new TreeMap<>(ledger.allocations(network)).forEach((holder, allocation) -> {
                if (mustYield(holder, allocation, inUse)) {
                    ledger.release(network, holder, Attempt.LAST);
                    ledger.endQuarantine();
                }
            });
            recordAnnounced(network, own, older);
        }
        recordAnnounced(network, own, announced(own));
    }

    /**
     * Frees an address in an exhausted network by reclaiming it from the endpoint that has been absent the longest.
     * Does nothing if a recently released address is about to leave quarantine anyway.
     *
     * @return whether an address is in quarantine and will therefore be free soon
     */
    private boolean reclaimLongestAbsent(String network) {
        NetworkRecord own = ledger.own(network);
        boolean isFreeSoon = own != null
                && own.subnets().stream()
                        .allMatch(subnet -> ledger.usage(subnet)
                                .filter(usage -> usage.inQuarantine() > 0)
                                .isPresent());
        if (isFreeSoon) {
            return true;
        }
        Optional<Unannounced> longest = unannouncedSince.entrySet().stream()
                .filter(each -> each.getKey().network().equals(network)
                        && isAbsent(each.getKey().holder()))
                .min(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
        longest.ifPresent(unannounced -> {
            unannouncedSince.remove(unannounced);
            ledger.release(network, unannounced.holder(), unannounced.attempt());
            LOG.warn(
                    "node {}: network {} is full: reclaimed the address of {}, which has been absent the longest",
                    self,
                    network,
                    unannounced.holder());
        });
        return longest.isPresent();
    }

    private boolean isAbsent(Holder holder) {
        return !holder.node().equals(self) && !cluster.isAlive(holder.node());
    }

    void onRelease(String from, Attempt attempt) {
        if (ledger.own(attempt.network()) != null) {
            ledger.release(attempt.network(), new Holder(from, attempt.endpoint()), attempt.number());
            sender.send(from, attempt, new Content.Released());
        } else if (!self.equals(definitions.ownerOf(attempt.network()))) {
            // the network has been removed, or another node allocates its addresses
            sender.send(from, attempt, new Content.Released());
        }
    }

    /**
     * Immediately releases all addresses allocated to a node that has left the cluster.
     *
     * @return the number of endpoints whose addresses were released
     */
    int reclaim(String node) {
        int freed = 0;
        for (String network : List.copyOf(ledger.networks().keySet())) {
            for (Holder holder : List.copyOf(ledger.allocations(network).keySet())) {
                if (holder.node().equals(node) && ledger.release(network, holder, Attempt.LAST)) {
                    freed++;
                }
            }
        }
        return freed;
    }

    void tick(long now) {
        for (String network : List.copyOf(audited.keySet())) {
            NetworkRecord own = ledger.own(network);
            if (own == null) {
                audited.remove(network);
            } else {
                auditNewDefinition(network, own);
            }
        }
        if (auditedAt != AddressTimes.NEVER && now - auditedAt < AUDIT_INTERVAL.toNanos()) {
            return;
        }
        auditedAt = now;
        var unannounced = new TreeSet<>(Unannounced.ORDER);
        for (String network : List.copyOf(ledger.networks().keySet())) {
            NetworkRecord own = ledger.own(network);
            if (own != null) {
                audited.put(network, own);
                Map<Holder, List<IpAddress>> announced = announced(own);
                recordAnnounced(network, own, announced);
                List.copyOf(ledger.allocations(network).entrySet()).forEach(each -> {
                    List<IpAddress> seen = announced.getOrDefault(each.getKey(), List.of());
                    boolean isAnnounced = virtualIps.isAnnounced(
                            network, each.getKey().name(), each.getValue().addresses());
                    if (!isAnnounced && !seen.containsAll(each.getValue().addresses())) {
                        var missing = new Unannounced(
                                network, each.getKey(), each.getValue().attempt());
                        unannounced.add(missing);
                        if (own.isOwnerless() && missing.attempt() == Attempt.SEEN) {
                            // Nobody has asked for this address, so nobody will release it.
                            ledger.release(network, missing.holder(), Attempt.LAST);
                        } else {
                            audit(missing, each.getValue(), now);
                        }
                    }
                });
            }
        }
        unannouncedSince.keySet().retainAll(unannounced);
    }

    private Map<Holder, List<IpAddress>> announced(NetworkRecord network) {
        var announced = new HashMap<Holder, List<IpAddress>>();
        for (Row row : cluster.endpoints(network.vni())) {
            String endpoint = RowKey.name(row.key());
            if (LegalName.isLegal(endpoint) && LegalName.isLegal(row.owner())) {
                EndpointRecord.decode(row.value())
                        .filter(record -> RowKey.isOf(record.vni(), row.key()))
                        .ifPresent(record -> announced.put(holder(row.owner(), endpoint, record), record.addresses()));
            }
        }
        VirtualIps.announced(cluster, network.vni())
                .forEach(each ->
                        announced.put(new Holder(each.node(), HolderNames.ofVips(each.service())), each.vips()));
        return announced;
    }

    private static Holder holder(String node, String endpoint, EndpointRecord record) {
        return new Holder(node, record.reservation().isEmpty() ? endpoint : record.reservation());
    }

    /**
     * Records the addresses announced through gossip as allocated, so that they are not allocated again. If an endpoint
     * announces an address that is allocated to another endpoint or service, a rejection is sent to the announcing
     * node. That node then requests the address again.
     */
    private void recordAnnounced(String network, NetworkRecord own, Map<Holder, List<IpAddress>> announced) {
        virtualIps.refresh(network, own);
        announced.forEach((holder, addresses) -> {
            Optional<String> conflict = conflict(network, own, holder, addresses);
            if (conflict.isPresent()) {
                ledger.release(network, holder, Attempt.LAST);
            } else if (!ledger.allocations(network).containsKey(holder)
                    && ledger.request(network, holder, Attempt.SEEN, addresses)
                            instanceof AllocationResult.Denied(var reason)) {
                conflict = Optional.of(reason);
            }
            if (conflict.isPresent() && !HolderNames.isVips(holder.name())) {
                var seen = new Attempt(network, holder.name(), Attempt.SEEN);
                sender.send(holder.node(), seen, new Content.Refused(conflict.get()));
            }
        });
    }

    private Optional<String> conflict(String network, NetworkRecord own, Holder holder, List<IpAddress> addresses) {
        return HolderNames.isVips(holder.name()) ? Optional.empty() : virtualIps.conflict(network, own, addresses);
    }

    private void audit(Unannounced unannounced, Allocation allocation, long now) {
        Holder holder = unannounced.holder();
        long since = now - unannouncedSince.computeIfAbsent(unannounced, _ -> now);
        if (!isAbsent(holder)) {
            if (since >= ANNOUNCEMENT_GRACE.toNanos()) {
                var onRequest = new Attempt(unannounced.network(), holder.name(), allocation.attempt());
                sender.send(holder.node(), onRequest, new Content.Granted(allocation.addresses()));
            }
            return;
        }
        if (since >= times.reclaimNanos() && ledger.release(unannounced.network(), holder, allocation.attempt())) {
            LOG.info(
                    "node {}: released the address of {} in network {}, because its node has failed or left the cluster",
                    self,
                    holder,
                    unannounced.network());
        }
    }
}
