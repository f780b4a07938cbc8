package io.dunlin.node.state.addresses;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.state.addresses.AddressLedger.Allocation;
import io.dunlin.node.state.addresses.AddressLedger.AllocationResult;
import io.dunlin.node.state.addresses.AddressMessage.Attempt;
import io.dunlin.node.state.addresses.AddressMessage.Content;
import io.dunlin.node.state.records.NetworkRecord;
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
 * starting with the endpoint that has been absent the longest. Its absence counts as their quarantine.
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
    private final Succession succession;
    private final RetainedAddresses retained;
    private final VirtualIps virtualIps;

    /** The allocations since the last audits that gave their holders addresses which they did not have before. */
    private final Map<Unannounced, Long> unusedSince = new HashMap<>();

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
            Succession succession,
            RetainedAddresses retained,
            AddressTimes times,
            Sender sender) {
        this.succession = succession;
        this.retained = retained;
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
        String network = attempt.network();
        var holder = new Holder(from, attempt.endpoint());
        NetworkRecord own = ledger.own(network);
        if (own == null || !definitions.isOwn(network) || definitions.awaitsSuccessor(network, now)) {
            return;
        }
        // The ledger lacks the addresses that were announced since the last audit.
        Set<IpAddress> inUse = wanted.isEmpty() ? Announcements.of(cluster, own).ofOthers(holder) : Set.of();
        releaseIfInUse(attempt, holder, inUse);
        Allocation known = ledger.known(network, holder);
        boolean hasAllocation = known != null && (wanted.isEmpty() || wanted.equals(known.addresses()));
        boolean isCollecting = succession.isCollecting(network);
        boolean mayAnswer = hasAllocation
                || (isCollecting
                        ? !wanted.isEmpty()
                        : definitions.mayAllocate(network, now) && !succession.mayHaveSuccessor(network));
        // A node whose announcements have not arrived yet may already use the address that would be allocated.
        boolean isPremature = !hasAllocation && wanted.isEmpty() && isAbsent(holder);
        if (!mayAnswer || isPremature) {
            return;
        }
        auditNewDefinition(network, own);
        Optional<String> conflict = conflict(network, own, holder, wanted);
        if (conflict.isPresent()) {
            ledger.release(network, holder, attempt.number());
            sender.send(from, attempt, new Content.Refused(conflict.get()));
            return;
        }
        if (!hasAllocation && !wanted.isEmpty()) {
            Announcements announced = Announcements.of(cluster, own);
            if (isCollecting || wanted.equals(announced.byHolder().get(holder))) {
                evictPresumed(network, wanted, announced);
            }
        }
        Predicate<IpAddress> isVip =
                each -> conflict(network, own, holder, List.of(each)).isPresent();
        switch (allocate(own, holder, attempt, wanted, isVip.or(inUse::contains), now)) {
            case AllocationResult.Allocated(var addresses) -> {
                if (!hasAllocation && wanted.isEmpty()) {
                    succession.onAllocated(network, addresses);
                }
                sender.send(from, attempt, new Content.Granted(addresses));
            }
            case AllocationResult.Exhausted(var reason) -> {
                boolean isFreeSoon =
                        isAnyInQuarantine(own) || longestAbsent(network).isPresent();
                sender.send(
                        from,
                        attempt,
                        new Content.Refused(reason + (isFreeSoon ? "; an address will be free soon" : "")));
            }
            case AllocationResult.Denied(var reason) ->
                sender.send(
                        from, attempt, wanted.isEmpty() ? new Content.Unusable(reason) : new Content.Refused(reason));
            case AllocationResult.Stale(long newest) -> sender.send(from, attempt, new Content.Stale(newest));
            case AllocationResult.Quarantined() -> {}
        }
    }

    /** Allocates addresses, if necessary those of an absent endpoint, and notes whether they are new to the holder. */
    private AllocationResult allocate(
            NetworkRecord own,
            Holder holder,
            Attempt attempt,
            List<IpAddress> wanted,
            Predicate<IpAddress> isUsed,
            long now) {
        String network = attempt.network();
        boolean hadAddresses = ledger.known(network, holder) != null || ledger.isInQuarantineFor(own, holder);
        AllocationResult result = ledger.request(network, holder, attempt.number(), wanted, isUsed);
        if (result instanceof AllocationResult.Exhausted && reclaimLongestAbsent(network, own, now)) {
            result = ledger.request(network, holder, attempt.number(), wanted, isUsed);
        }
        if (result instanceof AllocationResult.Allocated && !hadAddresses) {
            unusedSince.put(new Unannounced(network, holder, attempt.number()), now);
        }
        return result;
    }

    /** Frees addresses for a live holder, if the ledger only presumes that another one has them. */
    private void evictPresumed(String network, List<IpAddress> addresses, Announcements announced) {
        ledger.allocations(network).entrySet().stream()
                .filter(each -> each.getValue().attempt() == Attempt.SEEN)
                .filter(each -> each.getValue().addresses().stream().anyMatch(addresses::contains))
                .filter(each -> !announced.has(each.getKey(), each.getValue().addresses()))
                .map(Map.Entry::getKey)
                .toList()
                .forEach(holder -> ledger.abandon(network, holder));
    }

    /** Records the announced addresses of a network that this node has taken over, and then those of absent holders. */
    void inherit(String network, NetworkRecord own, long now) {
        auditNewDefinition(network, own);
        for (RetainedAddresses.Entry each : retained.drain(own.vni())) {
            inherit(network, each.holder(), each.addresses(), each.since());
        }
        Map.copyOf(ledger.local().claims().getOrDefault(network, Map.of()))
                .forEach((name, addresses) -> inherit(network, new Holder(self, name), addresses, now));
    }

    private void inherit(String network, Holder holder, List<IpAddress> addresses, long since) {
        if (ledger.known(network, holder) == null
                && ledger.request(network, holder, Attempt.SEEN, addresses) instanceof AllocationResult.Allocated) {
            unannouncedSince.put(new Unannounced(network, holder, Attempt.SEEN), since);
        }
    }

    /**
     * Releases the addresses retained for an endpoint that attaches again, if another has begun to use one of them. A
     * repeated request releases nothing, because the endpoint may already have received the response.
     */
    private void releaseIfInUse(Attempt attempt, Holder holder, Set<IpAddress> inUse) {
        Allocation kept = ledger.allocations(attempt.network()).get(holder);
        if (kept != null && attempt.number() > kept.attempt() && mustYield(holder, kept, inUse)) {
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
            Map<Holder, List<IpAddress>> older =
                    new HashMap<>(Announcements.of(cluster, own).byHolder());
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
        recordAnnounced(network, own, Announcements.of(cluster, own).byHolder());
    }

    /**
     * Frees an address in an exhausted network by reclaiming it from the endpoint that has been absent the longest, provided
     * that its absence has lasted for a quarantine period. Does nothing if a released address is about to leave
     * quarantine anyway.
     */
    private boolean reclaimLongestAbsent(String network, NetworkRecord own, long now) {
        Unannounced longest = longestAbsent(network)
                .filter(each -> now - each.getValue() >= ledger.quarantineNanos())
                .map(Map.Entry::getKey)
                .orElse(null);
        if (longest == null || isAnyInQuarantine(own)) {
            return false;
        }
        unannouncedSince.remove(longest);
        ledger.abandon(network, longest.holder());
        LOG.warn(
                "node {}: network {} is full: reclaimed the address of {}, which has been absent the longest",
                self,
                network,
                longest.holder());
        return true;
    }

    private boolean isAnyInQuarantine(NetworkRecord own) {
        return own.subnets().stream()
                .allMatch(subnet -> ledger.usage(subnet)
                        .filter(usage -> usage.inQuarantine() > 0)
                        .isPresent());
    }

    private Optional<Map.Entry<Unannounced, Long>> longestAbsent(String network) {
        return unannouncedSince.entrySet().stream()
                .filter(each -> each.getKey().network().equals(network)
                        && isAbsent(each.getKey().holder()))
                .filter(each -> isCurrent(each.getKey()))
                .min(Map.Entry.comparingByValue());
    }

    private boolean isCurrent(Unannounced unannounced) {
        Allocation allocation = ledger.allocations(unannounced.network()).get(unannounced.holder());
        return allocation != null && allocation.attempt() == unannounced.attempt();
    }

    private boolean isAbsent(Holder holder) {
        return !holder.node().equals(self) && !cluster.isAlive(holder.node());
    }

    /** Releases the addresses of a failed attach, without a quarantine unless their holder had them before. */
    void onAbandon(String from, Attempt attempt) {
        var unused = new Unannounced(attempt.network(), new Holder(from, attempt.endpoint()), attempt.number());
        if (unusedSince.remove(unused) != null && isCurrent(unused)) {
            ledger.abandon(attempt.network(), unused.holder());
        }
        onRelease(from, attempt);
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
        unusedSince.values().removeIf(since -> now - since >= ledger.quarantineNanos());
        var unannounced = new TreeSet<>(Unannounced.ORDER);
        for (String network : List.copyOf(ledger.networks().keySet())) {
            NetworkRecord own = ledger.own(network);
            if (own != null) {
                audited.put(network, own);
                Map<Holder, List<IpAddress>> announced =
                        Announcements.of(cluster, own).byHolder();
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
        publishRetained(now);
    }

    /** Tells the other nodes which allocations they would otherwise not know of, should one of them take over. */
    private void publishRetained(long now) {
        var rows = new HashMap<String, RetainedRecord>();
        unannouncedSince.forEach((each, since) -> {
            NetworkRecord own = ledger.own(each.network());
            Allocation allocation = ledger.allocations(each.network()).get(each.holder());
            boolean isLasting = since != now || isAbsent(each.holder());
            if (own != null
                    && !own.isOwnerless()
                    && allocation != null
                    && isLasting
                    && rows.size() < RetainedAddresses.MAX_ENTRIES) {
                var record = new RetainedRecord(
                        each.holder(), allocation.addresses(), now - since >= ledger.quarantineNanos());
                rows.put(record.key(own.vni()), record);
            }
        });
        retained.publish(rows);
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
                    && ledger.request(network, holder, Attempt.SEEN, addresses) instanceof AllocationResult.Denied) {
                evictPresumed(network, addresses, Announcements.of(cluster, own));
                if (ledger.request(network, holder, Attempt.SEEN, addresses)
                        instanceof AllocationResult.Denied(var reason)) {
                    conflict = Optional.of(reason);
                }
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
                // The holder's absence does not begin while its node is alive.
                unannouncedSince.put(unannounced, now - ANNOUNCEMENT_GRACE.toNanos());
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
