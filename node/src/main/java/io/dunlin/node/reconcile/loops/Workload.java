package io.dunlin.node.reconcile.loops;

import io.dunlin.node.EndpointSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The workload behind an endpoint. Detects whether its network namespace exists and whether it has been recreated. */
interface Workload {
    /**
     * Returns an opaque identity for the workload's network namespace, or empty if the namespace does not exist. The
     * identity changes if the namespace is deleted and recreated under the same name.
     */
    Optional<Object> identity();

    /** Returns whether the workload may exist although it has no {@link #identity}, because that cannot be read now. */
    default boolean mayExist() {
        return false;
    }

    /** Returns a message that explains why the namespace is missing and how to create it. */
    String missingReason();

    static Workload at(EndpointSpec.Place place) {
        return switch (place) {
            case EndpointSpec.Place.NamespacePath(var path) -> new InFile(path);
            case EndpointSpec.Place.NamespacePid(long pid) -> new InProcess(pid);
            case EndpointSpec.Place.OwnNamespace(), EndpointSpec.Place.InMemory _ -> new InNode();
        };
    }

    /**
     * A workload whose network namespace is identified by a file.
     *
     * <p>The kernel reuses the inode number of a deleted namespace (proc_alloc_inum in fs/proc/generic.c), so the
     * inode's modification time is also compared. The time is stable for a bind mount, such as one created by
     * ip-netns(8). It is not stable in /proc, where each lookup creates a new inode.
     *
     * <p>Before the namespace is bind-mounted, the path is only a regular file. That case is detected because the file
     * is on the same device as its parent directory.
     */
    record InFile(Path path) implements Workload {
        private static final Path PROC = Path.of("/proc");

        @Override
        public Optional<Object> identity() {
            try {
                Map<String, Object> file = Files.readAttributes(path, "unix:dev,ino,lastModifiedTime");
                if (path.startsWith(PROC)) {
                    return Optional.of(Objects.requireNonNull(file.get("ino")));
                }
                Path directory = path.toAbsolutePath().getParent();
                boolean isMounted = directory != null
                        && !Objects.equals(file.get("dev"), Files.getAttribute(directory, "unix:dev"));
                return isMounted ? Optional.of(file) : Optional.empty();
            } catch (IOException e) {
                return Optional.empty(); // the namespace file does not exist, or was deleted between the two lookups
            }
        }

        @Override
        public String missingReason() {
            return Files.exists(path)
                    ? path + " is not a network namespace"
                    : "namespace " + path + " does not exist: ip netns add " + path.getFileName() + " creates it";
        }
    }

    /**
     * A workload identified by a process ID. It uses the current network namespace of that process, which may change
     * over time.
     */
    record InProcess(long pid) implements Workload {
        @Override
        public Optional<Object> identity() {
            Optional<Object> namespace = new InFile(Path.of("/proc/" + pid + "/ns/net")).identity();
            return namespace.flatMap(inode -> ProcessHandle.of(pid)
                    .flatMap(process -> process.info().startInstant())
                    .map(started -> List.of(inode, started)));
        }

        /** The start time cannot be read without a file descriptor, whereas the namespace needs none. */
        @Override
        public boolean mayExist() {
            return Files.exists(Path.of("/proc/" + pid + "/ns/net"));
        }

        @Override
        public String missingReason() {
            return "process " + pid + " does not exist";
        }
    }

    /** A workload in the node's own namespace or in memory, which exists as long as the node does. */
    record InNode() implements Workload {
        @Override
        public Optional<Object> identity() {
            return Optional.of(this);
        }

        @Override
        public String missingReason() {
            return "";
        }
    }
}
