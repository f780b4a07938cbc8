package io.dunlin.overlay.attach;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.lb.Backend;
import io.dunlin.node.Endpoint;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.ServiceStatus;
import io.dunlin.node.state.records.BackendAdmission;
import io.dunlin.overlay.join.PeerConfirmation;
import io.dunlin.tcp.TcpStack;
import io.dunlin.tcp.sockets.internal.SocketStack;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * The JVM as a backend of its service. {@link ProgramReadiness} decides which connections it gets. When the JVM begins to
 * exit, it stops taking new ones without costing the service's clients a connection. Thread-safe.
 */
final class ServiceBackend {
    private static final PrintableLog LOG = PrintableLog.of(ServiceBackend.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** The time for the last connections to arrive, and for the application to read their requests. */
    private static final Duration SETTLE_TIME = Duration.ofMillis(250);

    /** Bounds the wait for an application that does not accept, and for peers that only gossip reaches. */
    private static final Duration MAX_SETTLE_TIME = Duration.ofSeconds(1);

    private final OverlayNode node;
    private final OverlayNetwork network;
    private final Endpoint endpoint;
    private final String service;

    private final ReentrantLock lock = new ReentrantLock();

    // Written under the lock.
    private volatile boolean isRegistered;
    private BackendAdmission admission = BackendAdmission.ALL;
    private boolean isExiting;

    ServiceBackend(OverlayNode node, OverlayNetwork network, Endpoint endpoint, String service) {
        this.node = node;
        this.network = network;
        this.endpoint = endpoint;
        this.service = service;
    }

    String service() {
        return service;
    }

    /** Returns whether this JVM receives its share of the service's new connections. */
    boolean isHealthy() {
        return healthyBackends().anyMatch(this::isOwn);
    }

    boolean hasHealthyPeer() {
        return healthyBackends().anyMatch(backend -> !isOwn(backend));
    }

    private Stream<ServiceStatus.BackendStatus> healthyBackends() {
        return network.services().status(service).stream()
                .flatMap(status -> status.backends().stream())
                .filter(backend -> backend.state() == Backend.State.HEALTHY);
    }

    private boolean isOwn(ServiceStatus.BackendStatus backend) {
        return backend.node().equals(node.name())
                && backend.name().equals(endpoint.spec().name());
    }

    /** Sets which new connections reach the JVM. Until it first admits all, it is a starting backend. */
    void admit(BackendAdmission wanted) {
        lock.lock();
        try {
            if (isExiting || endpoint.socketHost().isClosed()) {
                return;
            }
            if (isRegistered && wanted != admission) {
                network.services().setAdmission(endpoint.spec().name(), wanted);
                admission = wanted;
            } else if (!isRegistered && wanted == BackendAdmission.ALL) {
                network.services().assign(endpoint.spec().name(), List.of(service));
                isRegistered = true;
                LOG.debug(
                        "endpoint {} is a backend of service {}",
                        endpoint.spec().name(),
                        service);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Limits the new connections for good. Existing ones continue, and an unready JVM stays excluded. Does not wait. */
    void withdraw(BackendAdmission remaining) {
        lock.lock();
        try {
            BackendAdmission last = admission.isNone() ? BackendAdmission.NONE : remaining;
            if (isRegistered && last != admission && !endpoint.socketHost().isClosed()) {
                network.services().setAdmission(endpoint.spec().name(), last);
                admission = last;
            }
            isExiting = true;
        } finally {
            lock.unlock();
        }
    }

    /** Withdraws the backend, and waits until its listeners can close without resetting a connection. */
    void drain(BackendAdmission remaining) throws InterruptedException {
        withdraw(remaining);
        SocketStack sockets = SocketStack.of(endpoint.socketHost());
        if (!isRegistered || sockets.isClosed() || !sockets.withTcp(TcpStack::hasListeners)) {
            return;
        }
        PeerConfirmation.Result peers = PeerConfirmation.of(node).await(Duration.ZERO);
        boolean isKnownToAll = node.peers().all().stream()
                .allMatch(peer -> peer.state() != PeerStatus.State.ALIVE
                        || peers.confirmed().contains(peer.name()));
        long deadline = System.nanoTime() + MAX_SETTLE_TIME.toNanos();
        Thread.sleep(isKnownToAll ? SETTLE_TIME : MAX_SETTLE_TIME);
        while (sockets.withTcp(TcpStack::hasUnaccepted) && System.nanoTime() - deadline < 0) {
            Thread.sleep(POLL_INTERVAL);
        }
    }
}
