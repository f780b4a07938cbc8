package io.dunlin.node.local;

import io.dunlin.common.host.PrivateFiles;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A Unix socket file that is accessible only to its owner from the moment it is created.
 *
 * <p>bind(2) applies the process's umask, and changing the mode afterwards leaves a window in which anyone can connect.
 * The socket is therefore bound inside a new directory with mode 0700. Its permissions are set there, and it is then
 * renamed into place. The rename also atomically replaces any stale socket left by a crashed node.
 *
 * <p>Windows has no umask. There the socket is bound in place, and inherits the access control list of its directory.
 */
public final class SocketFile implements AutoCloseable {
    /**
     * The extra length to reserve in a Unix socket path, in bytes. The socket is first bound to a temporary path, which
     * can be longer than the final path. The temporary path ends in "/.12345678/s", whereas the final path may end in a
     * name as short as "/a".
     */
    public static final int TEMPORARY_PATH_OVERHEAD = 10;

    // The file type in a mode, from inode(7).
    private static final int S_IFMT = 0xf000;
    private static final int S_IFSOCK = 0xc000;

    private final Path path;
    private final @Nullable Object key;

    private SocketFile(Path path, @Nullable Object key) {
        this.path = path;
        this.key = key;
    }

    public interface Binding {
        void bind(Path path) throws IOException;
    }

    /**
     * Describes a socket for error messages.
     *
     * @param name the socket's role, such as "control socket"
     * @param setting the name of the setting that changes the socket's location
     * @param another the text that completes the hint "stop it, or give this one ...", shown when another node is
     *     already listening at the path
     */
    public record Purpose(String name, String setting, String another) {}

    /**
     * Binds a Unix socket to the given path, which must not be in use.
     *
     * @param random the random source for the name of the temporary directory
     * @throws SocketTakenException if a process is listening at {@code path}, a file that is not a socket exists there,
     *     or the directory is not writable
     */
    public static SocketFile bind(Path path, Purpose purpose, RandomGenerator random, Binding binding)
            throws IOException {
        checkFree(path, purpose);
        Path directory = path.toAbsolutePath().getParent();
        if (directory == null) {
            throw new SocketTakenException(
                    purpose.name() + " path " + path + " is a directory: specify a file in it", null);
        }
        boolean isPosix = PrivateFiles.isPosix(path);
        Path temporaryDirectory = directory.resolve(hiddenName(random));
        try {
            PrivateFiles.createDirectories(directory);
            if (isPosix) {
                PrivateFiles.createDirectory(temporaryDirectory);
            }
        } catch (IOException e) {
            throw new SocketTakenException(
                    "cannot create the " + purpose.name() + " " + path + ": " + reason(e)
                            + ": specify a writable location (" + purpose.setting() + ")",
                    e);
        }
        if (!isPosix) {
            Files.deleteIfExists(path);
            binding.bind(path);
            return new SocketFile(path, key(path));
        }
        Path temporary = temporaryDirectory.resolve("s");
        try {
            binding.bind(temporary);
            Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-------"));
            var file = new SocketFile(path, key(temporary));
            Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
            return file;
        } finally {
            Files.deleteIfExists(temporary);
            Files.delete(temporaryDirectory);
        }
    }

    /**
     * Returns a name for the temporary directory. It is short because the kernel limits the length of socket paths;
     * eight random hex digits make collisions unlikely.
     */
    private static String hiddenName(RandomGenerator random) {
        return "." + HexFormat.of().toHexDigits(random.nextInt());
    }

    private static void checkFree(Path path, Purpose purpose) throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        if (!isSocket(path)) {
            throw new SocketTakenException(
                    purpose.name() + " path " + path + " is occupied by a "
                            + (Files.isDirectory(path) ? "directory" : "file") + ": remove it, or specify another path",
                    null);
        }
        try (var probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.connect(UnixDomainSocketAddress.of(path));
        } catch (IOException e) {
            // Only a refusal proves that the socket is stale. Another user's, or a datagram socket, fails differently.
            if (e instanceof ConnectException || !PrivateFiles.isPosix(path) || Files.notExists(path)) {
                return;
            }
            throw new SocketTakenException(
                    purpose.name() + " path " + path + " is occupied by a socket that may be in use (" + reason(e)
                            + "): remove it, or specify another path",
                    e);
        }
        throw new SocketTakenException(
                "a running node listens on the " + purpose.name() + " " + path + ": stop it, or give this one "
                        + purpose.another(),
                null);
    }

    /** Returns whether the file is a socket, rather than a pipe, a device or a link. Windows tells only that it is special. */
    private static boolean isSocket(Path path) throws IOException {
        if (path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return ((int) Files.getAttribute(path, "unix:mode", LinkOption.NOFOLLOW_LINKS) & S_IFMT) == S_IFSOCK;
        }
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .isOther();
    }

    /** Returns whether a socket file exists but refuses connections, as happens after its node was killed. */
    public static boolean isStale(Path socket) {
        try (var probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            probe.connect(UnixDomainSocketAddress.of(socket));
            return false;
        } catch (ConnectException e) {
            return true;
        } catch (IOException e) {
            return false; // the socket may belong to another user, so do not treat it as stale
        }
    }

    /** Deletes a {@linkplain #isStale stale} socket. Any other file also refuses connections, and stays. */
    public static void deleteIfSocket(Path path) throws IOException {
        try {
            if (isSocket(path)) {
                Files.delete(path);
            }
        } catch (NoSuchFileException e) {
            // Another command has deleted it.
        }
    }

    private static String reason(IOException e) {
        return switch (e) {
            case AccessDeniedException denied -> "permission denied on " + denied.getFile();
            case FileAlreadyExistsException taken -> taken.getFile() + " is not a directory";
            default -> String.valueOf(e.getMessage());
        };
    }

    private static @Nullable Object key(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .fileKey();
    }

    /** Removes the file, unless another process has replaced it. */
    @Override
    public void close() throws IOException {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)
                && String.valueOf(key(path)).equals(String.valueOf(key))) {
            Files.deleteIfExists(path);
        }
    }
}
