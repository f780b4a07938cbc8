package io.dunlin.node.state.addresses;

import io.dunlin.common.log.LogOnce;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.Row;
import io.dunlin.ipam.Refusal;
import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.RefusedException.Reason;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.security.KeyPolicy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the definition of each network: its VNI, its subnets and its owner, which is the node that allocates its
 * addresses. Confined to the thread of {@link AddressProtocol}.
 *
 * <p>If a specification lacks a VNI or subnet, the network is looked up by name among those that other nodes announce.
 * If it is not found, the node creates a tentative network, announces it, and waits for conflicts before using it, as
 * in address conflict detection (RFC 5227). If an older network has the same VNI or subnet, the node picks new values;
 * if an older network has the same name, the node joins that network. Conflicts that arise during a partition are
 * detected and reported after it heals, and the {@linkplain RivalNetworks losing network} must then be recreated.
 *
 * <p>A complete specification takes effect immediately. If several nodes announce the same network, the oldest
 * definition determines the owner. {@link Succession} relies on that to replace an owner.
 *
 * <p>A network in the state file takes its encryption from the specification, and keeps its addresses. Any other
 * plaintext network refuses a node that wants encryption.
 */
final class NetworkDefinitions {
    private static final PrintableLog LOG = PrintableLog.of(NetworkDefinitions.class);

    private final String self;
    private final AddressLedger ledger;
    private final AddressCluster cluster;
    private final AddressTimes times;
    private final Outbox outbox;
    private final RivalNetworks rivals;

    private final Map<String, PendingJoin> pendingJoins = new LinkedHashMap<>();
    private final Map<String, Open> open = new ConcurrentSkipListMap<>();
    private final Map<String, String> supersessions = new ConcurrentHashMap<>();
    private final Map<String, NetworkRecord> remoteRecords = new HashMap<>();
    /** For each network's name, the other nodes that announce it in plaintext. Replaced as a whole. */
    private volatile Map<String, List<String>> plaintextMembers = Map.of();

    private final Map<String, NetworkRecord> announced = new HashMap<>();
    private final Map<String, Long> unusedSince = new HashMap<>();
    private final LogOnce warned = new LogOnce();
    private @Nullable Collection<Row> lastSnapshot;

    /** When the first rows of a peer arrived. Until then every network looks new, and one lost packet delays them by a second. */
    private long joinedAt = AddressTimes.NEVER;

    sealed interface Outcome {
        record Opened(NetworkRecord record) implements Outcome {}

        /** A refusal. Its code is null if the cause is a failure, such as a full disk. */
        record Refused(@Nullable Reason code, String reason) implements Outcome {}
    }

    private static final class PendingJoin {
        final NetworkSpec requested;
        final NetworkOptions options;
        final Consumer<Outcome> done;

        @Nullable
        NetworkRecord tentative;

        long announcedAt;

        PendingJoin(NetworkSpec requested, NetworkOptions options, Consumer<Outcome> done) {
            this.requested = requested;
            this.options = options;
            this.done = done;
        }
    }

    /**
     * A network that the node is attached to.
     *
     * @param isVniExplicit whether the VNI was configured explicitly, in which case the user is responsible for avoiding
     *     VNI conflicts
     */
    private record Open(NetworkRecord record, long since, boolean isVniExplicit) {}

    NetworkDefinitions(String self, AddressLedger ledger, AddressCluster cluster, AddressTimes times, Outbox outbox) {
        this.self = self;
        this.ledger = ledger;
        this.cluster = cluster;
        this.times = times;
        this.outbox = outbox;
        this.rivals = new RivalNetworks(times);
    }

    /**
     * Announces the networks that this node owned before it restarted. A plaintext one waits until it is opened, because
     * it may become encrypted then, and the nodes that join in the meantime would be refused.
     */
    void start() {
        for (String network : List.copyOf(ledger.networks().keySet())) {
            NetworkRecord own = ledger.own(network);
            if (own != null && own.isEncrypted()) {
                announce(network, own);
            }
        }
    }

    // Requests.

    void open(NetworkSpec requested, NetworkOptions options, Consumer<Outcome> done, long now) {
        if (open.containsKey(requested.name()) || pendingJoins.containsKey(requested.name())) {
            done.accept(new Outcome.Refused(Reason.NAME_IN_USE, "is already being opened"));
            return;
        }
        pendingJoins.put(requested.name(), new PendingJoin(requested, options, done));
        tick(now);
    }

