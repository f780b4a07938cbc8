package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.Host;
import io.dunlin.swarm.tasks.GrantedHostnames;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.function.Supplier;

/** Provides the system clock and the secure random source. All other classes receive them as arguments. */
public final class SystemHost {
    private static final Supplier<Clock> CLOCK = Clock::systemUTC;
    private static final Supplier<SecureRandom> ENTROPY = SecureRandom::new;

    private SystemHost() {}

    public static Host get() {
        return Host.of(CLOCK.get(), ENTROPY.get()).hostnames(new GrantedHostnames());
    }
}
