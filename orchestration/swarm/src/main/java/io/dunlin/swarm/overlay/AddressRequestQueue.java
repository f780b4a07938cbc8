package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.common.threads.Loop;
import io.dunlin.ipam.Address;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Queues address claims and releases, and sends them to the managers as soon as they are reachable. Only the latest
 * request for each endpoint is kept. Thread-safe; a dedicated thread sends the requests.
 */
final class AddressRequestQueue {
    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final ClusterMember membership;
    private final Host host;
    private final RejectionListener rejectionListener;
    private final Loop loop;
    private final Map<Endpoint, List<Address>> pending = new LinkedHashMap<>(); // guarded by this
    private @Nullable Endpoint inFlight; // guarded by this

    /** Identifies an endpoint by network ID and endpoint name. */
    record Endpoint(String network, String name) {}

    /** Notified when the managers reject an endpoint's address claim. */
    @FunctionalInterface
    interface RejectionListener {
        void onRejected(Endpoint endpoint, List<Address> addresses, String reason);
    }

    AddressRequestQueue(ClusterMember membership, Host host, RejectionListener rejectionListener) {
        this.rejectionListener = rejectionListener;
        this.membership = membership;
        this.host = host;
        this.loop = host.supervisor()
                .loop("dunlin-address-requests-" + membership.node(), Loop.OnFailure.RESTART, this::sendNext);
        loop.start();
    }

    /**
     * Queues a request to claim the given addresses for an endpoint. An empty list releases the endpoint's addresses
     * instead.
     */
    synchronized void put(Endpoint endpoint, List<Address> addresses) {
        pending.remove(endpoint);
        pending.put(endpoint, addresses);
        notifyAll();
    }

    /** Returns whether the managers have yet to commit a request for the endpoint. */
    synchronized boolean isPending(Endpoint endpoint) {
        return pending.containsKey(endpoint);
    }

    /** Cancels the endpoint's queued request, and waits for its in-flight request, if any, to finish. */
    synchronized void cancel(Endpoint endpoint) throws InterruptedException {
        pending.remove(endpoint);
        while (endpoint.equals(inFlight)) {
            wait();
        }
    }

    private boolean sendNext() throws InterruptedException {
        Map.Entry<Endpoint, List<Address>> next = next();
        boolean isDone = false;
        try {
            isDone = send(next.getKey(), next.getValue());
        } finally {
            finish(next, isDone);
        }
        if (!isDone) {
            host.pause().sleep(RETRY_DELAY);
        }
        return true;
    }

    private synchronized Map.Entry<Endpoint, List<Address>> next() throws InterruptedException {
        while (pending.isEmpty()) {
            wait();
        }
        Endpoint first = pending.keySet().iterator().next();
        Map.Entry<Endpoint, List<Address>> request = Map.entry(first, pending.getOrDefault(first, List.of()));
        inFlight = first;
        return request;
    }

    /** Sends one request. Returns false if it must be retried because the managers did not commit it. */
    private boolean send(Endpoint endpoint, List<Address> addresses) throws InterruptedException {
        String node = membership.node();
        try {
            Outcome outcome = membership.change(
                    addresses.isEmpty()
                            ? new Command.Detach(endpoint.network(), node, endpoint.name())
                            : new Command.Attach(endpoint.network(), node, endpoint.name(), addresses));
            if (outcome instanceof Outcome.Rejected refused) {
                rejectionListener.onRejected(endpoint, addresses, refused.message());
            }
            return true; // Do not retry a rejected claim: the error is reported again when the endpoint is attached.
        } catch (RejectedException e) {
            return false; // the managers cannot commit changes at the moment
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return false;
        }
    }

    private synchronized void finish(Map.Entry<Endpoint, List<Address>> request, boolean isDone) {
        if (isDone) {
            // the conditional removal preserves any newer request for the same endpoint
            pending.remove(request.getKey(), request.getValue());
        }
        inFlight = null;
        notifyAll();
    }

    void stop() {
        loop.stop();
    }
}
