package io.dunlin.daemon;

import com.fasterxml.jackson.core.JacksonException;
import io.dunlin.daemon.api.ControlPath;
import io.dunlin.daemon.config.ListenerCheck;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.config.UnsatisfiableSettings;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.lifecycle.HostAddress;
import io.dunlin.daemon.lifecycle.MonitoringPorts;
import io.dunlin.daemon.lifecycle.NodeHost;
import io.dunlin.daemon.lifecycle.NodeSupervisor;
import io.dunlin.daemon.lifecycle.StateDirectory;
import io.dunlin.gossip.wire.PrintableText;
import io.dunlin.node.OverlayNode;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Runs a node from a {@code node.yaml} file inside an application, as {@code overlay-node run --config node.yaml} does:
 *
 * <pre>{@code
 * try (Daemon daemon = Daemon.start(Path.of("/etc/dunlin/node.yaml"))) {
 *     daemon.node().networks().forEach(network -> System.out.println(network.spec()));
 *     daemon.reload(); // after the file has changed
 * }
 * }</pre>
 *
 * <p>The daemon maintains the file's networks, endpoints and services, and serves the control socket and whatever else the file enables: metrics, the web
 * page and Docker's network driver. The {@code overlay-node} commands work against it, including {@code swarm init} and {@code swarm join}. It installs no
 * signal handler or shutdown hook, and does not {@linkplain OverlayNode#warmUp warm up} the data path. Several daemons can run in one JVM.
 *
 * <p>Thread-safe.
 */
public final class Daemon implements AutoCloseable {
    /** The maximum time that a start waits for readiness. An endpoint may wait for its address indefinitely. */
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);

    private final NodeHost host;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private Daemon(NodeHost host) {
        this.host = host;
    }

    /**
     * Starts a daemon with the default state directory of {@code overlay-node run}. It logs to the {@link System.Logger} named {@code io.dunlin.daemon}.
     * Otherwise the same as {@link #start(Path, Path, Consumer)}.
     *
     * @param nodeYaml the node's configuration file
     * @throws IllegalArgumentException if the configuration is invalid
     * @throws IOException if the file cannot be read, or the host refuses something that it asks for
     */
    public static Daemon start(Path nodeYaml) throws IOException {
        System.Logger logger = System.getLogger(Daemon.class.getPackageName());
        return start(
                nodeYaml,
                StateDirectory::ofThisUser,
                line -> logger.log(System.Logger.Level.INFO, PrintableText.of(line)));
    }

    /**
     * Starts a daemon, and resumes its swarm membership if the state directory holds one. Waits for as long as the host lacks the data-path address, and then
     * up to 30 seconds for the node to become ready. What is still pending after that is retried in the background. A failed start leaves nothing running.
     *
     * @param nodeYaml the node's configuration file
     * @param stateDirectory the directory for the swarm membership, tasks and container state; it is created when first needed
     * @param log receives one line for each event, on any thread
     * @throws IllegalArgumentException if the configuration is invalid
     * @throws IOException if the file cannot be read, or the host refuses something that it asks for, such as a port that is in use
     */
    public static Daemon start(Path nodeYaml, Path stateDirectory, Consumer<String> log) throws IOException {
        return start(nodeYaml, _ -> stateDirectory, log);
    }

    private static Daemon start(Path nodeYaml, Function<String, Path> stateDirectory, Consumer<String> log)
            throws IOException {
        Supplier<NodePlan> file =
                () -> NodeFile.read(nodeYaml, device -> HostAddress.ofInterface(device, Thread::sleep, log));
        try {
            NodePlan plan = file.get();
            plan.notes().forEach(log);
            UnsatisfiableSettings.ofFile(plan).forEach(line -> log.accept("warning: " + line));
            ListenerCheck.check(plan.metrics(), plan.ui(), Optional.of(plan));
            String name = plan.node().name();
            Path control = ControlPath.checked(plan.control().orElseGet(() -> ControlPath.of(name, System.getenv())));
            var host = new NodeHost(
                    name, Optional.of(file), UnaryOperator.identity(), stateDirectory.apply(name), control, false, log);
            startOrClose(host, plan);
            return new Daemon(host);
        } catch (BadInput e) {
            throw exported(e);
        }
    }

    private static void startOrClose(NodeHost host, NodePlan plan) throws IOException {
        try {
            host.open(new MonitoringPorts(plan.metrics(), plan.ui()));
            awaitReady(host.start(Optional.of(plan)).orElseThrow());
        } catch (IOException | RuntimeException e) {
            try {
                host.close();
            } catch (IOException | RuntimeException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
    }

    private static void awaitReady(NodeSupervisor node) throws InterruptedIOException {
        try {
            node.awaitReady(READY_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the node to become ready");
        }
    }

    /** Converts the internal exception: throws an {@link IOException} if one caused it, and otherwise returns the exception to throw. */
    private static IllegalArgumentException exported(BadInput failure) throws IOException {
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException && !(cause instanceof JacksonException)) {
                throw new IOException(failure.getMessage(), failure);
            }
        }
        return new IllegalArgumentException(failure.getMessage(), failure);
    }

    /**
     * Returns the running node. The daemon owns the node and the networks that it has configured: use them, but do not close them. Call this method each
     * time rather than keeping the result, because the daemon replaces the node when it joins or leaves a swarm, or when its interface gets a new address.
     *
     * @throws IllegalStateException if the daemon is closed
     */
    public OverlayNode node() {
        requireOpen();
        return host.running().orElseThrow();
    }

    /**
     * Reads the file again and applies the differences, as {@code overlay-node reload} does. Unchanged items, and those that commands have created, are not
     * affected. If this method throws an exception for the file, nothing has changed.
     *
     * @return the keys of the changed settings that take effect only after a restart, such as {@code dataPath.port}
     * @throws IllegalArgumentException if the configuration is invalid, or cannot be applied to the running node
     * @throws IllegalStateException if the daemon is closed, or its node is between two addresses
     * @throws IOException if the file cannot be read
     */
    public List<String> reload() throws IOException {
        requireOpen();
        try {
            return host.reload().needsRestart();
        } catch (BadInput e) {
            throw exported(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the reloaded configuration to take effect");
        }
    }

    private void requireOpen() {
        if (isClosed.get()) {
            throw new IllegalStateException("the daemon of node " + host.name() + " is closed");
        }
    }

    /**
     * Stops this host's tasks, the node and all listeners. A swarm node remains a member, and resumes on the next
     * start. Idempotent.
     */
    @Override
    public void close() throws IOException {
        if (!isClosed.getAndSet(true)) {
            host.close();
        }
    }
}
