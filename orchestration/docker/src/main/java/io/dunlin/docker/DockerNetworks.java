package io.dunlin.docker;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Loop;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.docker.engine.Engine;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OverlayNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Maps each Docker network on this host to the overlay network of the same name. Docker does not pass network names to
 * drivers, so the name is queried from the Engine API once the network has been created. Thread-safe.
 */
final class DockerNetworks {
    private static final PrintableLog LOG = PrintableLog.of(DockerNetworks.class);

    /**
     * The interval for polling the Docker daemon for a new network's name. The daemon lists a network a few
     * milliseconds after the driver has created it.
     */
    private static final Duration NAME_POLL_INTERVAL = Duration.ofMillis(20);

    private static final int MAX_NAME_POLLS = 500;
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private final Supervisor supervisor;
    private final DockerState state;
    private final Engine engine;
    private final Participation participation;
    private final Consumer<String> log;

    /** The networks whose routing mesh ports this node keeps open, keyed by Docker network ID. */
    private final Map<String, OverlayNetwork> mesh = new ConcurrentHashMap<>();

    /** The IDs of the networks that have been joined since they were last reported as idle. */
    private final Set<String> active = ConcurrentHashMap.newKeySet();

    /** The ID of the network of each address reservation that is in progress. Guarded by this. */
    private final List<String> reserving = new ArrayList<>();

    private final Flag closed = new Flag();

    DockerNetworks(
            Supervisor supervisor,
            DockerState state,
            Engine engine,
            Participation participation,
            Consumer<String> log) {
        this.supervisor = supervisor;
        this.state = state;
        this.engine = engine;
        this.participation = participation;
        this.log = log;
    }

    /**
     * Records a new network, and joins its overlay network in the background.
     *
     * @throws IllegalStateException if another network on this host has the same subnet
     */
    void create(DockerNetwork network) throws IOException {
        Optional<DockerNetwork> other =
                byPool(network.pool()).filter(existing -> !existing.id().equals(network.id()));
        if (other.isPresent()) {
            throw new IllegalStateException("subnet " + network.pool() + " is already used by Docker network "
                    + other.get().name() + " on this host: omit --subnet, or remove that network");
        }
        state.put(network);
        try {
            state.save();
        } catch (IOException e) { // Docker will discard the network, and may retry with the same subnet
            state.removeNetwork(network.id());
            throw e;
        }
        joinInBackground(network);
    }

    /**
     * Joins an overlay network before any container uses it, so that problems are reported early. A routing mesh
     * network is rejoined periodically until it is removed, because this host must open the published ports even if it
     * runs no container. A stand-in is joined only for its containers.
     */
    private void joinInBackground(DockerNetwork network) {
        if (network.isStandIn()) {
            return;
        }
        var error = new AtomicReference<>("");
        supervisor
                .loop("docker-network", Loop.OnFailure.RESTART, () -> {
                    error.set(join(network, Objects.requireNonNull(error.get())));
                    return network.isMesh()
                            && state.network(network.id()).isPresent()
                            && !closed.await(RETRY_INTERVAL.toNanos());
                })
                .start();
    }

    /**
     * Joins a network, unless it has been removed.
     *
     * @param lastError the error of the previous attempt, which is not logged again
     * @return the error of this attempt, or an empty string on success
     */
    private String join(DockerNetwork network, String lastError) {
        try {
            awaitName(network.id());
            if (!closed.isSet() && state.network(network.id()).isPresent()) {
                var _ = overlay(network.id());
                reportIfIdle(network.id());
            }
            return "";
        } catch (IOException | RuntimeException e) {
            String reason = String.valueOf(e.getMessage());
            if (!reason.equals(lastError)) {
                LOG.warn(
                        log,
                        "cannot join Docker network " + network.id() + " yet"
                                + (network.isMesh() ? "" : " (will retry when its first container starts)") + ": "
                                + reason);
            }
            return reason;
        }
    }

    /**
     * Polls the Docker daemon until it lists a new network, so that the network's name can be queried. Gives up after a
     * limited time, and returns immediately if the name is already known.
     */
    private void awaitName(String id) throws IOException {
        for (int i = 0; i < MAX_NAME_POLLS; i++) {
            boolean isNameless = state.network(id)
                    .filter(network -> network.name().isEmpty())
                    .isPresent();
            if (!isNameless || engine.network(id).isPresent()) {
                return;
            }
            LockSupport.parkNanos(NAME_POLL_INTERVAL.toNanos());
        }
    }

    /** Rejoins the networks that existed before the node started. Does not block. */
    void restore() {
        state.networks().forEach(this::joinInBackground);
    }

    /** Keeps a network from being reported as idle until {@link #endReservation} is called. */
    synchronized void beginReservation(String id) {
        reserving.add(id);
    }

