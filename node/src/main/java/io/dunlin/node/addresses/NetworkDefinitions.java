package io.dunlin.node.addresses;

import static io.dunlin.node.background.NodeLog.LOG;

import io.dunlin.gossip.Row;
import io.dunlin.ipam.Refusal;
import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import io.dunlin.lb.LegalName;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.background.SaidOnce;
import io.dunlin.node.records.NetworkRecord;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the definitions of networks: their VNI, subnets and owner. Confined to the thread of
 * {@link AddressProtocol}.
 *
 * <p>An incomplete specification is looked up among the networks that other nodes announce. If there is none, the node
 * creates a tentative network, announces it, and waits for conflicts before using it, as in address conflict detection
 * (RFC 5227). If an older network has the same VNI or subnet, the node picks another; if it has the same name, the node
 * joins it. Conflicts that arise during a partition are detected and reported afterwards, and the newer network must
 * then be recreated.
 *
 * <p>A complete specification takes effect immediately. If other nodes announce the same network, the owner of the
 * oldest record owns it.
 */
final class NetworkDefinitions {
    private final String self;
    private final AddressLedger ledger;
    private final AddressCluster cluster;
    private final AddressTimes times;
    private final Outbox outbox;

    private final Map<String, Opening> openings = new LinkedHashMap<>();
    private final Map<String, Open> open = new TreeMap<>();
    private final Map<String, NetworkRecord> told = new HashMap<>();
    private final Map<String, NetworkRecord> announced = new HashMap<>();
    private final Map<String, Long> unusedSince = new HashMap<>();
    private final SaidOnce said = new SaidOnce();
    private @Nullable Collection<Row> seen;
    private long joinedAt = AddressTimes.NEVER;

    /** The result of opening a network. */
    sealed interface Outcome {
        record Opened(NetworkRecord record) implements Outcome {}

        record Refused(String reason) implements Outcome {}
    }

    private static final class Opening {
        final NetworkSpec asked;
        final Consumer<Outcome> done;

        @Nullable
        NetworkRecord tentative;

        long announcedAt;

        Opening(NetworkSpec asked, Consumer<Outcome> done) {
            this.asked = asked;
            this.done = done;
        }
    }

    /** @param isVniGiven whether the user specified the VNI, and is therefore responsible for conflicts */
    private record Open(NetworkRecord record, long since, boolean isVniGiven) {}

    NetworkDefinitions(String self, AddressLedger ledger, AddressCluster cluster, AddressTimes times, Outbox outbox) {
        this.self = self;
        this.ledger = ledger;
        this.cluster = cluster;
        this.times = times;
        this.outbox = outbox;
    }

    /** Announces the networks that this node owned before it restarted. */
    void start() {
        for (String network : List.copyOf(ledger.networks().keySet())) {
            NetworkRecord own = ledger.own(network);
            if (own != null) {
                announce(network, own);
            }
        }
    }

    // Requests.

    void open(NetworkSpec asked, Consumer<Outcome> done, long now) {
        if (open.containsKey(asked.name()) || openings.containsKey(asked.name())) {
            done.accept(new Outcome.Refused("is already being opened"));
            return;
        }
        openings.put(asked.name(), new Opening(asked, done));
        tick(now);
    }

    /** Detaches the node from a network. */
    void close(String network, long now) {
        Opening opening = openings.remove(network);
        if (opening != null && opening.tentative != null) {
            drop(network);
        }
        if (open.remove(network) == null) {
            return;
        }
        if (ledger.own(network) == null) {
            withdraw(network);
        } else if (!told.containsKey(network)) {
            drop(network);
        } else {
            unusedSince.remove(network); // other nodes still use the network, so this node remains its owner
        }
        tick(now);
    }

    /** Returns the owner of a network, or null if it is unknown. */
    @Nullable
    String ownerOf(String network) {
        Open here = open.get(network);
        NetworkRecord record = here != null ? here.record() : ledger.own(network);
        return record == null ? null : record.owner();
    }

    /** Returns whether this node owns the network, as far as it knows. */
    boolean isOwn(String network) {
        return ledger.own(network) != null && self.equals(ownerOf(network));
    }

    /**
     * Returns whether this node may allocate new addresses in the network: it is the owner, and has had time to learn
     * of any older definition.
     */
    boolean mayGrant(String network, long now) {
        if (!isOwn(network) || !isAware(now)) {
            return false;
        }
        Open here = open.get(network);
        return here == null || cluster.others() == 0 || now - here.since() >= times.settleNanos();
    }

