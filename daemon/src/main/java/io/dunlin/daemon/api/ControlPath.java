package io.dunlin.daemon.api;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.node.local.SocketFile;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Locates the control sockets of nodes. */
public final class ControlPath {
    /** Advice for a socket that was not found. Other users' directories are not searched, because they are untrusted. */
    public static final String OTHER_USERS_HINT =
            "The Java agent of another user may have its socket in /tmp/dunlin-UID: pass that socket with --control";

    /**
     * The maximum length of a control socket path, in bytes. It is the size of {@code sun_path} (unix(7)) without the
     * terminating NUL, minus some headroom. The headroom is needed because the socket is first bound to a longer,
     * temporary path.
     */
    private static final int MAX_PATH_BYTES = 107 - SocketFile.TEMPORARY_PATH_OVERHEAD;

    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rwx------");

    private static final List<Path> SPARE_PARENTS = List.of(Path.of("/tmp"), Path.of("/dev/shm"));

    private static final boolean IS_POSIX = PrivateFiles.isPosix(Path.of(""));

    private ControlPath() {}

    /** Returns the default path of a node's socket: {@code ${XDG_RUNTIME_DIR:-/run}/dunlin/NAME.sock}. */
    public static Path of(String name, Map<String, String> environment) {
        return directory(environment).resolve(name + ".sock");
    }

    /** Returns the default directory of control sockets. Windows has {@code %LOCALAPPDATA%} in place of {@code /run}. */
    public static Path directory(Map<String, String> environment) {
        String runtime = environment.getOrDefault("XDG_RUNTIME_DIR", "");
        String system = IS_POSIX ? "/run" : environment.getOrDefault("LOCALAPPDATA", System.getProperty("user.home"));
        return Path.of(runtime.isBlank() ? system : runtime, "dunlin");
    }

    /**
     * Returns a path at which this user can create a node's socket. That is the default path if its directory is
     * writable. Otherwise, as for a service without {@code XDG_RUNTIME_DIR}, it is in {@code /tmp/dunlin-UID}, or else in
     * {@code /dev/shm/dunlin-UID}, which is writable even in a container with a read-only root.
     *
     * @throws IOException if that directory cannot be created either, or belongs to someone else
     */
    public static Path writable(String name, Map<String, String> environment) throws IOException {
        Path directory = directory(environment);
        if (!IS_POSIX || Files.isWritable(Files.exists(directory) ? directory : directory.resolveSibling("."))) {
            return of(name, environment);
        }
        Path spare = spareDirectory(SPARE_PARENTS.stream()
                .filter(Files::isWritable)
                .findFirst()
                .orElseThrow(() -> new IOException("none of " + directory + " and " + SPARE_PARENTS
                        + " is writable: set XDG_RUNTIME_DIR to a writable directory")));
        try {
            PrivateFiles.createDirectory(spare);
        } catch (FileAlreadyExistsException _) {
            // The owner and the permissions of the existing directory are checked below.
        }
        if (!isPrivate(spare)) {
            throw new IOException(
                    spare + " is not a private directory of this user: remove it, or set XDG_RUNTIME_DIR");
        }
        return spare.resolve(name + ".sock");
    }

    /** Returns the other directories that {@link #writable} uses, if they exist and no other user can write to them. */
    public static List<Path> existingSpareDirectories() throws IOException {
        var existing = new ArrayList<Path>();
        for (Path parent : SPARE_PARENTS) {
            Path spare = spareDirectory(parent);
            if (IS_POSIX && Files.exists(spare) && isPrivate(spare)) {
                existing.add(spare);
            }
        }
        return existing;
    }

    /** The directory does not depend on {@code java.io.tmpdir}, which differs between the JVM and the command. */
    private static Path spareDirectory(Path parent) throws IOException {
        Path self = Path.of("/proc/self");
        Object user = Files.exists(self) ? Files.getAttribute(self, "unix:uid") : System.getProperty("user.name");
        return parent.resolve("dunlin-" + user);
    }

    private static boolean isPrivate(Path directory) throws IOException {
        var attributes = Files.readAttributes(directory, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        Path self = Path.of("/proc/self");
        UserPrincipal user = Files.exists(self)
                ? Files.getOwner(self)
                : directory
                        .getFileSystem()
                        .getUserPrincipalLookupService()
                        .lookupPrincipalByName(System.getProperty("user.name"));
        return attributes.isDirectory()
                && attributes.owner().equals(user)
                && attributes.permissions().equals(OWNER_ONLY);
    }

    /**
     * Returns the control sockets on which a node is listening, and deletes stale sockets left behind by killed nodes.
     *
     * @param directory a directory that contains only control sockets, such as {@link #directory}
     */
    public static List<Path> live(Path directory) throws IOException {
        var live = new ArrayList<Path>();
        try (var sockets = Files.newDirectoryStream(directory, "*.sock")) {
            for (Path socket : sockets) {
                if (SocketFile.isStale(socket)) {
                    SocketFile.deleteIfSocket(socket);
                } else {
                    live.add(socket);
                }
            }
        } catch (NoSuchFileException e) {
            // No node has run on this host yet.
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        return live;
    }

    /**
     * Returns the path in absolute form.
     *
     * @throws BadInput if the path is too long for a Unix domain socket
     */
    public static Path checked(Path path) {
        return checked(path, "control socket", "\"control\" in the configuration file");
    }

    /** Like {@link #checked(Path)}, with the name of another socket and of the setting that moves it. */
    public static Path checked(Path path, String socket, String setting) {
        int bytes = path.toAbsolutePath().toString().getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_PATH_BYTES) {
            throw new BadInput(socket + " path " + path + " is too long: it has " + bytes
                    + " bytes, and the maximum is " + MAX_PATH_BYTES + " (set a shorter one with " + setting + ")");
        }
        return path.toAbsolutePath();
    }
}
