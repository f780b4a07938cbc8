package io.dunlin.common.host;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Writes files that only their owner can read, and that survive a crash. A POSIX system gives them mode 0600, and their
 * directories 0700. Windows gives both an {@link OwnerAcl}.
 */
public final class PrivateFiles {
    private static final Set<PosixFilePermission> FILE_MODE = PosixFilePermissions.fromString("rw-------");
    private static final Set<PosixFilePermission> DIRECTORY_MODE = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> READABLE_DIRECTORY_MODE =
            PosixFilePermissions.fromString("rwxr-xr-x");

    /**
     * The maximum size of one write. The JDK copies each write into a direct buffer of the same size, which it then
     * caches for the thread.
     */
    private static final int SLICE_BYTES = 256 << 10;

    private PrivateFiles() {}

    /** Returns whether the path's file system has modes. That of Windows has access control lists instead. */
    public static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Creates a private directory, and fails if it exists. */
    public static void createDirectory(Path directory) throws IOException {
        if (isPosix(directory)) {
            Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(DIRECTORY_MODE));
        } else {
            OwnerAcl acl = OwnerAcl.ofDirectory();
            acl.applyTo(Files.createDirectory(directory, acl));
        }
    }

    /** Creates a private directory and its missing parents. An existing directory keeps its permissions. */
    public static void createDirectories(Path directory) throws IOException {
        if (isPosix(directory)) {
            Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(DIRECTORY_MODE));
        } else if (!Files.isDirectory(directory)) {
            OwnerAcl acl = OwnerAcl.ofDirectory();
            acl.applyTo(Files.createDirectories(directory, acl));
        }
    }

    /** Creates a directory and its missing parents, which other users may read, but not change, whatever the umask allows. */
    public static Path createReadableDirectories(Path directory) throws IOException {
        return isPosix(directory)
                ? Files.createDirectories(directory, PosixFilePermissions.asFileAttribute(READABLE_DIRECTORY_MODE))
                : Files.createDirectories(directory);
    }

    /**
     * Provides a private directory for a node's state: creates it, or restricts an empty one. A directory that others use
     * keeps its permissions, which is one that has files or that everyone may write to.
     */
    public static void claimDirectory(Path directory) throws IOException {
        createDirectories(directory);
        if (!isPosix(directory)) {
            return;
        }
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(directory);
        if (DIRECTORY_MODE.containsAll(mode) || mode.contains(PosixFilePermission.OTHERS_WRITE)) {
            return;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            if (!files.iterator().hasNext()) {
                Files.setPosixFilePermissions(directory, DIRECTORY_MODE);
            }
        } catch (FileSystemException e) {
            // The directory belongs to another user, as a pod's volume does. The files in it are still private.
        }
    }

    /** Opens a file, which is private if this call creates it. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        if (isPosix(file)) {
            return FileChannel.open(file, Set.of(options), PosixFilePermissions.asFileAttribute(FILE_MODE));
        }
        boolean isNew = Files.notExists(file);
        OwnerAcl acl = OwnerAcl.ofFile();
        FileChannel channel = FileChannel.open(file, Set.of(options), acl);
        try {
            if (isNew) {
                acl.applyTo(file);
            }
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Writes a new private file, and syncs its content. A partial file is deleted, because it could be mistaken for a
     * complete one, and uses up a full disk.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists
     */
    public static void create(Path file, byte[] content) throws IOException {
        create(file, List.of(content).iterator());
    }

    private static void create(Path file, Iterator<byte[]> parts) throws IOException {
        FileChannel channel = open(file, CREATE_NEW, WRITE);
        try (channel) {
            while (parts.hasNext()) {
                write(channel, parts.next());
            }
            channel.force(true);
        } catch (IOException e) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
    }

    /** Replaces a file through {@code NAME.new}. After a crash, it holds either the old or the new content. */
    public static void replace(Path file, Iterator<byte[]> parts) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(next); // A crash may have left this file behind.
        create(next, parts);
        Files.move(next, file, ATOMIC_MOVE);
        syncDirectory(file.resolveSibling("."));
    }

    /** Writes all bytes at the channel's position. */
    public static void write(FileChannel file, byte[] bytes) throws IOException {
        int written = 0;
        while (written < bytes.length) {
            written += file.write(ByteBuffer.wrap(bytes, written, Math.min(SLICE_BYTES, bytes.length - written)));
        }
    }

    /**
     * Makes the creations, renames and deletions in a directory durable. On Windows the JDK cannot open a directory, so a
     * power failure can undo the latest of them.
     */
    public static void syncDirectory(Path directory) throws IOException {
        if (isPosix(directory)) {
            try (var channel = FileChannel.open(directory, READ)) {
                channel.force(true);
            }
        }
    }

    /** Returns the file's mode, such as {@code rw-r--r--}, if it has one that exceeds 0600. */
    public static Optional<String> excessiveMode(Path file) throws IOException {
        Set<PosixFilePermission> mode = isPosix(file) ? Files.getPosixFilePermissions(file, NOFOLLOW_LINKS) : Set.of();
        return FILE_MODE.containsAll(mode) ? Optional.empty() : Optional.of(PosixFilePermissions.toString(mode));
    }
}
