package io.dunlin.node.state.services;

import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.Rank;
import io.dunlin.node.state.records.RowKey;
import io.dunlin.node.state.records.ServiceRecord;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The service definitions announced by all nodes, including this one. If several definitions have the same name, the
 * oldest wins, regardless of which node announces it. A service is ignored while one of its virtual IPs belongs to a
 * service or an endpoint with a better {@link Rank}. All nodes resolve these conflicts identically.
 *
 * <p>Only the nodes that saw a node fail retain its definitions. These must therefore yield to every live service and
 * endpoint, or the nodes would disagree. Guarded by the node's lock.
 */
public final class ServiceDefinitions {
    /**
     * A service as announced by one node.
     *
     * @param isHeld whether that node has failed. The service is retained, because it may have backends on other nodes
     */
    record Announcement(ServiceRecord record, String announcer, boolean isHeld) {
        static final Comparator<Announcement> BEST_FIRST = Comparator.comparing(Announcement::isHeld)
                .thenComparing(Announcement::record, ServiceRecord.OLDEST_FIRST)
                .thenComparing(announcement -> announcement.record().spec().name())
                .thenComparing(Announcement::announcer);

        NameInNetwork name() {
            return NameInNetwork.of(record.vni(), record.spec().name());
        }
    }

    private record Row(String announcer, String key) {}

    private record Vip(Vni vni, IpAddress address) {}

    private SortedMap<Row, Announcement> rows =
            new TreeMap<>(Comparator.comparing(Row::key).thenComparing(Row::announcer));
    private SortedMap<NameInNetwork, TreeSet<Announcement>> byName = new TreeMap<>();
    private Map<Vip, TreeSet<Announcement>> byVip = new HashMap<>();
    private Set<NameInNetwork> contested = new HashSet<>();
    private final Predicate<ServiceRecord> isUsable;
    private final BiFunction<Vni, IpAddress, List<Claim>> endpoints;
    private final Function<Vni, List<Cidr>> derivable;

    /**
     * Creates an instance without definitions.
     *
     * @param isUsable rejects definitions such as those from a network with the same VNI but another subnet
     * @param endpoints returns the endpoints that claim an address, best first
     * @param derivable returns the subnets of a network in which virtual IPs may have been derived from names
     */
    ServiceDefinitions(
            Predicate<ServiceRecord> isUsable,
            BiFunction<Vni, IpAddress, List<Claim>> endpoints,
            Function<Vni, List<Cidr>> derivable) {
        this.isUsable = isUsable;
        this.endpoints = endpoints;
        this.derivable = derivable;
    }

    void adopt(ServiceDefinitions copy) {
        rows = copy.rows;
        byName = copy.byName;
        byVip = copy.byVip;
        contested = copy.contested;
    }

    /** Tests the definitions of a network again, because this node has attached to it. */
    void review(Vni vni, Set<NameInNetwork> touched) {
        allIn(vni).forEach(each -> put(each.announcer(), each.record().key(), each, touched));
    }

    /**
     * Adds, replaces or removes the service announcement that a node has made under the given gossip table key.
     *
     * @param announcement the announcement, or null to remove it
     * @param touched collects the names of the services that may have changed
     */
    void put(String announcer, String key, @Nullable Announcement announcement, Set<NameInNetwork> touched) {
        var row = new Row(announcer, key);
        Announcement before = announcement == null ? rows.remove(row) : rows.put(row, announcement);
        if (before != null) {
            touch(before.name(), touched);
            vipsOf(before).forEach(vip -> remove(byVip, vip, before));
            remove(byName, before.name(), before);
            updateContested(before.name());
        }
        if (announcement != null && isUsable.test(announcement.record())) {
            add(byName, announcement.name(), announcement);
            vipsOf(announcement).forEach(vip -> add(byVip, vip, announcement));
            touch(announcement.name(), touched);
            updateContested(announcement.name());
        }
    }

    private void updateContested(NameInNetwork name) {
        TreeSet<Announcement> all = byName.get(name);
        if (all != null
                && all.stream()
                        .anyMatch(each -> !each.isHeld()
                                && !each.record().equals(all.first().record()))) {
            contested.add(name);
        } else {
            contested.remove(name);
        }
    }

    /** Returns a copy of the names that have definitions of different ages or creators. */
    public List<NameInNetwork> contestedNames() {
        return List.copyOf(contested);
    }

    /**
     * Returns the service announcement that a node has made under the given gossip table key, or null if there is none.
     */
    @Nullable
    Announcement announcement(String announcer, String key) {
        return rows.get(new Row(announcer, key));
    }

    List<Announcement> allOf(String announcer) {
        return rows.entrySet().stream()
                .filter(each -> each.getKey().announcer().equals(announcer))
                .map(Map.Entry::getValue)
                .toList();
    }

    List<Announcement> allIn(Vni vni) {
        return List.copyOf(rows.subMap(new Row("", RowKey.first(vni)), new Row("", RowKey.end(vni)))
                .values());
    }

