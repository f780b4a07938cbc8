package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.ClusterState;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks which of the processes that poll with one node ID are taken for clones. */
class CloneDetectorTest {
    private final ClusterState state = ClusterState.empty();
    private long now;
    private final CloneDetector detector = new CloneDetector(() -> ++now);

    /** Lets processes that report no uptime poll in turn, and returns those that are rejected. */
    private Set<Integer> clonesAmong(int... processes) {
        var clones = new HashSet<Integer>();
        for (int round = 0; round < 5; round++) {
            for (int process : processes) {
                if (detector.isClone(state, "n", process, 0)) {
                    clones.add(process);
                }
            }
        }
        return clones;
    }

    @Test
    void aCloneThatRestartsIsStillTheClone() {
        assertThat(clonesAmong(1, 2)).containsExactly(2);
        assertThat(clonesAmong(3, 1)).containsExactly(3);
    }

    @Test
    void theOriginalMayRestartWhileItsCloneKeepsPolling() {
        assertThat(clonesAmong(1, 2)).containsExactly(2);
        assertThat(clonesAmong(2, 3)).containsExactly(2);
    }

    @Test
    void severalClonesAreAllDetected() {
        assertThat(clonesAmong(1, 2, 3, 4)).containsExactlyInAnyOrder(2, 3, 4);
    }

    @Test
    void theOlderProcessIsTheOriginalEvenIfItArrivesSecond() {
        assertThat(clonesAmong(2)).isEmpty();
        assertThat(detector.isClone(state, "n", 1, Duration.ofHours(1).toNanos()))
                .isFalse();
        assertThat(clonesAmong(1, 2)).containsExactly(2);
    }

    @Test
    void restartsWithLateRequestsAreNoClones() {
        for (int process = 1; process < 100; process++) {
            for (int poller : new int[] {process, process + 1, process, process + 1}) {
                assertThat(detector.isClone(state, "n", poller, 0)).isFalse();
            }
        }
    }
}
