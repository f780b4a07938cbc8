package io.dunlin.node.state.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.GossipListener;
import io.dunlin.gossip.Row;
import io.dunlin.gossip.Table;
import io.dunlin.gossip.TableLimits;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.testkit.Await;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.Test;

class OwnRowsTest {
    private static final Bytes VALUE = Bytes.copyOf(new byte[] {1});

    @Test
    void aRefusedRowIsWrittenOnceThereIsRoomUnlessItHasBeenWithdrawn() throws Exception {
        var twoRows = new TableLimits(2, 2, 1 << 20, 4096, Duration.ofMinutes(10), Duration.ofHours(1));
        var config = GossipConfig.named("n").listen("127.0.0.1:0").tables(twoRows);
        var timer = new ScheduledThreadPoolExecutor(1);
        var rows = new OwnRows("n", timer);
        try (Gossip gossip = Gossip.start(config, new GossipListener() {})) {
            Table table = gossip.tables().table("t");
            for (String key : new String[] {"a", "b", "withdrawn", "wanted"}) {
                rows.put(table, key, VALUE);
            }
            Await.await(() -> timer.getQueue().size() == 1);

            rows.remove(table, "withdrawn");
            rows.remove(table, "a");
            rows.remove(table, "b");
            rows.retry();

            table.remove("none").get();
            assertThat(table.rows()).extracting(Row::key).containsExactly("wanted");
        } finally {
            rows.close();
        }
    }
}
