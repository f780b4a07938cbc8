package io.dunlin.lb;

import io.dunlin.lb.internal.AvoidedPort;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * An immutable snapshot of the services, backends and endpoint names in a node's networks. The data path looks up
 * services by network and VIP, and DNS looks them up by network and name. Both use this table, so they always agree. An
 * update creates a new table, at a cost proportional to the size of the changed services instead of that of the table.
 * Lookups by address are allocation-free.
 *
 * <p>A service's flow counts and round-robin position carry over to the next table as long as the service keeps its
 * name and network. Tables must therefore form a linear history: derive each from the latest one, on one thread at a
 * time.
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know that a member can be hidden.
public final class ServiceTable {
    private final String node;
    private final TreePMap<Name, VirtualService> services;
    private final TreePMap<Name, NamedEndpoint> endpoints;
    private final AddressMap<VirtualService> servicesByVip;
    private final AddressMap<NamedEndpoint> endpointsByAddress;
    private final AddressMap<VirtualService> servicesById;
    private final AddressMap<Member> members;
    /** Removed backends that still have flows. */
    private final List<Member> removedBackends;
    /** Removed services that still have flows. */
    private final List<VirtualService> removedServices;

    /** The addresses of all backends that this table or an earlier one has had. All snapshots share it. */
    private final AddressFilter backendAddresses;

    private final int nextId;

    private record Name(int vni, String folded) implements Comparable<Name> {
        static Name of(int vni, String name) {
            return new Name(vni, Service.folded(name));
        }

        /** Sorts the names of a network together. */
        @Override
        public int compareTo(Name other) {
            return vni != other.vni ? Integer.compare(vni, other.vni) : folded.compareTo(other.folded);
        }
    }

    private ServiceTable(
            String node,
            TreePMap<Name, VirtualService> services,
            TreePMap<Name, NamedEndpoint> endpoints,
            AddressMap<VirtualService> servicesByVip,
            AddressMap<NamedEndpoint> endpointsByAddress,
            AddressMap<VirtualService> servicesById,
            AddressMap<Member> members,
            List<Member> removedBackends,
            List<VirtualService> removedServices,
            AddressFilter backendAddresses,
            int nextId) {
        this.node = node;
        this.services = services;
        this.endpoints = endpoints;
        this.servicesByVip = servicesByVip;
        this.endpointsByAddress = endpointsByAddress;
        this.servicesById = servicesById;
        this.members = members;
        this.removedBackends = removedBackends;
        this.removedServices = removedServices;
        this.backendAddresses = backendAddresses;
        this.nextId = nextId;
    }

    /**
     * Returns an empty table.
     *
     * @param node the name of the local node, which determines which backends are local
     */
    public static ServiceTable empty(String node) {
        Objects.requireNonNull(node, "node");
        return new ServiceTable(
                node,
                TreePMap.empty(),
                TreePMap.empty(),
                AddressMap.empty(),
                AddressMap.empty(),
                forDirectFlows(DirectFlows.SERVICE),
                forDirectFlows(DirectFlows.MEMBER),
                List.of(),
                List.of(),
                new AddressFilter(),
                1);
    }

    private static <V> AddressMap<V> forDirectFlows(V standIn) {
        AddressMap.Edit<V> edit = AddressMap.<V>empty().edit();
        edit.put(0, 0, DirectFlows.ID, standIn);
        return edit.commit();
    }

    /**
     * Returns whether this snapshot has the same services and backends as {@code other}, which must be an earlier or
     * later snapshot of the same table. Endpoint names are not compared.
     */
    @SuppressWarnings("ReferenceEquality") // The map is replaced if and only if a service changes.
    boolean hasSameServices(ServiceTable other) {
        return services == other.services;
    }

    /** Returns the number of services. */
    public int size() {
        return services.size();
    }

    /** Returns the network's service with the given name, ignoring case, or null if there is none. */
    public @Nullable Service service(int vni, String name) {
        VirtualService found = services.get(Name.of(vni, name));
        return found == null ? null : found.service();
    }

    /**
     * Returns the network's service with the given VIP, or null if there is none. The VIP is passed as
     * {@link IpAddress#high()} and {@link IpAddress#low()}.
     */
    public @Nullable Service serviceAt(int vni, long high, long low) {
        VirtualService found = servicesByVip.get(vni, high, low);
        return found == null ? null : found.service();
    }

