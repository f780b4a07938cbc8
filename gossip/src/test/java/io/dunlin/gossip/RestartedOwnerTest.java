package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a member never shows the rows of a dead run once it knows the next run, and soon shows that run's rows. */
class RestartedOwnerTest {
    private static final String OWNER = "owner";
    private static final Duration STEP = Duration.ofMillis(1);
    private static final Duration SETTLE = Duration.ofSeconds(3);

    enum Restart {
        AFTER_ITS_FAILURE,
        BEFORE_ITS_FAILURE,
        AT_ANOTHER_ADDRESS,
        IN_A_PARTITION,
        WHILE_A_MEMBER_JOINS
    }

    static Stream<Arguments> restarts() {
        var all = new ArrayList<Arguments>();
        for (Restart restart : Restart.values()) {
            all.add(Arguments.of(restart, Duration.ZERO, Duration.ZERO));
            all.add(Arguments.of(restart, Duration.ZERO, Duration.ofMillis(2500)));
            // A newcomer cannot tell two runs apart by a clock that has been set back.
            if (restart != Restart.WHILE_A_MEMBER_JOINS) {
                all.add(Arguments.of(restart, Duration.ofHours(-1), Duration.ZERO));
            }
        }
        return all.stream();
    }

    @ParameterizedTest(name = "{0}, clock {1}, start-up {2}")
    @MethodSource("restarts")
    void theRowsOfADeadRunAreNeverShownAsThoseOfTheNext(Restart restart, Duration clockAhead, Duration startUp) {
        for (int seed = 0; seed < 5; seed++) {
            TableCluster cluster = clusterWithARow(seed, startUp);
            cluster.loss = 0.2;
            TableCluster.Node next = restart(cluster, restart, clockAhead);
            var _ = next.tables.table("t").put("state", Bytes.utf8("loading"));

            for (int step = 0; step < 3000; step++) {
                for (TableCluster.Node peer : cluster.up()) {
                    if (peer.runOf(OWNER) == next.run && values(peer).contains("ready")) {
                        throw new AssertionError("seed " + seed + ": " + peer.name + " shows the dead run's row");
                    }
                }
                cluster.run(STEP);
            }

            cluster.loss = 0;
            cluster.run(Duration.ofSeconds(10));
            for (TableCluster.Node peer : cluster.up()) {
                assertThat(values(peer)).as("seed %d, on %s", seed, peer.name).containsExactly("loading");
            }
        }
    }

    @Test
    void theRowsOfTheSameRunReappearWithoutAMessage() {
        TableCluster cluster = clusterWithARow(0, Duration.ofMillis(2500));
        cluster.partition(Map.of(OWNER, 1));
        cluster.run(SETTLE);
        assertThat(values(cluster.node("a"))).isEmpty();

        cluster.loss = 1;
        cluster.bandwidth = 1e-3;
        cluster.heal();
        cluster.run(SETTLE);

        assertThat(values(cluster.node("a"))).containsExactly("ready");
    }

    @Test
    void aWatcherMayKeepTheOldRowsUntilItHasTheNewOnes() {
        TableCluster cluster = clusterWithARow(0, Duration.ZERO);
        cluster.crash(OWNER);
        cluster.run(SETTLE);
        var events = new ArrayList<String>();
        var _ = cluster.node("a").tables.table("t").watch(new TableWatcher() {
            @Override
            public void changed(RowChange change) {
                events.add(change.row().value().text());
            }

            @Override
            public void forgot(String owner) {
                events.add("forgot " + owner);
            }
        });

        var _ = cluster.restart(OWNER, Duration.ZERO).tables.table("t").put("state", Bytes.utf8("loading"));
        cluster.run(SETTLE);

        assertThat(events).containsExactly("loading", "forgot " + OWNER);
    }

    private static TableCluster clusterWithARow(long seed, Duration startUp) {
        var cluster = new TableCluster(seed);
        cluster.startUp = startUp;
        cluster.startAll(List.of(OWNER, "a", "b", "c"));
        var _ = cluster.node(OWNER).tables.table("t").put("state", Bytes.utf8("ready"));
        cluster.run(SETTLE);
        assertThat(cluster.up()).allMatch(peer -> values(peer).equals(List.of("ready")));
        return cluster;
    }

    private static TableCluster.Node restart(TableCluster cluster, Restart restart, Duration clockAhead) {
        switch (restart) {
            case AFTER_ITS_FAILURE -> {
                cluster.crash(OWNER);
                cluster.run(SETTLE);
            }
            case AT_ANOTHER_ADDRESS -> {
                cluster.crash(OWNER);
                return cluster.start(OWNER, clockAhead);
            }
            case IN_A_PARTITION -> {
                cluster.partition(Map.of("a", 1, "b", 1));
                cluster.run(SETTLE);
                cluster.heal();
            }
            case WHILE_A_MEMBER_JOINS -> cluster.start("newcomer");
            case BEFORE_ITS_FAILURE -> {}
        }
        return cluster.restart(OWNER, clockAhead);
    }

    private static List<String> values(TableCluster.Node peer) {
        return peer.tables.table("t").rows().stream()
                .map(row -> row.value().text())
                .toList();
    }
}
