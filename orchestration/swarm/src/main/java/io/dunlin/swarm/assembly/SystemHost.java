package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.Host;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.ipam.AddressPool;
import io.dunlin.node.platform.DefaultPools;
import io.dunlin.node.platform.HostRangeReader;
import io.dunlin.node.platform.HostRanges;
import io.dunlin.node.state.addresses.IpamAddresses;
import io.dunlin.swarm.tasks.GrantedHostnames;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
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

    /** Reads this host's routes. They are no part of {@link #get}, because a swarm in memory has no host. */
    static Host.PoolSearch search(List<AddressPool> pools) throws IOException {
        HostRanges ranges = HostRangeReader.read().withoutRoutesOver(pools);
        return new Host.PoolSearch(
                DefaultPools.order(pools, ranges),
                ranges.cidrs().stream().map(IpamAddresses::subnet).toList());
    }
}