    /** Returns the network's endpoint with the given name, ignoring case, or null if there is none. */
    public @Nullable NamedEndpoint endpoint(int vni, String name) {
        return endpoints.get(Name.of(vni, name));
    }

    /** Returns the network's endpoint with the given address, or null if there is none. */
    public @Nullable NamedEndpoint endpointAt(int vni, long high, long low) {
        return endpointsByAddress.get(vni, high, low);
    }

    /** Passes each service to the action, in unspecified order. */
    public void forEachService(Consumer<? super Service> action) {
        services.values().forEach(found -> action.accept(found.service()));
    }

    /** Passes each endpoint to the action, in unspecified order. */
    public void forEachEndpoint(Consumer<? super NamedEndpoint> action) {
        endpoints.values().forEach(action);
    }

    /**
     * Passes the services and then the endpoints of one network to the actions.
     *
     * @since 0.8.0
     * @hidden
     */
    public void forEachIn(int vni, Consumer<Service> serviceAction, Consumer<NamedEndpoint> endpointAction) {
        var first = new Name(vni, "");
        var end = new Name(vni + 1, "");
        services.subMap(first, end).values().forEach(found -> serviceAction.accept(found.service()));
        endpoints.subMap(first, end).values().forEach(endpointAction);
    }

    /**
     * Returns the number of flows from this node to the named backend. A draining backend can be removed when it has no
     * flows left.
     */
    public int flows(int vni, String service, String backend) {
        return flows(vni, service, each -> each.name().equals(backend));
    }

    /**
     * Returns the number of flows from this node to one specific backend. Use this overload if backends on several
     * nodes share a name.
     */
    public int flows(int vni, String service, Backend backend) {
        return flows(vni, service, backend::equals);
    }

    /** Returns the number of flows from this node to each backend of a service. */
    public Map<Backend, Integer> flows(int vni, String service) {
        VirtualService found = services.get(Name.of(vni, service));
        Map<Backend, Integer> flows =
                HashMap.newHashMap(found == null ? 0 : found.members().size());
        if (found != null) {
            found.members()
                    .forEach(member ->
                            flows.merge(member.backend(), member.flows().get(), Integer::sum));
        }
        return flows;
    }

    private int flows(int vni, String service, Predicate<Backend> filter) {
        VirtualService found = services.get(Name.of(vni, service));
        return found == null
                ? 0
                : found.members().stream()
                        .filter(member -> filter.test(member.backend()))
                        .mapToInt(member -> member.flows().get())
                        .sum();
    }

    /** Returns the readiness of a service's backends, omitting those that are {@link Readiness#READY}. */
    public Map<Backend, Readiness> readiness(int vni, String service) {
        VirtualService found = services.get(Name.of(vni, service));
        return found == null ? Map.of() : found.readiness();
    }

    /**
     * Returns the ports on which this node avoids backends of a service, omitting the backends that have none.
     *
     * @param nowNanos the current time on the balancer's clock
     * @hidden
     */
    @SuppressWarnings("exports")
    public Map<Backend, List<AvoidedPort>> avoided(int vni, String service, long nowNanos) {
        VirtualService found = services.get(Name.of(vni, service));
        return found == null ? Map.of() : found.avoided(nowNanos);
    }

    /**
     * Returns whether a draining backend on the given node has sent a packet of one of its flows.
     *
     * @param sinceNanos the start of the period, on the balancer's clock
     */
    public boolean hasHeardFrom(int vni, String service, String backendNode, long sinceNanos) {
        return membersOn(vni, service, backendNode).stream()
                .anyMatch(each -> each.history().isHeardSince(sinceNanos));
    }

    /**
     * Returns whether this node has flows to a backend on the given node.
     *
     * @hidden
     */
    public boolean hasFlowsTo(int vni, String service, String backendNode) {
        return membersOn(vni, service, backendNode).stream()
                .anyMatch(each -> each.flows().get() > 0);
    }

