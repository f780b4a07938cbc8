package io.dunlin.docker;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.docker.engine.Engine;
import io.dunlin.docker.engine.EngineException;
import io.dunlin.node.EndpointSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Reattaches containers that kept running while the node or one of its networks was down. Docker sends no requests for
 * such containers, so they are found through the node's saved state.
 */
final class ContainerRestorer {
    private static final PrintableLog LOG = PrintableLog.of(ContainerRestorer.class);

    /** The timeout for inspecting a container through the Engine API. */
    private static final Duration INSPECT_TIMEOUT = Duration.ofMinutes(2);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final Supervisor supervisor;
    private final DockerState state;
    private final DockerNetworks networks;
    private final Containers containers;
    private final Engine engine;
    private final Consumer<String> log;
    private volatile boolean isClosed;

    ContainerRestorer(
            Supervisor supervisor,
            DockerState state,
            DockerNetworks networks,
            Containers containers,
            Engine engine,
            Consumer<String> log) {
        this.supervisor = supervisor;
        this.state = state;
        this.networks = networks;
        this.containers = containers;
        this.engine = engine;
        this.log = log;
    }

    /** Starts reattaching the saved containers in the background. */
    void start() {
        List<Attachment> before = state.attachments().stream()
                .filter(Attachment::isJoined)
                .sorted(Comparator.comparing((Attachment each) -> each.ports().isEmpty())
                        .thenComparing(this::networkName))
                .toList();
        Queue<List<Attachment>> remaining = byContainer(before);
        supervisor.complete("docker-restore", () -> {
            // Reserve all addresses first, so that none of them is allocated to another endpoint in the meantime.
            remaining.forEach(container -> container.forEach(this::reserveAddresses));
            restoreAll(remaining);
        });
    }

    /** Reattaches containers whose networks were recreated, and retries incomplete container setups. */
    void reconcile() {
        List<Attachment> lost = state.attachments().stream()
                .filter(containers::hasLostInterface)
                .toList();
        for (Attachment each : lost) { // Detach all containers before reattaching any, because they may share services.
            try {
                containers.detach(each);
            } catch (IOException | RuntimeException e) {
                LOG.warn(log, "cannot clean up after container " + each.name() + ": " + e.getMessage());
            }
        }
        restoreAll(byContainer(lost));
        containers.retryIncomplete();
    }

    private static Queue<List<Attachment>> byContainer(List<Attachment> attachments) {
        return new ArrayDeque<>(attachments.stream()
                .collect(Collectors.groupingBy(Attachment::sandbox))
                .values());
    }

    /** Starts a thread for each container. If that fails, the queue holds the containers that have none. */
    private void restoreAll(Queue<List<Attachment>> remaining) {
        while (!remaining.isEmpty()) {
            var waiting = new ArrayList<>(remaining.element());
            var lastErrors = new HashMap<String, String>();
            supervisor
                    .loop("docker-restore", Loop.OnFailure.RESTART, () -> !isClosed && restore(waiting, lastErrors))
                    .start();
            remaining.remove();
        }
    }

    private String networkName(Attachment joined) {
        return state.network(joined.network()).map(DockerNetwork::name).orElse("");
    }

    private void reserveAddresses(Attachment joined) {
        try {
            var _ = networks.overlay(joined.network()).reserveAddresses(joined.reservation(), joined.addresses());
        } catch (IOException | RuntimeException e) {
            // restore() retries the reservation.
            LOG.warn(log, "cannot reattach container " + joined.name() + " yet: " + e.getMessage());
        }
    }

    /**
     * Tries to reattach one container. Returns false once that has succeeded, or the container has stopped.
     *
     * @param waiting one attachment per network that is left. The first one that is not internal provides the default route. As in Docker,
     *     that is the network with the published ports, or else the first network in name order
     */
    private boolean restore(List<Attachment> waiting, Map<String, String> lastErrors) {
        for (Attachment each : List.copyOf(waiting)) {
            try {
                Optional<EndpointSpec> spec = state.attachments().contains(each) ? locate(each) : Optional.empty();
                if (spec.isPresent()) {
                    containers.reattach(each, spec.get());
                }
                waiting.remove(each);
            } catch (IOException | RuntimeException e) {
                String reason = String.valueOf(e.getMessage());
                if (!reason.equals(lastErrors.put(each.reservation(), reason))) {
                    LOG.warn(log, "cannot reattach container " + each.name() + " yet: " + reason);
                }
            }
        }
        if (!waiting.isEmpty()) {
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
        return !waiting.isEmpty();
    }

    /**
     * Locates a container's network namespace. If the Docker daemon has its own mount namespace, the sandbox path is
     * not visible, and the container's process ID is used instead. The container's name is not used, because it may
     * have changed or been reused.
     *
     * @return the endpoint to attach, or empty if the container has stopped
     */
    private Optional<EndpointSpec> locate(Attachment joined) throws IOException {
        Path sandbox = Path.of(joined.sandbox());
        boolean isNamespace = Files.exists(sandbox)
                && !Files.getFileStore(sandbox).equals(Files.getFileStore(sandbox.resolveSibling(".")));
        if (isNamespace) {
            return Optional.of(Containers.spec(joined));
        }
        Optional<String> id = engine.network(joined.network())
                .map(network -> network.attached().get(joined.endpoint()))
                .flatMap(Engine.Attached::container);
        if (id.isEmpty()) {
            return Optional.empty();
        }
        return EngineException.ifKnown(() -> engine.container(id.get(), INSPECT_TIMEOUT))
                .filter(container -> container.pid() != 0)
                .map(container -> Containers.spec(joined).pid(container.pid()));
    }

    /** Stops reattaching containers. Endpoints that are already attached are closed with the node. */
    void close() {
        isClosed = true;
    }
}
