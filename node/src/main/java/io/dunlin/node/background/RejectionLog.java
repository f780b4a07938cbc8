package io.dunlin.node.background;

import io.dunlin.common.log.LogOnce;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.ClusterStats;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Counts the gossip announcements from other nodes that this node has rejected, and logs the first rejection for each
 * combination of node and reason. Guarded by the node's lock.
 */
public final class RejectionLog {
    private static final PrintableLog LOG = PrintableLog.of(RejectionLog.class);

    private final String self;
    private final Map<ClusterStats.Refusal, Long> counts = new EnumMap<>(ClusterStats.Refusal.class);
    private final LogOnce warned;

    public RejectionLog(String self) {
        this(self, new LogOnce());
    }

    private RejectionLog(String self, LogOnce warned) {
        this.self = self;
        this.warned = warned;
    }

    /** Returns a log for rows that are read again. It adds nothing to these counts, and logs only what this log has not. */
    public RejectionLog forReplay() {
        return new RejectionLog(self, warned);
    }

    /**
     * Counts a rejected gossip announcement. The human-readable {@code detail} is logged only once per announcing node
     * and reason.
     */
    public void reject(ClusterStats.Refusal reason, String owner, String detail) {
        counts.merge(reason, 1L, Long::sum);
        if (warned.isNew(reason + " " + owner)) {
            LOG.warn(
                    "node {}: rejected an announcement from node {}: {}; further rejections of this kind are counted but not logged",
                    self,
                    owner,
                    detail);
        }
    }

    /**
     * Decodes the record in a gossip table row from another node. If the record is malformed, counts a rejection and
     * returns null.
     */
    public <T> @Nullable T decode(Row row, String kind, Function<Bytes, Optional<T>> decoder) {
        T record = decoder.apply(row.value()).orElse(null);
        if (record == null) {
            reject(
                    ClusterStats.Refusal.MALFORMED,
                    row.owner(),
                    "its " + kind + " row \"" + row.key() + "\" is malformed");
        }
        return record;
    }

    public Map<ClusterStats.Refusal, Long> counts() {
        return Map.copyOf(counts);
    }
}
