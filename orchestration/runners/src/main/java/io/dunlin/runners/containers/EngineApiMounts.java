package io.dunlin.runners.containers;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.BlockingThreads;
import io.dunlin.runners.containers.engine.Container;
import io.dunlin.runners.containers.engine.ContainerProcess;
import io.dunlin.runners.containers.engine.TaskEngine;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.vxlan.io.linux.internal.MountNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Gives tasks with {@link TaskOption#ENGINE_API} the node's Engine API socket in place of Docker's. Thread-safe.
 *
 * <p>The engine bind-mounts the socket when it starts the container. Such a mount refers to an inode, and a restarted
 * node listens on a new one, so the node then replaces the mount in the running container. A link into a mounted
 * directory would survive the restart by itself, but cannot be created in a read-only root file system or under a tmpfs.
 */
final class EngineApiMounts {
    private static final PrintableLog LOG = PrintableLog.of(EngineApiMounts.class);

    /** Matches a path, or a mount in the form {@code SOURCE:TARGET}. */
    private static final Predicate<String> DOCKER_SOCKET =
            Pattern.compile("/+(var/+)?run/+docker\\.sock(:.*)?").asMatchPredicate();

    private final TaskEngine engine;
    private final Optional<Path> socket;
    private final Consumer<String> log;

    /** The running containers that mount the socket, keyed by ID. */
    private final Map<String, Mounted> containers = new ConcurrentHashMap<>();

    /** A running container, and the file key of the socket that it sees, if that is known. */
    private record Mounted(Container container, long pid, TaskSpec spec, Optional<Object> inode) {}

    /** Creates an instance for the node's socket, which is empty if the node does not serve the Engine API. */
    EngineApiMounts(TaskEngine engine, Optional<Path> socket, Consumer<String> log) {
        this.engine = engine;
        this.socket = socket;
        this.log = log;
    }

    /**
     * Returns a specification in which the mounts of Docker's socket refer to the node's socket.
     *
     * @throws IOException if there is such a mount, and the node has no socket
     */
    TaskSpec redirect(TaskSpec spec) throws IOException {
        TaskSpec redirected = spec;
        for (TaskMount mount : mountsOf(spec)) {
            if (inode().isEmpty()) {
                throw new IOException("cannot mount " + mount.source() + ": this node does not serve the Engine API"
                        + socket.map(path -> " at " + path).orElse("")
                        + ": enable it, or constrain the service to nodes that do");
            }
            TaskMount own = TaskMount.bind(socket.orElseThrow().toString(), mount.target());
            redirected =
                    redirected.noMount(mount.target()).set(TaskOption.MOUNT, mount.isReadOnly() ? own.readOnly() : own);
        }
        return redirected;
    }

    /** Returns the mounts that get the node's socket. */
    private static List<TaskMount> mountsOf(TaskSpec spec) {
        return Stream.concat(
                        spec.mounts().stream().filter(DOCKER_SOCKET).map(TaskMount::parse),
                        spec.all(TaskOption.MOUNT).stream())
                .filter(mount -> spec.isSet(TaskOption.ENGINE_API)
                        && mount.type() == TaskMount.Type.BIND
                        && DOCKER_SOCKET.test(mount.source()))
                .toList();
    }

    /** Returns the identity of the socket file, or empty if there is none at the moment. */
    Optional<Object> inode() {
        try {
            return socket.isEmpty()
                    ? Optional.empty()
                    : Optional.ofNullable(Files.readAttributes(socket.get(), BasicFileAttributes.class)
                            .fileKey());
        } catch (IOException _) {
            return Optional.empty(); // A start reports this, and a running container waits for the socket.
        }
    }

    /**
     * Keeps the mounts of a running container current, until {@link #forget} is called.
     *
     * @param inode the result of {@link #inode} before the container was started, or empty for an adopted container
     */
    void follow(Container container, long pid, TaskSpec spec, Optional<Object> inode) {
        if (pid == 0 || mountsOf(spec).isEmpty()) {
            return;
        }
        if (socket.isEmpty()) {
            LOG.warn(
                    log,
                    "container " + container.name()
                            + " has lost its Docker socket, because this node does not serve the Engine API");
        }
        containers.put(container.id(), new Mounted(container, pid, spec, inode));
        refresh();
    }

    void forget(Container container) {
        containers.remove(container.id());
    }

    /** Mounts the current socket in every container that sees an earlier one. */
    synchronized void refresh() {
        Optional<Object> current = containers.isEmpty() ? Optional.empty() : inode();
        for (Mounted each : new ArrayList<>(containers.values())) {
            if (current.isPresent() && !current.equals(each.inode())) {
                containers.replace(
                        each.container().id(), new Mounted(each.container(), each.pid(), each.spec(), current));
                try {
                    remount(each);
                } catch (IOException e) {
                    restart(each, e);
                }
            }
        }
    }

    private void remount(Mounted mounted) throws IOException {
        if (ContainerProcess.find(mounted.container(), mounted.pid()).isEmpty()) {
            throw new IOException("its process has exited, or is in a PID namespace that the node cannot see");
        }
        for (TaskMount mount : mountsOf(mounted.spec())) {
            MountNamespace.ofProcess(mounted.pid()).rebind(socket.orElseThrow(), mount.target(), mount.isReadOnly());
        }
    }

    /**
     * Kills a container that would otherwise never reach the API again, so that its task fails and is restarted. After
     * a graceful stop, it could exit with code 0, and count as complete.
     */
    private void restart(Mounted mounted, IOException cause) {
        String name = mounted.container().name();
        LOG.warn(
                log,
                "killing container " + name + ", because the Engine API socket cannot be mounted in it again: "
                        + cause.getMessage());
        BlockingThreads.builder().name("dunlin-container-kill").start(() -> {
            try {
                engine.kill(mounted.container());
            } catch (IOException e) {
                LOG.warn(log, "cannot kill container " + name + ": " + e.getMessage());
            }
        });
    }
}
