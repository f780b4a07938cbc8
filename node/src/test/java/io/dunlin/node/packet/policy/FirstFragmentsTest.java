package io.dunlin.node.packet.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class FirstFragmentsTest {
    @Test
    void aNetworkThatFloodsFromTwentyEndpointsLeavesAnotherItsVerdicts() {
        var fixture = new StageFixture("service=web");
        fixture.batch.close();
        IpAddress db = StageFixture.DB.getFirst();
        Guard receiver = Objects.requireNonNull(fixture.guards.get(7, db.high(), db.low()));
        var fragments = new FirstFragments(1);
        var quiet = new PacketFlow();
        fragments.put(quiet, 7, receiver, Verdict.ALLOWED, 0);
        var greedy = new PacketFlow();
        for (int i = 0; i < 20_000; i++) {
            greedy.sourceLow = i % 20;
            greedy.fragment = i;
            fragments.put(greedy, 8, receiver, Verdict.DENIED, 0);
        }

        assertThat(fragments.get(quiet, 7, receiver, 0)).isEqualTo(Verdict.ALLOWED);
    }
}