    /**
     * Returns a backend if this node has flows to it and it is not unhealthy, or else null.
     *
     * @hidden
     */
    public @Nullable Backend inUse(int vni, String service, String backendNode, String name) {
        return membersOn(vni, service, backendNode).stream()
                .filter(each -> each.flows().get() > 0)
                .map(Member::backend)
                .filter(each -> each.name().equals(name) && each.state() != Backend.State.UNHEALTHY)
                .findAny()
                .orElse(null);
    }

    private List<Member> membersOn(int vni, String service, String backendNode) {
        VirtualService found = services.get(Name.of(vni, service));
        return found == null ? List.of() : found.membersOn(backendNode);
    }

    /** Like {@link #serviceAt}, but returns the data path's view of the service. */
    @Nullable
    VirtualService virtualServiceAt(int vni, long high, long low) {
        return servicesByVip.get(vni, high, low);
    }

    /** Returns the service with the given ID, or null if it was removed and has no flows left. */
    @Nullable
    VirtualService virtualService(int id) {
        return servicesById.get(0, 0, id);
    }

    /** Returns the backend with the given ID, or null if it was removed and has no flows left. */
    @Nullable
    Member member(int id) {
        return members.get(0, 0, id);
    }

    /** Returns false if no backend has ever had the address. */
    boolean mayBeBackend(long high, long low) {
        return backendAddresses.mayContain(high, low);
    }

    /** Returns a new table with all the given changes applied atomically. */
    public ServiceTable with(Consumer<Edit> changes) {
        var edit = new Edit();
        try {
            changes.accept(edit);
        } finally {
            edit.isFinished = true;
        }
        return edit.commit();
    }

    /** A set of changes to a table. Not thread-safe, and valid only inside {@link #with}. */
    public final class Edit {
        private TreePMap<Name, VirtualService> newServices = services;
        private TreePMap<Name, NamedEndpoint> newEndpoints = endpoints;
        private final AddressMap.Edit<VirtualService> vipEdit = servicesByVip.edit();
        private final AddressMap.Edit<NamedEndpoint> addressEdit = endpointsByAddress.edit();
        private final AddressMap.Edit<VirtualService> idEdit = servicesById.edit();
        private final AddressMap.Edit<Member> memberEdit = members.edit();
        private final List<Member> newRemovedBackends = new ArrayList<>(removedBackends);
        private final List<VirtualService> newRemovedServices = new ArrayList<>(removedServices);
        private int newNextId = nextId;
        private boolean isFinished;

        private Edit() {}

        /**
         * Returns the network's service with the given name, ignoring case, or null if there is none. The result
         * reflects the changes made so far.
         */
        public @Nullable Service service(Vni network, String name) {
            VirtualService found = newServices.get(Name.of(network.value(), name));
            return found == null ? null : found.service();
        }

        /** Like {@link ServiceTable#readiness}, but reflects the changes made so far. */
        public Map<Backend, Readiness> readiness(Vni network, String service) {
            VirtualService found = newServices.get(Name.of(network.value(), service));
            return found == null ? Map.of() : found.readiness();
        }

        /**
         * Adds a service, or replaces the service with the same name.
         *
         * @throws IllegalArgumentException if another service has one of its VIPs; the call then has no effect
         */
        public void putService(Service service) {
            putService(service, Map.of());
        }

        /**
         * Like {@link #putService(Service)}, with the readiness of the backends. A healthy backend that is not ready is
         * treated as unhealthy, and a backend that the map omits is {@link Readiness#READY}.
         */
        public void putService(Service service, Map<Backend, Readiness> readiness) {
            checkOpen();
            readiness.values().forEach(each -> Objects.requireNonNull(each, "readiness"));
            int vni = service.network().value();
            Name name = Name.of(vni, service.name());
            VirtualService before = newServices.get(name);
            int id = before == null ? newNextId++ : before.id();
            for (IpAddress vip : service.vips()) {
                VirtualService other = vipEdit.get(vni, vip.high(), vip.low());
                if (other != null && other.id() != id) {
                    throw new IllegalArgumentException(
                            "VIP " + vip + " of service \"" + service.name() + "\" is already used by service \""
                                    + other.service().name() + "\": choose another VIP");
                }
            }
            if (before != null) {
                removeVips(before.service());
            }
            List<Member> old = before == null ? List.of() : before.members();
            Map<Member.Key, Member> unclaimed = LinkedHashMap.newLinkedHashMap(old.size());
            old.forEach(member -> unclaimed.put(Member.Key.of(member.backend()), member));
            var all = new ArrayList<Member>(service.backends().size());
            for (Backend backend : service.backends()) {
                Member member = unclaimed.remove(Member.Key.of(backend));
                Member updated = (member == null ? Member.create(newNextId++, id, backend) : member)
                        .with(backend, readiness.getOrDefault(backend, Readiness.READY));
                memberEdit.put(0, 0, updated.id(), updated);
                backend.addresses().forEach(backendAddresses::add);
                all.add(updated);
            }
            unclaimed.values().forEach(member -> newRemovedBackends.add(member.asRemoved()));
            var updated = new VirtualService(id, service, all, before, node);
            newServices = newServices.plus(name, updated);
            idEdit.put(0, 0, id, updated);
            for (IpAddress vip : service.vips()) {
                vipEdit.put(vni, vip.high(), vip.low(), updated);
            }
        }

