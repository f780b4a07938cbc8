package io.dunlin.node.edge.gateway;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.platform.KernelRoute;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the destinations that a workload routes through another endpoint, such as a VPN container. A TUN device does not
 * pass on a packet's next hop, so the gateway would send such traffic out through the host, past that endpoint. A packet
 * does not show which rule has routed it either, so a route in any table counts, and any path of a multipath route. Confined to
 * the {@link HostSockets} thread.
 */
public final class NextHops {
    private static final PrintableLog LOG = PrintableLog.of(NextHops.class);

    static final String REFUSAL =
            "an endpoint cannot be a router for others, so traffic that a workload routes through one is"
                    + " refused: use a proxy in that endpoint, or share its network namespace";

    private static final long MAX_AGE = Duration.ofSeconds(1).toNanos();

    /** Reads a workload's routing tables. */
    @FunctionalInterface
    public interface Tables {
        List<List<KernelRoute>> read() throws IOException;
    }

    private final String endpoint;
    private final Tables tables;
    private final Predicate<IpAddress> isEndpoint;

    private @Nullable List<List<KernelRoute>> routes;
    private long readNanos;
    private boolean hasWarned;
    private boolean hasFailed;

    /**
     * Creates an instance that reads the tables when they are first needed.
     *
     * @param isEndpoint tests whether an address is in the network, but is not its gateway
     */
    public NextHops(String endpoint, Tables tables, Predicate<IpAddress> isEndpoint) {
        this.endpoint = endpoint;
        this.tables = tables;
        this.isEndpoint = isEndpoint;
    }

    /** Returns the endpoint through which the workload routes a destination, or null if it uses the gateway. */
    @Nullable
    IpAddress endpointFor(IpAddress destination, long nowNanos) {
        for (List<KernelRoute> table : routes(nowNanos)) {
            IpAddress router = endpointIn(table, destination);
            if (router != null) {
                return router;
            }
        }
        return null;
    }

    private @Nullable IpAddress endpointIn(List<KernelRoute> table, IpAddress destination) {
        for (KernelRoute route : KernelRoute.preferred(table, destination)) {
            IpAddress router = route.nextHop();
            if (isEndpoint.test(router)) {
                if (!hasWarned) {
                    hasWarned = true;
                    LOG.warn("endpoint {} routes {} via {}, but " + REFUSAL, endpoint, route.destination(), router);
                }
                return router;
            }
        }
        return null;
    }

    private List<List<KernelRoute>> routes(long nowNanos) {
        List<List<KernelRoute>> known = routes == null ? List.of() : routes;
        if (routes == null || nowNanos - readNanos >= MAX_AGE) {
            try {
                known = tables.read();
            } catch (IOException e) {
                // The workload has just exited, or its container engine's mounts are not visible to the node.
                if (!hasFailed) {
                    hasFailed = true;
                    LOG.warn(
                            "endpoint {}: cannot read its routes, so traffic that it routes through another endpoint may leave through the host: {}",
                            endpoint,
                            e.toString());
                }
            }
            routes = known;
            readNanos = nowNanos;
        }
        return known;
    }
}