    /** Detaches the node from a network. */
    void close(String network, long now) {
        PendingJoin opening = pendingJoins.remove(network);
        if (opening != null && opening.tentative != null) {
            drop(network);
        }
        supersessions.remove(network);
        rivals.endLead(network);
        if (open.remove(network) == null) {
            return;
        }
        if (ledger.own(network) == null) {
            withdraw(network);
        } else if (!remoteRecords.containsKey(network)) {
            drop(network);
        } else {
            // other nodes still use the network, so this node keeps allocating its addresses
            unusedSince.remove(network);
        }
        tick(now);
    }

    /** Returns the definition of an open network. Thread-safe. */
    Optional<NetworkRecord> find(String network) {
        return Optional.ofNullable(open.get(network)).map(Open::record);
    }

    /** Implements {@link AddressAuthority#supersession}. Thread-safe. */
    Optional<String> supersession(String network) {
        return Optional.ofNullable(supersessions.get(network));
    }

    /** Implements {@link AddressAuthority#plaintextMembers}. Thread-safe. */
    List<String> plaintextMembers(String network) {
        return find(network)
                .filter(NetworkRecord::isEncrypted)
                .map(_ -> plaintextMembers.get(network))
                .orElse(List.of());
    }

    /** Returns the definition of a network that this node is attached to or owns, or else null. */
    @Nullable
    NetworkRecord current(String network) {
        Open here = open.get(network);
        return here != null ? here.record() : ledger.own(network);
    }

    /** Returns the name of the node that allocates the network's addresses, or null if it is unknown. */
    @Nullable
    String ownerOf(String network) {
        NetworkRecord record = current(network);
        return record == null ? null : record.owner();
    }

    /** Returns the networks that this node is attached to or owns, except for ownerless ones. */
    Map<String, NetworkRecord> withOwner() {
        var networks = new TreeMap<String, NetworkRecord>();
        for (String network : announced.keySet()) {
            NetworkRecord record = current(network);
            if (record != null && !record.isOwnerless() && !pendingJoins.containsKey(network)) {
                networks.put(network, record);
            }
        }
        return networks;
    }

    /** Returns whether a row's key belongs to an open network that has an owner. Thread-safe. */
    boolean isInOwnedNetwork(String key) {
        return open.values().stream()
                .anyMatch(here -> !here.record().isOwnerless()
                        && RowKey.isOf(here.record().vni(), key));
    }

    /** Makes this node the owner of an open network, and returns the new definition. */
    NetworkRecord takeOver(String network, long now) {
        Open here = Objects.requireNonNull(open.get(network));
        NetworkRecord record = here.record().takenOverBy(self);
        adopt(network, new Open(record, now, here.isVniExplicit()));
        return record;
    }

    /**
     * Returns whether this node has only just restarted, and is about to hear whether another node has taken over a
     * network in its absence.
     */
    boolean awaitsSuccessor(String network, long now) {
        return now - times.startedAt() < times.settleNanos()
                && !remoteRecords.containsKey(network)
                && ledger.local().hasOtherHosts(network, self)
                && (cluster.isJoining() || cluster.others() > 0);
    }

    /** Returns whether this node allocates the network's addresses, according to its current view of the cluster. */
    boolean isOwn(String network) {
        return ledger.own(network) != null && self.equals(ownerOf(network));
    }

    /**
     * Returns whether this node may allocate new addresses in the network. It must own the network, and must have
     * waited long enough for gossip to deliver any older definition of the network.
     */
    boolean mayAllocate(String network, long now) {
        if (!isOwn(network) || !knowsCluster(now)) {
            return false;
        }
        Open here = open.get(network);
        return here == null || cluster.others() == 0 || now - here.since() >= times.settleNanos();
    }

    /**
     * Returns the networks whose VNI conflicts with an older network, each mapped to an error message. These networks
     * cannot accept new endpoints.
     */
    Map<String, String> conflicts() {
        var conflicts = new HashMap<String, String>();
        open.forEach((name, here) -> {
            for (Map.Entry<String, NetworkRecord> other : remoteRecords.entrySet()) {
                if (!here.isVniExplicit() && hasSameVni(name, here.record(), other)) {
                    conflicts.put(
                            name,
                            "its VNI " + here.record().vni() + " is also used by the older network \"" + other.getKey()
                                    + "\" of node " + other.getValue().owner()
                                    + ": close the network and open it again to get another VNI");
                }
            }
        });
        return conflicts;
    }

