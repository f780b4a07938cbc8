package io.dunlin.swarm.assembly;

import io.dunlin.cluster.manager.Host;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.function.Supplier;

/** The clock and the randomness of the machine that the program runs on: they come from here, and all else is given them. */
public final class ThisHost {
    private static final Supplier<Clock> CLOCK = Clock::systemUTC;
    private static final Supplier<SecureRandom> ENTROPY = SecureRandom::new;

    private ThisHost() {}

    public static Host get() {
        return Host.of(CLOCK.get(), ENTROPY.get());
    }
}
