package io.dunlin.agent.patch.streams;

import io.dunlin.common.host.DirectBuffers;
import io.dunlin.nio.stream.OverlaySocketChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link FileChannel#transferTo} for the agent's socket channels. Thread-safe.
 *
 * <p>The JDK copies to a channel that it does not know through the heap, 8 KiB at a time. Here a connection on the host
 * keeps {@code sendfile}, and one on the overlay is fed from a larger direct buffer.
 */
public final class FileTransfer {
    /** A larger buffer would waste more of what was read when a non-blocking channel accepts only a part of it. */
    private static final int BUFFER_BYTES = 64 * 1024;

    private static final int MAX_BUFFERS = 32;

    private final BlockingQueue<ByteBuffer> idle = new ArrayBlockingQueue<>(MAX_BUFFERS);
    private final Semaphore unallocated = new Semaphore(MAX_BUFFERS);

    /** Returns the number of bytes transferred, or null if all buffers are in use and the JDK has to do the work. */
    public @Nullable Long transfer(FileChannel file, long position, long count, OverlaySocketChannel target)
            throws IOException {
        SocketChannel host = target.hostChannel();
        if (host != null) {
            return file.transferTo(position, count, host);
        }
        ByteBuffer buffer = idle.poll();
        if (buffer == null) {
            if (!unallocated.tryAcquire()) {
                return null;
            }
            buffer = DirectBuffers.allocate(BUFFER_BYTES);
        }
        try {
            return copy(file, position, count, target, buffer);
        } finally {
            idle.add(buffer);
        }
    }

    private static long copy(FileChannel file, long position, long count, SocketChannel target, ByteBuffer buffer)
            throws IOException {
        long sent = 0;
        while (sent < count) {
            buffer.clear().limit((int) Math.min(count - sent, BUFFER_BYTES));
            if (file.read(buffer, position + sent) <= 0) {
                break;
            }
            sent += target.write(buffer.flip());
            if (buffer.hasRemaining()) {
                break;
            }
        }
        return sent;
    }
}