    private static boolean hasSameVni(String name, NetworkRecord own, Map.Entry<String, NetworkRecord> other) {
        return !other.getKey().equals(name)
                && other.getValue().vni().equals(own.vni())
                && other.getValue().isOlderThan(own);
    }

    /** Returns whether the node's view of the cluster is presumed complete. */
    boolean knowsCluster(long now) {
        if (times.isStandalone()) {
            return true;
        }
        long age = now - times.startedAt();
        boolean hasJoined = joinedAt != AddressTimes.NEVER && now - joinedAt >= times.settleNanos();
        return hasJoined || age >= (times.hasSeeds() ? times.timeoutNanos() : times.settleNanos());
    }

    // Periodic work.

    boolean hasPending() {
        return !pendingJoins.isEmpty() || rivals.hasLead();
    }

    void tick(long now) {
        if (joinedAt == AddressTimes.NEVER && cluster.hasRowsOfOthers()) {
            joinedAt = now;
        }
        readAnnouncements();
        for (PendingJoin opening : List.copyOf(pendingJoins.values())) {
            proceed(opening, now);
        }
        for (String network : List.copyOf(open.keySet())) {
            adoptOlderDefinition(network, now);
        }
        removeUnused(now);
    }

    /** Reads the network definitions that other nodes announce, and keeps the oldest definition of each network. */
    @SuppressWarnings(
            // the same snapshot instance is returned until a row changes, so an identity comparison is sufficient
            "ReferenceEquality")
    private void readAnnouncements() {
        Collection<Row> rows = cluster.networks();
        if (rows == lastSnapshot) {
            return;
        }
        lastSnapshot = rows;
        remoteRecords.clear();
        rivals.resetCounts();
        var plaintext = new HashMap<String, List<String>>();
        for (Row row : rows) {
            if (!row.owner().equals(self) && LegalName.isLegal(row.key())) {
                NetworkRecord.decode(row.value()).ifPresent(record -> {
                    remoteRecords.merge(row.key(), record, (one, two) -> one.isOlderThan(two) ? one : two);
                    rivals.count(row.key(), record);
                    if (!record.isEncrypted()) {
                        plaintext
                                .computeIfAbsent(row.key(), _ -> new ArrayList<>())
                                .add(row.owner());
                    }
                });
            }
        }
        plaintextMembers = plaintext;
        for (String network : plaintext.keySet()) {
            for (String node : plaintextMembers(network)) {
                warnOnce(
                        "plaintext " + network,
                        "network {}: {}",
                        network,
                        KeyPolicy.plaintextPeer(node) + ": " + KeyPolicy.PLAINTEXT_PEER_REMEDY);
            }
        }
        remoteRecords.forEach((network, record) -> {
            if (open.containsKey(network)) {
                return;
            }
            NetworkRecord own = ledger.own(network);
            if (own != null && !pendingJoins.containsKey(network) && isSuccessor(record, own)) {
                ledger.learn(network, record);
                withdraw(network);
            } else if (own == null) {
                ledger.learn(network, record); // this also recovers the node's own networks if its state file was lost
            }
        });
    }

    private boolean isSuccessor(NetworkRecord other, NetworkRecord own) {
        return other.isOlderThan(own)
                && other.hasSameAddresses(own)
                && !other.owner().equals(self);
    }

    private void proceed(PendingJoin opening, long now) {
        String name = opening.requested.name();
        NetworkRecord tentative = opening.tentative;
        NetworkRecord oldest = older(remoteRecords.get(name), tentative == null ? ledger.own(name) : tentative);
        if (oldest == null && (opening.requested.isComplete() || knowsCluster(now))) {
            // No node currently announces the network, so fall back to the definition stored in the ledger.
            oldest = ledger.networks().get(name);
        }
        if (tentative == null) {
            begin(opening, oldest, now);
        } else if (oldest != null && !oldest.equals(tentative)) {
            drop(name);
            opening.tentative = null;
            begin(opening, oldest, now);
        } else if (hasConflict(opening.requested, tentative)) {
            drop(name);
            // the conflicting network is now in the ledger, so the next attempt picks a different VNI or subnet
            opening.tentative = null;
        } else if (cluster.others() == 0 || now - opening.announcedAt >= times.settleNanos()) {
            finish(opening, tentative, now);
        }
    }

    private static @Nullable NetworkRecord older(@Nullable NetworkRecord one, @Nullable NetworkRecord other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return one.isOlderThan(other) ? one : other;
    }

