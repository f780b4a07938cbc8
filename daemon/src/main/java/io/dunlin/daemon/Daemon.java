package io.dunlin.daemon;

import com.fasterxml.jackson.core.JacksonException;
import io.dunlin.common.log.DefaultListener;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.daemon.api.ControlPath;
import io.dunlin.daemon.config.EngineApiSetting;
import io.dunlin.daemon.config.ListenerCheck;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.daemon.config.UnsatisfiableSettings;
import io.dunlin.daemon.lifecycle.HostAddress;
import io.dunlin.daemon.lifecycle.MonitoringPorts;
import io.dunlin.daemon.lifecycle.NodeHost;
import io.dunlin.daemon.lifecycle.NodeSupervisor;
import io.dunlin.daemon.lifecycle.StateDirectory;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.background.NodeClosing;
import io.dunlin.overlay.input.BadInput;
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
 * An embedded daemon that runs a node from a {@code node.yaml} file. It is the in-process equivalent of
 * {@code overlay-node run --config node.yaml}:
 * <pre>{@code
 * try (Daemon daemon = Daemon.start(Path.of("/etc/dunlin/node.yaml"))) {
 *     daemon.node().networks().forEach(network -> System.out.println(network.spec()));
 *     daemon.reload(); // after the file has changed
 * }
 * }</pre>
 *
 * <p>The daemon reconciles the networks, endpoints and services declared in the file, and serves the control socket. It
 * also serves metrics, the web UI, the Docker network driver and Docker's Engine API if the file enables them. The
 * {@code overlay-node} commands work against it, including {@code swarm init} and {@code swarm join}. It installs no signal handler or
 * shutdown hook, and does not {@linkplain OverlayNode#warmUp warm up} the data path. Several daemons can run in one
 * JVM.
 *
 * <p>Thread-safe.
 */
public final class Daemon implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(Daemon.class);

    /**
     * The maximum time that {@code start} waits for the node to become ready. The limit is needed because an endpoint
     * may wait indefinitely for an address to be allocated.
     */
    private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);

    private final NodeHost host;
    private final boolean hasLiveRestore;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private Daemon(NodeHost host, boolean hasLiveRestore) {
        this.host = host;
        this.hasLiveRestore = hasLiveRestore;
    }

    /**
     * Starts a daemon that uses the same default state directory as {@code overlay-node run}. The daemon logs
     * through SLF4J. In all other respects this method behaves like
     * {@link #start(Path, Path, Consumer)}.
     *
     * @param nodeYaml the node's configuration file
     * @throws IllegalArgumentException if the configuration is invalid
     * @throws IOException if the file cannot be read, or a configured resource cannot be acquired on this host
     */
    public static Daemon start(Path nodeYaml) throws IOException {
        return start(nodeYaml, StateDirectory::ofThisUser, DefaultListener.PLAIN);
    }

    /**
     * Starts a daemon, and resumes its swarm membership if one is stored in the state directory. Blocks until the
     * data-path address is assigned to the host, and then waits up to 30 seconds for the node to become ready. Anything
     * still pending after that is retried in the background. A failed start leaves nothing running.
     *
     * @param nodeYaml the node's configuration file
     * @param stateDirectory the directory for the swarm membership, tasks and container state; it is created when first
     *     needed
     * @param log receives one log line for each event; may be called from any thread
     * @throws IllegalArgumentException if the configuration is invalid
     * @throws IOException if the file cannot be read, or a configured resource cannot be acquired on this host, for
     *     example because a port is in use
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
            plan.warnings().forEach(line -> LOG.warn(log, line));
            UnsatisfiableSettings.check(plan);
            ListenerCheck.check(
                    plan.metrics(), plan.ui(), plan.options().links().tlsListen(), Optional.of(plan));
            String name = plan.node().name();
            Path control = ControlPath.checked(plan.control().orElseGet(() -> ControlPath.of(name, System.getenv())));
            var host = new NodeHost(
                    name, Optional.of(file), UnaryOperator.identity(), stateDirectory.apply(name), control, false, log);
            var daemon = new Daemon(host, plan.hasLiveRestore());
            daemon.startOrClose(plan);
            return daemon;
        } catch (BadInput e) {
            throw translateException(e);
        }
    }

    private void startOrClose(NodePlan plan) throws IOException {
        try {
            host.open(new MonitoringPorts(plan.metrics(), plan.ui()));
            host.openEngineApi(plan.engineApi().orElse(EngineApiSetting.DISABLED), plan.docker());
            awaitReady(host.start(Optional.of(plan)).orElseThrow());
        } catch (IOException | RuntimeException e) {
            try {
                close();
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

    /**
     * Translates an internal {@link BadInput} into an exception of the public API. Throws {@link IOException} if the
     * cause was an I/O error; otherwise returns an {@link IllegalArgumentException} for the caller to throw.
     */
    private static IllegalArgumentException translateException(BadInput failure) throws IOException {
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
     * Rereads the configuration file and applies the changes, as {@code overlay-node reload} does. Networks, endpoints
     * and services that are unchanged or were created by commands are not affected. If the file is unreadable or is
     * rejected, nothing is changed.
     *
     * @return the keys of the changed settings that take effect only after a restart, such as {@code dataPath.port}
     * @throws IllegalArgumentException if the configuration is invalid, or cannot be applied to the running node
     * @throws IllegalStateException if the daemon is closed, or its node has stopped for an address change and has not
     *     restarted yet
     * @throws IOException if the file cannot be read
     */
    public List<String> reload() throws IOException {
        requireOpen();
        try {
            return host.reload().needsRestart();
        } catch (BadInput e) {
            throw translateException(e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the reloaded configuration to take effect");
        }
    }

    private void requireOpen() {
        if (isClosed.get()) {
            throw new IllegalStateException("the daemon for node " + host.name() + " is closed");
        }
    }

    /**
     * Stops this host's tasks, the node and all listeners. A swarm node remains a member, and resumes on the next
     * start. If the file sets {@code liveRestore}, the tasks keep running, and the next daemon adopts them. Idempotent.
     */
    @Override
    public void close() throws IOException {
        if (isClosed.getAndSet(true)) {
            return;
        }
        NodeClosing.close("daemon", hasLiveRestore ? host::closeKeepingTasks : host::close);
    }
}
