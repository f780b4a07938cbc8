package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.shortages.FailingAllocations;
import io.dunlin.shortages.HeapShortage;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Fails each allocation of two members in turn, while one of them changes its rows, fails and restarts. */
@Tag("slow")
@ExtendWith(FailingAllocations.class)
class TableShortageTest {
    private static final Duration BRIEFLY = Duration.ofMillis(700);
    private static final Duration RECOVERY = Duration.ofSeconds(15);

    /** What a watcher has been told. */
    private static final class Mirror implements TableWatcher {
        final Set<Row> rows = new HashSet<>();
        boolean hasRetainedRows;

        @Override
        public void changed(RowChange change) {
            if (change instanceof RowChange.Updated updated) {
                rows.remove(updated.before());
            }
            if (change instanceof RowChange.Removed(var row, var cause)) {
                rows.remove(row);
                hasRetainedRows |= cause == RowChange.Cause.OWNER_FAILED;
            } else {
                rows.add(change.row());
            }
        }

        @Override
        public void forgot(String owner) {
            hasRetainedRows = false;
        }
    }

    private static final class Run {
        final TableCluster cluster = new TableCluster(42);
        final Mirror mirror = new Mirror();
        final HeapShortage shortage;

        Run(HeapShortage shortage) {
            this.shortage = shortage;
            cluster.pushPullInterval = Duration.ofDays(1);
            cluster.startAll(List.of("reader", "writer"));
            var _ = table("reader").watch(mirror);
            cluster.run(BRIEFLY);
        }

        Table table(String member) {
            return cluster.node(member).tables.table("t");
        }

        /** Repeats a write that has failed, as a node does. */
        void write(Supplier<CompletableFuture<?>> request) throws Exception {
            var _ = request.get();
            if (!shortage.allows(() -> cluster.run(Duration.ofNanos(1)))) {
                var _ = request.get();
            }
        }

        void assertRowsBecome(String... expected) throws Exception {
            if (!shortage.allows(() -> cluster.run(BRIEFLY)) || !rows().equals(List.of(expected))) {
                cluster.run(RECOVERY);
            }
            assertThat(rows()).containsExactly(expected);
            assertThat(mirror.rows).isEqualTo(new HashSet<>(table("reader").rows()));
        }

        private List<String> rows() {
            return table("reader").rows().stream()
                    .map(row -> row.key() + "=" + row.value().text())
                    .toList();
        }
    }

    @Test
    void theRowsAndTheirWatchersRecover() throws Exception {
        HeapShortage.atEachAllocation(shortage -> {
            var run = new Run(shortage);
            run.write(() -> run.table("writer").put("a", Bytes.utf8("1")));
            run.write(() -> run.table("writer").put("b", Bytes.utf8("1")));
            run.assertRowsBecome("a=1", "b=1");

            run.write(() -> run.table("writer").put("a", Bytes.utf8("2")));
            run.write(() -> run.table("writer").remove("b"));
            run.assertRowsBecome("a=2");

            run.cluster.crash("writer");
            run.assertRowsBecome();
            assertThat(run.mirror.hasRetainedRows).isTrue();

            run.cluster.start("writer");
            run.write(() -> run.table("writer").put("c", Bytes.utf8("3")));
            run.assertRowsBecome("c=3");
            assertThat(run.mirror.hasRetainedRows).isFalse();
            run.cluster.run(RECOVERY);
            assertThat(run.cluster.node("reader").tables.stats().rows()).isEqualTo(1);
            assertThat(((TableLayer) run.cluster.node("reader").layer).summary())
                    .isEqualTo(((TableLayer) run.cluster.node("writer").layer).summary());
        });
    }
}
