package io.dunlin.daemon.swarm;

import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.NetworkReconciler;
import io.dunlin.node.reconcile.RejectedStateException;
import io.dunlin.swarm.assembly.NetworkAgent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Waits for configured networks that the swarm does not have yet, and joins each one when it is created. */
final class LateNetworks implements AutoCloseable {
    private static final Duration LOOK = Duration.ofSeconds(2);

    private final Thread thread;

    /**
     * Starts polling.
     *
     * @param isThere tests whether the swarm has a network of the given name
     * @param lines receives a log line for each pending network and each error
     */
    LateNetworks(
            List<DesiredNetwork> missing,
            NetworkReconciler networks,
            NetworkAgent services,
            Predicate<String> isThere,
            Consumer<String> lines) {
        missing.forEach(each -> lines.accept("network " + each.name()
                + " waits: the swarm does not have it (run \"overlay-node network create --attachable " + each.name()
                + "\" on a manager)"));
        var late = new ArrayList<>(missing);
        var said = new HashSet<String>(); // log each distinct error only once
        Consumer<String> news = line -> {
            if (said.add(line)) {
                lines.accept(line);
            }
        };
        this.thread = Thread.ofVirtual().name("late-networks").start(() -> {
            try {
                while (!late.isEmpty()) {
                    Thread.sleep(LOOK);
                    late.removeIf(each -> isThere.test(each.name()) && isUp(each, networks, services, news));
                }
            } catch (InterruptedException e) {
                // The node is shutting down.
            }
        });
    }

    private static boolean isUp(
            DesiredNetwork network, NetworkReconciler networks, NetworkAgent services, Consumer<String> lines) {
        try {
            var _ = networks.change(wanted -> services.withServices(wanted.with(network)));
            return true;
        } catch (RejectedStateException e) {
            lines.accept("network " + network.name() + " waits: " + e.getMessage());
            return false;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
