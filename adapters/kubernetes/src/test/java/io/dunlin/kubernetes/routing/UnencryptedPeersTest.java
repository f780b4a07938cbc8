package io.dunlin.kubernetes.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.kubernetes.ClusterView;
import io.dunlin.kubernetes.routing.UnencryptedPeers.Direction;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnencryptedPeersTest {
    private final List<String> warnings = new ArrayList<>();
    private long now;
    private final UnencryptedPeers peers = new UnencryptedPeers(() -> ClusterView.EMPTY, () -> now, warnings::add);

    private void add(int host, Reason reason) {
        peers.add(new UnencryptedPeers.Sighting(
                Direction.TO,
                IpAddress.ofIpv4(0x0a00_0000 + host).toInetAddress(),
                80,
                reason,
                "it is so",
                reason.isFault()));
    }

    @Test
    void aFaultIsLoggedOnceAndIsAProblemWhileItRecurs() {
        add(1, Reason.NOT_A_MEMBER);
        add(2, Reason.WRONG_KEY);
        add(2, Reason.WRONG_KEY);

        assertThat(warnings)
                .containsExactly(
                        "traffic is not encrypted to 10.0.0.2 on port 80, because it is so: give both pods the same Secret");
        assertThat(peers.entries()).extracting(UnencryptedPeers.Entry::count).containsExactly(2L, 1L);
        assertThat(peers.faults()).extracting(UnencryptedPeers.Entry::reason).containsExactly("wrong-key");
        now += UnencryptedPeers.FAULT_LIFETIME.toNanos() + 1;
        assertThat(peers.faults()).isEmpty();
    }

    @Test
    void faultsAndThePeersThatAreInUseSurviveAFloodOfOthers() {
        add(0, Reason.WRONG_KEY);
        for (int host = 2; host < 1000; host++) {
            add(1, Reason.NOT_A_MEMBER);
            add(host, Reason.NOT_A_MEMBER);
        }

        assertThat(peers.entries()).hasSize(UnencryptedPeers.MAX_PEERS).anyMatch(entry -> entry.count() == 998);
        assertThat(peers.faults()).hasSize(1);
    }
}
