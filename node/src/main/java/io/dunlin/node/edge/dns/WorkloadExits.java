package io.dunlin.node.edge.dns;

import io.dunlin.node.EndpointSpec;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows which workloads have a way out of the overlay. Only their DNS queries are forwarded, because a query carries text to
 * the name's server. A way out is a gateway whose rules allow something, in any of the workload's networks, or {@linkplain
 * OtherInterfaces an interface that is not an endpoint}. Modified under the node's lock, and read by the worker threads.
 */
final class WorkloadExits implements ForwardingGate {
    private final Executor executor;
    private final LongSupplier nanoClock;

    /** The endpoints of each workload, which is a namespace or a single in-memory endpoint. */
    private final Map<Object, Map<Key, Attached>> workloads = new HashMap<>();

    /** An immutable snapshot that is replaced on each change. An address that is absent has no way out. */
    private volatile AddressMap<Exit> exits = AddressMap.empty();

    private record Key(Vni network, String name) {}

    private record Attached(EndpointSpec spec, Access access) {}

    /**
     * What one endpoint gives its workload.
     *
     * @param isWayOut whether the endpoint itself leads out, or its workload is the host
     * @param isRenamed whether a container engine chooses the name of its interface
     */
    record Access(boolean isWayOut, boolean isRenamed, OtherInterfaces.Routes routes) {}

    /** A certain way out, or the interfaces that may be one. */
    private record Exit(@Nullable OtherInterfaces interfaces) {
        static final Exit CERTAIN = new Exit(null);
    }

    /** Creates an instance that reads routes on the given executor. */
    WorkloadExits(Executor executor, LongSupplier nanoClock) {
        this.executor = executor;
        this.nanoClock = nanoClock;
    }

    /** Adds an endpoint, or replaces its access. */
    void put(Vni network, EndpointSpec endpoint, Access access) {
        Map<Key, Attached> endpoints = workloads.computeIfAbsent(workloadOf(network, endpoint), _ -> new HashMap<>());
        endpoints.put(new Key(network, endpoint.name()), new Attached(endpoint, access));
        publish(endpoints, exits.edit());
    }

    void remove(Vni network, EndpointSpec endpoint) {
        Object workload = workloadOf(network, endpoint);
        Map<Key, Attached> endpoints = workloads.get(workload);
        if (endpoints != null && endpoints.remove(new Key(network, endpoint.name())) != null) {
            AddressMap.Edit<Exit> edit = exits.edit();
            endpoint.addresses().forEach(address -> edit.remove(network.value(), address.high(), address.low()));
            publish(endpoints, edit);
            if (endpoints.isEmpty()) {
                workloads.remove(workload);
            }
        }
    }

    private static Object workloadOf(Vni network, EndpointSpec endpoint) {
        return endpoint.place() instanceof EndpointSpec.Place.InMemory
                ? new Key(network, endpoint.name())
                : endpoint.place();
    }

    private void publish(Map<Key, Attached> endpoints, AddressMap.Edit<Exit> edit) {
        Exit exit = endpoints.isEmpty() ? null : exitOf(List.copyOf(endpoints.values()));
        endpoints.forEach((key, each) -> {
            for (IpAddress address : each.spec().addresses()) {
                if (exit == null) {
                    edit.remove(key.network().value(), address.high(), address.low());
                } else {
                    edit.put(key.network().value(), address.high(), address.low(), exit);
                }
            }
        });
        exits = edit.commit();
    }

    private @Nullable Exit exitOf(List<Attached> endpoints) {
        Attached first = endpoints.getFirst();
        if (endpoints.stream().anyMatch(each -> each.access().isWayOut())) {
            return Exit.CERTAIN;
        }
        if (first.spec().place() instanceof EndpointSpec.Place.InMemory) {
            return null;
        }
        List<String> devices = endpoints.stream()
                .filter(each -> !each.access().isRenamed())
                .map(each -> each.spec().device())
                .toList();
        return new Exit(new OtherInterfaces(
                first.spec().name(),
                first.access().routes(),
                devices,
                endpoints.size() - devices.size(),
                executor,
                nanoClock));
    }

    @Override
    public Verdict verdict(int vni, IpAddress workload) {
        Exit exit = exits.get(vni, workload.high(), workload.low());
        if (exit == null) {
            return Verdict.REFUSE;
        }
        return exit.interfaces() == null ? Verdict.FORWARD : exit.interfaces().verdict();
    }

    @Override
    public void decide(int vni, IpAddress workload, Consumer<Verdict> result) {
        Exit exit = exits.get(vni, workload.high(), workload.low());
        if (exit == null || exit.interfaces() == null) {
            result.accept(exit == null ? Verdict.REFUSE : Verdict.FORWARD);
        } else {
            exit.interfaces().decide(result);
        }
    }
}
