package io.dunlin.node.reconcile.loops;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.EndpointSpec;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an endpoint attached while its workload exists. It waits for a missing namespace, detaches the endpoint when
 * the namespace is deleted, and reattaches it with the same addresses when the namespace is recreated. If an address
 * was allocated twice during a network partition, one of the two endpoints gets a new address.
 */
public final class EndpointReconciler implements ResourceReconciler {
    private static final PrintableLog LOG = PrintableLog.of(EndpointReconciler.class);

    /**
     * The interval between checks while the workload's network namespace is missing. Each check costs two system calls.
     */
    static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /**
     * The interval between checks while the endpoint is attached. It is short enough that a restarted workload becomes
     * reachable within a second.
     */
    static final Duration ATTACHED_POLL_INTERVAL = Duration.ofMillis(600);

    private final String name;
    private final Workload workload;
    private final Retries retries;
    private final Consumer<String> log;

    /**
     * The identity of the network namespace that the endpoint is attached to, or empty while the endpoint is detached.
     */
    private Optional<Object> namespace = Optional.empty();

    private volatile ResourceFactory.@Nullable Handle attached;
    private volatile boolean isAbsent;

    /**
     * Creates a reconciler for an endpoint.
     *
     * @param log receives a log line for each change
     */
    public EndpointReconciler(EndpointSpec spec, ResourceFactory factory, Consumer<String> log) {
        this(spec.name(), Workload.at(spec.place()), factory, log);
    }

    EndpointReconciler(String name, Workload workload, ResourceFactory factory, Consumer<String> log) {
        this.name = "endpoint " + name;
        this.workload = workload;
        this.retries = new Retries(this.name, factory, log);
        this.log = log;
    }

    @Override
    public Duration reconcile() {
        Optional<Object> current = workload.identity();
        if (attached != null && current.isEmpty() && workload.mayExist()) {
            return ATTACHED_POLL_INTERVAL;
        }
        if (attached != null && !current.equals(namespace)) {
            LOG.info(
                    log,
                    name + " is detached: "
                            + (current.isEmpty() ? workload.missingReason() : "its namespace was recreated"));
            detach();
            isAbsent = current.isEmpty(); // the missing namespace has just been logged, so do not log it again below
        }
        if (current.isEmpty()) {
            if (!isAbsent) {
                LOG.info(log, name + " waits: " + workload.missingReason());
            }
            isAbsent = true;
            return POLL_INTERVAL;
        }
        isAbsent = false;
        ResourceFactory.Handle handle = attached;
        Optional<String> outdated = handle == null ? Optional.empty() : handle.staleReason();
        if (handle != null && outdated.isEmpty()) {
            return ATTACHED_POLL_INTERVAL;
        }
        outdated.ifPresent(why -> {
            LOG.warn(log, name + " needs a new address: " + why);
            detach();
        });
        attached = retries.attempt();
        namespace = attached == null ? Optional.empty() : current;
        return attached == null ? retries.backoff() : ATTACHED_POLL_INTERVAL;
    }

    @Override
    public boolean isCurrent() {
        Optional<Object> current = workload.identity();
        ResourceFactory.Handle handle = attached;
        if (handle == null) {
            return isAbsent && current.isEmpty();
        }
        return current.isEmpty()
                ? workload.mayExist()
                : current.equals(namespace) && handle.staleReason().isEmpty();
    }

    @Override
    public void remove() {
        if (attached != null) {
            detach();
            LOG.info(log, name + " is detached: it was removed");
        }
    }

    private void detach() {
        ResourceFactory.Handle handle = attached;
        attached = null;
        namespace = Optional.empty();
        retries.close(handle);
    }

    @Override
    public boolean isSettled() {
        return attached != null || isAbsent;
    }

    @Override
    public Optional<String> pendingReason() {
        if (attached != null) {
            return Optional.empty();
        }
        return Optional.of(
                isAbsent ? workload.missingReason() : retries.reason().orElse("it is being attached"));
    }
}
