package io.dunlin.lb;

import io.dunlin.lb.internal.LegalName;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint that receives traffic for a service. Immutable; the modifier methods return a copy.
 *
 * @param name the endpoint's name, unique among the service's backends on the same node
 * @param addresses the endpoint's addresses: at least one, and at most one per IP version
 * @param node the name of the node that hosts the endpoint
 * @param weight the backend's share of new flows relative to the other backends, from 1 to {@value #MAX_WEIGHT}
 * @param state the state, which determines whether the backend receives new flows and keeps existing ones
 * @param drainUntilNanos the time at which the remaining flows of a draining backend are reset, on the data path's
 *     monotonic clock; ignored in other states
 */
public record Backend(
        String name, List<IpAddress> addresses, String node, int weight, State state, long drainUntilNanos) {
    public static final int MAX_WEIGHT = 100;

    /** The health state of a backend. */
    public enum State {
        /** The backend receives new flows. */
        HEALTHY,
        /**
         * The backend keeps its existing flows until the drain deadline. It receives no new ones, except as the
         * {@linkplain Readiness#asLastResort last resort}.
         */
        DRAINING,
        /** The backend receives no traffic. Its TCP flows are reset, and its other flows move to another backend. */
        UNHEALTHY
    }

    public Backend {
        Objects.requireNonNull(state, "state");
        LegalName.check("backend", name);
        LegalName.check("node", node);
        addresses = Service.checkAddresses("backend \"" + name + "\"", addresses);
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException(
                    "backend \"" + name + "\" has no address: expected an IPv4 address, an IPv6 address, or both");
        }
        if (weight < 1 || weight > MAX_WEIGHT) {
            throw new IllegalArgumentException(
                    "invalid weight " + weight + " for backend \"" + name + "\": expected 1 to " + MAX_WEIGHT);
        }
    }

    /**
     * Returns a stateful predicate that filters out duplicate backends. Two backends of a service may share a name only
     * if they are on different nodes and have different addresses. Such backends occur when several nodes use the same
     * configuration file.
     */
    public static Predicate<Backend> distinct() {
        var nodes = new HashSet<List<String>>();
        var addressesByName = new HashMap<String, Set<List<IpAddress>>>();
        return backend -> nodes.add(List.of(backend.name, backend.node))
                && addressesByName
                        .computeIfAbsent(backend.name, _ -> new HashSet<>())
                        .add(backend.addresses);
    }

    /** Returns a healthy backend with weight 1. */
    public static Backend of(String name, String node, IpAddress... addresses) {
        return new Backend(name, List.of(addresses), node, 1, State.HEALTHY, 0);
    }

    public Backend weight(int weight) {
        return new Backend(name, addresses, node, weight, state, drainUntilNanos);
    }

    public Backend healthy() {
        return new Backend(name, addresses, node, weight, State.HEALTHY, 0);
    }

    /**
     * Returns a copy of this backend in the draining state, in which it receives no new flows. Flows that are still
     * open at the deadline are reset.
     */
    public Backend draining(long deadlineNanos) {
        return new Backend(name, addresses, node, weight, State.DRAINING, deadlineNanos);
    }

    public Backend unhealthy() {
        return new Backend(name, addresses, node, weight, State.UNHEALTHY, 0);
    }

    /** Returns the backend's address of the given IP version, or null if it has none. */
    public @Nullable IpAddress address(boolean ipv4) {
        return Service.ofVersion(addresses, ipv4);
    }
}
