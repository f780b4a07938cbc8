package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.SimulatedCluster.Options;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.gossip.wire.internal.Refused;
import io.dunlin.gossip.wire.internal.RotatingKeys;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages that no key decrypts are always counted, but are reported only if an operator has something to fix. */
class WrongKeyReportTest {
    private static final int MEMBERS = 5;
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final KeyRing[] rings = new KeyRing[MEMBERS + 1];
    private final SimulatedCluster cluster =
            new SimulatedCluster(1, Options.of(Profile.lan()).withKeys(number -> new RotatingKeys(rings[number])));

    private static byte[] key(int number) {
        var key = new byte[32];
        key[0] = (byte) number;
        return key;
    }

    @BeforeEach
    void start() {
        for (int i = 0; i < MEMBERS; i++) {
            rings[i] = KeyRing.of(key(1));
        }
        cluster.startFormed(MEMBERS);
        cluster.nodes().forEach(this::join);
        cluster.pass(MINUTE);
    }

    private void join(SimulatedCluster.Node node) {
        node.protocol.join(List.of(cluster.node(0).host.address()), _ -> {});
    }

    private long counted() {
        return cluster.nodes().stream()
                .mapToLong(node -> node.protocol.drops().getOrDefault("NO_KEY_FITS", 0L))
                .sum();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aMemberThatRestartsWithoutItsRotatingKeyReportsNothing(int number) {
        for (var node : cluster.nodes()) {
            Objects.requireNonNull(node.keys).rotate(List.of(key(2)));
            node.protocol.announceKeys();
        }
        cluster.pass(MINUTE);

        cluster.node(number).host.crash();
        var restarted = cluster.start(number);
        cluster.pass(Duration.ofSeconds(3));
        if (number != 0) { // The first member has no seed, so the others must find it.
            join(restarted);
        }
        cluster.pass(MINUTE.multipliedBy(3));

        assertThat(counted()).isPositive();
        assertThat(cluster.reportedDrops()).doesNotContain(Refused.NO_KEY_FITS);
    }

    /** The managers of a swarm replace the key like this when a node is removed. */
    @Test
    void aMemberThatGetsANewKeyLateReportsNothing() {
        for (int i = 0; i < MEMBERS; i++) {
            rings[i].install(key(2));
            var _ = rings[i].use(key(2));
            cluster.pass(Duration.ofMillis(700));
        }
        cluster.pass(MINUTE);

        assertThat(counted()).isPositive();
        assertThat(cluster.reportedDrops()).doesNotContain(Refused.NO_KEY_FITS);
    }

    @Test
    void aNodeThatJoinsWithAnotherKeyIsReportedAtOnce() {
        rings[MEMBERS] = KeyRing.of(key(3));
        join(cluster.start(MEMBERS));
        cluster.pass(Duration.ofSeconds(1));

        assertThat(cluster.reportedDrops()).contains(Refused.NO_KEY_FITS);
    }
}
