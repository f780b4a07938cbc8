package io.dunlin.node.local;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

/**
 * A file with mode 0600 that is replaced atomically: after an interrupted write, it holds either the old or the new
 * content.
 */
public final class PrivateFile {
    private static final Set<PosixFilePermission> PRIVATE =
            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    private final Path file;
    private final Path temporary;
    private final int maxLength;

    /**
     * Creates a handle for the file without accessing it.
     *
     * @param file the path, in an existing directory that only the node's user can write to
     * @param maxLength the maximum file size, in bytes
     */
    public PrivateFile(Path file, int maxLength) {
        this.maxLength = maxLength;
        this.file = file.toAbsolutePath();
        this.temporary = this.file.resolveSibling(this.file.getFileName() + ".new");
    }

    /**
     * Reads the whole file.
     *
     * @return the content, or empty if the file does not exist
     * @throws IOException if the file is too large, or its permissions would have let others modify it
     */
    public Optional<byte[]> read() throws IOException {
        PosixFileAttributes attributes;
        try {
            attributes = Files.readAttributes(file, PosixFileAttributes.class, NOFOLLOW_LINKS);
        } catch (NoSuchFileException e) {
            if (Files.notExists(file.resolveSibling("."))) {
                throw new IOException("directory " + file.getParent() + " does not exist: create it", e);
            }
            return Optional.empty();
        }
        if (!attributes.isRegularFile()) {
            throw new IOException("not a regular file");
        }
        if (!PRIVATE.containsAll(attributes.permissions())) {
            throw new IOException("mode " + PosixFilePermissions.toString(attributes.permissions())
                    + ", expected rw-------: other users may have changed it (if they have not, run chmod 600)");
        }
        try (var in = Files.newInputStream(file, READ, NOFOLLOW_LINKS)) {
            byte[] content = in.readNBytes(maxLength + 1);
            if (content.length > maxLength) {
                throw new IOException("larger than the maximum of " + maxLength + " bytes");
            }
            return Optional.of(content);
        }
    }

    /** Replaces the file. When this method returns, the new content survives a crash. */
    public void write(byte[] content) throws IOException {
        try {
            replace(content);
        } catch (IOException e) { // add the file name, which messages such as "No space left on device" do not include
            throw new IOException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    private void replace(byte[] content) throws IOException {
        Files.deleteIfExists(temporary); // remove any temporary file left over from an interrupted write
        try (var channel =
                FileChannel.open(temporary, Set.of(CREATE_NEW, WRITE), PosixFilePermissions.asFileAttribute(PRIVATE))) {
            var rest = ByteBuffer.wrap(content);
            while (rest.hasRemaining()) {
                channel.write(rest);
            }
            channel.force(true);
        }
        Files.move(temporary, file, ATOMIC_MOVE);
        try (var directory = FileChannel.open(file.resolveSibling("."), READ)) {
            directory.force(true);
        }
    }
}
