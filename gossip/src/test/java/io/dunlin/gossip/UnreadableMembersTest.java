package io.dunlin.gossip;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.RotatingKeys;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnreadableMembersTest {
    private static final byte[] OLD = "o".repeat(32).getBytes(UTF_8);
    private static final byte[] NEW = "n".repeat(32).getBytes(UTF_8);

    private final List<KeyRing> rings = List.of(KeyRing.of(OLD), KeyRing.of(OLD));

    private SimulatedCluster cluster(int seed) {
        var cluster = new SimulatedCluster(
                seed,
                SimulatedCluster.Options.of(Profile.lan()).withKeys(number -> new RotatingKeys(rings.get(number))));
        for (int number : new int[] {1, 0}) {
            cluster.start(number)
                    .protocol
                    .join(IntStream.of(0, 1).mapToObj(SimulatedNetwork::address).toList(), _ -> {});
        }
        return cluster;
    }

    private void changeKey(int number) {
        var _ = rings.get(number).install(NEW);
        var _ = rings.get(number).use(NEW);
    }

    private static List<String> reports(SimulatedCluster cluster) {
        return cluster.node(0).protocol.unreadableMembers();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void aMemberThatOnlyAcceptsTheLocalKeyIsReportedUntilTheKeysMatch(int seed) {
        changeKey(1);
        SimulatedCluster cluster = cluster(seed);
        cluster.pass(Duration.ofSeconds(25));
        for (int second = 0; second < 300; second++) {
            assertThat(reports(cluster))
                    .as("after %d s", second)
                    .singleElement()
                    .asString()
                    .contains(SimulatedCluster.name(1));
            cluster.pass(Duration.ofSeconds(1));
        }
        assertThat(cluster.node(1).protocol.unreadableMembers()).isEmpty();

        changeKey(0);
        cluster.pass(Duration.ofSeconds(40));
        assertThat(reports(cluster)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aKeyThatArrivesALittleLaterIsNotReported(int seed) {
        SimulatedCluster cluster = cluster(seed);
        cluster.pass(Duration.ofSeconds(5));
        changeKey(1);
        for (int second = 0; second < 60; second++) {
            if (second == 10) {
                changeKey(0);
            }
            cluster.pass(Duration.ofSeconds(1));
            assertThat(reports(cluster)).isEmpty();
        }
    }
}
