package io.dunlin.node.state.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.HealthCheck;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.vxlan.wire.Vni;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the scheduling of health probes and the handling of their results, on virtual time. {@link HealthProbeTest}
 * covers the probes themselves.
 */
class HealthChecksTest {
    private static final Vni NETWORK = new Vni(4096);
    private static final HealthCheck CHECK =
            HealthCheck.tcp(80).interval(Duration.ofSeconds(5)).retries(3);

    private final ManualExecutor time = new ManualExecutor();
    private final ErrorLog errors = new ErrorLog("host1");
    private final Deque<Runnable> probes = new ArrayDeque<>();
    private boolean hasThreads = true;
    private final HealthChecks checks = new HealthChecks(new Object(), time, this::start, errors);
    private final Scripted web = new Scripted();

    /** An executor that runs periodic tasks when the test advances the clock. */
    private static final class ManualExecutor extends ScheduledThreadPoolExecutor {
        private final Map<ScheduledFuture<?>, PeriodicTask> turns = new HashMap<>();
        private long nowMillis;

        private record PeriodicTask(Runnable task, long from, long every) {}

        ManualExecutor() {
            super(1);
            setRemoveOnCancelPolicy(true);
        }

        @Override
        public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, long first, long every, TimeUnit unit) {
            ScheduledFuture<?> never = super.schedule(task, 1, TimeUnit.DAYS);
            turns.put(never, new PeriodicTask(task, nowMillis + unit.toMillis(first), unit.toMillis(every)));
            return never;
        }

        void advanceTo(long millis) {
            for (; nowMillis <= millis; nowMillis++) {
                turns.forEach((future, turn) -> {
                    if (!future.isCancelled() && nowMillis >= turn.from && (nowMillis - turn.from) % turn.every == 0) {
                        turn.task.run();
                    }
                });
            }
        }
    }

    /** A target whose probe results are set by the test. */
    private static final class Scripted implements HealthChecks.Target {
        private final List<Boolean> found = new ArrayList<>();
        private boolean serves = true;
        private boolean fails;
        private int asked;

        @Override
        public boolean passes(HealthCheck how) {
            asked++;
            if (fails) {
                throw new OutOfMemoryError("as asked for by a test");
            }
            return serves;
        }

        @Override
        public void onResult(boolean nowServes) {
            found.add(nowServes);
        }
    }

    private void start(Runnable probe) {
        if (!hasThreads) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        probes.add(probe);
    }

    @AfterEach
    void stop() {
        checks.stop();
    }

    private void advanceTo(long millis) {
        time.advanceTo(millis);
        answerAll();
    }

    private void answerAll() {
        for (Runnable question = probes.poll(); question != null; question = probes.poll()) {
            question.run();
        }
    }

    @Test
    void probesImmediatelyAndTheFirstFailureCounts() {
        web.serves = false;
        checks.update(NETWORK, Map.of(web, CHECK));
        advanceTo(0);
        assertThat(web.found).containsExactly(false);
    }

    @Test
    void aBackendFailsAfterItsRetriesAndRecoversAfterOneSuccess() {
        checks.update(NETWORK, Map.of(web, CHECK));
        advanceTo(0);
        assertThat(web.found).containsExactly(true);
        web.serves = false;
        advanceTo(5_000);
        advanceTo(10_000);
        assertThat(web.found).containsExactly(true);
        web.serves = true;
        advanceTo(15_000);
        web.serves = false;
        advanceTo(20_000);
        advanceTo(25_000);
        assertThat(web.found).containsExactly(true, true);
        advanceTo(29_999);
        assertThat(web.found).hasSize(2);
        advanceTo(30_000);
        assertThat(web.found).containsExactly(true, true, false);
        web.serves = true;
        advanceTo(35_000);
        assertThat(web.found).endsWith(false, true);
    }

    @Test
    void probingContinuesAfterAProbeGotNoThread() {
        checks.update(NETWORK, Map.of(web, CHECK));
        hasThreads = false;
        advanceTo(0);
        hasThreads = true;
        advanceTo(5_000);
        assertThat(web.found).containsExactly(true);
    }

    @Test
    void anInternalErrorIsNoResultAndProbingContinues() {
        checks.update(NETWORK, Map.of(web, CHECK));
        advanceTo(0);
        web.fails = true;
        for (long turn = 1; turn <= 4; turn++) {
            advanceTo(5_000 * turn);
        }
        assertThat(web.found).containsExactly(true);
        assertThat(errors.snapshot().values()).containsExactly(4L);
        web.fails = false;
        advanceTo(25_000);
        assertThat(web.found).containsExactly(true, true);
    }

    @Test
    void atMostOneProbeIsQueuedBehindARunningOne() {
        checks.update(NETWORK, Map.of(web, CHECK));
        time.advanceTo(15_000); // four probes are due, and none has completed
        assertThat(probes).hasSize(1);
        answerAll();
        assertThat(web.asked).isEqualTo(2);
        advanceTo(20_000);
        assertThat(web.asked).isEqualTo(3);
    }

    @Test
    void resultsOfChangedOrRemovedChecksAreDiscarded() {
        checks.update(NETWORK, Map.of(web, CHECK));
        time.advanceTo(0);
        checks.update(NETWORK, Map.of(web, CHECK.retries(2)));
        answerAll();
        assertThat(web.found).isEmpty();
        advanceTo(1); // the new check has its own schedule
        assertThat(web.found).containsExactly(true);
        time.advanceTo(5_001);
        checks.update(NETWORK, Map.of());
        answerAll();
        advanceTo(60_000);
        assertThat(web.found).containsExactly(true);
        assertThat(time.getQueue()).isEmpty();
    }

    @Test
    void anUnchangedCheckKeepsItsState() {
        checks.update(NETWORK, Map.of(web, CHECK));
        advanceTo(0);
        checks.update(NETWORK, Map.of(web, CHECK, new Scripted(), CHECK));
        advanceTo(4_999);
        assertThat(web.asked).isOne();
    }

    @Test
    void noProbeRunsAfterClose() {
        checks.update(NETWORK, Map.of(web, CHECK));
        time.advanceTo(0);
        checks.stop();
        answerAll();
        assertThat(web.found).isEmpty();
        checks.update(NETWORK, Map.of(new Scripted(), CHECK));
        assertThat(time.getQueue()).isEmpty();
    }

    @Test
    void theTimeoutMustNotExceedTheInterval() {
        HealthCheck often = CHECK.interval(Duration.ofSeconds(1));
        assertThat(often.timeout()).isEqualTo(Duration.ofSeconds(1));
        assertThatThrownBy(() -> often.timeout(Duration.ofMillis(1001)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(
                        "health check timeout PT1.001S exceeds the interval PT1S: use a shorter timeout or a longer interval");
    }
}
