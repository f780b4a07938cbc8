package io.dunlin.overlay.ready;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a {@link ReadinessCheck}. One thread runs the checks, one at a time and without any lock, while another waits
 * for them in rounds. A check that blocks therefore holds up nothing else. Thread-safe.
 */
public final class CheckLoop {
    private static final PrintableLog LOG = PrintableLog.of(CheckLoop.class);
    private static final long ROUND_MILLIS = 1000;
    private static final long IDLE_SECONDS = 10;

    private final String name;
    private final ReadinessCheck check;
    private final SocketStack sockets;
    private final BooleanSupplier isNeeded;
    private final Consumer<CheckResults> listener;
    private final Supervisor supervisor;
    private final ThreadPoolExecutor checker;

    // Confined to the thread that runs the rounds.
    private CheckResults results = CheckResults.NONE;
    private @Nullable Future<Optional<String>> pending;

    /**
     * Prepares the checks.
     *
     * @param isNeeded ends the loop by returning false
     * @param listener receives the results after every round
     */
    public CheckLoop(
            Supervisor supervisor,
            String name,
            ReadinessCheck check,
            SocketStack sockets,
            BooleanSupplier isNeeded,
            Consumer<CheckResults> listener) {
        this.name = name;
        this.check = check;
        this.sockets = sockets;
        this.isNeeded = isNeeded;
        this.listener = listener;
        this.supervisor = supervisor;
        this.checker = supervisor.timer("dunlin-readiness-check-" + name);
        checker.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        checker.allowCoreThreadTimeOut(true);
    }

    /** Runs the first round on this thread, so that an application that is already ready serves from the start. */
    public void start() throws InterruptedException {
        try {
            round();
            supervisor
                    .loop("dunlin-readiness-" + name, Loop.OnFailure.RESTART, this::step)
                    .onExit(checker::shutdownNow)
                    .start();
        } catch (InterruptedException | RuntimeException e) {
            checker.shutdownNow();
            throw e;
        }
    }

    private boolean step() throws InterruptedException {
        if (pending == null && isNeeded.getAsBoolean()) {
            Thread.sleep(check.interval());
        }
        boolean continues = isNeeded.getAsBoolean();
        if (continues) {
            round();
        }
        return continues;
    }

    private void round() throws InterruptedException {
        var _ = checker.prestartCoreThread(); // While no thread can start, each round would otherwise queue a check.
        Future<Optional<String>> running = pending == null ? checker.submit(() -> check.whyNotReady(sockets)) : pending;
        pending = running;
        CheckResults before = results;
        try {
            results = before.afterAnswer(running.get(ROUND_MILLIS, TimeUnit.MILLISECONDS), check.failureThreshold());
            pending = null;
        } catch (TimeoutException _) {
            results = before.afterSilence("it is still running");
        } catch (ExecutionException e) {
            pending = null;
            onFailure(Objects.requireNonNullElse(e.getCause(), e));
        }
        listener.accept(results);
        if (results.isUnresponsive() && !before.isUnresponsive()) {
            LOG.warn("node {}: {}", name, results.fault().orElseThrow());
        }
        if (!results.whyNotReady().equals(before.whyNotReady())) {
            LOG.info(
                    "node {}: {}",
                    name,
                    results.whyNotReady().map("not ready: "::concat).orElse("ready"));
        }
    }

    private void onFailure(Throwable failure) {
        // A callback can throw IOException too, if it is written in another language.
        if (Supervisor.isOutOfMemory(failure) || (failure instanceof IOException && check instanceof UrlCheck)) {
            results = results.afterSilence(OneLine.of(failure));
            return;
        }
        CheckResults thrown = CheckResults.thrown(failure);
        if (!thrown.fault().equals(results.fault())) {
            LOG.error("node {}: the readiness check has failed, so the program is not ready", name, failure);
        }
        results = thrown;
    }
}
