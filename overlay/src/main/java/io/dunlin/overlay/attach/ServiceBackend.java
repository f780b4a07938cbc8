package io.dunlin.overlay.attach;

import io.dunlin.gossip.log.PrintableLog;
import io.dunlin.lb.Backend;
import io.dunlin.node.Endpoint;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.background.RestartingLoop;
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

    private static final int FIRST_EPHEMERAL_PORT = 32_768;

    /** A UDP port in the ephemeral range is usually a client's, so it counts only if nothing else listens by then. */
    private static final Duration CLIENT_PORT_DELAY = Duration.ofMinutes(1);

    private final OverlayNetwork network;
    private final Endpoint endpoint;
    private final String service;

    private final ReentrantLock lock = new ReentrantLock();

    // Guarded by the lock.
    private boolean isRegistered;
    private boolean isExiting;

    ServiceBackend(OverlayNetwork network, Endpoint endpoint, String service) {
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
            while (!isListening(sockets, begin) && !sockets.isClosed()) {
                Thread.sleep(POLL_INTERVAL);
            }
            register();
        } catch (InterruptedException _) {
            LOG.warn("this JVM does not become a backend of service {}, because its thread was interrupted", service);
        }
    }

    static boolean isListening(SocketHost sockets, long begin) {
        int limit = System.nanoTime() - begin < CLIENT_PORT_DELAY.toNanos() ? FIRST_EPHEMERAL_PORT : Integer.MAX_VALUE;
        return sockets.withTcp(TcpStack::hasListeners) || sockets.withUdp(udp -> udp.hasBoundPortBelow(limit));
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

    /** Stops new connections from reaching the JVM. Existing ones continue. */
    void drain() {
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
}
