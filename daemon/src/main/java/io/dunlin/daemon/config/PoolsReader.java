package io.dunlin.daemon.config;

import io.dunlin.common.text.GoDuration;
import io.dunlin.ipam.IpamConfig;
import io.dunlin.ipam.Subnet;
import io.dunlin.node.PoolsConfig;
import io.dunlin.overlay.input.BadInput;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the {@code pools} section of the configuration file. */
final class PoolsReader {
    private PoolsReader() {}

    static PoolsConfig read(MappingReader top, PathResolver files) {
        if (!top.has("pools")) {
            return PoolsConfig.DEFAULT;
        }
        var from = top.mapping(
                "pools",
                "{ranges: [10.20.0.0/16], maskLength: 26}",
                "ranges",
                "maskLength",
                "exclude",
                "quarantine",
                "stateFile",
                "patience",
                "reclaimAfter");
        var file = from.optional("stateFile", "/var/lib/dunlin/pools", files::stateFile);
        var timeout = from.optional("patience", "5s", GoDuration::parse);
        var reclaimAfter = from.optional("reclaimAfter", "24h", GoDuration::parse);
        List<String> ranges = from.list("ranges", "10.20.0.0/16", Function.identity());
        @Nullable Integer mask = from.has("maskLength") ? Integer.valueOf(from.integer("maskLength", 26, 0)) : null;
        List<Subnet> excluded = from.list("exclude", "10.20.7.0/24", Subnet::parse);
        var quarantine = from.optional("quarantine", "1m", GoDuration::parse);
        // The values are read first, because their errors already have a location.
        try {
            IpamConfig ipam = PoolRanges.of(ranges, mask).exclude(excluded.toArray(Subnet[]::new));
            PoolsConfig pools =
                    PoolsConfig.DEFAULT.ranges(quarantine.map(ipam::quarantine).orElse(ipam));
            pools = file.map(pools::stateFile).orElse(pools);
            pools = timeout.map(pools::patience).orElse(pools);
            return reclaimAfter.map(pools::reclaimAfter).orElse(pools);
        } catch (IllegalArgumentException | BadInput e) {
            throw new BadInput(from.location() + e.getMessage(), e);
        }
    }
}
