package io.dunlin.node.background;

import static io.dunlin.node.background.NodeLog.LOG;

import io.dunlin.gossip.Row;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.ClusterStats;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Counts the rejected announcements of other nodes, and logs the first for each node and reason. Guarded by the node's
 * lock.
 */
public final class Refusals {
    private final String self;
    private final Map<ClusterStats.Refusal, Long> counts = new EnumMap<>(ClusterStats.Refusal.class);
    private final LogOnce warned = new LogOnce();

    public Refusals(String self) {
        this.self = self;
    }

    /** Counts a rejection, and logs the human-readable {@code why} if it is the first for this node and reason. */
    public void refuse(ClusterStats.Refusal reason, String owner, String detail) {
        counts.merge(reason, 1L, Long::sum);
        if (warned.isNew(reason + " " + owner)) {
            LOG.warn(
                    "node {}: rejected an announcement of node {}: {}; further ones of this kind are only counted",
                    self,
                    owner,
                    detail);
        }
    }

    /** Decodes another node's row. If it is malformed, counts a rejection and returns null. */
    public <T> @Nullable T read(Row row, String kind, Function<Bytes, Optional<T>> decoder) {
        T record = decoder.apply(row.value()).orElse(null);
        if (record == null) {
            refuse(
                    ClusterStats.Refusal.MALFORMED,
                    row.owner(),
                    "its " + kind + " row \"" + row.key() + "\" is malformed");
        }
        return record;
    }

    /** Returns a snapshot of the counts by reason. */
    public Map<ClusterStats.Refusal, Long> counts() {
        return Map.copyOf(counts);
    }
}
