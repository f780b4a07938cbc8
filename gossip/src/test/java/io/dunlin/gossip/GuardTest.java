package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests exception isolation on the protocol thread, and pause detection. */
class GuardTest {
    private final VirtualTime time = new VirtualTime();
    private final SimulatedHost host = new SimulatedHost(new SimulatedNetwork(time, 1), 1);

    @Test
    void aTaskThatThrowsIsCountedAndTheNextOneRuns() {
        var drops = new DropCounters(host, new Observer() {}, _ -> false);
        var clock = new GuardedClock(host, drops, () -> false);
        var ran = new ArrayList<String>();
        clock.execute(() -> {
            throw new IllegalStateException("a bug");
        });
        clock.execute(() -> {
            throw new OutOfMemoryError("as asked for by a test");
        });
        clock.schedule(10, () -> ran.add("next"));
        time.pass(20);
        assertThat(ran).containsExactly("next");
        assertThat(drops.snapshot()).containsExactly(Map.entry("FAILED", 2L));
    }

    @Test
    void nothingRunsOnceItIsStopped() {
        var clock = new GuardedClock(host, new DropCounters(host, new Observer() {}, _ -> false), () -> true);
        var ran = new ArrayList<String>();
        clock.schedule(10, () -> ran.add("late"));
        time.pass(20);
        assertThat(ran).isEmpty();
    }

    @Test
    void taskLateByAFifthOfTheProbeTimeoutIndicatesAPause() {
        var pauses = new PauseDetector(host, Profile.lan(), true);
        time.pass(Duration.ofMillis(150).toNanos());
        assertThat(pauses.wasPaused(Duration.ofMillis(50).toNanos())).isFalse();
        assertThat(pauses.wasPaused(Duration.ofMillis(49).toNanos())).isTrue();
        assertThat(new PauseDetector(host, Profile.lan(), false).wasPaused(0)).isFalse();
    }
}
