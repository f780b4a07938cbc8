package io.dunlin.daemon.lifecycle;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.common.threads.Uninterruptibly;
import io.dunlin.node.reconcile.RejectedStateException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the part of a node's start that opens networks, on a thread of its own. It is repeated for as long as the cluster is
 * unavailable, as it is for a new host whose seeds are silent. Thread-safe.
 */
final class NetworkStartup {
    private static final PrintableLog LOG = PrintableLog.of(NetworkStartup.class);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final String node;
    private final Runnable attempt;
    private final Consumer<String> log;
    private final Loop loop;
    private final Flag closed = new Flag();
    private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

    /** Confined to the loop. */
    private String loggedReason = "";

    NetworkStartup(Supervisor supervisor, String node, Runnable attempt, Consumer<String> log) {
        this.node = node;
        this.attempt = attempt;
        this.log = log;
        this.loop = supervisor.loop("dunlin-startup-" + node, Loop.OnFailure.RESTART, this::step);
    }

    void start() {
        loop.start();
    }

    private boolean step() throws InterruptedException {
        try {
            attempt.run();
            ended.complete(null);
            return false;
        } catch (RuntimeException | Error e) {
            if (closed.isSet()) {
                LOG.debug("node {}: its start was interrupted", node, e);
                return false;
            }
            if (!(e instanceof RejectedStateException rejected && rejected.isUnavailable())) {
                ended.completeExceptionally(e);
                return false;
            }
            String reason = String.valueOf(e.getMessage());
            if (!reason.equals(loggedReason)) {
                loggedReason = reason;
                LOG.warn(log, "node " + node + " keeps waiting: " + reason);
            }
            return !closed.await(RETRY_DELAY.toNanos());
        }
    }

    /** Returns whether the start has succeeded or been closed within the timeout, and throws its failure. */
    boolean await(Duration timeout) throws InterruptedException {
        try {
            ended.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException _) {
            return false;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        }
    }

    /** Interrupts an attempt, and waits until it has ended. */
    void close() {
        closed.set();
        loop.stop();
        Uninterruptibly.join(loop.thread());
        ended.complete(null);
    }
}