    synchronized void endReservation(String id) {
        reserving.remove(id);
    }

    /**
     * Lets the node leave a network's overlay network if no container uses it. A node that stayed would not notice
     * that a swarm has removed the network.
     */
    synchronized void reportIfIdle(String id) throws IOException {
        String name = state.network(id).map(DockerNetwork::name).orElse("");
        boolean isUsed = state.networks().stream()
                .filter(each -> each.name().equalsIgnoreCase(name))
                .anyMatch(this::isInUse);
        if (!isUsed && active.remove(id) && !name.isEmpty()) {
            participation.idle(name);
        }
    }

    private synchronized boolean isInUse(DockerNetwork network) {
        return network.isMesh()
                || reserving.contains(network.id())
                || state.find(each -> each.network().equals(network.id())).isPresent();
    }

    /** Returns whether a network is an unused stand-in for a swarm network that does not exist. */
    boolean isObsolete(DockerNetwork network) {
        return network.isStandIn() && !isInUse(network) && !participation.mayExistInSwarm(network.name());
    }

    Optional<DockerNetwork> byPool(String pool) {
        return state.networks().stream()
                .filter(network -> network.pool().equals(pool))
                .findFirst();
    }

    /**
     * Removes a Docker network. The node also leaves the corresponding overlay network, unless another Docker network
     * uses it. Does nothing if the ID is unknown.
     */
    void delete(String id) throws IOException {
        Optional<DockerNetwork> network = state.network(id);
        if (network.isEmpty()) {
            return;
        }
        mesh.remove(id);
        active.remove(id);
        state.removeNetwork(id);
        state.save();
        String name = network.get().name();
        boolean isUsed = state.networks().stream().anyMatch(each -> each.name().equals(name));
        if (!name.isEmpty() && !isUsed) {
            participation.leave(name);
        }
    }

    /** Stops reconciling routing mesh ports. Ports that are still open are closed with the node. */
    void close() {
        closed.set();
    }

    /**
     * Creates the exception to throw when Docker refers to a network that this node has no record of.
     *
     * @param network the network as identified in Docker's request
     */
    static IllegalStateException unknown(String network) {
        return new IllegalStateException(
                "network " + network
                        + " is unknown to this node, which may have lost its state directory: remove it with docker network rm, and create it again");
    }

    DockerNetwork require(String id) {
        return state.network(id).orElseThrow(() -> unknown(id));
    }

    /** Returns the overlay network for a Docker network, joining it if necessary. */
    OverlayNetwork overlay(String id) throws IOException {
        DockerNetwork network = named(require(id));
        NetworkSpec spec = network.spec();
        OverlayNetwork joined = participation.join(spec, network.options());
        active.add(id);
        DockerNetwork current = network.egress(joined.options().egress().orElse(null));
        if (!current.equals(network) && state.replace(current)) {
            state.save();
        }
        NetworkSpec existing = joined.spec();
        if (!existing.subnets().containsAll(spec.subnets())
                || network.encryption() == NetworkSpec.Encryption.REQUIRED && !existing.isEncrypted()
                || network.isInternal() && !existing.isInternal()) {
            throw new IllegalStateException(
                    "network \"" + network.name() + "\" of this cluster has "
                            + existing.subnets() + (existing.isEncrypted() ? ", encrypted" : ", plaintext")
                            + (existing.isInternal() ? ", internal" : ", not internal")
                            + ", but the Docker network of that name has different settings: recreate it without --subnet, --internal and --opt encrypted, or under another name");
        }
        if (network.hasMulticast() && !joined.options().hasMulticast()) {
            throw new IllegalStateException(
                    "network \"" + network.name() + "\" of this cluster has no multicast, but the"
                            + " Docker network of that name has: recreate it without --opt multicast, or under another name");
        }
        // Start opening the routing mesh ports if the network is new, or was recreated with different settings.
        if (network.isMesh() && !joined.equals(mesh.put(id, joined))) {
            try {
                MeshPorts.start(supervisor, joined, () -> !closed.isSet() && joined.equals(mesh.get(id)), log);
            } catch (RejectedExecutionException e) {
                mesh.remove(id, joined); // The next join tries again.
                throw e;
            }
        }
        return joined;
    }

    private DockerNetwork named(DockerNetwork network) throws IOException {
        if (!network.name().isEmpty()) {
            return network;
        }
        String name = engine.network(network.id())
                .orElseThrow(
                        () -> new IOException(
                                "the Docker daemon has no network with ID " + network.id()
                                        + ": check that the socket and the plugin directory belong to the same daemon (\"docker\" in the configuration file)"))
                .name();
        DockerNetwork named = network.named(name);
        if (!state.replace(named)) {
            throw unknown(network.id());
        }
        state.save();
        LOG.info(log, "Docker network " + name + " is mapped to the overlay network of the same name");
        return named;
    }
}