    private void begin(PendingJoin opening, @Nullable NetworkRecord known, long now) {
        NetworkSpec requested = opening.requested;
        NetworkRecord existing = known;
        if (known != null
                && known.isEncrypted() != requested.isEncrypted()
                && ledger.wasRestored(requested.name(), known)) {
            NetworkRecord remote = remoteRecords.get(requested.name());
            if (requested.isEncrypted()) {
                existing = known.encrypted();
            } else if (remote == null || !remote.isEncrypted()) {
                if (!requested.isComplete() && !knowsCluster(now)) {
                    return; // The other members may still encrypt the network.
                }
                existing = known.plaintext();
            }
        }
        if (existing != null) {
            String mismatch = mismatch(requested, opening.options, existing);
            if (mismatch == null) {
                finish(opening, existing, now);
                return;
            }
            if (!requested.isComplete() && remoteRecords.containsKey(requested.name())) {
                // The first definition that a new node hears of may be that of a member whose network has been
                // superseded.
                if (knowsCluster(now)) {
                    fail(opening, Reason.MISMATCH, mismatch);
                }
                return;
            }
            warnOnce(
                    requested.name() + " by hand",
                    "network {} {}; the local network keeps its configuration and stays separate",
                    requested.name(),
                    mismatch);
        } else if (!requested.isComplete() && !knowsCluster(now)) {
            return;
        }
        switch (ledger.create(requested, opening.options)) {
            case Granted<NetworkRecord>(NetworkRecord created)
            when requested.isComplete() -> finish(opening, created, now);
            case Granted<NetworkRecord>(NetworkRecord created) -> {
                opening.tentative = created;
                opening.announcedAt = now;
                announce(requested.name(), created);
                if (cluster.others() == 0) {
                    finish(opening, created, now);
                }
            }
            case Refused<NetworkRecord>(Refusal reason) -> fail(opening, codeOf(reason), reason.message());
        }
    }

    /** Describes how an existing network differs from the requested one, or returns null if it matches. */
    private static @Nullable String mismatch(NetworkSpec requested, NetworkOptions options, NetworkRecord existing) {
        boolean isVni = requested.vni() == null || existing.vni().equals(requested.vni());
        boolean areSubnets =
                requested.subnets().isEmpty() || Set.copyOf(requested.subnets()).equals(Set.copyOf(existing.subnets()));
        boolean isEncryption = requested.isComplete()
                ? requested.isEncrypted() == existing.isEncrypted()
                : !requested.isEncrypted() || existing.isEncrypted();
        boolean isInternal = requested.isComplete() || !requested.isInternal() || existing.isInternal();
        boolean isMulticast = requested.isComplete() || !options.hasMulticast() || existing.hasMulticast();
        if (isVni && areSubnets && isEncryption && isInternal && isMulticast) {
            return null;
        }
        return "already exists with " + existing.describe() + ", but the request specifies:"
                + (requested.vni() == null ? "" : " VNI " + requested.vni() + ",")
                + (requested.subnets().isEmpty() ? "" : " " + requested.subnets() + ",")
                + (requested.isEncrypted() ? " encrypted" : " not encrypted")
                + (requested.isInternal() ? ", internal" : "")
                + (options.hasMulticast() ? ", multicast" : "")
                + (requested.isEncrypted() && !existing.isEncrypted()
                        ? ". To join it, " + KeyPolicy.PLAINTEXT_PEER_REMEDY
                        : "");
    }

    private void finish(PendingJoin opening, NetworkRecord record, long now) {
        String name = opening.requested.name();
        pendingJoins.remove(name);
        ledger.learn(name, record);
        open.put(name, new Open(record, now, opening.requested.vni() != null));
        announce(name, record);
        outbox.addResult(
                file -> isCovered(file, name, record),
                () -> opening.done.accept(new Outcome.Opened(record)),
                failure ->
                        opening.done.accept(new Outcome.Refused(null, "cannot be created: " + failure.getMessage())));
    }

    private static @Nullable Reason codeOf(Refusal refusal) {
        return refusal instanceof Refusal.Exhausted ? Reason.EXHAUSTED : null;
    }

    private void fail(PendingJoin opening, @Nullable Reason code, String reason) {
        pendingJoins.remove(opening.requested.name());
        outbox.add(() -> opening.done.accept(new Outcome.Refused(code, reason)));
    }

