package io.dunlin.daemon.engine;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlPath;
import io.dunlin.daemon.config.EngineApiSetting;
import io.dunlin.daemon.swarm.EngineApiStatus;
import io.dunlin.daemon.swarm.SwarmHost;
import io.dunlin.engine.assembly.EngineSocket;
import io.dunlin.node.Problem;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.OneLine;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The daemon's Engine API socket. It stays open while the node restarts, joins a swarm or leaves it. Thread-safe.
 */
public final class EngineApiSocket implements Closeable {
    private static final PrintableLog LOG = PrintableLog.of(EngineApiSocket.class);
    private static final String SETTING = "--engine-api or \"engineApi\"";

    private final Supervisor supervisor;
    private final SwarmHost host;
    private final SwarmHost.Node node;
    private final Consumer<String> log;

    private volatile EngineApiStatus status = EngineApiStatus.unavailable("it is not enabled: set " + SETTING);
    private volatile @Nullable Served served;

    private record Served(DaemonHost host, Closeable server) {}

    /** Creates an unbound socket. */
    public EngineApiSocket(Supervisor supervisor, SwarmHost host, SwarmHost.Node node, Consumer<String> log) {
        this.supervisor = supervisor;
        this.host = host;
        this.node = node;
        this.log = log;
    }

    /**
     * Returns the path that a setting selects.
     *
     * @throws BadInput if no socket can be created there
     */
    public static Path path(EngineApiSetting setting) {
        Path path = setting.path()
                .orElseGet(() -> ControlPath.directory(System.getenv()).resolve("engine/docker.sock"));
        if (Files.isDirectory(path) || Files.isRegularFile(path)) {
            throw new BadInput("Engine API socket path " + path + " is an existing "
                    + (Files.isDirectory(path) ? "directory" : "file") + ": remove it, or set another path with "
                    + SETTING);
        }
        return ControlPath.checked(path, "Engine API socket", SETTING);
    }

    /**
     * Binds the socket. Requests wait until {@link #started} is called. A failure is only logged, unless the user has
     * asked for the socket.
     *
     * @param engineDirectory the runtime directory of the container engine that the node uses
     * @throws BadInput if the socket is required and cannot be bound
     */
    public void open(EngineApiSetting setting, Optional<Path> engineDirectory) {
        if (!setting.isEnabled()) {
            return;
        }
        try {
            Path path = path(setting);
            Path directory = Objects.requireNonNull(path.getParent());
            boolean ownsDirectory = setting.path().isEmpty() || Files.notExists(directory);
            SocketGroup group = setting.group().isPresent()
                    ? SocketGroup.named(setting.group().get())
                    : null;
            var daemon = new DaemonHost(supervisor, host, node, path, engineDirectory, log);
            served = new Served(
                    daemon, setting.path().isPresent() ? EngineSocket.start(daemon, path) : bindInTurn(daemon, path));
            if (group != null) {
                group.share(path);
                if (ownsDirectory) {
                    group.shareDirectory(directory);
                }
                if (setting.path().isEmpty()) {
                    SocketGroup.allowPassage(ControlPath.directory(System.getenv()));
                }
                group.obstacle(directory)
                        .ifPresent(closed -> LOG.warn(
                                log,
                                "the group " + group.group() + " cannot reach the Engine API socket: let it enter "
                                        + closed));
            }
            status = EngineApiStatus.served(path);
            LOG.info(log, "Engine API socket " + path);
        } catch (IOException | BadInput e) {
            if (setting.isRequired()) {
                throw new BadInput(OneLine.of(e), e);
            }
            status = EngineApiStatus.unavailable(OneLine.of(e));
            LOG.warn(log, "running without an Engine API socket: " + status.reason());
        }
    }

    /**
     * Binds the default path under a file lock. Nodes that start together would otherwise each find the path free, and
     * replace each other's socket.
     */
    private static Closeable bindInTurn(DaemonHost daemon, Path path) throws IOException {
        try (FileChannel turn = openLock(Objects.requireNonNull(path.getParent()))) {
            var _ = turn.lock();
            return EngineSocket.start(daemon, path);
        } catch (OverlappingFileLockException e) {
            throw new IOException(
                    "another node in this process is binding " + path + ": set another path with " + SETTING, e);
        }
    }

    private static FileChannel openLock(Path directory) throws IOException {
        try {
            PrivateFiles.createDirectories(directory);
            return FileChannel.open(directory.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new IOException(
                    "cannot create the Engine API socket in " + directory + ": " + OneLine.reason(e)
                            + ": set a writable path with " + SETTING,
                    e);
        }
    }

    /** Signals that the daemon has started, so that requests can be answered. */
    public void started() {
        Served current = served;
        if (current != null) {
            current.host().started();
        }
    }

    public EngineApiStatus status() {
        return status;
    }

    /**
     * Reports a socket whose file has been deleted. A node that never had the socket has no problem, because only one
     * node of a host can have the default path.
     */
    public List<Problem> problems() {
        return status.socket().filter(Files::notExists).stream()
                .map(path -> new Problem(
                        Problem.ERROR,
                        "Engine API socket",
                        path + " has been deleted, so Docker clients cannot connect: restart the node"))
                .toList();
    }

    @Override
    public void close() throws IOException {
        Served current = served;
        if (current != null) {
            current.server().close();
        }
    }
}
