package io.dunlin.node.reconcile.loops;

import io.dunlin.gossip.log.PrintableLog;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Creates a service as soon as its virtual IPs can be allocated. */
public final class ServiceReconciler implements ResourceReconciler {
    private static final PrintableLog LOG = PrintableLog.of(ServiceReconciler.class);

    private final String name;
    private final Retries retries;
    private final Consumer<String> log;
    private volatile ResourceFactory.@Nullable Handle offered;

    /**
     * Creates a reconciler for a service.
     *
     * @param log receives a log line for each change
     */
    public ServiceReconciler(String name, ResourceFactory factory, Consumer<String> log) {
        this.name = "service " + name;
        this.retries = new Retries(this.name, factory, log);
        this.log = log;
    }

    @Override
    public Duration reconcile() {
        if (offered == null) {
            offered = retries.attempt();
        }
        return offered == null ? retries.backoff() : NEVER;
    }

    @Override
    public boolean isSettled() {
        return offered != null;
    }

    @Override
    public Optional<String> pendingReason() {
        return offered != null ? Optional.empty() : Optional.of(retries.reason().orElse("it is being created"));
    }

    @Override
    public void remove() {
        ResourceFactory.Handle handle = offered;
        offered = null;
        if (handle != null) {
            try {
                handle.close();
            } catch (IOException e) {
                LOG.warn(log, name + " was not fully cleaned up: " + e.getMessage());
            }
        }
    }
}
