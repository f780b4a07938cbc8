package io.dunlin.node.network.endpoints;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.edge.dns.NodeDns;
import io.dunlin.node.runtime.NodeLock;
import io.dunlin.node.state.services.Isolation;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks which of a node's endpoints are {@linkplain EndpointOptions#isolated isolated}, and applies that to the data
 * path and to DNS. Thread-safe.
 */
public final class IsolatedEndpoints {
    private final NodeLock lock;

    @GuardedBy("lock")
    private final Isolation filter;

    @GuardedBy("lock")
    private final NodeDns names;

    /** The endpoints to isolate when they are attached. They outlive their network, which the node may rejoin. */
    private final Set<Key> requested = ConcurrentHashMap.newKeySet();

    private final Set<Key> attached = ConcurrentHashMap.newKeySet();

    private record Key(String network, String endpoint) {
        static Key of(NetworkState network, String endpoint) {
            return new Key(network.name().toLowerCase(Locale.ROOT), endpoint.toLowerCase(Locale.ROOT));
        }
    }

    public IsolatedEndpoints(NodeLock lock, Isolation filter, NodeDns names) {
        this.lock = lock;
        this.filter = filter;
        this.names = names;
    }

    /** Records whether an endpoint is to be isolated, and isolates it now if it is attached. */
    public void request(NetworkState network, String name, boolean isIsolated) {
        synchronized (lock) {
            if (isIsolated) {
                requested.add(Key.of(network, name));
                network.endpoints().stream()
                        .filter(endpoint -> endpoint.name().equalsIgnoreCase(name) && !endpoint.isCutOff())
                        .forEach(endpoint -> attached(network, endpoint));
            } else {
                requested.remove(Key.of(network, name));
            }
        }
    }

    /** Isolates an endpoint if that is required. For a new endpoint, call this before its routes are published. */
    public void attached(NetworkState network, Attachment endpoint) {
        synchronized (lock) {
            EndpointSpec spec = endpoint.spec();
            Key key = Key.of(network, spec.name());
            if (endpoint.options().isIsolated() || requested.contains(key)) {
                attached.add(key);
                filter.add(network.vni(), spec.addresses(), network.spec().subnets());
                names.isolate(network.vni(), spec);
            }
        }
    }

    /** Forgets an endpoint whose device the workers have released. */
    public void detached(NetworkState network, Attachment endpoint) {
        synchronized (lock) {
            attached.remove(Key.of(network, endpoint.name()));
            filter.remove(network.vni(), endpoint.spec().addresses());
        }
    }

    /** Returns whether an endpoint is isolated, or will be once it is attached. Lock-free. */
    public boolean contains(NetworkState network, String name) {
        Key key = Key.of(network, name);
        return requested.contains(key) || attached.contains(key);
    }
}
