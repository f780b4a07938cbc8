package io.dunlin.lb.dns;

import io.dunlin.lb.Backend;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.Service;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The addresses that a name resolves to, for the services that share the name.
 *
 * @param ofName the virtual IPs, and the healthy backends of the services in DNS round robin mode. If there are none,
 *     the last resort, or else the starting backends, which can thus find each other
 * @param ofTasks the addresses of {@code tasks.NAME}: the healthy and the starting backends, or else the last resort
 */
record ServiceAddresses(List<IpAddress> ofName, List<IpAddress> ofTasks) {
    static ServiceAddresses of(List<Service> services, Function<Service, Map<Backend, Readiness>> readinessOf) {
        var ready = new LinkedHashSet<IpAddress>();
        var starting = new LinkedHashSet<IpAddress>();
        var tasks = new LinkedHashSet<IpAddress>();
        var lastResort = new LinkedHashSet<IpAddress>();
        for (Service service : services) {
            ready.addAll(service.vips());
            Map<Backend, Readiness> reported = readinessOf.apply(service);
            for (Backend backend : service.backends()) {
                Readiness readiness = reported.getOrDefault(backend, Readiness.READY);
                boolean isHealthy = backend.state() == Backend.State.HEALTHY && readiness.isReady();
                if (isHealthy || readiness.isStarting() && backend.state() != Backend.State.DRAINING) {
                    tasks.addAll(backend.addresses());
                    if (service.mode() == Service.Mode.DNS_ROUND_ROBIN) {
                        (isHealthy ? ready : starting).addAll(backend.addresses());
                    }
                } else if (readiness.isLastResort() && backend.state() == Backend.State.DRAINING) {
                    lastResort.addAll(backend.addresses());
                }
            }
        }
        var unready = lastResort.isEmpty() ? starting : lastResort;
        return new ServiceAddresses(
                List.copyOf(ready.isEmpty() ? unready : ready), List.copyOf(tasks.isEmpty() ? lastResort : tasks));
    }
}
