package io.dunlin.node.reconcile.loops;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Creates a service as soon as its virtual IPs can be allocated. */
public final class ServiceReconciler implements ResourceReconciler {
    private final Retries retries;
    private volatile ResourceFactory.@Nullable Handle offered;

    /**
     * Creates a reconciler for a service.
     *
     * @param log receives a log line for each change
     */
    public ServiceReconciler(String name, ResourceFactory factory, Consumer<String> log) {
        this.retries = new Retries("service " + name, factory, log);
    }

    @Override
    public Duration reconcile() {
        if (offered == null) {
            offered = retries.attempt();
        }
        return offered == null ? retries.backoff() : NEVER;
    }

    @Override
    public boolean isCurrent() {
        return offered != null;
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
        retries.close(handle);
    }
}
