package io.dunlin.node.services;

import io.dunlin.node.records.ServiceRecord;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The service definitions announced by this node and by others. Of several definitions with the same name, the oldest
 * wins, whichever node announces it. Of several services with the same virtual IP, the oldest keeps it and the others
 * are ignored. All nodes reach the same result. Guarded by the node's lock.
 */
public final class ServiceDefinitions {
    /**
     * A service as announced by one node.
     *
     * @param isHeld whether that node has failed. The service is retained, because it may have backends on other nodes
     */
    record Told(ServiceRecord record, String teller, boolean isHeld) {
        static final Comparator<Told> ELDEST_FIRST = Comparator.comparing(Told::record, ServiceRecord.ELDEST_FIRST)
                .thenComparing(told -> told.record().spec().name())
                .thenComparing(Told::isHeld)
                .thenComparing(Told::teller);

        NameInNetwork name() {
            return NameInNetwork.of(record.vni(), record.spec().name());
        }
    }

    private record Row(String teller, String key) {}

    private record Vip(Vni vni, IpAddress address) {}

    private final Map<Row, Told> rows = new HashMap<>();
    private final Map<NameInNetwork, TreeSet<Told>> byName = new HashMap<>();
    private final Map<Vip, TreeSet<Told>> byVip = new HashMap<>();

    /**
     * Adds, replaces or removes a node's announcement under a key.
     *
     * @param told the announcement, or null to remove it
     * @return the names of the services that may have changed
     */
    Set<NameInNetwork> put(String teller, String key, @Nullable Told told) {
        var touched = new HashSet<NameInNetwork>();
        var row = new Row(teller, key);
        Told before = told == null ? rows.remove(row) : rows.put(row, told);
        if (before != null) {
            touch(before.name(), touched);
            remove(byName, before.name(), before);
            vipsOf(before).forEach(vip -> remove(byVip, vip, before));
        }
        if (told != null) {
            byName.computeIfAbsent(told.name(), _ -> new TreeSet<>(Told.ELDEST_FIRST))
                    .add(told);
            vipsOf(told)
                    .forEach(vip -> byVip.computeIfAbsent(vip, _ -> new TreeSet<>(Told.ELDEST_FIRST))
                            .add(told));
            touch(told.name(), touched);
        }
        return touched;
    }

    /** Returns a node's announcement under a key, or null if there is none. */
    @Nullable
    Told told(String teller, String key) {
        return rows.get(new Row(teller, key));
    }

    /** Returns all announcements of a node. */
    List<Told> allOf(String teller) {
        var all = new ArrayList<Told>();
        rows.forEach((row, told) -> {
            if (row.teller().equals(teller)) {
                all.add(told);
            }
        });
        return all;
    }

    /** Returns all announcements for a network. */
    List<Told> allIn(Vni vni) {
        return rows.values().stream()
                .filter(told -> told.record().vni().equals(vni))
                .toList();
    }

    /**
     * Marks a name as changed, together with all services that claim one of its virtual IPs, because the winner of each
     * such address may change.
     */
    private void touch(NameInNetwork name, Set<NameInNetwork> touched) {
        touched.add(name);
        for (Told told : byName.getOrDefault(name, new TreeSet<>(Told.ELDEST_FIRST))) {
            for (Vip vip : vipsOf(told)) {
                byVip.getOrDefault(vip, new TreeSet<>(Told.ELDEST_FIRST)).forEach(other -> touched.add(other.name()));
            }
        }
    }

    private static List<Vip> vipsOf(Told told) {
        return told.record().vips().stream()
                .map(address -> new Vip(told.record().vni(), address))
                .toList();
    }

    private static <K, S extends Set<Told>> void remove(Map<K, S> all, K key, Told told) {
        all.computeIfPresent(key, (_, of) -> {
            of.remove(told);
            return of.isEmpty() ? null : of;
        });
    }

    /** Returns the oldest definition with the given name, or null if there is none. */
    @Nullable
    public ServiceRecord eldest(NameInNetwork name) {
        TreeSet<Told> all = byName.get(name);
        return all == null ? null : all.first().record();
    }

    /**
     * Returns the effective service with the given name, or null if none is announced or an older service has one of
     * its virtual IPs.
     */
    @Nullable
    public ServiceRecord service(NameInNetwork name) {
        ServiceRecord record = eldest(name);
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

    /** Returns the service that has a virtual IP, or null if there is none. */
    @Nullable
    public NameInNetwork ownerOf(Vni vni, IpAddress address) {
        TreeSet<Told> all = byVip.get(new Vip(vni, address));
        if (all == null) {
            return null;
        }
        for (Told told : all) {
            if (told.record().equals(eldest(told.name()))) {
                return told.name();
            }
        }
        return null;
    }

    /** Returns the live nodes that announce the oldest definition with the given name. */
    List<String> tellersOf(NameInNetwork name) {
        return byName.getOrDefault(name, new TreeSet<>(Told.ELDEST_FIRST)).stream()
                .filter(told -> !told.isHeld() && told.record().equals(eldest(name)))
                .map(Told::teller)
                .sorted()
                .toList();
    }

    /** Returns the names of all announced services in a network. */
    Set<NameInNetwork> namesIn(Vni vni) {
        var names = new HashSet<NameInNetwork>();
        byName.keySet().forEach(name -> {
            if (name.vni().equals(vni)) {
                names.add(name);
            }
        });
        return names;
    }
}
