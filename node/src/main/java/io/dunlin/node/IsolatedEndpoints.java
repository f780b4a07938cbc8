package io.dunlin.node;

import io.dunlin.node.edge.dns.NodeDns;
import io.dunlin.node.state.services.Isolation;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks which of a node's endpoints are {@linkplain EndpointOptions#isolated isolated}, and applies that to the data
 * path and to DNS. Guarded by the node's lock, except for {@link #contains}.
 */
final class IsolatedEndpoints {
    private final Isolation filter;
    private final NodeDns names;

    /** The endpoints to isolate when they are attached. They outlive their network, which the node may rejoin. */
    private final Set<Key> requested = ConcurrentHashMap.newKeySet();

    private final Set<Key> attached = ConcurrentHashMap.newKeySet();

    private record Key(String network, String endpoint) {
        static Key of(OverlayNetwork network, String endpoint) {
            return new Key(network.spec().name().toLowerCase(Locale.ROOT), endpoint.toLowerCase(Locale.ROOT));
        }
    }

    IsolatedEndpoints(Isolation filter, NodeDns names) {
        this.filter = filter;
        this.names = names;
    }

    /** See {@link OverlayNetwork#isolate}. */
    void request(OverlayNetwork network, String name, boolean isIsolated) {
        if (isIsolated) {
            requested.add(Key.of(network, name));
            network.endpoints().stream()
                    .filter(endpoint -> endpoint.spec().name().equalsIgnoreCase(name))
                    .forEach(endpoint -> attached(network, endpoint));
        } else {
            requested.remove(Key.of(network, name));
        }
    }

    /** Isolates an endpoint if that is required. For a new endpoint, call this before its routes are published. */
    void attached(OverlayNetwork network, Endpoint endpoint) {
        EndpointSpec spec = endpoint.spec();
        Key key = Key.of(network, spec.name());
        if (endpoint.options().isIsolated() || requested.contains(key)) {
            attached.add(key);
            filter.add(network.vni(), spec.addresses(), network.spec().subnets());
            names.isolate(network.vni(), spec);
        }
    }

    /** Forgets an endpoint whose device the workers have released. */
    void detached(OverlayNetwork network, Endpoint endpoint) {
        attached.remove(Key.of(network, endpoint.spec().name()));
        filter.remove(network.vni(), endpoint.spec().addresses());
    }

    /** Returns whether an endpoint is isolated, or will be once it is attached. Thread-safe. */
    boolean contains(OverlayNetwork network, String name) {
        Key key = Key.of(network, name);
        return requested.contains(key) || attached.contains(key);
    }
}
