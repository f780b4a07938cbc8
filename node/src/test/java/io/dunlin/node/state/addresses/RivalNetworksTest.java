package io.dunlin.node.state.addresses;

import static io.dunlin.node.state.addresses.SimulatedAddresses.NETWORK;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.Row;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PoolsConfig;
import io.dunlin.node.state.addresses.SimulatedAddresses.SimulatedNode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Founds up to three networks in a partition, oldest first, and heals it so slowly that a minority can seem to lead. */
class RivalNetworksTest {
    private static final Duration STEP = Duration.ofSeconds(10);

    @ParameterizedTest
    @CsvSource({
        "1, 4, 0, false, 1",
        "4, 3, 0, false, 0",
        "1, 1, 0, false, 0",
        "1, 2, 3, false, 2",
        "1, 3, 2, false, 1",
        "1, 3, 0, true, 0"
    })
    void theNodesAgreeOnOneNetworkAndFallSilent(int first, int second, int third, boolean isFirstEncrypted, int winner)
            throws IOException {
        for (int seed = 0; seed < 5; seed++) {
            var cluster = new SimulatedAddresses(seed, PoolsConfig.DEFAULT, true);
            found(cluster, List.of(first, second, third), isFirstEncrypted);

            cluster.detection = STEP;
            cluster.partition(Map.of());
            cluster.run(STEP.multipliedBy(3));
            List<Row> settled = List.copyOf(cluster.node("n0-0").networks());
            SimulatedNode newcomer = cluster.start("newcomer");
            cluster.run(STEP.multipliedBy(2));
            newcomer.open(NetworkSpec.named(NETWORK));
            newcomer.attach("late");
            cluster.run(STEP);

            assertThat(newcomer.opened().orElseThrow().subnets())
                    .as("seed %d", seed)
                    .isEqualTo(spec(winner).subnets());
            assertThat(newcomer.networks()).as("seed %d", seed).containsAll(settled);
            assertThat(newcomer.endpoints).as("seed %d", seed).containsKey("late");
            assertThat(cluster.conflicts).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    void aNewcomerWhoseFirstRowsAreLateFoundsNoRival() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            var cluster = new SimulatedAddresses(seed, PoolsConfig.DEFAULT, false);
            SimulatedNode founder = cluster.start("founder");
            founder.open(spec(0).vni(4096));
            cluster.run(STEP);
            founder.attach("first");
            cluster.run(STEP);

            cluster.detection = Duration.ofMillis(1);
            cluster.delay = Duration.ofSeconds(3);
            SimulatedNode newcomer = cluster.start("newcomer");
            newcomer.open(spec(0).vni(4096));
            newcomer.attach("second");
            cluster.run(STEP);

            assertThat(cluster.conflicts).as("seed %d", seed).isEmpty();
            assertThat(founder.endpoints).containsKey("first");
        }
    }

    @Test
    void aNewcomerThatMeetsTheLoserFirstStillJoinsTheWinner() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            var cluster = new SimulatedAddresses(seed, PoolsConfig.DEFAULT, true);
            found(cluster, List.of(1, 2), false);
            cluster.partition(Map.of());
            cluster.run(STEP.multipliedBy(3));

            cluster.detection = Duration.ofMillis(700);
            SimulatedNode newcomer = cluster.start("newcomer");
            newcomer.open(spec(1));
            cluster.run(STEP);

            assertThat(newcomer.opened())
                    .as("seed %d: %s", seed, newcomer.lastReason)
                    .isPresent();
        }
    }

    private static void found(SimulatedAddresses cluster, List<Integer> sizes, boolean isFirstEncrypted)
            throws IOException {
        var sides = new HashMap<String, Integer>();
        for (int side = 0; side < sizes.size(); side++) {
            for (int i = 0; i < sizes.get(side); i++) {
                SimulatedNode node = cluster.start("n" + side + "-" + i);
                sides.put(node.name, side);
                cluster.partition(sides);
                cluster.run(STEP);
                node.open(side != 0 && isFirstEncrypted ? spec(side).plaintext() : spec(side));
                node.attach("on-" + node.name);
            }
        }
        cluster.run(STEP);
    }

    private static NetworkSpec spec(int side) {
        return NetworkSpec.named(NETWORK).subnet("10.7." + side + ".0/24");
    }
}
