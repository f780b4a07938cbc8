package io.dunlin.node.state.addresses;

import io.dunlin.node.state.addresses.AddressMessage.Remembered;
import io.dunlin.node.state.addresses.Roster.Peer;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The addresses that other nodes announce, and those that have vanished from gossip. A withdrawn address is remembered for the
 * quarantine. One that has vanished with its host is remembered for as long as that host is missing, because its workload may
 * still be running. Only hosts keep sightings. Not thread-safe.
 */
final class Sightings {
    /** The most holders that are remembered, in each of the two ways. Beyond that, the oldest are forgotten. */
    static final int MAX_REMEMBERED = 16_384;

    private final Context context;
    private final Map<Vni, Network> networks = new HashMap<>();
    private final Deque<Withdrawn> withdrawn = new ArrayDeque<>();
    private final SequencedMap<Key, Absence> absences = new LinkedHashMap<>();
    private int absentHolders;

    private record Key(Vni vni, String node) {}

    private record Withdrawn(Key key, String holder, AddressSet addresses, long until) {}

    private static final class Network {
        final Map<String, Map<String, AddressSet>> rows = new HashMap<>();
        final Map<String, Absence> absences = new TreeMap<>();
        final Tally announced = new Tally();
        final Tally withdrawn = new Tally();

        /** The union and the summary of the absences, or null if one has changed. */
        @Nullable
        AddressSet absent;

        @Nullable
        Remembered summary;
    }

    /** The addresses that have vanished with one host. */
    private static final class Absence {
        final Map<String, AddressSet> byHolder = new HashMap<>();
        AddressSet all = AddressSet.EMPTY;
        boolean isMissing;
        boolean isStale;
        long seenMissingAt;
    }

    Sightings(Context context, List<StoredState.Absent> stored) {
        this.context = context;
        stored.forEach(each -> remember(new Key(each.vni(), each.node()), each.holder(), each.addresses()));
    }

    private Network network(Vni vni) {
        return networks.computeIfAbsent(vni, _ -> new Network());
    }

    void onAnnounced(Vni vni, String node, String holder, AddressSet addresses) {
        Network network = network(vni);
        AddressSet before =
                network.rows.computeIfAbsent(node, _ -> new HashMap<>()).put(holder, addresses);
        network.announced.add(addresses);
        network.announced.remove(before == null ? AddressSet.EMPTY : before);
        forget(vni, addresses);
    }

    void onVanished(Vni vni, String node, String holder, boolean isWithdrawn) {
        Network network = network(vni);
        Map<String, AddressSet> rows = network.rows.get(node);
        AddressSet addresses = rows == null ? null : rows.remove(holder);
        if (addresses == null) {
            return;
        }
        network.rows.remove(node, Map.of());
        network.announced.remove(addresses);
        var key = new Key(vni, node);
        if (isWithdrawn
                || context.roster().peer(node) == null
                || context.roster().hasRetired(node)) {
            network.withdrawn.add(addresses);
            withdrawn.add(new Withdrawn(
                    key, holder, addresses, context.now() + context.times().quarantine()));
            endQuarantines();
        } else {
            remember(key, holder, addresses);
        }
    }

    /** Adopts what another host remembers, except for the addresses that are known to have a new holder. */
    void merge(Vni vni, Remembered theirs, AddressSet own) {
        theirs.previous()
                .forEach((holder, addresses) -> remember(new Key(vni, context.self()), holder, addresses.minus(own)));
        theirs.absent().forEach((node, addresses) -> {
            Peer peer = context.roster().peer(node);
            if (peer != null && peer.isMissing()) {
                remember(
                        new Key(vni, node),
                        HolderNames.UNNAMED,
                        addresses.minus(own).minus(absent(vni)).minus(announced(vni)));
            }
        });
    }

    private void remember(Key key, String holder, AddressSet addresses) {
        if (!addresses.isEmpty()) {
            Absence absence = absences.computeIfAbsent(key, _ -> new Absence());
            network(key.vni()).absences.put(key.node(), absence);
            absence.seenMissingAt = context.now();
            Peer peer = context.roster().peer(key.node());
            absence.isMissing = peer != null && peer.isMissing();
            set(
                    key,
                    absence,
                    holder,
                    absence.byHolder.getOrDefault(holder, AddressSet.EMPTY).plus(addresses));
            absence.all = absence.all.plus(addresses);
            while (absentHolders > MAX_REMEMBERED) {
                remove(absences.firstEntry().getKey());
            }
        }
    }

    /** Forgets the absence of addresses that have a holder or an owner again. */
    void forget(Vni vni, AddressSet addresses) {
        if (absent(vni).intersect(addresses).isEmpty()) {
            return;
        }
        network(vni).absences.forEach((node, absence) -> {
            if (!absence.all.intersect(addresses).isEmpty()) {
                absence.all = absence.all.minus(addresses);
                for (var each : List.copyOf(absence.byHolder.entrySet())) {
                    if (!each.getValue().intersect(addresses).isEmpty()) {
                        set(
                                new Key(vni, node),
                                absence,
                                each.getKey(),
                                each.getValue().minus(addresses));
                    }
                }
            }
        });
    }

    private void set(Key key, Absence absence, String holder, AddressSet addresses) {
        absentHolders -= absence.byHolder.size();
        absence.byHolder.compute(holder, (_, _) -> addresses.isEmpty() ? null : addresses);
        absentHolders += absence.byHolder.size();
        context.store().putAbsent(new StoredState.Absent(key.vni(), key.node(), holder, addresses));
        network(key.vni()).absent = null;
        network(key.vni()).summary = null;
    }

