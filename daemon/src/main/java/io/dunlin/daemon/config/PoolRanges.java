package io.dunlin.daemon.config;

import io.dunlin.ipam.AddressPool;
import io.dunlin.ipam.Family;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Refusal;
import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import io.dunlin.ipam.Subnet;
import io.dunlin.overlay.input.BadInput;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds address pools from user input: a list of ranges, and one mask length for all of them. */
public final class PoolRanges {
    public static final int IPV4_MASK = 24;
    public static final int IPV6_MASK = 64;

    private static final List<String> DEFAULT_RANGES = List.of("10.0.0.0/8");

    private PoolRanges() {}

    /**
     * Returns one pool per range, in the given order. The pools are not validated.
     *
     * @param ranges the ranges, or none for 10.0.0.0/8
     * @param maskLength the prefix length of allocated subnets, or null for {@value #IPV4_MASK} (IPv4) and
     *     {@value #IPV6_MASK} (IPv6)
     * @throws BadInput if a range is malformed
     */
    public static IpamConfig of(List<String> ranges, @Nullable Integer maskLength) {
        IpamConfig config = IpamConfig.of();
        for (String text : ranges.isEmpty() ? DEFAULT_RANGES : ranges) {
            switch (Subnet.read(text)) {
                case Granted<Subnet>(Subnet range) -> {
                    int defaultMask = range.family() == Family.IPV4 ? IPV4_MASK : IPV6_MASK;
                    config = config.pool(new AddressPool(range, maskLength == null ? defaultMask : maskLength));
                }
                case Refused<Subnet>(Refusal why) -> throw new BadInput(why.message());
            }
        }
        return config;
    }
}
