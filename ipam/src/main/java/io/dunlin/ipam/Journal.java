package io.dunlin.ipam;

import java.io.IOException;

/**
 * A durable sequence of bytes, such as a file, in which an allocator {@linkplain Ipam#journalTo stores its changes}.
 * {@link Ipam#read} restores the allocator from all of these bytes. The methods are called one at a time, under the allocator's
 * lock, and must not call the allocator.
 *
 * @since 0.9.0
 */
public interface Journal {
    /** Adds bytes at the end, and returns when they are durable. A crash or a failure may leave a part of them. */
    void append(byte[] bytes) throws IOException;

    /** Replaces all bytes atomically, and returns when that is durable. */
    void replace(byte[] bytes) throws IOException;
}