    /** Returns the networks that must not get new endpoints, with the reason for each. */
    Map<String, String> conflicts() {
        var conflicts = new HashMap<String, String>();
        open.forEach((name, here) -> {
            for (Map.Entry<String, NetworkRecord> other : told.entrySet()) {
                if (!here.isVniGiven() && hasItsVni(name, here.record(), other)) {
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

    private static boolean hasItsVni(String name, NetworkRecord own, Map.Entry<String, NetworkRecord> other) {
        return !other.getKey().equals(name)
                && other.getValue().vni().equals(own.vni())
                && other.getValue().isElderThan(own);
    }

    /** Returns whether the node's view of the cluster is presumed complete. */
    boolean isAware(long now) {
        if (times.isAlone()) {
            return true;
        }
        long age = now - times.startedAt();
        boolean hasJoined = joinedAt != AddressTimes.NEVER && now - joinedAt >= times.settleNanos();
        return hasJoined || age >= (times.hasSeeds() ? times.patienceNanos() : times.settleNanos());
    }

    // Periodic work.

    void tick(long now) {
        if (joinedAt == AddressTimes.NEVER && cluster.others() > 0) {
            joinedAt = now;
        }
        listen();
        for (Opening opening : List.copyOf(openings.values())) {
            proceed(opening, now);
        }
        for (String network : List.copyOf(open.keySet())) {
            yieldToElder(network, now);
        }
        dropUnused(now);
    }

    /** Collects the oldest record of each network that other nodes announce. */
    @SuppressWarnings(
            "ReferenceEquality") // an identical snapshot means that nothing has changed, and is cheap to detect
    private void listen() {
        Collection<Row> rows = cluster.networks();
        if (rows == seen) {
            return;
        }
        seen = rows;
        told.clear();
        for (Row row : rows) {
            if (!row.owner().equals(self) && LegalName.isLegal(row.key())) {
                NetworkRecord.decode(row.value())
                        .ifPresent(record ->
                                told.merge(row.key(), record, (one, two) -> one.isElderThan(two) ? one : two));
            }
        }
        told.forEach((network, record) -> {
            boolean isOther = ledger.own(network) == null && !open.containsKey(network);
            if (isOther) {
                ledger.learn(network, record); // includes this node's own networks if its state file was lost
            }
        });
    }

    private void proceed(Opening opening, long now) {
        String name = opening.asked.name();
        NetworkRecord tentative = opening.tentative;
        NetworkRecord elder = eldest(told.get(name), tentative == null ? ledger.own(name) : tentative);
        if (elder == null && (opening.asked.isWhole() || isAware(now))) {
            // fall back to the stored definition of another node, which no node announces now
            elder = ledger.networks().get(name);
        }
        if (tentative == null) {
            begin(opening, elder, now);
        } else if (elder != null && !elder.equals(tentative)) {
            drop(name);
            opening.tentative = null;
            begin(opening, elder, now);
        } else if (isTaken(opening.asked, tentative)) {
            drop(name);
            // the conflicting network is now in the ledger, so the next attempt picks other values
            opening.tentative = null;
        } else if (cluster.others() == 0 || now - opening.announcedAt >= times.settleNanos()) {
            finish(opening, tentative, now);
        }
    }

    private static @Nullable NetworkRecord eldest(@Nullable NetworkRecord one, @Nullable NetworkRecord other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        return one.isElderThan(other) ? one : other;
    }

    private void begin(Opening opening, @Nullable NetworkRecord there, long now) {
        NetworkSpec asked = opening.asked;
        if (there != null) {
            String misfit = misfit(asked, there);
            if (misfit == null) {
                finish(opening, there, now);
                return;
            }
            if (!asked.isWhole() && told.containsKey(asked.name())) {
                fail(opening, misfit);
                return;
            }
            say(
                    asked.name() + " by hand",
                    "network {} {}; the local network keeps its configuration and stays separate",
                    asked.name(),
                    misfit);
        } else if (!asked.isWhole() && !isAware(now)) {
            return;
        }
        switch (ledger.create(asked)) {
            case Granted<NetworkRecord>(NetworkRecord made) when asked.isWhole() -> finish(opening, made, now);
            case Granted<NetworkRecord>(NetworkRecord made) -> {
                opening.tentative = made;
                opening.announcedAt = now;
                announce(asked.name(), made);
                if (cluster.others() == 0) {
                    finish(opening, made, now);
                }
            }
            case Refused<NetworkRecord>(Refusal why) -> fail(opening, why.message());
        }
    }

    /** Describes how an existing network differs from the requested one, or returns null if it matches. */
    private static @Nullable String misfit(NetworkSpec asked, NetworkRecord there) {
        boolean isVni = asked.vni() == null || there.vni().equals(asked.vni());
        boolean areSubnets =
                asked.subnets().isEmpty() || Set.copyOf(asked.subnets()).equals(Set.copyOf(there.subnets()));
        boolean isEncryption = asked.isWhole()
                ? asked.isEncrypted() == there.isEncrypted()
                : !asked.isEncrypted() || there.isEncrypted();
        boolean isInternal = asked.isWhole() || !asked.isInternal() || there.isInternal();
        if (isVni && areSubnets && isEncryption && isInternal) {
            return null;
        }
        return "already exists with " + there.text() + ", but the request specifies:"
                + (asked.vni() == null ? "" : " VNI " + asked.vni() + ",")
                + (asked.subnets().isEmpty() ? "" : " " + asked.subnets() + ",")
                + (asked.isEncrypted() ? " encrypted" : " not encrypted")
                + (asked.isInternal() ? ", internal" : "");
    }

    private void finish(Opening opening, NetworkRecord record, long now) {
        String name = opening.asked.name();
        openings.remove(name);
        ledger.learn(name, record);
        open.put(name, new Open(record, now, opening.asked.vni() != null));
        announce(name, record);
        outbox.add(file -> isCovered(file, name, record), () -> opening.done.accept(new Outcome.Opened(record)));
    }

    private void fail(Opening opening, String reason) {
        openings.remove(opening.asked.name());
        outbox.add(() -> opening.done.accept(new Outcome.Refused(reason)));
    }

    /** Returns whether an older network conflicts with an automatically allocated VNI or subnet. */
    private boolean isTaken(NetworkSpec asked, NetworkRecord tentative) {
        return told.entrySet().stream()
                .filter(other -> !other.getKey().equals(asked.name()))
                .map(Map.Entry::getValue)
                .anyMatch(other -> other.isElderThan(tentative)
                        && (asked.vni() == null && other.vni().equals(tentative.vni())
                                || asked.subnets().isEmpty() && other.overlaps(tentative)));
    }

    private void yieldToElder(String name, long now) {
        Open here = open.get(name);
        NetworkRecord elder = told.get(name);
        if (here == null) {
            return;
        }
        if (elder != null && elder.isElderThan(here.record())) {
            if (elder.isSameOnTheWire(here.record())) {
                ledger.learn(name, elder);
                open.put(name, new Open(elder, now, here.isVniGiven()));
                announce(name, elder);
            } else {
                say(
                        name + " twice " + elder.owner(),
                        "there are two networks {}: the local one is newer ({}), and stays separate until it is closed and opened again",
                        name,
                        here.record().text() + "; the older one: " + elder.text());
            }
        }
        for (Map.Entry<String, NetworkRecord> other : told.entrySet()) {
            if (hasItsVni(name, here.record(), other)) {
                say(
                        name + " VNI " + other.getKey(),
                        "network {} has the same VNI as the older network {}",
                        name,
                        other.getKey() + " (" + other.getValue().text() + ")");
            }
        }
    }

    /** Removes the networks that no known node has been attached to for the reclamation period. */
    private void dropUnused(long now) {
        for (String network : List.copyOf(ledger.networks().keySet())) {
            boolean isUsed = open.containsKey(network) || openings.containsKey(network) || told.containsKey(network);
            if (isUsed) {
                unusedSince.remove(network);
            } else if (now - unusedSince.computeIfAbsent(network, _ -> now) >= times.reclaimNanos()) {
                drop(network);
            }
        }
    }

    private void drop(String network) {
        unusedSince.remove(network);
        ledger.forget(network);
        withdraw(network);
    }

    private void announce(String network, NetworkRecord record) {
        if (!record.equals(announced.put(network, record))) {
            outbox.add(file -> isCovered(file, network, record), () -> {
                // On a full disk, a later change may have overtaken this one.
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
     * Returns whether the state file covers an announcement. Only a network's owner must persist it, because the others
     * learn it again.
     */
    private boolean isCovered(StoredGrants file, String network, NetworkRecord record) {
        return !record.owner().equals(self) || file.has(network, record);
    }

    private void say(String what, String text, String network, String more) {
        if (said.isNew(what)) {
            LOG.warn("node " + self + ": " + text, network, more);
        }
    }
}
