package io.dunlin.ipsec.rotation.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class RetransmissionTest {
    private final TestCluster cluster = new TestCluster();

    @ParameterizedTest
    @CsvSource({"32, 12", "48, 4", "64, 3"})
    void slowsDownWhileManyPeersAreSilentAndRecovers(int peers, int transmissionsPerPeer) {
        for (int i = 0; i <= peers; i++) {
            cluster.start("n" + i);
        }
        cluster.advance(Duration.ofMinutes(1));
        var sent = new AtomicInteger();
        cluster.tap = message -> {
            sent.addAndGet(message.from().equals("n0") ? 1 : 0);
            return false;
        };

        cluster.skip(Duration.ofMinutes(1)); // After a pause, each node confirms its keys with all peers.
        cluster.advance(Duration.ofSeconds(12));

        assertThat(sent).hasValue(peers * transmissionsPerPeer);
        assertThat(cluster.node("n0").rotation.table().outbound()).isEmpty();

        cluster.tap = _ -> true;
        cluster.advance(Duration.ofSeconds(5));

        assertThat(cluster.node("n0").rotation.table().outbound()).hasSize(peers);
    }
}
