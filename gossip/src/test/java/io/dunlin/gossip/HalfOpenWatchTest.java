package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HalfOpenWatchTest {
    private static final InetSocketAddress PEER = SimulatedNetwork.address(1);

    private final List<String> said = new ArrayList<>();

    private final HalfOpenWatch watch = new HalfOpenWatch(new Observer() {
        @Override
        public void halfOpen(InetSocketAddress member, boolean packets) {
            assertThat(member).isEqualTo(PEER);
            said.add(packets ? "UDP" : "TCP");
        }
    });

    @Test
    void packetsThatAreLostAgainAndAgainAreSaidOnce() {
        for (int i = 0; i < 2; i++) {
            watch.answeredByStream(PEER);
            watch.answeredByStream(PEER);
            watch.answeredByPacket(PEER);
        }
        assertThat(said).isEmpty();
        for (int i = 0; i < 10; i++) {
            watch.answeredByStream(PEER);
            watch.streamCame(PEER);
        }
        assertThat(said).containsExactly("UDP");
    }

    @Test
    void streamsThatFailWhilePacketsComeAreSaidOnce() {
        for (int i = 0; i < 5; i++) {
            watch.streamFailed(PEER);
            watch.answeredByPacket(PEER);
        }
        assertThat(said).containsExactly("TCP");
    }

    @Test
    void aMemberThatStartsAnewOrFailsIsNoSuchCase() {
        watch.streamFailed(PEER);
        watch.streamFailed(PEER);
        watch.answeredByPacket(PEER); // the member has returned
        watch.streamCame(PEER);
        watch.streamFailed(PEER);
        watch.streamFailed(PEER);
        assertThat(said).isEmpty();
    }

    @Test
    void onceMendedItIsSaidAnew() {
        for (int i = 0; i < 2; i++) {
            for (int j = 0; j < 3; j++) {
                watch.answeredByStream(PEER);
            }
            watch.answeredByPacket(PEER);
        }
        assertThat(said).containsExactly("UDP", "UDP");
    }
}
