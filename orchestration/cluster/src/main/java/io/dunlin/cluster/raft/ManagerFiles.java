package io.dunlin.cluster.raft;

import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;

/** The file storage of one manager. Not thread-safe. */
public interface ManagerFiles {
    /**
     * Returns the content of a file, including data that has not been synced yet, or empty if the file does not exist.
     */
    Optional<byte[]> read(String name) throws IOException;

    /** Reads a byte range, which must lie within the file. */
    byte[] read(String name, long offset, int length) throws IOException;

    /** Returns the file's size in bytes, or 0 if there is no such file. */
    long size(String name) throws IOException;

    /** Replaces a file atomically and durably. After a crash the file has either its old or its new content. */
    void replace(String name, byte[] content) throws IOException;

    /** Replaces a file atomically with the concatenation of the parts. Only one part is held in memory at a time. */
    void replace(String name, Iterator<byte[]> parts) throws IOException;

    /** Appends to a file. A crash may lose any part of the data that was appended since the last {@link #force}. */
    void append(String name, byte[] bytes) throws IOException;

    /** Overwrites the start of a file in place. The write is not durable until the next {@link #force}. */
    void overwrite(String name, byte[] content) throws IOException;

    /** Truncates a file in place, if it exists, and syncs it. Requires no free disk space. */
    void truncate(String name, long size) throws IOException;

    /** Removes a file durably, if it exists. */
    void remove(String name) throws IOException;

    /** Makes all appended and overwritten data of a file durable. */
    void force(String name) throws IOException;
}
