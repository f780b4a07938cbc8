package io.dunlin.ipsec.rotation.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Stores a node's key ring in a file with mode 0600. Writes are atomic: after a crash, the file holds either the old
 * ring or the new one. This class cannot erase old keys that the file system, the disk or a backup retains.
 *
 * <p>Not thread-safe: all writes go through the same temporary file.
 */
public final class KeyRingFile {
    private final Path file;
    private final Path temporary;
    private final Path directory;
    private final Disk disk;

    /**
     * Creates a key ring store without accessing the file.
     *
     * @param file a path in an existing directory that only the node's user can write to
     */
    public KeyRingFile(Path file) {
        this(file, new RealDisk());
    }

    KeyRingFile(Path file, Disk disk) {
        this.file = file.toAbsolutePath();
        // Resolving "." yields the parent directory, even for a file in the root directory.
        this.directory = this.file.resolveSibling(".");
        this.temporary = this.file.resolveSibling(this.file.getFileName() + ".new");
        this.disk = disk;
    }

    /**
     * Returns the most recently written ring, or empty if none was written.
     *
     * @throws KeyRingException if the file is invalid or unsafe; none of its keys are used
     */
    public Optional<KeyRing> read() throws IOException {
        try {
            Optional<byte[]> content = disk.read(file, KeyRingFormat.MAX_LENGTH);
            if (content.isEmpty()) {
                return Optional.empty();
            }
            byte[] bytes = content.get();
            try {
                return Optional.of(KeyRingFormat.decode(bytes));
            } finally {
                Arrays.fill(bytes, (byte) 0);
            }
        } catch (KeyRingException e) {
            throw new KeyRingException("key ring " + file + ": " + e.getMessage());
        }
    }

    /** Replaces the stored ring. The change is durable when this method returns. */
    public void write(KeyRing ring) throws IOException {
        byte[] content = KeyRingFormat.encode(ring);
        try {
            disk.create(temporary, content);
            disk.sync(temporary);
            disk.rename(temporary, file);
            disk.syncDirectory(directory);
        } finally {
            Arrays.fill(content, (byte) 0);
        }
    }
}
