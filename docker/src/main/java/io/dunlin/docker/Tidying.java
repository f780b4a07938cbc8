package io.dunlin.docker;

import io.dunlin.docker.engine.DaemonUnreachableException;
import io.dunlin.docker.engine.Engine;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Periodically reconciles state for which there are no notifications. It reattaches containers that have lost their
 * network, and releases resources that Docker leaked, for example because its daemon was killed during a request. A
 * resource is released only if the daemon does not know it in two consecutive runs, because in the first run it might
 * still have been under creation.
 */
final class Tidying {
    private static final Duration LOOK = Duration.ofSeconds(30);

    private final DockerState state;
    private final DockerNetworks networks;
    private final Attachments attachments;
    private final ReturningContainers returning;
    private final Engine engine;
    private final Consumer<String> lines;
    private final CountDownLatch closed = new CountDownLatch(1);
    private Set<String> unknown = Set.of(); // confined to the cleanup thread
    private volatile Optional<String> trouble = Optional.empty();

    Tidying(
            DockerState state,
            DockerNetworks networks,
            Attachments attachments,
            ReturningContainers returning,
            Engine engine,
            Consumer<String> lines) {
        this.state = state;
        this.networks = networks;
        this.attachments = attachments;
        this.returning = returning;
        this.engine = engine;
        this.lines = lines;
    }

    void start() {
        Thread.ofVirtual().name("docker-tidying").start(() -> {
            try {
                while (!closed.await(LOOK.toMillis(), TimeUnit.MILLISECONDS)) {
                    look();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    /** Runs once. Releases nothing while the daemon is unreachable. */
    void look() {
        var now = new HashSet<String>();
        Optional<String> failure = Optional.empty();
        try {
            returning.look();
            for (DockerNetwork network : state.networks()) {
                Optional<Engine.Network> there = engine.network(network.id());
                look(network, there.map(Engine.Network::attached).orElse(Map.of()), now);
                if (there.isEmpty() && isGone(network.id(), now)) {
                    networks.delete(network.id());
                    lines.accept("removed network " + network.name() + ", which Docker has deleted");
                }
            }
        } catch (DaemonUnreachableException e) {
            now.clear(); // A host need not run Docker at all times.
        } catch (IOException | RuntimeException e) {
            now.clear();
            failure = Optional.of("cleanup of Docker's networks: " + (e instanceof IOException ? e.getMessage() : e));
        }
        unknown = now;
        if (!failure.equals(trouble)) {
            failure.ifPresent(lines);
        }
        trouble = failure;
    }

    /** Returns why the last run failed, if it did. */
    Optional<String> trouble() {
        return trouble;
    }

    private void look(DockerNetwork network, Map<String, Engine.Attached> there, Set<String> now) throws IOException {
        for (Attachment each : state.attachments()) {
            boolean isUnknown = each.network().equals(network.id()) && !there.containsKey(each.endpoint());
            if (isUnknown && isGone(each.reservation(), now)) {
                attachments.remove(each);
                lines.accept("released addresses " + each.addresses() + ": Docker has no container that uses them");
            }
        }
    }

    private boolean isGone(String id, Set<String> now) {
        now.add(id);
        return unknown.contains(id);
    }

    void close() {
        closed.countDown();
    }
}
