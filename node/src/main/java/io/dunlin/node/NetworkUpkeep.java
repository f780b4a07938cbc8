package io.dunlin.node;

import io.dunlin.node.reconcile.loops.AttachedEndpoint;
import io.dunlin.node.reconcile.loops.EndpointReconciler;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.node.reconcile.loops.ResourceFactory;
import io.dunlin.node.reconcile.loops.ResourceReconciler;
import io.dunlin.node.reconcile.loops.ServiceReconciler;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Reconciles a network's endpoints and services in the background. An endpoint is attached when its namespace appears,
 * and is reattached with the same address if the namespace is recreated. Failures are retried with exponential backoff,
 * and do not block other endpoints or services. In contrast, {@link OverlayNetwork#attach} and
 * {@link OverlayNetwork#service} make a single attempt and report the result immediately. Thread-safe.
 * <pre>{@code
 * try (var upkeep = new NetworkUpkeep(net, System.out::println)) {
 *     upkeep.keep(EndpointSpec.named("web.1").namespace("/run/netns/web1"));
 * }
 * }</pre>
 */
public final class NetworkUpkeep implements AutoCloseable {
    private final OverlayNetwork network;
    private final Consumer<String> news;
    private final ReconcileLoop reconcileLoop;
    private final Map<String, ResourceReconciler> reconcilers = new ConcurrentHashMap<>();

    /**
     * Creates a reconciler for the network.
     *
     * @param news receives a log line for each change, on any thread
     */
    public NetworkUpkeep(OverlayNetwork network, Consumer<String> news) {
        this.network = network;
        this.news = news;
        this.reconcileLoop = new ReconcileLoop(network.supervisor());
    }

    /**
     * Starts reconciling an endpoint. Does not block.
     *
     * @throws IllegalStateException if an endpoint of that name is already registered
     */
    public void keep(EndpointSpec endpoint) {
        keep(endpoint, EndpointOptions.DEFAULT);
    }

    /**
     * Starts reconciling an endpoint with the given options. Does not block.
     *
     * @throws IllegalStateException if an endpoint of that name is already registered
     */
    public void keep(EndpointSpec endpoint, EndpointOptions options) {
        register(
                "endpoint " + endpoint.name(),
                new EndpointReconciler(endpoint, () -> attach(endpoint, options), news),
                () -> network.reserve(endpoint));
    }

    /**
     * Starts reconciling a service. Does not block.
     *
     * @throws IllegalStateException if a service of that name is already registered
     */
    public void keep(ServiceSpec service) {
        register(
                "service " + service.name(),
                new ServiceReconciler(service.name(), () -> network.service(service)::close, news),
                () -> {});
    }

    private void register(String name, ResourceReconciler reconciler, Runnable onRegistered) {
        if (reconcilers.putIfAbsent(name, reconciler) != null) {
            throw new IllegalStateException(name + " is already registered");
        }
        try {
            onRegistered.run();
            var _ = reconcileLoop.register(reconciler, name);
        } catch (RuntimeException e) {
            reconcilers.remove(name);
            throw e;
        }
    }

    private ResourceFactory.Handle attach(EndpointSpec endpoint, EndpointOptions options) throws IOException {
        try {
            Endpoint attached = network.attach(endpoint, options);
            news.accept("endpoint " + endpoint.name() + ": " + attached.spec().addresses());
            return new AttachedEndpoint(attached::suspend, attached::close, attached::lastingRefusal);
            // the address is in use or the pool is exhausted, which may be temporary
        } catch (IllegalStateException | IOException e) {
            network.reserve(endpoint);
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Stops reconciling an endpoint and detaches it. Does nothing if it is not registered. */
    public void dropEndpoint(String name) {
        unregister("endpoint " + name);
        network.unreserve(name);
    }

    /** Stops reconciling a service and removes it. Does nothing if it is not registered. */
    public void dropService(String name) {
        unregister("service " + name);
    }

    private void unregister(String name) {
        ResourceReconciler reconciler = reconcilers.remove(name);
        if (reconciler != null) {
            reconcileLoop.unregister(List.of(reconciler));
        }
    }

    /**
     * Returns the endpoints and services that are not ready yet. Each key has the form {@code endpoint NAME} or
     * {@code service NAME}, and each value is the reason for the delay.
     */
    public Map<String, String> waiting() {
        return reconcileLoop.waiting().stream()
                .collect(Collectors.toMap(ReconcileLoop.Waiting::what, ReconcileLoop.Waiting::why));
    }

    /** Stops reconciling. Endpoints and services stay up until they or their network are closed. */
    @Override
    public void close() {
        reconcileLoop.close();
    }
}
