package io.dunlin.node.reconcile.loops;

import io.dunlin.common.log.PrintableLog;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a published port open. If another process has bound the port, opening is retried without blocking other
 * resources.
 */
public final class PortReconciler implements ResourceReconciler {
    private static final PrintableLog LOG = PrintableLog.of(PortReconciler.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final String name;
    private final Retries retries;
    private final Consumer<String> log;
    private volatile ResourceFactory.@Nullable Handle open;

    /**
     * Creates the reconciler. The port is opened on the first reconciliation pass.
     *
     * @param name the port number and protocol
     * @param log receives a log line for each change
     */
    public PortReconciler(String name, ResourceFactory factory, Consumer<String> log) {
        this.name = "port " + name;
        this.retries = new Retries(this.name, factory, log);
        this.log = log;
    }

    @Override
    public Duration reconcile() {
        if (isCurrent()) {
            return POLL_INTERVAL;
        }
        close();
        open = retries.attempt();
        return open == null ? retries.backoff() : POLL_INTERVAL;
    }

    @Override
    public boolean isCurrent() {
        ResourceFactory.Handle current = open;
        return current != null && current.staleReason().isEmpty();
    }

    @Override
    public boolean isSettled() {
        return open != null || retries.reason().isPresent();
    }

    @Override
    public Optional<String> pendingReason() {
        return open != null ? Optional.empty() : Optional.of(retries.reason().orElse("it is being opened"));
    }

    @Override
    public void remove() {
        if (open != null) {
            close();
            LOG.info(log, name + " is closed");
        }
    }

    private void close() {
        ResourceFactory.Handle handle = open;
        open = null;
        retries.close(handle);
    }
}
