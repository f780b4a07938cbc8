package io.dunlin.lb;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpProtocol;
import io.dunlin.vxlan.wire.Memory;
import java.util.ArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FlowShardFairnessTest {
    private static final int QUIET = 1;
    private static final int GREEDY = 2;
    private static final int SERVICE = 3;

    private final FlowKey key = new FlowKey(1);
    private final FlowShard shard =
            new FlowShard(1, 1024, 128, new FlowMemory(bytes -> Memory.of(new byte[bytes]), long[]::new));

    private void open(boolean isAnswered) {
        evict(shard.victimBeforeInsert(key.vni));
        int record = shard.insert(key, SERVICE, 80, 1, 0, 99, 80, 0);
        if (isAnswered) {
            evict(shard.victimBeforeEstablish(0));
            FlowRecord.setState(shard.records(), FlowShard.offset(record), FlowState.ESTABLISHED);
            shard.markEstablished(record);
        }
    }

    private void evict(int victim) {
        if (victim != FlowShard.NONE) {
            shard.remove(victim);
        }
    }

    /** The quiet network's flows are the oldest, and are UDP, so they would otherwise be the first to go. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNetworkThatFloodsFromTwentyClientsEvictsOnlyItsOwnFlows(boolean isAnswered) {
        int flows = isAnswered ? 100 : 10;
        for (int port = 1; port <= flows; port++) {
            key.set(QUIET, IpProtocol.UDP, 0, 1, port);
            open(isAnswered);
        }

        for (int i = 0; i < 20_000; i++) {
            key.set(GREEDY, IpProtocol.TCP, 0, i % 20, 1 + i / 20);
            open(isAnswered);
        }

        assertThat(shard.evictedEstablished() + shard.evictedOpening()).isGreaterThan(18_000);
        for (int port = 1; port <= flows; port++) {
            assertThat(shard.findByService(key.set(QUIET, IpProtocol.UDP, 0, 1, port), SERVICE, 80))
                    .isNotEqualTo(FlowShard.NONE);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void aNetworkThatLosesManyConnectionsLeavesAnotherItsResets(int quietAt) {
        Memory record = Memory.of(new byte[FlowRecord.BYTES]);
        for (int i = 0; i < 200; i++) {
            key.set(i == quietAt ? QUIET : GREEDY, IpProtocol.TCP, 0, i % 20, 1 + i);
            FlowRecord.write(record, 0, key, SERVICE, 80, 1, 0, 99, 80, 0);
            shard.pendingResets().add(record, 0);
        }

        var networks = new ArrayList<Integer>();
        while (shard.pendingResets().poll(record)) {
            networks.add(FlowRecord.vni(record, 0));
        }
        assertThat(networks).hasSize(16).containsOnlyOnce(QUIET);
    }
}
