package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.manager.SwarmPart;
import io.dunlin.cluster.rpc.Refused;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.Outcome;
import io.dunlin.ipam.Address;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tells managers, as soon as they can be reached, that an endpoint has gone, or that it has certain addresses. Only the last wish for an endpoint counts. Any thread may wish;
 * a thread of its own delivers.
 */
final class AddressWishes {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final SwarmPart membership;
    private final Host host;
    private final Refusals refusals;
    private final Thread thread;
    private final Map<Endpoint, List<Address>> open = new LinkedHashMap<>(); // under this
    private @Nullable Endpoint underWay; // under this

    /** @param network its id */
    record Endpoint(String network, String name) {}

    /** Hears that the managers have refused addresses to an endpoint. */
    @FunctionalInterface
    interface Refusals {
        void refused(Endpoint endpoint, List<Address> addresses, String reason);
    }

    AddressWishes(String node, SwarmPart membership, Host host, Refusals refusals) {
        this.refusals = refusals;
        this.membership = membership;
        this.host = host;
        this.thread = Thread.ofVirtual().name("dunlin-wishes-" + node).start(this::run);
    }

    /** @param addresses none: the endpoint is no more */
    synchronized void put(Endpoint endpoint, List<Address> addresses) {
        open.remove(endpoint);
        open.put(endpoint, addresses);
        notifyAll();
    }

    /** Drops the wish for an endpoint, and waits for one that is being delivered. */
    synchronized void drop(Endpoint endpoint) throws InterruptedException {
        open.remove(endpoint);
        while (endpoint.equals(underWay)) {
            wait();
        }
    }

    private void run() {
        try {
            while (true) {
                Map.Entry<Endpoint, List<Address>> next = next();
                boolean isDone = ask(next.getKey(), next.getValue());
                end(next, isDone);
                if (!isDone) {
                    host.pause().sleep(PAUSE);
                }
            }
        } catch (InterruptedException e) {
            // stopped
        }
    }

    private synchronized Map.Entry<Endpoint, List<Address>> next() throws InterruptedException {
        while (open.isEmpty()) {
            wait();
        }
        Endpoint first = open.keySet().iterator().next();
        underWay = first;
        return Map.entry(first, open.getOrDefault(first, List.of()));
    }

    /** @return false if nobody has answered */
    private boolean ask(Endpoint endpoint, List<Address> addresses) throws InterruptedException {
        String node = membership.node();
        try {
            Outcome outcome = membership.change(
                    addresses.isEmpty()
                            ? new Command.Detach(endpoint.network(), node, endpoint.name())
                            : new Command.Attach(endpoint.network(), node, endpoint.name(), addresses));
            if (outcome instanceof Outcome.Refused refused) {
                refusals.refused(endpoint, addresses, refused.text());
            }
            return true; // a claim that is refused is refused again when the endpoint comes
        } catch (Refused e) {
            return false; // nothing can be decided for now
        } catch (IOException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return false;
        }
    }

    private synchronized void end(Map.Entry<Endpoint, List<Address>> wish, boolean isDone) {
        if (isDone) {
            open.remove(wish.getKey(), wish.getValue()); // unless another one has come
        }
        underWay = null;
        notifyAll();
    }

    void stop() {
        thread.interrupt();
    }
}