    /**
     * Marks a service as changed. All other services that claim one of its virtual IPs are marked too, because
     * ownership of those addresses may have changed.
     */
    private void touch(NameInNetwork name, Set<NameInNetwork> touched) {
        touched.add(name);
        var vips = new HashSet<Vip>();
        byName.getOrDefault(name, new TreeSet<>(Announcement.BEST_FIRST))
                .forEach(announcement -> vips.addAll(vipsOf(announcement)));
        for (Vip vip : vips) {
            byVip.getOrDefault(vip, new TreeSet<>(Announcement.BEST_FIRST)).forEach(other -> touched.add(other.name()));
        }
    }

    private static List<Vip> vipsOf(Announcement announcement) {
        return announcement.record().vips().stream()
                .map(address -> new Vip(announcement.record().vni(), address))
                .toList();
    }

    @SuppressWarnings("NonApiType") // Type arguments must match those of the indexes.
    private static <K> void add(Map<K, TreeSet<Announcement>> all, K key, Announcement announcement) {
        all.computeIfAbsent(key, _ -> new TreeSet<>(Announcement.BEST_FIRST)).add(announcement);
    }

    private static <K, S extends Set<Announcement>> void remove(Map<K, S> all, K key, Announcement announcement) {
        all.computeIfPresent(key, (_, of) -> {
            of.remove(announcement);
            return of.isEmpty() ? null : of;
        });
    }

    /** Returns the oldest definition with the given name, or null if there is none. */
    @Nullable
    public ServiceRecord oldest(NameInNetwork name) {
        TreeSet<Announcement> all = byName.get(name);
        return all == null ? null : all.first().record();
    }

    /**
     * Returns the effective definition of the named service. Returns null if no node announces the service, or if one
     * of its virtual IPs belongs to another.
     */
    @Nullable
    public ServiceRecord service(NameInNetwork name) {
        ServiceRecord record = oldest(name);
        if (record == null) {
            return null;
        }
        for (IpAddress address : record.vips()) {
            if (!name.equals(ownerOf(record.vni(), address))) {
                return null;
            }
        }
        return record;
    }

    /** Returns the name of the service that owns the given virtual IP, or null if no service does. */
    @Nullable
    public NameInNetwork ownerOf(Vni vni, IpAddress address) {
        List<Claim> claims = endpoints.apply(vni, address);
        return ownerAgainst(vni, address, claims.isEmpty() ? null : claims.getFirst());
    }

    /** Returns the service that has the best claim to an address, or null if there is none or the endpoint outranks it. */
    @Nullable
    NameInNetwork ownerAgainst(Vni vni, IpAddress address, @Nullable Claim endpoint) {
        Announcement best = bestAt(vni, address);
        if (best == null) {
            return null;
        }
        boolean isOutranked = endpoint != null
                && !endpoint.isRetained()
                && (best.isHeld() || endpoint.rank().compareTo(rankOf(best, address)) < 0);
        return isOutranked ? null : best.name();
    }

    /** Of the services that announce no rank, only the oldest competes, because that is the winner on nodes of 0.7.0. */
    private @Nullable Announcement bestAt(Vni vni, IpAddress address) {
        TreeSet<Announcement> all = byVip.get(new Vip(vni, address));
        if (all == null) {
            return null;
        }
        Announcement best = null;
        boolean hasSeenUnranked = false;
        for (Announcement each : all) {
            boolean isUnranked = each.record().rank() == null;
            if (each.record().equals(oldest(each.name())) && !(isUnranked && hasSeenUnranked)) {
                hasSeenUnranked |= isUnranked;
                if (best == null
                        || each.isHeld() == best.isHeld()
                                && rankOf(each, address).compareTo(rankOf(best, address)) < 0) {
                    best = each;
                }
            }
        }
        return best;
    }

    private Rank rankOf(Announcement announcement, IpAddress vip) {
        ServiceRecord record = announcement.record();
        Rank announced = record.rank();
        if (announced != null) {
            return announced;
        }
        boolean isDerived = DerivedAddresses.isDerived(vip, record.spec().name(), derivable.apply(record.vni()));
        return Rank.of(isDerived ? Rank.Tier.DERIVED_VIP : Rank.Tier.CONFIGURED_VIP, record.createdAtMillis());
    }

    /** Marks the services that claim one of an endpoint's addresses, because that endpoint has appeared or disappeared. */
    void touchRivals(EndpointRecord endpoint, Set<NameInNetwork> touched) {
        for (IpAddress address : endpoint.addresses()) {
            Set<Announcement> rivals = byVip.get(new Vip(endpoint.vni(), address));
            if (rivals != null) {
                rivals.forEach(each -> touched.add(each.name()));
            }
        }
    }

    /** Returns the live nodes that announce the winning (oldest) definition of the named service. */
    List<String> announcersOf(NameInNetwork name) {
        return byName.getOrDefault(name, new TreeSet<>(Announcement.BEST_FIRST)).stream()
                .filter(announcement ->
                        !announcement.isHeld() && announcement.record().equals(oldest(name)))
                .map(Announcement::announcer)
                .sorted()
                .toList();
    }

    Set<NameInNetwork> namesIn(Vni vni) {
        return NameInNetwork.allIn(vni, byName);
    }
}
