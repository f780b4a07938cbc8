package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.loop.LoopClock;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTimerIsRepeatedAfterAFullHeapEvenIfNothingCanBeReported(boolean isWrapped) throws Exception {
        var now = new AtomicLong();
        var attempts = new AtomicInteger();
        var failed = new CompletableFuture<Boolean>();
        var attemptsAfterAnHour = new CompletableFuture<Integer>();
        long hour = Duration.ofHours(1).toNanos();
        var full = new OutOfMemoryError("as asked for by a test");
        var failingObserver = new Observer() {
            @Override
            public void dropped(Enum<?> reason, String what, @Nullable InetSocketAddress from) {
                throw new BootstrapMethodError(full);
            }
        };
        EventLoop loop = EventLoop.start("loop", now::get, Supervisor.standalone());
        try {
            var drops = new DropCounters(host, failingObserver, _ -> false);
            new GuardedClock(new LoopClock(loop, () -> 0), drops, () -> false).schedule(0, () -> {
                if (attempts.incrementAndGet() == 1) {
                    throw isWrapped ? new InternalError(full) : full;
                }
            });
            loop.schedule(0, () -> failed.complete(true));
            loop.schedule(hour, () -> attemptsAfterAnHour.complete(attempts.get()));
            failed.get();

            loop.execute(() -> now.addAndGet(hour));

            assertThat(attemptsAfterAnHour.get()).isEqualTo(2);
        } finally {
            loop.shutdown();
            loop.awaitTermination();
        }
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
