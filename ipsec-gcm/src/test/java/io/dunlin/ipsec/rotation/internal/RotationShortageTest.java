package io.dunlin.ipsec.rotation.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.shortages.FailingAllocations;
import io.dunlin.shortages.HeapShortage;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Fails each allocation of two nodes in turn. Their packets must pass afterwards, and no nonce may be used twice. */
@Tag("slow")
@ExtendWith(FailingAllocations.class)
class RotationShortageTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final int MAX_SECONDS = 60;

    private static final class Run implements AutoCloseable {
        final TestCluster cluster = new TestCluster();
        final HeapShortage shortage;

        Run(HeapShortage shortage) {
            this.shortage = shortage;
            cluster.start("a", TestKeys.ringOf(TestKeys.K1));
            cluster.start("b");
            cluster.markMembersComplete();
        }

        Rotation a() {
            return cluster.node("a").rotation;
        }

        /** Lets time pass until packets pass and a condition holds. Only the given number of seconds is short of memory. */
        void await(int shortSeconds, BooleanSupplier condition) throws Exception {
            for (int second = 0; second < MAX_SECONDS; second++) {
                if (second < shortSeconds) {
                    var _ = shortage.allows(() -> cluster.advance(SECOND));
                } else {
                    cluster.advance(SECOND);
                }
                boolean isThere = cluster.packet("a", "b").isPresent();
                boolean isBack = cluster.packet("b", "a").isPresent();
                assertThat(cluster.oracle.repetitions()).as("repeated nonces").isZero();
                if (isThere && isBack && condition.getAsBoolean()) {
                    return;
                }
            }
            throw new AssertionError("the nodes have not recovered");
        }

        /** Returns whether both nodes have retired the first key. */
        boolean hasRotated() {
            return cluster.nodes.values().stream().allMatch(node -> node.ring().key(TestKeys.K1) == null);
        }

        @Override
        public void close() {
            cluster.stop("a");
            cluster.stop("b");
        }
    }

    @Test
    void theFirstKeyExchangeCompletes() throws Exception {
        HeapShortage.atEachAllocation(shortage -> {
            try (var run = new Run(shortage)) {
                run.await(MAX_SECONDS, () -> true);
            }
        });
    }

    @Test
    void aKeyRotationCompletes() throws Exception {
        HeapShortage.atEachAllocation(shortage -> {
            try (var run = new Run(shortage)) {
                run.await(0, () -> true);
                run.cluster.advance(TestCluster.CONFIG.grace());
                run.a().rotate();
                run.await(3, () -> run.cluster.node("a").ring().keys().size() > 1 || run.hasRotated());
                run.cluster.advance(TestCluster.CONFIG.grace().minusSeconds(1));
                run.await(3, run::hasRotated);
            }
        });
    }

    @Test
    void aNewBootIdTakesEffect() throws Exception {
        HeapShortage.atEachAllocation(shortage -> {
            try (var run = new Run(shortage)) {
                run.await(0, () -> true);
                AssociationTable before = run.a().table();
                var random = new SplittableRandom(1);
                HeapShortage.Action restart = () -> run.a().restart(BootId.random(random), run.cluster.nowNanos());
                if (!shortage.allows(restart)) {
                    run.cluster.advance(SECOND);
                    var _ = run.cluster.packet("a", "b");
                    restart.run();
                }
                run.await(MAX_SECONDS, () -> !run.a().table().equals(before));
            }
        });
    }
}
