package io.dunlin.overlay.attach;

import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.lb.Backend;
import io.dunlin.node.Endpoint;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.background.RestartingLoop;
import io.dunlin.overlay.join.PeerConfirmation;
import io.dunlin.tcp.TcpStack;
import io.dunlin.tcp.sockets.SocketHost;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Makes the JVM a backend of a service without costing the service's clients a connection. If other backends are
 * serving, it waits until the application listens, which may be many seconds after {@code main} has started. When the JVM
 * begins to exit, it stops taking new connections. Thread-safe.
 */
final class ServiceBackend {
    private static final PrintableLog LOG = PrintableLog.of(ServiceBackend.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** The longest time that a backend can drain. The JVM's exit ends it sooner. */
    private static final Duration DRAIN_TIME = Duration.ofDays(1);

    /** The time for the last connections to arrive, and for the application to read their requests. */
    private static final Duration SETTLE_TIME = Duration.ofMillis(250);

    /** Bounds the wait for an application that does not accept, and for peers that only gossip reaches. */
    private static final Duration MAX_SETTLE_TIME = Duration.ofSeconds(1);

    private final ApplicationPorts ports;
    private final OverlayNetwork network;
    private final Endpoint endpoint;
    private final String service;

    private final ReentrantLock lock = new ReentrantLock();

    // Written under the lock.
    private volatile boolean isRegistered;
    private boolean isExiting;

    ServiceBackend(OverlayNetwork network, Endpoint endpoint, String service, ApplicationPorts ports) {
        this.ports = ports;
        this.network = network;
        this.endpoint = endpoint;
        this.service = service;
    }

    void start() {
        boolean isServed = network.services().status(service).stream()
                .flatMap(status -> status.backends().stream())
                .anyMatch(backend -> backend.state() == Backend.State.HEALTHY);
        if (isServed) {
            Thread.ofPlatform()
                    .daemon()
                    .name("dunlin-backend-registration")
                    .start(RestartingLoop.of(this::registerWhenListening));
        } else {
            register();
        }
    }

    private void registerWhenListening() {
        SocketHost sockets = endpoint.socketHost();
        long begin = System.nanoTime();
        try {
            while (!ports.isListening(sockets, begin) && !sockets.isClosed()) {
                Thread.sleep(POLL_INTERVAL);
            }
            register();
        } catch (InterruptedException _) {
            LOG.warn("this JVM does not become a backend of service {}, because its thread was interrupted", service);
        }
    }

    private void register() {
        lock.lock();
        try {
            if (!isExiting) {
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

    /** Stops new connections from reaching the JVM. Existing ones continue. Does not wait. */
    void withdraw() {
        lock.lock();
        try {
            if (isRegistered && !isExiting && !endpoint.socketHost().isClosed()) {
                network.services().drain(endpoint.spec().name(), DRAIN_TIME);
            }
            isExiting = true;
        } finally {
            lock.unlock();
        }
    }

    /** Withdraws the backend, and waits until its listeners can close without resetting a connection. */
    void drain(OverlayNode node) throws InterruptedException {
        withdraw();
        SocketHost sockets = endpoint.socketHost();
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
