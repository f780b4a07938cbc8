package io.dunlin.ipsec.rotation.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.ipsec.Spi;
import io.dunlin.ipsec.rotation.RotationConfig;
import io.dunlin.ipsec.rotation.internal.KeyForger.Tactic;
import io.dunlin.ipsec.rotation.internal.TestCluster.TestNode;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A seeded simulation of a swarm with one hostile worker, which is also the leader of the key rotation. The other nodes
 * must lose no packet, keep rotating their keys, and share nothing with the worker after its removal.
 */
@Tag("slow")
class HostileWorkerTest {
    private static final String WORKER = "mallory";
    private static final RotationConfig CONFIG =
            RotationConfig.DEFAULT.waiting(Duration.ofSeconds(5), Duration.ofSeconds(1), Duration.ofSeconds(2));

    /** Enough for a rotation that waits as long as it may at every step. */
    private static final int ATTACK_SECONDS = 240;

    private static final int SEEDS = Integer.getInteger("hostile.seeds", 4);

    @ParameterizedTest
    @EnumSource
    void oneTacticAffectsNoOtherPair(Tactic tactic) throws GeneralSecurityException {
        try (var run = new Run(List.of(Tactic.values()).indexOf(tactic), 3)) {
            run.attack(() -> tactic);
        }
    }

    /** With more nodes than a ring has keys, the rings fill up with different ones. */
    @Test
    void aFloodOfKeysDoesNotStopALargerSwarm() throws GeneralSecurityException {
        try (var run = new Run(62, KeyRing.MAX_KEYS + 2)) {
            run.attack(() -> Tactic.FLOOD);
        }
    }

    @Test
    void changingTacticsAffectNoOtherPair() throws GeneralSecurityException {
        List<Tactic> tactics = List.of(Tactic.values());
        for (int seed = 0; seed < SEEDS; seed++) {
            try (var run = new Run(seed, 2 + seed % 4)) {
                run.attack(() -> tactics.get(run.random.nextInt(tactics.size())));
            }
        }
    }

    private static final class Run implements AutoCloseable {
        private final long seed;
        private final SplittableRandom random;
        private final TestCluster cluster = new TestCluster().with(CONFIG);
        private final TestAuthority authority = new TestAuthority();
        private final List<String> honest;
        private final KeyForger forger;
        private Tactic tactic = Tactic.REPLAY;

        Run(long seed, int size) throws GeneralSecurityException {
            this.seed = seed;
            this.random = new SplittableRandom(seed);
            this.honest = IntStream.range(0, size).mapToObj(i -> "node-" + i).toList();
            this.forger = new KeyForger(
                    WORKER, honest, authority.of(WORKER), TestRotations.seeded(random.split()), cluster::inject);
            cluster.authenticators = authority::of;
            cluster.tap = this::carry;
            authority.admit(WORKER);
            cluster.start(WORKER);
            cluster.wallMillis++;
            for (String name : honest) {
                authority.admit(name);
                cluster.start(name);
            }
            cluster.advance(Duration.ofSeconds(30));
        }

        private boolean carry(TestCluster.Message message) {
            if (message.from().equals(WORKER) && tactic.replacesOwnMessages()) {
                return false;
            }
            try {
                forger.observe(message.from(), message.to(), message.bytes(), cluster.nowNanos());
            } catch (GeneralSecurityException e) {
                throw new AssertionError(e);
            }
            return random.nextInt(50) > 0;
        }

        void attack(Supplier<Tactic> tactics) throws GeneralSecurityException {
            Set<Spi> before = inboundSpis();
            for (int second = 0; second < ATTACK_SECONDS; second++) {
                tactic = second % 10 == 0 ? tactics.get() : tactic;
                if (second == 5) {
                    cluster.node(honest.getLast()).rotation.rotate();
                }
                second();
            }
            assertThat(inboundSpis()).as("%s: the keys have rotated", this).doesNotContainAnyElementsOf(before);
            remove();
        }

        /** The worker goes on forging after its removal, as if it had kept a gossip key. */
        private void remove() throws GeneralSecurityException {
            var known = new HashSet<KeyId>();
            honest.forEach(name -> cluster.node(name).ring().keys().forEach(key -> known.add(key.id())));
            var packets = new ArrayList<byte[]>();
            honest.forEach(name -> cluster.node(WORKER).traffic.seal(name, 0).ifPresent(packets::add));
            authority.set(WORKER, PeerIdentity.UNKNOWN);
            cluster.stop(WORKER);
            honest.forEach(name -> cluster.node(name).rotation.forget(WORKER));
            tactic = Tactic.FORGE;
            for (int second = 0; second < 120; second++) {
                if (second == 0 || second == 60) {
                    cluster.node(honest.getFirst()).rotation.rotate();
                }
                second();
            }
            for (String name : honest) {
                TestNode node = cluster.node(name);
                assertThat(node.ring().keys())
                        .as("%s: %s has no key that the worker knows", this, name)
                        .extracting(RingKey::id)
                        .doesNotContainAnyElementsOf(known)
                        .doesNotContainAnyElementsOf(forger.granted());
                assertThat(node.traffic.canSend(WORKER)).as("%s", this).isFalse();
                packets.forEach(packet ->
                        assertThat(node.traffic.open(packet)).as("%s", this).isEmpty());
            }
        }

        private void second() throws GeneralSecurityException {
            forger.act(tactic, cluster.nowNanos(), cluster.wallMillis);
            cluster.deliver();
            for (String name : honest) {
                Rotation rotation = cluster.node(name).rotation;
                if (rotation.isSetBack()) {
                    rotation.restart(BootId.random(random), cluster.nowNanos());
                }
            }
            checkPairs();
            cluster.advance(Duration.ofSeconds(1));
            checkPairs();
            for (AssociationTable stolen : forger.stolen()) {
                assertThat(stolen.outbound()).as("%s", this).isEmpty();
                for (String name : honest) {
                    assertThat(cluster.node(name).rotation.table().outbound().values())
                            .as("%s", this)
                            .noneMatch(sa -> stolen.inbound().containsKey(sa.spi()));
                }
            }
        }

        private void checkPairs() {
            for (String from : honest) {
                for (String to : honest) {
                    if (!from.equals(to)) {
                        assertThat(cluster.packet(from, to))
                                .as(
                                        "%s: a packet from %s with %s to %s with %s",
                                        this,
                                        from,
                                        cluster.node(from).ring(),
                                        to,
                                        cluster.node(to).ring())
                                .isPresent();
                        assertThat(cluster.node(from).rotation.protection()).containsEntry(to, KeyProtection.SIGNED);
                    }
                }
            }
        }

        private Set<Spi> inboundSpis() {
            var spis = new HashSet<Spi>();
            for (String name : honest) {
                spis.addAll(cluster.node(name).rotation.table().inbound().keySet());
            }
            return spis;
        }

        @Override
        public String toString() {
            return "seed " + seed + ", " + tactic + " at " + cluster.nowNanos() / 1_000_000_000 + " s";
        }

        @Override
        public void close() {
            forger.close();
            List.copyOf(cluster.nodes.keySet()).forEach(cluster::stop);
            assertThat(cluster.oracle.repetitions()).isZero();
        }
    }
}
