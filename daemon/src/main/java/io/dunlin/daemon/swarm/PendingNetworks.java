package io.dunlin.daemon.swarm;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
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

/**
 * Waits for networks that are in the configuration file but do not exist in the swarm yet. The node joins each network
 * once it has been created.
 */
final class PendingNetworks implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(PendingNetworks.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    private final Loop loop;

    /**
     * Starts polling.
     *
     * @param exists tests whether the swarm has a network of the given name
     * @param log receives a log line for each pending network and each error
     */
    PendingNetworks(
            Supervisor supervisor,
            List<DesiredNetwork> missing,
            NetworkReconciler networks,
            NetworkAgent services,
            Predicate<String> exists,
            Consumer<String> log) {
        missing.forEach(each -> LOG.info(
                log,
                "network " + each.name()
                        + " waits: the swarm does not have it (run \"overlay-node network create --attachable "
                        + each.name()
                        + "\" on a manager)"));
        var pending = new ArrayList<>(missing);
        var logged = new HashSet<String>(); // log each distinct error only once
        Consumer<String> logOnce = line -> {
            if (logged.add(line)) {
                LOG.warn(log, line);
            }
        };
        this.loop = supervisor.loop("pending-networks", Loop.OnFailure.RESTART, () -> {
            if (!pending.isEmpty()) {
                Thread.sleep(POLL_INTERVAL);
                pending.removeIf(each -> exists.test(each.name()) && tryJoin(each, networks, services, logOnce));
            }
            return !pending.isEmpty();
        });
        loop.start();
    }

    private static boolean tryJoin(
            DesiredNetwork network, NetworkReconciler networks, NetworkAgent services, Consumer<String> log) {
        try {
            var _ = networks.change(desired -> services.withServices(desired.with(network)));
            return true;
        } catch (RejectedStateException e) {
            LOG.warn(log, "network " + network.name() + " waits: " + e.getMessage());
            return false;
        }
    }

    @Override
    public void close() {
        loop.stop();
    }
}
