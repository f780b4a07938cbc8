package io.dunlin.node.state.addresses;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.ipam.Usage;

/** Warns when a pool or a subnet becomes 80 % and 95 % full, and again only after it has been less than 70 % full. Not thread-safe. */
final class FillWarning {
    private static final PrintableLog LOG = PrintableLog.of(FillWarning.class);

    private final String self;
    private int warnedAt;

    FillWarning(String self) {
        this.self = self;
    }

    void check(Usage usage) {
        double percent = 100.0 * (usage.size() - usage.free()) / usage.size();
        int level = percent >= 95 ? 95 : percent >= 80 ? 80 : 0;
        if (level > warnedAt) {
            LOG.warn("node {}: {} % of {} are allocated or in quarantine: {}", self, level, usage.pool(), usage);
        }
        warnedAt = percent < 70 ? 0 : Math.max(warnedAt, level);
    }
}
