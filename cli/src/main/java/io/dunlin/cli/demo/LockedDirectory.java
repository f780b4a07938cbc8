package io.dunlin.cli.demo;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.dunlin.common.host.PrivateFiles;
import io.dunlin.vxlan.io.internal.FileOwner;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A private directory that stays locked while this process runs. The lock lets a later demo run distinguish the files
 * of a killed demo from those of a running one. A PID would not be sufficient, because PIDs are reused.
 *
 * <p>The demo runs as root, and the parent directory may be world-writable, so other users can create directories and
 * symbolic links in it. Files are therefore accessed only relative to an open directory, without following links, and
 * only if the directory is not owned by another user.
 */
final class LockedDirectory implements AutoCloseable {
    private static final Path LOCK = Path.of("lock");

    private final Path path;
    private final FileChannel lock;

    private LockedDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Creates and locks a directory called {@code name} in {@code parent}. If that name is taken, a numeric suffix is
     * appended, starting with {@code .2}.
     */
    static LockedDirectory create(Path parent, String name) throws IOException {
        Files.createDirectories(parent);
        for (int i = 1; ; i++) {
            Path path = parent.resolve(i == 1 ? name : name + "." + i);
            try {
                PrivateFiles.createDirectory(path);
            } catch (FileAlreadyExistsException e) {
                if (i < 100) {
                    continue;
                }
                throw e;
            }
            var lock = FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
            lock.lock();
            return new LockedDirectory(path, lock);
        }
    }

    Path path() {
        return path;
    }

    String name() {
        return path.getFileName().toString();
    }

    /**
     * Returns the abandoned subdirectories of {@code parent}. A subdirectory is abandoned if its name starts with
     * {@code prefix}, it is unlocked, and it is not owned by another user.
     */
    static List<Path> abandoned(Path parent, String prefix) throws IOException {
        var found = new ArrayList<Path>();
        if (!Files.isDirectory(parent)) {
            return found;
        }
        try (var paths = open(parent)) {
            for (Path path : paths) {
                Path name = path.getFileName();
                if (name.toString().startsWith(prefix) && isAbandoned(paths, name)) {
                    found.add(path);
                }
            }
        }
        return found;
    }

    private static boolean isAbandoned(SecureDirectoryStream<Path> parent, Path name) {
        try (var directory = parent.newDirectoryStream(name, NOFOLLOW_LINKS)) {
            // require a regular file, because opening a FIFO would block
            return isOurs(directory)
                    && directory
                            .getFileAttributeView(LOCK, BasicFileAttributeView.class, NOFOLLOW_LINKS)
                            .readAttributes()
                            .isRegularFile()
                    && isUnlocked(directory);
        } catch (IOException | OverlappingFileLockException e) {
            // The path is not a directory, is owned by another user, or is being created or removed concurrently.
            return false;
        }
    }

    private static boolean isUnlocked(SecureDirectoryStream<Path> directory) throws IOException {
        try (var channel = directory.newByteChannel(LOCK, Set.of(StandardOpenOption.WRITE, NOFOLLOW_LINKS))) {
            return channel instanceof FileChannel file && file.tryLock() != null;
        }
    }

    private static boolean isOurs(SecureDirectoryStream<Path> directory) throws IOException {
        return !FileOwner.isAnotherUser(
                directory.getFileAttributeView(FileOwnerAttributeView.class).getOwner());
    }

    /**
     * Deletes a directory recursively, without following symbolic links.
     *
     * @throws IOException if the directory is owned by another user or is a symbolic link
     */
    static void delete(Path directory) throws IOException {
        Path path = directory.toAbsolutePath();
        try (var parent = open(path.resolveSibling("."));
                var own = parent.newDirectoryStream(path.getFileName(), NOFOLLOW_LINKS)) {
            if (!isOurs(own)) {
                throw new IOException("directory " + directory + " is owned by another user and was not deleted");
            }
            empty(own);
            parent.deleteDirectory(path.getFileName());
        }
    }

    /**
     * Deletes the contents of a directory. Programs that the demo started may have created files in it as other users,
     * and may still be exiting.
     */
    private static void empty(SecureDirectoryStream<Path> directory) throws IOException {
        for (Path path : directory) {
            try {
                delete(directory, path.getFileName());
            } catch (NoSuchFileException e) {
                // deleted concurrently
            }
        }
    }

    private static void delete(SecureDirectoryStream<Path> parent, Path name) throws IOException {
        var attributes = parent.getFileAttributeView(name, BasicFileAttributeView.class, NOFOLLOW_LINKS)
                .readAttributes();
        if (!attributes.isDirectory()) {
            parent.deleteFile(name);
            return;
        }
        try (var directory = parent.newDirectoryStream(name, NOFOLLOW_LINKS)) {
            empty(directory);
        }
        parent.deleteDirectory(name);
    }

    @SuppressWarnings("StreamResourceLeak") // the caller closes the stream
    private static SecureDirectoryStream<Path> open(Path directory) throws IOException {
        DirectoryStream<Path> stream = Files.newDirectoryStream(directory);
        if (stream instanceof SecureDirectoryStream<Path> secure) {
            return secure;
        }
        stream.close();
        throw new IOException("the file system does not support SecureDirectoryStream: " + directory);
    }

    /** Deletes the directory, then releases the lock. */
    @Override
    public void close() throws IOException {
        try (lock) {
            delete(path);
        }
    }
}
