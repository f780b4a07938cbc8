package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.Host;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.ipam.Subnet;
import io.dunlin.node.platform.HostRoutes;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.swarm.tasks.GrantedHostnames;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Provides the system clock and the secure random source. All other classes receive them as arguments. */
public final class SystemHost {
    private static final Supplier<Clock> CLOCK = Clock::systemUTC;
    private static final Supplier<SecureRandom> ENTROPY = SecureRandom::new;

    private SystemHost() {}

    /** Returns a host with a new supervisor. */
    public static Host get() {
        return Host.of(CLOCK.get(), ENTROPY.get())
                .hostnames(new GrantedHostnames())
                .supervisor(Supervisor.standalone());
    }

    /** Lists this host's routes. They are no part of {@link #get}, because a swarm in memory has no host. */
    static Map<Subnet, String> routes() throws IOException {
        var routes = new LinkedHashMap<Subnet, String>();
        HostRoutes.list().forEach((route, device) -> routes.put(IpamAddresses.subnet(route), device));
        return routes;
    }
}
