package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BlockedTransportDetectorTest {
    private static final InetSocketAddress PEER = SimulatedNetwork.address(1);

    private final List<String> reported = new ArrayList<>();

    private final BlockedTransportDetector watch = new BlockedTransportDetector(new Observer() {
        @Override
        public void transportBlocked(InetSocketAddress member, boolean packets) {
            assertThat(member).isEqualTo(PEER);
            reported.add(packets ? "UDP" : "TCP");
        }
    });

    @Test
    void blockedUdpIsReportedOnce() {
        for (int i = 0; i < 2; i++) {
            watch.ackedOverTcp(PEER);
            watch.ackedOverTcp(PEER);
            watch.ackedOverUdp(PEER);
        }
        assertThat(reported).isEmpty();
        for (int i = 0; i < 10; i++) {
            watch.ackedOverTcp(PEER);
            watch.streamSucceeded(PEER);
        }
        assertThat(reported).containsExactly("UDP");
    }

    @Test
    void blockedTcpIsReportedOnce() {
        for (int i = 0; i < 5; i++) {
            watch.streamFailed(PEER);
            watch.ackedOverUdp(PEER);
        }
        assertThat(reported).containsExactly("TCP");
    }

    @Test
    void restartOrFailureIsNotReported() {
        watch.streamFailed(PEER);
        watch.streamFailed(PEER);
        watch.ackedOverUdp(PEER); // the member has returned
        watch.streamSucceeded(PEER);
        watch.streamFailed(PEER);
        watch.streamFailed(PEER);
        assertThat(reported).isEmpty();
    }

    @Test
    void isReportedAgainAfterRecovery() {
        for (int i = 0; i < 2; i++) {
            for (int j = 0; j < 3; j++) {
                watch.ackedOverTcp(PEER);
            }
            watch.ackedOverUdp(PEER);
        }
        assertThat(reported).containsExactly("UDP", "UDP");
    }

    @Test
    void failuresOfSeveralRestartsDoNotAddUp() {
        for (int i = 0; i < 5; i++) {
            watch.streamFailed(PEER);
            watch.joined(PEER);
            watch.ackedOverUdp(PEER);
        }
        assertThat(reported).isEmpty();
    }
}
