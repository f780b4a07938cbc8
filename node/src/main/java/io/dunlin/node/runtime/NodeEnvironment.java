package io.dunlin.node.runtime;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.background.Limits;
import io.dunlin.node.platform.Platform;
import io.dunlin.vxlan.wire.IpAddress;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.function.LongSupplier;

/**
 * The facts about a node and its host that do not change while it runs.
 *
 * @param dataPath the node's own address on the underlay
 * @param reachedAt the address at which other nodes reach it. Behind NAT, it differs from the data-path address
 * @param nanoClock the monotonic clock, in nanoseconds
 * @param wallClock the wall clock, in milliseconds since the epoch
 */
public record NodeEnvironment(
        NodeConfig config,
        IpAddress dataPath,
        IpAddress reachedAt,
        int underlayMtu,
        Platform platform,
        LongSupplier nanoClock,
        LongSupplier wallClock,
        SecureRandom entropy,
        ErrorLog errors,
        Limits limits) {
    public String name() {
        return config.name();
    }

    public Supervisor supervisor() {
        return errors.supervisor();
    }

    public Instant now() {
        return Instant.ofEpochMilli(wallClock.getAsLong());
    }
}
