package io.dunlin.node.state.addresses;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.state.addresses.SuccessionRecord.Flag;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the absent owner of a network (docs/adr/0097). Confined to the thread of {@link AddressProtocol}.
 *
 * <ol>
 *   <li>Each attached node publishes a {@link SuccessionRecord}, and follows the {@link KnownHosts}.
 *   <li>When the owner is absent, each node says so in its record, and also whether an attach is waiting.
 *   <li>The longest-running eligible node takes over once an attach is waiting, or after {@link #MAX_VACANCY}. If the owner
 *       has failed rather than left, it first waits for a grace period, and for a majority of the hosts to miss the owner.
 *   <li>It announces a definition that is a millisecond older, which every node adopts. Of two successors, the
 *       order of definitions picks one.
 *   <li>It accepts only claims until every attached node has adopted the definition and claimed its addresses. It also
 *       records the {@link RetainedAddresses}.
 *   <li>It allocates far from where the previous owner would, because that node may only be cut off.
 * </ol>
 */
final class Succession {
    private static final PrintableLog LOG = PrintableLog.of(Succession.class);

    /**
     * How long an owner that nobody needs may be absent. That is enough for a reboot. A network must not stay without an
     * owner for good, because its hosts would lose their majority as they are replaced.
     */
    static final Duration MAX_VACANCY = Duration.ofMinutes(5);

    /**
     * The share of the free addresses that a successor skips is about the golden ratio's 38 %, which keeps a series of
     * successors apart. It varies with the successor, which keeps two successors of the same owner apart.
     */
    private static final int MIN_SKIPPED_PERCENT = 30;

    private static final int SKIPPED_PERCENT_SPREAD = 16;

    private final String self;
    private final boolean isSelfAssigning;
    private final AddressLedger ledger;
    private final NetworkDefinitions definitions;
    private final AddressCluster cluster;
    private final AddressTimes times;
    private final Outbox outbox;
    private final Map<String, Term> terms = new TreeMap<>();
    private final Map<String, SuccessionRecord> published = new HashMap<>();
    private final Map<String, String> obstacles = new ConcurrentHashMap<>();

    private long ranAt = AddressTimes.NEVER;
    private long resumedAt = AddressTimes.NEVER;

    /** What this node knows about a network under one definition. */
    private static final class Term {
        final NetworkRecord definition;
        final KnownHosts hosts;
        final long since;
        List<IpAddress> latest = List.of();
        long vacantSince = AddressTimes.NEVER;
        long neededSince = AddressTimes.NEVER;
        boolean hasOwnerLeft;
        boolean hasClaimed;
        boolean isCollecting;
        boolean needsMajority;
        boolean isOwnerCollecting;

        Term(NetworkRecord definition, KnownHosts hosts, long since) {
            this.definition = definition;
            this.hosts = hosts;
            this.since = since;
        }

        boolean isVacant() {
            return vacantSince != AddressTimes.NEVER;
        }
    }

    /**
     * Creates the succession of all networks.
     *
     * @param isSelfAssigning whether this node can do without an owner. It then votes, but neither waits nor takes over
     */
    Succession(
            String self,
            boolean isSelfAssigning,
            AddressLedger ledger,
            NetworkDefinitions definitions,
            AddressCluster cluster,
            AddressTimes times,
            Outbox outbox) {
        this.self = self;
        this.isSelfAssigning = isSelfAssigning;
        this.ledger = ledger;
        this.definitions = definitions;
        this.cluster = cluster;
        this.times = times;
        this.outbox = outbox;
    }

    /** Returns whether a request should wait, because the network is about to get a new owner. */
    boolean isInProgress(String network) {
        Term term = terms.get(network);
        return term != null
                && !isSelfAssigning
                && !obstacles.containsKey(network)
                && (term.isVacant()
                        || term.isCollecting
                        || term.isOwnerCollecting
                        || mayHaveSuccessor(network)
                        || cluster.isSuspected(term.definition.owner()));
    }

    /** Detects a pause of this process that was long enough for another node to take over. Call this before each task. */
    void onRunning(long now) {
        long longestTick = AddressAllocator.AUDIT_INTERVAL.toNanos();
        if (ranAt != AddressTimes.NEVER && now - ranAt >= Math.max(times.graceNanos(), 2 * longestTick)) {
            resumedAt = now;
        } else if (resumedAt != AddressTimes.NEVER
                && now - resumedAt >= times.timeoutNanos() / 2 + times.settleNanos()) {
            resumedAt = AddressTimes.NEVER;
        }
        ranAt = now;
    }

    /** Returns whether this node has just resumed, and must hear from the network's other hosts before it allocates. */
    boolean mayHaveSuccessor(String network) {
        Term term = terms.get(network);
        return resumedAt != AddressTimes.NEVER
                && term != null
                && term.definition.owner().equals(self)
                && term.hosts.size() > 0;
    }

    /** Returns whether this node has taken over a network, and must not allocate in it yet. */
    boolean isCollecting(String network) {
        Term term = terms.get(network);
        return term != null && term.isCollecting;
    }

    List<String> collecting() {
        return terms.keySet().stream().filter(this::isCollecting).toList();
    }

    /** Returns why no node replaces the absent owner of a network, and the remedy. Thread-safe. */
    Optional<String> obstacle(String network) {
        return Optional.ofNullable(obstacles.get(network));
    }

    /** Returns whether a deadline is near, so that {@link #tick} should run often. */
    boolean hasPending() {
        return terms.values().stream()
                .anyMatch(term -> term.isCollecting || (term.isVacant() && term.neededSince != AddressTimes.NEVER));
    }

    void onAllocated(String network, List<IpAddress> addresses) {
        Term term = terms.get(network);
        if (term != null) {
            term.latest = addresses;
        }
    }

    /** Treats a node as if it had left, because an operator says that it is gone for good. */
    void forget(String node) {
        for (Term term : terms.values()) {
            term.hosts.forget(node);
            term.hasOwnerLeft |= term.definition.owner().equals(node);
        }
    }

    void tick(AddressRequests requests, long now) {
        Map<String, NetworkRecord> networks = definitions.withOwner();
        for (String network : List.copyOf(terms.keySet())) {
            if (!networks.containsKey(network)) {
                terms.remove(network);
                obstacles.remove(network);
                published.remove(network);
                outbox.add(() -> cluster.remove(SuccessionRecord.TABLE, network));
            }
        }
        networks.forEach((network, definition) -> proceed(network, termOf(network, definition, now), requests, now));
    }

    private Term termOf(String network, NetworkRecord definition, long now) {
        Term term = terms.get(network);
        if (term == null || !term.definition.equals(definition)) {
            KnownHosts hosts = term == null || !term.definition.isCompatibleWith(definition)
                    ? new KnownHosts(self, network, ledger.local(), cluster)
                    : term.hosts;
            term = new Term(definition, hosts, now);
            terms.put(network, term);
        }
        return term;
    }

    private void proceed(String network, Term term, AddressRequests requests, long now) {
        Map<String, NetworkRecord> attached = attached(network, term.definition);
        Map<String, SuccessionRecord> records = records(network);
        observe(term, attached.keySet(), records, now);
        term.hasClaimed = term.hasClaimed || requests.hasClaimedAll(network, term.definition);
        if (term.isCollecting) {
            collect(term, attached, records, now);
        }
        SuccessionRecord own = recordOf(network, term, requests);
        records.put(self, own);
        String obstacle = null;
        if (term.isVacant() && definitions.knowsCluster(now) && !isSelfAssigning) {
            Optional<String> candidate = candidate(term, records);
            boolean isNeeded = records.values().stream()
                    .anyMatch(each -> each.refersTo(term.definition) && each.has(Flag.NEEDS_OWNER));
            if (!isNeeded || term.neededSince == AddressTimes.NEVER) {
                term.neededSince = isNeeded ? now : AddressTimes.NEVER;
            }
            if (candidate.equals(Optional.of(self)) && mayTakeOver(term, records, isNeeded, now)) {
                proceed(network, takeOver(network, term, now), requests, now);
                return;
            }
            obstacle = obstacle(term, records, candidate, now);
        }
        if (obstacle == null) {
            obstacles.remove(network);
        } else if (obstacles.put(network, obstacle) == null) {
            LOG.warn(
                    "node {}: the owner {} of network {} is absent: {}",
                    self,
                    term.definition.owner(),
                    network,
                    obstacle);
        }
        if (!own.equals(published.put(network, own))) {
            outbox.add(() -> cluster.put(SuccessionRecord.TABLE, network, own.encode()));
        }
    }

    /** Returns the definitions that the other nodes of the network announce. */
    private Map<String, NetworkRecord> attached(String network, NetworkRecord definition) {
        var attached = new HashMap<String, NetworkRecord>();
        Bytes encoded = definition.encode();
        for (Row row : cluster.rows(NetworkRecord.TABLE, network)) {
            if (row.owner().equals(self) || !LegalName.isLegal(row.owner())) {
                continue;
            }
            if (row.value().equals(encoded)) {
                attached.put(row.owner(), definition);
            } else {
                NetworkRecord.decode(row.value())
                        .filter(definition::isCompatibleWith)
                        .ifPresent(record -> attached.put(row.owner(), record));
            }
        }
        return attached;
    }

    /** Returns the records by node, starting with the longest-running one. */
    private Map<String, SuccessionRecord> records(String network) {
        var records = new LinkedHashMap<String, SuccessionRecord>();
        for (Row row : cluster.rows(SuccessionRecord.TABLE, network)) {
            SuccessionRecord.decode(row.value()).ifPresent(record -> records.put(row.owner(), record));
        }
        return records;
    }

    private void observe(Term term, Set<String> attached, Map<String, SuccessionRecord> records, long now) {
        String owner = term.definition.owner();
        SuccessionRecord ofOwner = owner.equals(self) ? null : records.get(owner);
        term.isOwnerCollecting = ofOwner != null && ofOwner.has(Flag.COLLECTING);
        if (ofOwner != null && !ofOwner.latest().isEmpty()) {
            term.latest = ofOwner.latest();
        }
        if (owner.equals(self) || cluster.isAlive(owner)) {
            term.vacantSince = AddressTimes.NEVER;
            term.neededSince = AddressTimes.NEVER;
            term.hasOwnerLeft = false;
            // A node that has just created a network may yet find an older one, whose hosts it does not know.
            if (!owner.equals(self)
                    || (definitions.knowsCluster(now) && !attached.isEmpty())
                    || term.hosts.hasSeenOwner()) {
                term.hosts.follow(owner, attached, ofOwner == null ? 0 : ofOwner.hosts(), now);
            }
        } else {
            if (!term.isVacant()) {
                term.vacantSince = now;
            }
            term.hasOwnerLeft |= cluster.hasLeft(owner);
            term.hosts.freeze(owner, attached, times.reclaimNanos(), now);
        }
        if (!isSelfAssigning) {
            term.hosts.store();
        }
    }

    private SuccessionRecord recordOf(String network, Term term, AddressRequests requests) {
        NetworkRecord definition = term.definition;
        boolean isOwner = definition.owner().equals(self);
        Set<Flag> flags = EnumSet.allOf(Flag.class);
        flags.removeIf(flag -> !switch (flag) {
            case ELIGIBLE ->
                !isOwner
                        && !isSelfAssigning
                        && definition.createdAtMillis() > 0
                        && ledger.canAllocateIn(network, definition);
            case KNOWS_HOSTS -> term.hosts.hasSeenOwner();
            case MISSES_OWNER -> term.isVacant();
            case LACKS_MAJORITY -> term.isVacant() && !term.hasOwnerLeft && !term.hosts.hasMajority(_ -> true);
            case NEEDS_OWNER -> term.isVacant() && !isSelfAssigning && requests.isWaiting(network);
            case HAS_CLAIMED -> term.hasClaimed;
            case COLLECTING -> term.isCollecting;
        });
        return new SuccessionRecord(
                definition.owner(),
                definition.createdAtMillis(),
                flags,
                isOwner ? term.hosts.size() : 0,
                isOwner ? term.latest : List.of());
    }

    /** Returns the node that is to take over. Nodes that have never seen an owner defer to those that know the hosts. */
    private static Optional<String> candidate(Term term, Map<String, SuccessionRecord> records) {
        List<Map.Entry<String, SuccessionRecord>> eligible = records.entrySet().stream()
                .filter(each -> each.getValue().refersTo(term.definition)
                        && each.getValue().has(Flag.ELIGIBLE))
                .toList();
        boolean areHostsKnown =
                eligible.stream().anyMatch(each -> each.getValue().has(Flag.KNOWS_HOSTS));
        return eligible.stream()
                .filter(each -> each.getValue().has(Flag.KNOWS_HOSTS) == areHostsKnown)
                .filter(each -> !each.getValue().has(Flag.LACKS_MAJORITY))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private boolean mayTakeOver(Term term, Map<String, SuccessionRecord> records, boolean isNeeded, long now) {
        long absence = now - term.vacantSince;
        return (isNeeded || absence >= MAX_VACANCY.toNanos())
                && (term.hasOwnerLeft || (absence >= times.graceNanos() && isOwnerMissed(term, records)));
    }

    /** Returns whether a majority misses the owner. A live host without a record cannot vote, and counts as agreeing. */
    private static boolean isOwnerMissed(Term term, Map<String, SuccessionRecord> records) {
        return term.hosts.hasMajority(host -> {
            SuccessionRecord record = records.get(host);
            return record == null || (record.refersTo(term.definition) && record.has(Flag.MISSES_OWNER));
        });
    }

    private @Nullable String obstacle(
            Term term, Map<String, SuccessionRecord> records, Optional<String> candidate, long now) {
        if (candidate.isEmpty()) {
            boolean isAnyEligible = records.values().stream()
                    .anyMatch(each -> each.refersTo(term.definition) && each.has(Flag.ELIGIBLE));
            return isAnyEligible
                    ? "no node can take over without a majority of the last known hosts, and this node sees "
                            + term.hosts.alive() + " of " + term.hosts.size()
                            + ": bring the others back or, if the owner is gone for good, reclaim its addresses"
                    : "no node can take over, because the subnet overlaps an exclusion or another network on each: start the owner";
        }
        if (now - term.vacantSince < times.successionNanos() - times.timeoutNanos()) {
            return null;
        }
        if (!term.hasOwnerLeft && term.hosts.hasMajority(_ -> true) && !isOwnerMissed(term, records)) {
            return "most other hosts do not miss it: check the connection from this node to the owner";
        }
        boolean isOverdue = term.neededSince != AddressTimes.NEVER
                && now - term.neededSince >= times.successionNanos() - times.timeoutNanos();
        return isOverdue ? "node " + candidate.get() + " should take over, but has not: see its log" : null;
    }

    private Term takeOver(String network, Term previous, long now) {
        List<IpAddress> latest = previous.latest.isEmpty() ? highestAnnounced(previous.definition) : previous.latest;
        NetworkRecord definition = definitions.takeOver(network, now);
        int skipped = MIN_SKIPPED_PERCENT + previous.hosts.rank(SKIPPED_PERCENT_SPREAD);
        Term term = termOf(network, definition, now);
        term.isCollecting = true;
        term.needsMajority = !previous.hasOwnerLeft;
        ledger.continueAfter(network, definition, latest, skipped);
        LOG.info(
                "node {}: takes over network {} from {}, which has {}",
                self,
                network,
                previous.definition.owner(),
                previous.hasOwnerLeft ? "left" : "failed");
        return term;
    }

    /** Guesses where an owner that does not publish its latest allocation would continue. */
    private List<IpAddress> highestAnnounced(NetworkRecord definition) {
        return Announcements.of(cluster, definition).byHolder().values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.reverseOrder())
                .toList();
    }

    /** Ends the collection of claims when every attached node has sent its own, or has had a grace period to do so. */
    private void collect(
            Term term, Map<String, NetworkRecord> attached, Map<String, SuccessionRecord> records, long now) {
        boolean isComplete = term.hasClaimed;
        for (String host : attached.keySet()) {
            SuccessionRecord record = records.get(host);
            isComplete &= record != null && record.refersTo(term.definition) && record.has(Flag.HAS_CLAIMED);
        }
        boolean isOver = (isComplete && now - term.since >= times.settleNanos())
                || now - term.since >= times.graceNanos() + times.settleNanos();
        // The votes may predate a partition that has left this node in a minority.
        boolean isAccepted = !term.needsMajority
                || term.hosts.hasMajority(host -> {
                    NetworkRecord adopted = attached.get(host);
                    return adopted == null || adopted.owner().equals(self);
                });
        term.isCollecting = !isOver || !isAccepted;
    }
}
