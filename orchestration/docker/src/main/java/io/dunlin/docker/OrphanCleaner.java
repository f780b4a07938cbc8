package io.dunlin.docker;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.docker.engine.DaemonUnreachableException;
import io.dunlin.docker.engine.Engine;
import io.dunlin.docker.engine.StandIns;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Periodically reconciles changes that Docker does not report. It reattaches containers that have lost their network.
 * It also releases networks and addresses that Docker leaked, for example because the Docker daemon was killed during a
 * request. A resource is released only if the daemon does not list it in two consecutive passes, because during the
 * first pass Docker may still have been creating it. The stand-ins of removed swarm networks are deleted in the same way.
 */
final class OrphanCleaner {
    private static final PrintableLog LOG = PrintableLog.of(OrphanCleaner.class);
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private final DockerState state;
    private final DockerNetworks networks;
    private final Attachments attachments;
    private final ContainerRestorer restorer;
    private final Engine engine;
    private final Consumer<String> log;
    private final Flag closed = new Flag();
    private Set<String> previouslyMissing = Set.of(); // confined to the cleanup thread
    private volatile Optional<String> lastError = Optional.empty();

    OrphanCleaner(
            DockerState state,
            DockerNetworks networks,
            Attachments attachments,
            ContainerRestorer restorer,
            Engine engine,
            Consumer<String> log) {
        this.state = state;
        this.networks = networks;
        this.attachments = attachments;
        this.restorer = restorer;
        this.engine = engine;
        this.log = log;
    }

    void start(Supervisor supervisor) {
        supervisor
                .loop("docker-orphan-cleanup", Loop.OnFailure.RESTART, this::step)
                .start();
    }

    private boolean step() throws InterruptedException {
        if (closed.await(INTERVAL.toNanos())) {
            return false;
        }
        reconcile();
        return true;
    }

    /** Runs one reconciliation pass. Releases nothing while the Docker daemon is unreachable. */
    void reconcile() {
        var missing = new HashSet<String>();
        Optional<String> failure = Optional.empty();
        try {
            restorer.reconcile();
            for (DockerNetwork network : state.networks()) {
                Optional<Engine.Network> existing = engine.network(network.id());
                reconcile(network, existing.map(Engine.Network::attached).orElse(Map.of()), missing);
                if (existing.isEmpty() && isConfirmedMissing(network.id(), missing)) {
                    networks.delete(network.id());
                    LOG.info(log, "removed network " + network.name() + ", which Docker has deleted");
                } else if (existing.isPresent()) {
                    networks.reportIfIdle(network.id());
                    removeIfObsolete(network, missing);
                }
            }
        } catch (DaemonUnreachableException e) {
            missing.clear(); // This is not an error: Docker may be stopped on this host.
        } catch (IOException | RuntimeException e) {
            missing.clear();
            failure = Optional.of("cleanup of Docker's networks: " + (e instanceof IOException ? e.getMessage() : e));
        }
        previouslyMissing = missing;
        if (!failure.equals(lastError)) {
            failure.ifPresent(line -> LOG.warn(log, line));
        }
        lastError = failure;
    }

    private void removeIfObsolete(DockerNetwork network, Set<String> missing) throws IOException {
        if (networks.isObsolete(network) && isConfirmedMissing(network.id(), missing)) {
            new StandIns(engine.client()).delete(network.id());
            LOG.info(log, "removed Docker's stand-in for network " + network.name() + ", which is not in the swarm");
        }
    }

    /** See {@link DockerPlugin#removeStandIns}. Thread-safe. */
    void removeStandIns() {
        for (DockerNetwork network : state.networks()) {
            try {
                if (network.isStandIn()) {
                    disconnectAndDelete(network.id());
                }
            } catch (IOException e) {
                LOG.warn(
                        log,
                        "cannot remove Docker's stand-in for network " + network.name() + ": " + e.getMessage()
                                + "; remove it with \"docker network rm " + network.id() + "\"");
            }
        }
    }

    private void disconnectAndDelete(String id) throws IOException {
        var standIns = new StandIns(engine.client());
        for (Engine.Attached each : engine.network(id)
                .map(Engine.Network::attached)
                .orElse(Map.of())
                .values()) {
            standIns.disconnect(id, each.container().orElse(each.name()));
        }
        standIns.delete(id);
    }

    /** Returns the error of the last cleanup pass, or empty if it succeeded. */
    Optional<String> lastError() {
        return lastError;
    }

    private void reconcile(DockerNetwork network, Map<String, Engine.Attached> existing, Set<String> missing)
            throws IOException {
        for (Attachment each : state.attachments()) {
            boolean isUnknown = each.network().equals(network.id()) && !existing.containsKey(each.endpoint());
            if (isUnknown && isConfirmedMissing(each.reservation(), missing)) {
                attachments.remove(each);
                LOG.info(log, "released addresses " + each.addresses() + ": Docker has no container that uses them");
            }
        }
    }

    private boolean isConfirmedMissing(String id, Set<String> missing) {
        missing.add(id);
        return previouslyMissing.contains(id);
    }

    void close() {
        closed.set();
    }
}