    private void remove(Key key) {
        Absence absence = Objects.requireNonNull(absences.remove(key));
        List.copyOf(absence.byHolder.keySet()).forEach(holder -> set(key, absence, holder, AddressSet.EMPTY));
        network(key.vni()).absences.remove(key.node());
    }

    /** Returns whether addresses have vanished with a host. */
    boolean remembers(String node) {
        return absences.keySet().stream().anyMatch(key -> key.node().equals(node));
    }

    /** Forgets the addresses that have vanished with a host, and returns how many endpoints had them. */
    int reclaim(String node) {
        int endpoints = 0;
        for (Key key : absences.keySet().stream()
                .filter(each -> each.node().equals(node))
                .toList()) {
            for (var each : Objects.requireNonNull(absences.get(key)).byHolder.entrySet()) {
                boolean isEndpoint = !HolderNames.isVips(each.getKey());
                endpoints += each.getKey().equals(HolderNames.UNNAMED)
                        ? (int) each.getValue().size()
                        : isEndpoint ? 1 : 0;
            }
            remove(key);
        }
        return endpoints;
    }

    /** Brings the absences up to date with the list of hosts. One that is back has a minute to announce its addresses again. */
    void expire() {
        long now = context.now();
        long grace = Math.max(context.times().quarantine(), context.times().reattachGrace());
        var ended = new ArrayList<Key>();
        absences.forEach((key, absence) -> {
            Peer peer = context.roster().peer(key.node());
            boolean isMissing = peer != null && peer.isMissing();
            boolean isStale = peer != null
                    && isMissing
                    && peer.silence() >= context.times().staleAfter();
            if (isMissing != absence.isMissing || isStale != absence.isStale) {
                absence.isMissing = isMissing;
                absence.isStale = isStale;
                network(key.vni()).summary = null;
            }
            if (isMissing) {
                absence.seenMissingAt = now;
            } else if (now - absence.seenMissingAt >= grace) {
                ended.add(key);
            }
        });
        ended.forEach(this::remove);
        endQuarantines();
        networks.values()
                .removeIf(each -> each.rows.isEmpty()
                        && each.absences.isEmpty()
                        && each.withdrawn.all().isEmpty());
    }

    private void endQuarantines() {
        while (!withdrawn.isEmpty()
                && (withdrawn.size() > MAX_REMEMBERED || withdrawn.getFirst().until() <= context.now())) {
            Withdrawn first = withdrawn.removeFirst();
            network(first.key().vni()).withdrawn.remove(first.addresses());
        }
    }

    AddressSet announced(Vni vni) {
        return network(vni).announced.all();
    }

    AddressSet inQuarantine(Vni vni) {
        endQuarantines();
        return network(vni).withdrawn.all();
    }

    AddressSet absent(Vni vni) {
        Network network = network(vni);
        if (network.absent == null) {
            network.absent = union(network, _ -> true);
        }
        return network.absent;
    }

    private static AddressSet union(Network network, Predicate<Absence> filter) {
        return AddressSet.union(network.absences.values().stream()
                .filter(filter)
                .map(each -> each.all)
                .toList());
    }

    /** Returns the missing hosts with which any of the addresses have vanished. */
    List<String> holdersOf(Vni vni, AddressSet addresses) {
        return network(vni).absences.entrySet().stream()
                .filter(each -> each.getValue().isMissing
                        && !each.getValue().all.intersect(addresses).isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns whether another node announces the address, except as the virtual IP of the same service. */
    boolean isAnnouncedForOther(Vni vni, long number, String holder) {
        return announced(vni).contains(number)
                && network(vni).rows.values().stream()
                        .flatMap(rows -> rows.entrySet().stream())
                        .anyMatch(row -> row.getValue().contains(number)
                                && !(HolderNames.isVips(holder) && holder.equals(row.getKey())));
    }

    /** Returns the addresses that have vanished with a holder on a host. A host learns its own previous addresses from the others. */
    AddressSet previousAddresses(Vni vni, String node, String holder) {
        Absence absence = absences.get(new Key(vni, node));
        return absence == null ? AddressSet.EMPTY : absence.byHolder.getOrDefault(holder, AddressSet.EMPTY);
    }

    /** Summarizes the vanished addresses. If a node is given, the summary includes the previous addresses of its holders. */
    Remembered remembered(Vni vni, @Nullable String node) {
        Network network = network(vni);
        Remembered summary = network.summary;
        if (summary == null) {
            var absent = new TreeMap<String, AddressSet>();
            network.absences.forEach((host, each) -> {
                if (each.isMissing && !each.isStale && !each.all.isEmpty()) {
                    absent.put(host, each.all);
                }
            });
            summary = new Remembered(
                    union(network, each -> !each.isMissing), absent, union(network, each -> each.isStale), Map.of());
            network.summary = summary;
        }
        var previous = new TreeMap<String, AddressSet>();
        if (node != null) {
            var key = new Key(vni, node);
            withdrawn.stream()
                    .filter(each -> each.key().equals(key))
                    .forEach(each -> previous.put(each.holder(), each.addresses()));
            Optional.ofNullable(absences.get(key)).ifPresent(each -> previous.putAll(each.byHolder));
            previous.putAll(network.rows.getOrDefault(node, Map.of()));
        }
        return new Remembered(summary.blocked().plus(inQuarantine(vni)), summary.absent(), summary.stale(), previous);
    }
}