    /** Returns whether an older network conflicts with an automatically allocated VNI or subnet. */
    private boolean hasConflict(NetworkSpec requested, NetworkRecord tentative) {
        return remoteRecords.entrySet().stream()
                .filter(other -> !other.getKey().equals(requested.name()))
                .map(Map.Entry::getValue)
                .anyMatch(other -> other.isOlderThan(tentative)
                        && (requested.vni() == null && other.vni().equals(tentative.vni())
                                || requested.subnets().isEmpty() && other.overlaps(tentative)));
    }

    private void adoptOlderDefinition(String name, long now) {
        Open here = open.get(name);
        NetworkRecord oldest = remoteRecords.get(name);
        if (here == null) {
            return;
        }
        if (oldest != null && oldest.isOlderThan(here.record()) && !oldest.isCompatibleWith(here.record())) {
            contest(name, here, oldest, now);
        } else {
            supersessions.remove(name);
            rivals.endLead(name);
            if (oldest != null && oldest.isOlderThan(here.record())) {
                adopt(name, new Open(oldest, now, here.isVniExplicit()));
            }
        }
        for (Map.Entry<String, NetworkRecord> other : remoteRecords.entrySet()) {
            if (hasSameVni(name, here.record(), other)) {
                warnOnce(
                        name + " VNI " + other.getKey(),
                        "network {} has the same VNI as the older network {}",
                        name,
                        other.getKey() + " (" + other.getValue().describe() + ")");
            }
        }
    }

    /** Yields to an older network with which the local one cannot merge, unless the local one is larger. */
    private void contest(String name, Open here, NetworkRecord oldest, long now) {
        NetworkRecord own = here.record();
        NetworkRecord winner =
                here.isVniExplicit() ? oldest : rivals.winnerOver(name, own).orElse(null);
        if (winner == null) {
            supersessions.remove(name);
            if (rivals.lead(name, now)) {
                rivals.endLead(name);
                adopt(name, new Open(own.datedBefore(oldest), now, false));
                warnOnce(
                        name + " larger " + oldest.owner(),
                        "there are two networks {}: the local one is larger, so the members of the other ({}) must restart",
                        name,
                        oldest.describe());
            }
            return;
        }
        rivals.endLead(name);
        if (!here.isVniExplicit()) {
            supersessions.put(
                    name,
                    "it has " + own.describe() + ", but other members are in an older or larger one with "
                            + winner.describe()
                            + ": restart this node to join that one, and configure the same subnet on all members");
        }
        warnOnce(
                name + " twice " + winner.owner(),
                "there are two networks {}: the local one is newer or smaller ({}), and stays separate until it is closed and opened again",
                name,
                own.describe() + "; the other one: " + winner.describe());
    }

    private void adopt(String name, Open changed) {
        ledger.learn(name, changed.record());
        open.put(name, changed);
        announce(name, changed.record());
    }

    /** Removes networks that have been unused by all known nodes for longer than the reclamation period. */
    private void removeUnused(long now) {
        for (String network : List.copyOf(ledger.networks().keySet())) {
            boolean isUsed = open.containsKey(network)
                    || pendingJoins.containsKey(network)
                    || remoteRecords.containsKey(network);
            if (isUsed) {
                unusedSince.remove(network);
            } else if (now - unusedSince.computeIfAbsent(network, _ -> now) >= times.reclaimNanos()) {
                drop(network);
            }
        }
    }

    private void drop(String network) {
        unusedSince.remove(network);
        ledger.removeNetwork(network);
        withdraw(network);
    }

    private void announce(String network, NetworkRecord record) {
        if (!record.equals(announced.put(network, record))) {
            outbox.add(file -> isCovered(file, network, record), () -> {
                // If the disk was full, this announcement was deferred and may have been superseded in the meantime.
                if (record.equals(announced.get(network))) {
                    cluster.announce(network, record);
                }
            });
        }
    }

    private void withdraw(String network) {
        if (announced.remove(network) != null) {
            outbox.add(() -> cluster.withdraw(network));
        }
    }

    /**
     * Returns whether it is safe to announce a network definition, given what the state file contains. The network's
     * owner node must persist the definition first. Other nodes need not, because they relearn it through gossip after
     * a restart.
     */
    private boolean isCovered(StoredAllocations file, String network, NetworkRecord record) {
        return !record.owner().equals(self) || file.has(network, record);
    }

    private void warnOnce(String what, String text, String network, String more) {
        if (warned.isNew(what)) {
            LOG.warn("node " + self + ": " + text, network, more);
        }
    }
}
