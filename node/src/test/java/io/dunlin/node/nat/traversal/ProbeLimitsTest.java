package io.dunlin.node.nat.traversal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.packet.routes.NextHop;
import io.dunlin.node.packet.routes.NextHop.Udp;
import io.dunlin.node.packet.routes.PeerRoute;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.internal.StandInAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProbeLimitsTest {
    private static Udp stranger(int number) {
        return new Udp(IpAddress.ofIpv4(IpAddress.parse("198.19.0.0").lowInt() + number), 53);
    }

    private static byte[] ping(int round, List<Udp> local) {
        return new Frame.Ping(round, true, true, new Frame.Offer(round, 1, local, List.of())).encode(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everChangingCandidatesCauseABurstAndThenThreePingsASecond(boolean isOutboundOnly) {
        var liar = new LyingPeer(isOutboundOnly);
        for (int i = 0; i < 3000; i++) {
            int first = i * Frame.MAX_LOCAL;
            liar.say(
                    LyingPeer.LINK,
                    0,
                    ping(
                            i,
                            IntStream.range(first, first + Frame.MAX_LOCAL)
                                    .mapToObj(ProbeLimitsTest::stranger)
                                    .toList()));
            liar.pass(20);
        }

        assertThat(liar.targets).hasSizeBetween(150, 150 + 3 * 60);
        assertThat(liar.kind()).isEqualTo(PeerRoute.Kind.LINK);
    }

    @Test
    void aPeerThatKeepsStartingRoundsCannotUseUpTheNodesPings() {
        var liar = new LyingPeer(true);
        int pings = 1000;
        for (int round = 0; round < pings; round++) {
            liar.say(LyingPeer.LINK, 0, ping(round, List.of()));
            liar.pass(1);
        }

        assertThat(liar.framesOverLink - pings).as("frames other than pongs").isBetween(1, 60);
    }

    @Test
    void pingsFromForgedSourcesAreAnsweredAtALimitedRateAndMoveNothing() {
        var liar = new LyingPeer(true);
        for (int i = 0; i < 2000; i++) {
            liar.say(stranger(i), i % 2 == 0 ? 0 : LyingPeer.ID, ping(0, List.of()));
            liar.pass(5);
        }

        assertThat(liar.targets).hasSizeBetween(150, (150 + 3 * 10) + (60 + 20 * 10));
        assertThat(liar.kind()).isEqualTo(PeerRoute.Kind.LINK);
    }

    @Test
    void addressesThatCannotBeAnotherNodesAreNeverProbed() {
        var liar = new LyingPeer(true);
        Stream.of(
                        "0.0.0.0",
                        "127.0.0.1",
                        "169.254.1.1",
                        "224.0.0.1",
                        "255.255.255.255",
                        "2001:db8::1",
                        "192.168.1.2",
                        "10.0.1.5",
                        "192.168.1.3")
                .forEach(address -> {
                    liar.say(LyingPeer.LINK, 0, ping(0, List.of(new Udp(IpAddress.parse(address), 4789))));
                    liar.pass(1000);
                });

        assertThat(liar.targets).containsOnly(new Udp(IpAddress.parse("192.168.1.3"), 4789));
    }

    @Test
    void framesThatAreNotAuthenticAreCountedAndNotAnswered() {
        var liar = new LyingPeer(true);
        liar.inject(stranger(1), 0, new byte[0]);
        liar.inject(
                stranger(1),
                0,
                ByteBuffer.allocate(80)
                        .put((byte) 0x50)
                        .putLong(LyingPeer.ID)
                        .putLong(1)
                        .array());
        liar.say(stranger(1), 0, new byte[] {9});

        assertThat(liar.finder.rejectedFrames()).isEqualTo(3);
        assertThat(liar.targets).isEmpty();
    }

    private static final class Counter implements PathFinder.Output {
        final Set<NextHop> hops = new HashSet<>();
        int frames;
        int linkRequests;
        int routes;

        @Override
        public void routes(List<PeerRoute> all) {
            routes = all.size();
        }

        @Override
        public void send(NextHop hop, byte[] frame, int ttl) {
            frames++;
            hops.add(hop);
        }

        @Override
        public void sendRelayed(NextHop hop, long ticket, long destination, byte[] frame) {
            frames++;
        }

        @Override
        public void wantLink(String name) {
            linkRequests++;
        }
    }

    @Tag("slow")
    @Test
    void aThousandSilentPeersCostNothingWhileIdleAndALimitedRateWhileInUse() {
        var counter = new Counter();
        var finder = new PathFinder("self", new SplittableRandom(1), counter, 0);
        var key = ByteBuffer.wrap(new KeyExchange("any", new SplittableRandom(2)).publicKey());
        var peers = new ArrayList<Peer>();
        for (int i = 0; i < 1000; i++) {
            peers.add(new Peer(
                    "n" + i, stranger(i).address(), key, List.of(stranger(i)), false, List.of(), true, true, 1500));
        }
        finder.setSelf(new Self(true, List.of(LyingPeer.OWN_ADDRESS), List.of("n0", "n1"), 1500), 0);
        finder.setPeers(peers, 0);
        finder.linkUp("n0", 0);
        finder.linkUp("n1", 0);

        IntStream.range(0, 10).forEach(second -> runSecond(finder, second));
        assertThat(counter.routes).isEqualTo(1000);
        assertThat(counter.hops).as("only the home nodes").containsOnly(stranger(0), stranger(1));

        int limit = Pinger.HEARTBEATS_PER_SECOND + Pinger.PROBES_PER_SECOND;
        for (int second = 10; second < 25; second++) {
            counter.frames = 0;
            for (Peer peer : peers) {
                finder.active(StandInAddress.of(peer.name()).low(), second * 1_000_000_000L);
            }
            runSecond(finder, second);
            assertThat(counter.frames).isBetween(100, second == 10 ? 2 * limit : limit + limit / 10);
        }
        assertThat(counter.hops).as("no peer is starved").hasSize(1002);
        assertThat(counter.linkRequests).isBetween(1, 8 + 2 * 15);
    }

    private static void runSecond(PathFinder finder, int second) {
        long now = second * 1_000_000_000L;
        while (now < (second + 1) * 1_000_000_000L) {
            now = finder.tick(now);
        }
    }
}
