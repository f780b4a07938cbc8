package io.dunlin.lb.dns.internal;

import io.dunlin.lb.Backend;
import io.dunlin.lb.NamedEndpoint;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServiceTable;
import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.dns.ZoneSpec;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/**
 * An immutable snapshot of a node's services together with their DNS zones, so that load balancing and DNS always
 * agree. Changes create a new snapshot, and must be made by one thread at a time. Workers use one snapshot per batch.
 */
public final class ServiceDirectory {
    private final ServiceTable table;
    private final AddressMap<Zone> zones;
    private final AddressMap<Aliases> aliases;
    private final TreePSet<Name> qualifiedOnly;

    private record Name(Vni network, String name) implements Comparable<Name> {
        Name {
            name = name.toLowerCase(Locale.ROOT);
        }

        /** Sorts the names of a network together. */
        @Override
        public int compareTo(Name other) {
            int order = Integer.compare(network.value(), other.network.value());
            return order != 0 ? order : name.compareTo(other.name);
        }
    }

    private ServiceDirectory(
            ServiceTable table, AddressMap<Zone> zones, AddressMap<Aliases> aliases, TreePSet<Name> qualifiedOnly) {
        this.qualifiedOnly = qualifiedOnly;
        this.table = table;
        this.aliases = aliases;
        this.zones = zones;
    }

    /** Returns a service directory with the given table's services and no DNS zones. */
    public static ServiceDirectory of(ServiceTable table) {
        Objects.requireNonNull(table, "table");
        return new ServiceDirectory(table, AddressMap.empty(), AddressMap.empty(), TreePSet.empty());
    }

    public ServiceTable table() {
        return table;
    }

    /** Returns the DNS zone of a network, or null if DNS is not enabled for the network. Allocation-free. */
    public @Nullable Zone zone(int vni) {
        return zones.get(vni, 0, 0);
    }

    /**
     * Returns a new service directory with all the given changes applied atomically.
     *
     * @throws IllegalArgumentException under the same conditions as {@link ServiceTable.Edit#putService}
     */
    public ServiceDirectory with(Consumer<Edit> changes) {
        var edits = new HashMap<Integer, Zone.Edit>();
        var specs = new HashMap<Integer, ZoneSpec>();
        AddressMap.Edit<Zone> after = zones.edit();
        AddressMap.Edit<Aliases> aliasesAfter = aliases.edit();
        var qualifiedOnlyAfter = new AtomicReference<>(qualifiedOnly);
        ServiceTable tableAfter = table.with(services -> {
            var edit = new Edit(services, after, edits, specs, aliasesAfter, qualifiedOnly);
            try {
                changes.accept(edit);
            } finally {
                edit.isFinished = true;
            }
            edit.updateAliases();
            edit.updateUnqualified();
            qualifiedOnlyAfter.setPlain(edit.qualifiedOnly);
        });
        edits.forEach((vni, edit) -> {
            if (after.get(vni, 0, 0) != null) {
                after.put(vni, 0, 0, edit.commit());
            }
        });
        specs.forEach((vni, spec) -> after.put(
                vni,
                0,
                0,
                filled(
                        spec,
                        new Vni(vni),
                        tableAfter,
                        Objects.requireNonNullElse(aliasesAfter.get(vni, 0, 0), Aliases.NONE),
                        qualifiedOnlyAfter.getPlain())));
        return new ServiceDirectory(tableAfter, after.commit(), aliasesAfter.commit(), qualifiedOnlyAfter.getPlain());
    }

    private static Zone filled(
            ZoneSpec spec, Vni network, ServiceTable table, Aliases aliases, TreePSet<Name> qualifiedOnly) {
        return Zone.of(spec).with(edit -> {
            var endpoints = new ArrayList<NamedEndpoint>();
            table.forEachIn(
                    network.value(),
                    service -> edit.putService(service, table.readiness(network.value(), service.name())),
                    endpoints::add);
            for (String alias : aliases.byAlias().keySet()) {
                edit.putAlias(
                        alias,
                        aliases.servicesCalled(alias).stream()
                                .map(name -> table.service(network.value(), name))
                                .filter(Objects::nonNull)
                                .toList(),
                        service -> table.readiness(network.value(), service.name()));
            }
            endpoints.forEach(endpoint -> edit.putEndpoint(endpoint.name(), endpoint.addresses()));
            qualifiedOnly.tailSet(new Name(network, "")).stream()
                    .takeWhile(name -> name.network().equals(network))
                    .forEach(name ->
                            edit.serveUnqualified(name.name(), aliases.byAlias().containsKey(name.name())));
        });
    }

    /**
     * A set of changes to a service directory. Each change is applied to both the service table and the DNS zones.
     * Valid only inside {@link #with}.
     */
    public static final class Edit {
        private final ServiceTable.Edit services;
        private final AddressMap.Edit<Zone> zones;
        private final Map<Integer, Zone.Edit> edits;
        private final Map<Integer, ZoneSpec> specs;
        private final AddressMap.Edit<Aliases> aliases;

        /** The aliases whose records must be derived again when all changes have been made. */
        private final Set<Name> staleAliases = new HashSet<>();

        /** The names whose unqualified records must be added or removed when all changes have been made. */
        private final Set<Name> staleUnqualified = new HashSet<>();

        private TreePSet<Name> qualifiedOnly;
        private boolean isFinished;

        private Edit(
                ServiceTable.Edit services,
                AddressMap.Edit<Zone> zones,
                Map<Integer, Zone.Edit> edits,
                Map<Integer, ZoneSpec> specs,
                AddressMap.Edit<Aliases> aliases,
                TreePSet<Name> qualifiedOnly) {
            this.qualifiedOnly = qualifiedOnly;
            this.aliases = aliases;
            this.services = services;
            this.zones = zones;
            this.edits = edits;
            this.specs = specs;
        }

