package io.dunlin.ipsec.rotation.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file system operations used to store the key ring. Each step is a separate method, so that tests can simulate a
 * power failure between any two steps.
 */
interface Disk {
    /** Writes a new file that only its owner can read, replacing any existing file. */
    void create(Path file, byte[] content) throws IOException;

    /** Makes the file's contents durable (fsync). */
    void sync(Path file) throws IOException;

    /** Renames a file atomically: readers of {@code to} see either its old contents or those of {@code from}. */
    void rename(Path from, Path to) throws IOException;

    /** Makes the directory's entries durable (fsync). */
    void syncDirectory(Path directory) throws IOException;

    /**
     * Returns the contents of a file, or empty if it does not exist.
     *
     * @param maxBytes the maximum size, in bytes
     * @throws KeyRingException if the file is larger, is not a regular file, or is accessible to users other than its
     *     owner
     */
    Optional<byte[]> read(Path file, int maxBytes) throws IOException;
}
