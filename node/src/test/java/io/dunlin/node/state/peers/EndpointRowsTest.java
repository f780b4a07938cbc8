package io.dunlin.node.state.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.Metadata;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EndpointRowsTest implements EndpointRows.Gossiper {
    private static final String KEY = "7/web";
    private static final EndpointRecord WEB = new EndpointRecord(new Vni(7), 0, List.of(IpAddress.parse("10.0.0.2")));

    private final EndpointRows rows = new EndpointRows(this);
    private final List<String> written = new ArrayList<>();
    private final Queue<Runnable> timers = new ArrayDeque<>();
    private int signatures;

    @Override
    public void write(String key, @Nullable Bytes value) {
        written.add(
                value == null
                        ? "removed"
                        : EndpointRecord.decode(value)
                                .orElseThrow()
                                .metadata()
                                .entries()
                                .getOrDefault("n", "none"));
    }

    @Override
    public Metadata sign(String key, Metadata metadata) {
        signatures++;
        return metadata;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        assertThat(delay).isEqualTo(EndpointRows.METADATA_INTERVAL);
        timers.add(task);
    }

    private static EndpointRecord counting(int n) {
        return WEB.withMetadata(Metadata.of(Map.of("n", String.valueOf(n))));
    }

    @Test
    void constantChangesCostOneRowAndOneSignatureForEachInterval() {
        rows.announce(KEY, WEB);
        for (int n = 1; n <= 3000; n++) {
            rows.announce(KEY, counting(n));
            if (n % 1000 == 0) {
                timers.remove().run();
            }
        }
        timers.remove().run();

        assertThat(written).containsExactly("none", "1", "1000", "2000", "3000");
        assertThat(signatures).isEqualTo(4);
        assertThat(timers).as("an idle node has no timer").isEmpty();
    }

    @Test
    void anyOtherChangeTakesTheLatestMetadataAlongAtOnce() {
        rows.announce(KEY, counting(1));
        rows.announce(KEY, counting(2));
        rows.announce(KEY, counting(3));
        rows.announce(KEY, counting(3).withServices(ServiceRole.of("kv", 1), List.of()));
        assertThat(written).containsExactly("1", "2", "3");

        timers.remove().run();
        assertThat(written).hasSize(3);
    }

    @Test
    void aWaitingChangeDoesNotBringARemovedRowBack() {
        rows.announce(KEY, counting(1));
        rows.announce(KEY, counting(2));
        rows.announce(KEY, counting(3));
        rows.withdraw(KEY);
        timers.remove().run();

        assertThat(written).containsExactly("1", "2", "removed");
    }

    @Test
    void aNewGenerationRewritesOnlyTheRowsWithMetadata() {
        rows.announce(KEY, counting(1));
        rows.announce("7/other", WEB);
        rows.renewSignatures();

        assertThat(written).containsExactly("1", "none", "1");
    }
}
