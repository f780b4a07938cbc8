package io.dunlin.daemon.engine;

import io.dunlin.common.threads.Flag;
import io.dunlin.common.threads.Supervised;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.daemon.swarm.SwarmHost;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.host.LocalNode;
import io.dunlin.engine.host.SwarmAdministration;
import io.dunlin.node.OverlayNode;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.assembly.MemberStatus;
import io.dunlin.swarm.assembly.SwarmMembership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The daemon as the host of an Engine API socket. */
final class DaemonHost implements EngineHost, Supervised {
    /**
     * How long after the socket is bound requests still wait for the daemon to start. A start can take any time, for
     * example if the host has no address yet.
     */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(20);

    private static final LocalNode STARTING = new LocalNode(LocalNode.State.PENDING, "", "", false, Map.of(), "");

    private final Supervisor supervisor;
    private final SwarmHost host;
    private final SwarmHost.Node node;
    private final Path ownSocket;
    private final Optional<Path> engineDirectory;
    private final Consumer<String> log;
    private final Flag started = new Flag();
    private final long startDeadline = System.nanoTime() + START_TIMEOUT.toNanos();

    DaemonHost(
            Supervisor supervisor,
            SwarmHost host,
            SwarmHost.Node node,
            Path ownSocket,
            Optional<Path> engineDirectory,
            Consumer<String> log) {
        this.supervisor = supervisor;
        this.host = host;
        this.node = node;
        this.ownSocket = ownSocket;
        this.engineDirectory = engineDirectory;
        this.log = log;
    }

    /** Signals that the daemon has resumed its membership and started its node, if it has either. */
    void started() {
        started.set();
    }

    @Override
    public Supervisor supervisor() {
        return supervisor;
    }

    @Override
    public LocalNode local() {
        if (!awaitStart()) {
            return STARTING;
        }
        return host.membership().map(this::describe).orElse(LocalNode.INACTIVE);
    }

    private boolean awaitStart() {
        try {
            return started.await(startDeadline - System.nanoTime());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private LocalNode describe(SwarmMembership membership) {
        MemberStatus status = membership.status();
        Optional<SwarmControl> running = host.runningSwarm().get();
        return new LocalNode(
                running.isPresent() ? LocalNode.State.ACTIVE : LocalNode.State.PENDING,
                status.nodeId(),
                host.advertisedAddress().orElse(""),
                running.map(SwarmControl::isManager).orElse(false),
                membership.cluster().managers(),
                status.error());
    }

    @Override
    public Optional<Swarm> swarm() {
        return host.runningSwarm().get().map(SwarmControl::swarm);
    }

    @Override
    public void onSwarmChange(Runnable listener) {
        host.runningSwarm().addListener(listener);
    }

    @Override
    public SwarmAdministration administration() {
        return new DaemonAdministration(host);
    }

    @Override
    public Optional<OverlayNode> overlay() {
        return node.running();
    }

    /** Chooses the engine as the container runner does: Docker if its socket exists, and otherwise Podman. */
    @Override
    public Optional<Path> engineSocket() {
        return engineDirectory.stream()
                .flatMap(run -> Stream.of(run.resolve("docker.sock"), run.resolve("podman/podman.sock")))
                .filter(this::isAnotherSocket)
                .findFirst();
    }

    /** Users link {@code /run/docker.sock} to this daemon's socket. Passing requests there would never end. */
    private boolean isAnotherSocket(Path socket) {
        try {
            return Files.exists(socket) && !(Files.exists(ownSocket) && Files.isSameFile(socket, ownSocket));
        } catch (IOException _) {
            return false; // The engine has just removed its socket.
        }
    }

    @Override
    public Consumer<String> log() {
        return log;
    }
}
