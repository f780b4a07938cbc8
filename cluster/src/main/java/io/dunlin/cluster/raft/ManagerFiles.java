package io.dunlin.cluster.raft;

import java.io.IOException;
import java.util.Iterator;
import java.util.Optional;

/** The files of one manager. For one thread. */
public interface ManagerFiles {
    /** Everything that was written to a file, durable or not; empty if there is no such file. */
    Optional<byte[]> read(String name) throws IOException;

    /** Reads a range that lies within the file. */
    byte[] read(String name, long offset, int length) throws IOException;

    /** Returns the file's size in bytes, or 0 if there is no such file. */
    long size(String name) throws IOException;

    /** Replaces a file. After a crash it is as before or as it is now, and when this returns it is as it is now. */
    void replace(String name, byte[] content) throws IOException;

    /** Replaces a file atomically with the concatenation of the parts, of which only one is in memory at a time. */
    void replace(String name, Iterator<byte[]> parts) throws IOException;

    /** Adds to a file. After a crash any part of what was added since the last {@link #force} may be there, or none. */
    void append(String name, byte[] more) throws IOException;

    /** Overwrites the start of a file in place. Until the next {@link #force}, a crash may bring back earlier content. */
    void overwrite(String name, byte[] content) throws IOException;

    /** Shortens a file in place, if it exists, and makes the rest durable. This needs no free space. */
    void truncate(String name, long size) throws IOException;

    /** Removes a file for good, if it is there. */
    void remove(String name) throws IOException;

    /** Makes durable what was appended or overwritten. */
    void force(String name) throws IOException;
}
