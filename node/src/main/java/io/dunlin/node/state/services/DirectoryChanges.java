package io.dunlin.node.state.services;

import io.dunlin.lb.Backend;
import io.dunlin.lb.NamedEndpoint;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.Service;
import io.dunlin.lb.ServiceTable;
import io.dunlin.lb.dns.internal.ServiceDirectory;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The services and endpoint names that differ from the published service table. They are applied in one edit of the
 * service directory. Not thread-safe.
 */
final class DirectoryChanges {
    private final ServiceTable current;
    private final Map<NameInNetwork, @Nullable Service> services = new LinkedHashMap<>();
    private final Map<NameInNetwork, Map<Backend, Readiness>> readiness = new HashMap<>();
    private final Map<NameInNetwork, @Nullable NamedEndpoint> named = new LinkedHashMap<>();
    private final Map<NameInNetwork, Boolean> qualifiedOnly = new HashMap<>();
    private final Map<NameInNetwork, List<IpAddress>> endpointAliases = new HashMap<>();

    DirectoryChanges(ServiceTable current) {
        this.current = current;
    }

    /** Records a service and the readiness of its backends, unless both are unchanged. Null removes the service. */
    void setService(NameInNetwork name, @Nullable Service service, Map<Backend, Readiness> reported) {
        Service before = current.service(name.vni().value(), name.lowerCase());
        if (!Objects.equals(service, before)
                || !reported.equals(current.readiness(name.vni().value(), name.lowerCase()))) {
            readiness.put(name, reported);
            services.put(name, service);
        }
    }

    /** Records an endpoint, unless it is unchanged. Null removes the endpoint. */
    void setEndpoint(NameInNetwork name, @Nullable NamedEndpoint endpoint) {
        if (!Objects.equals(endpoint, current.endpoint(name.vni().value(), name.lowerCase()))) {
            named.put(name, endpoint);
        }
    }

    /** Records the names that start or stop resolving only with the network's name. */
    void setQualifiedOnly(Map<NameInNetwork, Boolean> names) {
        qualifiedOnly.putAll(names);
    }

    /** Returns the addresses that an endpoint's name has after the changes that have been recorded so far. */
    List<IpAddress> addressesOf(NameInNetwork name) {
        NamedEndpoint endpoint = named.containsKey(name)
                ? named.get(name)
                : current.endpoint(name.vni().value(), name.lowerCase());
        return endpoint == null ? List.of() : endpoint.addresses();
    }

    /** Records the addresses of endpoint aliases. An alias without addresses is removed. */
    void setEndpointAliases(Map<NameInNetwork, List<IpAddress>> aliases) {
        endpointAliases.putAll(aliases);
    }

    boolean isEmpty() {
        return services.isEmpty() && named.isEmpty() && qualifiedOnly.isEmpty() && endpointAliases.isEmpty();
    }

    Set<NameInNetwork> services() {
        return services.keySet();
    }

    void applyTo(ServiceDirectory.Edit edit) {
        // Removals come first, or an endpoint would take along the PTR record of a service with its name and address.
        removeEndpoints(edit);
        putServices(edit);
        named.values().stream().filter(Objects::nonNull).forEach(edit::putEndpoint);
        endpointAliases.forEach((name, addresses) -> edit.putEndpointAlias(name.vni(), name.lowerCase(), addresses));
        qualifiedOnly.forEach((name, isSet) -> edit.setQualifiedOnly(name.vni(), name.lowerCase(), isSet));
    }

    /**
     * Updates the service directory in two passes. The first pass releases the old virtual IPs, because a virtual IP
     * may move from one service to another. The second pass writes the new service definitions.
     */
    private void putServices(ServiceDirectory.Edit edit) {
        services.forEach((name, service) -> {
            Service before = edit.service(name.vni(), name.lowerCase());
            if (before == null) {
                return;
            }
            if (service == null) {
                edit.removeService(name.vni(), before.name());
            } else if (!before.vips().equals(service.vips())) {
                edit.putService(withoutVips(before));
            }
        });
        services.forEach((name, service) -> {
            if (service != null) {
                edit.putService(service, readiness.getOrDefault(name, Map.of()));
            }
        });
    }

    private static Service withoutVips(Service service) {
        return new Service(
                service.network(),
                service.name(),
                service.mode(),
                List.of(),
                service.ports(),
                service.strategy(),
                service.prefersLocal(),
                service.timeouts(),
                service.backends());
    }

    private void removeEndpoints(ServiceDirectory.Edit edit) {
        for (NameInNetwork name : named.keySet()) {
            NamedEndpoint before = current.endpoint(name.vni().value(), name.lowerCase());
            if (before != null) {
                edit.removeEndpoint(name.vni(), before.name());
            }
        }
    }
}
