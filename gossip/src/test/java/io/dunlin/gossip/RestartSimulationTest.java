package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.SimulatedCluster.Event;
import io.dunlin.gossip.SimulatedCluster.Node;
import io.dunlin.gossip.SimulatedCluster.Options;
import io.dunlin.gossip.wire.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that every peer sees each quick restart once, and nothing else as a restart, at 5 % packet loss. */
class RestartSimulationTest {
    private static final int MEMBERS = 12;

    /** Two push/pull intervals, which repair whatever gossip has missed. */
    private static final Duration SETTLE = Duration.ofSeconds(60);

    private final List<String> restarts = new ArrayList<>();
    private int suspicions;

    private SimulatedCluster start(long seed) {
        var cluster = new SimulatedCluster(seed, Options.of(Profile.lan()));
        cluster.network().setPacketLoss((_, _) -> 0.05);
        cluster.watch((by, what, member) -> {
            suspicions += what == Event.SUSPECTED ? 1 : 0;
            if (what == Event.RESTARTED) {
                restarts.add(by.name + " saw " + member.name());
            }
        });
        cluster.startFormed(MEMBERS);
        return cluster;
    }

    private static void restart(SimulatedCluster cluster, int number, Duration downtime) {
        cluster.node(number).host.crash();
        cluster.pass(downtime);
        cluster.start(number).protocol.join(List.of(SimulatedNetwork.address(0)), _ -> {});
    }

    private void assertEachPeerSawOneRestart(SimulatedCluster cluster, int number) {
        cluster.pass(SETTLE);
        Node restarted = cluster.node(number);
        assertThat(restarts)
                .as("%s", cluster)
                .containsExactlyInAnyOrderElementsOf(cluster.nodes().stream()
                        .filter(peer -> peer.number != number)
                        .map(peer -> peer.name + " saw " + restarted.name)
                        .toList());
        assertThat(cluster.nodes()).allMatch(peer -> peer.protocol.runOf(restarted.name) == Runs.of(restarted.self()));
        restarts.clear();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void eachPeerSeesAQuickRestartOnce(long seed) {
        SimulatedCluster cluster = start(seed);
        var random = new SplittableRandom(seed);

        // The new run starts with the same incarnation, then with a higher one, and then with a lower one.
        restart(cluster, 1, Duration.ofMillis(1 + random.nextInt(900)));
        assertEachPeerSawOneRestart(cluster, 1);

        restart(cluster, 2, Duration.ofMillis(random.nextInt(2500)));
        assertEachPeerSawOneRestart(cluster, 2);

        for (int i = 0; i < 1000; i++) {
            cluster.node(3).protocol.updateMeta(Bytes.utf8("load " + i));
        }
        cluster.pass(Duration.ofMillis(random.nextInt(1000)));
        restart(cluster, 3, Duration.ofMillis(random.nextInt(2500)));
        assertEachPeerSawOneRestart(cluster, 3);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void aMemberWithoutSeedsFindsItsPeersSoonAfterAQuickRestart(long seed) {
        SimulatedCluster cluster = start(seed);
        cluster.pass(SETTLE);
        cluster.node(0).host.crash();
        Node restarted = cluster.start(0);
        cluster.pass(Duration.ofSeconds(5));
        assertThat(restarted.protocol.table().live()).isEqualTo(MEMBERS);
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void pausesAndMetadataUpdatesAreNoRestarts(long seed) {
        SimulatedCluster cluster = start(seed);
        var random = new SplittableRandom(seed);
        for (int round = 0; round < 20; round++) {
            Node node = cluster.node(random.nextInt(MEMBERS));
            node.protocol.updateMeta(Bytes.utf8("round " + round));
            node.host.pause();
            cluster.pass(Duration.ofMillis(random.nextInt(12_000)));
            node.host.resume();
            cluster.pass(Duration.ofSeconds(2));
        }
        cluster.pass(SETTLE);

        assertThat(suspicions).isPositive();
        assertThat(cluster.agrees(cluster.nodes())).isTrue();
        assertThat(restarts).as("%s", cluster).isEmpty();
    }
}