        /**
         * Enables DNS for a network, or changes its DNS settings. The DNS zone also includes the services and endpoints
         * that were added earlier.
         */
        public void putZone(Vni network, ZoneSpec spec) {
            checkOpen();
            Objects.requireNonNull(spec, "spec");
            specs.put(network.value(), spec);
        }

        /** Disables DNS for a network, and removes its aliases. Does nothing if it is not enabled. */
        public void removeZone(Vni network) {
            checkOpen();
            specs.remove(network.value());
            zones.remove(network.value(), 0, 0);
            aliases.remove(network.value(), 0, 0);
        }

        /** Returns a service by name; see {@link ServiceTable.Edit#service}. */
        public @Nullable Service service(Vni network, String name) {
            return services.service(network, name);
        }

        /** Adds or replaces a service and its DNS names; see {@link ServiceTable.Edit#putService}. */
        public void putService(Service service) {
            putService(service, Map.of());
        }

        /** Like {@link #putService(Service)}, with the readiness of the backends that are not ready on all ports. */
        public void putService(Service service, Map<Backend, Readiness> readiness) {
            checkOpen();
            services.putService(service, readiness);
            editZoneIfPresent(service.network(), zone -> zone.putService(service, readiness));
            markStale(service.network(), service.name());
            markWritten(new Name(service.network(), service.name()));
        }

        /** Removes a service and its DNS names; see {@link ServiceTable.Edit#removeService}. */
        public void removeService(Vni network, String service) {
            checkOpen();
            services.removeService(network, service);
            editZoneIfPresent(network, zone -> zone.removeService(service));
            markStale(network, service);
        }

        /**
         * Replaces the aliases of a service, which need not exist yet. An alias resolves like the service's name, also
         * after {@code tasks.}. If several services have the same alias or name, it resolves to all of them.
         *
         * @throws IllegalArgumentException if an alias is not a valid name
         */
        public void putAliases(Vni network, String service, List<String> names) {
            checkOpen();
            names.forEach(name -> LegalName.check("alias", name));
            markStale(network, service);
            aliases.put(network.value(), 0, 0, aliasesOf(network).with(service, names));
            markStale(network, service);
        }

        private Aliases aliasesOf(Vni network) {
            return Objects.requireNonNullElse(aliases.get(network.value(), 0, 0), Aliases.NONE);
        }

        private void markStale(Vni network, String service) {
            aliasesOf(network).dependingOn(service).forEach(name -> staleAliases.add(new Name(network, name)));
        }

        private void updateAliases() {
            for (Name alias : staleAliases) {
                markWritten(alias);
                List<Service> called = aliasesOf(alias.network()).servicesCalled(alias.name()).stream()
                        .map(name -> services.service(alias.network(), name))
                        .filter(Objects::nonNull)
                        .toList();
                editZoneIfPresent(
                        alias.network(),
                        zone -> zone.putAlias(
                                alias.name(), called, service -> services.readiness(alias.network(), service.name())));
            }
        }

        /** Adds or replaces an endpoint and its DNS names; see {@link ServiceTable.Edit#putEndpoint}. */
        public void putEndpoint(NamedEndpoint endpoint) {
            checkOpen();
            services.putEndpoint(endpoint);
            editZoneIfPresent(endpoint.network(), zone -> zone.putEndpoint(endpoint.name(), endpoint.addresses()));
            markWritten(new Name(endpoint.network(), endpoint.name()));
        }

        /** Removes an endpoint and its DNS names; see {@link ServiceTable.Edit#removeEndpoint}. */
        public void removeEndpoint(Vni network, String endpoint) {
            checkOpen();
            services.removeEndpoint(network, endpoint);
            editZoneIfPresent(network, zone -> zone.removeEndpoint(endpoint));
        }

        /**
         * Makes a further name resolve to the addresses of some endpoints, or removes it if there are none. It gets no
         * PTR record. It takes precedence over an endpoint's own name, but never over a service's. The alias belongs to
         * the network's current zone, so {@link #putZone} discards it.
         */
        public void putEndpointAlias(Vni network, String alias, List<IpAddress> addresses) {
            checkOpen();
            editZoneIfPresent(network, zone -> zone.putEndpointAlias(alias, addresses));
        }

        /**
         * Sets whether the service and the endpoints with this name, which need not exist yet, resolve only as
         * {@code NAME.NETWORK}. The name itself is then treated like any external name, unless it is also an alias.
         */
        public void setQualifiedOnly(Vni network, String name, boolean isQualifiedOnly) {
            checkOpen();
            Objects.requireNonNull(network, "network");
            var key = new Name(network, name);
            qualifiedOnly = isQualifiedOnly ? qualifiedOnly.plus(key) : qualifiedOnly.minus(key);
            staleUnqualified.add(key);
        }

        private void markWritten(Name name) {
            if (qualifiedOnly.contains(name)) {
                staleUnqualified.add(name);
            }
        }

        private void updateUnqualified() {
            for (Name name : staleUnqualified) {
                boolean isServed = !qualifiedOnly.contains(name)
                        || aliasesOf(name.network()).byAlias().containsKey(name.name());
                editZoneIfPresent(name.network(), zone -> zone.serveUnqualified(name.name(), isServed));
            }
        }

        private void editZoneIfPresent(Vni network, Consumer<Zone.Edit> change) {
            Zone zone = zones.get(network.value(), 0, 0);
            if (zone != null) {
                change.accept(edits.computeIfAbsent(network.value(), _ -> zone.edit()));
            }
        }

        private void checkOpen() {
            if (isFinished) {
                throw new IllegalStateException("this edit is finished: make all changes inside ServiceDirectory.with");
            }
        }
    }
}
