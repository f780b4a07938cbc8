package io.dunlin.node.packet.policy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.Problem;
import io.dunlin.node.background.Limits;
import io.dunlin.node.state.identity.IdentityTable;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GuardsLimitTest {
    private int now;
    private int ports;
    private final Limits limits = new Limits(() -> TimeUnit.SECONDS.toNanos(now));

    private boolean open(TrackedFlows flows, int count) {
        boolean hasEvicted = false;
        for (int i = 0; i < count; i++) {
            hasEvicted |= flows.put(0, 1, ports++, FlowState.opened(IpProtocol.UDP, now), now);
        }
        return hasEvicted;
    }

    @Test
    void evictedFlowsAreAProblemOnlyIfTheyAreInUse() {
        var guards = new Guards(() -> IdentityTable.EMPTY, 1, limits);
        guards.put(StageFixture.NETWORK, StageFixture.DB, Map.of("db", AccessPolicy.allowFrom("web")), Set::of);
        IpAddress db = StageFixture.DB.getFirst();
        TrackedFlows flows = requireNonNull(guards.get(StageFixture.NETWORK.value(), db.high(), db.low()))
                .flows();
        var _ = open(flows, TrackedFlows.MAX_SLOTS);

        for (now = 100; now <= 130; now += 10) {
            assertThat(open(flows, 1000)).isTrue();
        }
        assertThat(limits.problems()).isEmpty();

        for (; now <= 170; now += 10) {
            var _ = open(flows, TrackedFlows.MAX_SLOTS);
        }
        assertThat(limits.problems()).extracting(Problem::subject).containsExactly("flows under access rules");
    }
}
