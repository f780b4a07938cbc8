package io.dunlin.cli;

import io.dunlin.daemon.config.PoolRanges;
import io.dunlin.ipam.IpamConfig;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that define address pools. They have the same names as Docker's. */
final class PoolOptions {
    @Option(
            names = "--default-addr-pool",
            paramLabel = "CIDR",
            description =
                    "Add an address pool to allocate subnets from. Repeatable; each pool is exhausted before the next is used. Default: 10.0.0.0/8.")
    private @Nullable List<String> pools;

    @Option(
            names = "--default-addr-pool-mask-length",
            paramLabel = "LENGTH",
            description = "Set the prefix length of the subnets allocated from the pools. Default: "
                    + PoolRanges.IPV4_MASK + " for IPv4, " + PoolRanges.IPV6_MASK + " for IPv6.")
    private @Nullable Integer maskLength;

    boolean isPresent() {
        return pools != null || maskLength != null;
    }

    /**
     * Parses the pools, without checking that they are usable.
     *
     * @throws io.dunlin.overlay.input.BadInput if a pool is not in CIDR notation
     */
    IpamConfig config() {
        return PoolRanges.of(pools == null ? List.of() : pools, maskLength);
    }
}