        /** Removes a service and terminates its flows. Does nothing if there is no such service. */
        public void removeService(Vni network, String service) {
            checkOpen();
            Name name = Name.of(network.value(), service);
            VirtualService before = newServices.get(name);
            if (before != null) {
                newServices = newServices.minus(name);
                removeVips(before.service());
                newRemovedServices.add(before);
                before.members().forEach(member -> newRemovedBackends.add(member.asRemoved()));
            }
        }

        /** Adds an endpoint, or replaces the endpoint with the same name. */
        public void putEndpoint(NamedEndpoint endpoint) {
            checkOpen();
            removeEndpoint(endpoint.network(), endpoint.name());
            newEndpoints = newEndpoints.plus(Name.of(endpoint.network().value(), endpoint.name()), endpoint);
            for (IpAddress address : endpoint.addresses()) {
                addressEdit.put(endpoint.network().value(), address.high(), address.low(), endpoint);
            }
        }

        /** Removes an endpoint. Does nothing if there is no such endpoint. */
        public void removeEndpoint(Vni network, String endpoint) {
            checkOpen();
            Name name = Name.of(network.value(), endpoint);
            NamedEndpoint before = newEndpoints.get(name);
            if (before == null) {
                return;
            }
            newEndpoints = newEndpoints.minus(name);
            int vni = network.value();
            for (IpAddress address : before.addresses()) {
                if (before.equals(addressEdit.get(vni, address.high(), address.low()))) {
                    addressEdit.remove(vni, address.high(), address.low());
                }
            }
        }

        private void removeVips(Service service) {
            for (IpAddress vip : service.vips()) {
                vipEdit.remove(service.network().value(), vip.high(), vip.low());
            }
        }

        /**
         * Discards removed backends and services that have no flows left. If they still have flows, they remain
         * accessible by ID, because the service's VIP is needed as the source address of the RSTs sent to clients.
         */
        private void discardUnreferenced() {
            newRemovedBackends.removeIf(member -> {
                boolean isUnreferenced = member.flows().get() == 0;
                if (isUnreferenced) {
                    memberEdit.remove(0, 0, member.id());
                } else {
                    memberEdit.put(0, 0, member.id(), member);
                }
                return isUnreferenced;
            });
            var needed = new HashSet<Integer>();
            newRemovedBackends.forEach(member -> needed.add(member.serviceId()));
            newRemovedServices.removeIf(service -> {
                boolean isUnreferenced = !needed.contains(service.id());
                if (isUnreferenced) {
                    idEdit.remove(0, 0, service.id());
                }
                return isUnreferenced;
            });
        }

        private ServiceTable commit() {
            discardUnreferenced();
            return new ServiceTable(
                    node,
                    newServices,
                    newEndpoints,
                    vipEdit.commit(),
                    addressEdit.commit(),
                    idEdit.commit(),
                    memberEdit.commit(),
                    List.copyOf(newRemovedBackends),
                    List.copyOf(newRemovedServices),
                    backendAddresses,
                    newNextId);
        }

        private void checkOpen() {
            if (isFinished) {
                throw new IllegalStateException("this edit is finished: make all changes inside ServiceTable.with");
            }
        }
    }
}
