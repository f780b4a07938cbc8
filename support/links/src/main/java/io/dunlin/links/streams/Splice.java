package io.dunlin.links.streams;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.internal.Clock.Timer;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Copies bytes between two streams in both directions, until either of them ends or both have been idle for too long.
 * It reads from a stream only when the other one has taken the previous bytes. Confined to the event loop.
 */
public final class Splice {
    private static final PrintableLog LOG = PrintableLog.of(Splice.class);
    private static final int BUFFER_SIZE = 16 << 10;

    /** Keeps a busy splice from delaying the links on the same event loop. */
    private static final int MAX_READS_PER_ITERATION = 8;

    private final EventLoop loop;
    private final End first;
    private final End second;
    private final IntPredicate isForbidden;
    private final long idleNanos;
    private final Runnable onClose;
    private @Nullable Timer timer;
    private long lastActiveNanos;
    private boolean hasFirstByte;
    private boolean isClosed;

    private static final class End {
        final SocketStream stream;
        final ByteBuffer outgoing = ByteBuffer.allocate(BUFFER_SIZE).flip();

        @Nullable
        SelectionKey key;

        /** Whether the stream has bytes to write, or its source has bytes that a selector may not report. */
        boolean hasWork = true;

        End(SocketStream stream) {
            this.stream = stream;
        }
    }

    /**
     * Creates a splice that owns both streams, and runs {@code onClose} once when it has closed them.
     *
     * @param isForbidden tests the first byte from the first stream; if it matches, nothing is passed on
     */
    public Splice(
            EventLoop loop,
            SocketStream first,
            SocketStream second,
            IntPredicate isForbidden,
            long idleNanos,
            Runnable onClose) {
        this.loop = loop;
        this.first = new End(first);
        this.second = new End(second);
        this.isForbidden = isForbidden;
        this.idleNanos = idleNanos;
        this.onClose = onClose;
    }

    public void start() {
        lastActiveNanos = loop.nanoTime();
        closeIfIdle();
        try {
            first.key = loop.register(first.stream.channel(), SelectionKey.OP_WRITE, _ -> ready());
            second.key = loop.register(second.stream.channel(), SelectionKey.OP_WRITE, _ -> ready());
        } catch (IOException e) {
            fail(e);
        }
    }

    private void ready() {
        try {
            if (copy(first, second) && copy(second, first)) {
                watch(first, second);
                watch(second, first);
            } else {
                close();
            }
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
    }

    /** Returns false if {@code from} has ended, and all of its bytes have been written. */
    private boolean copy(End from, End to) throws IOException {
        to.hasWork = true;
        for (int i = 0; i < MAX_READS_PER_ITERATION && to.stream.write(to.outgoing); i++) {
            int length = from.stream.read(to.outgoing.clear());
            to.outgoing.flip();
            if (length <= 0) {
                to.hasWork = false;
                return length == 0;
            }
            if (!hasFirstByte && from.equals(first)) {
                hasFirstByte = true;
                if (isForbidden.test(to.outgoing.get(0))) {
                    throw new ProtocolException("the client started with a protocol that is not passed on");
                }
            }
            lastActiveNanos = loop.nanoTime();
        }
        return true;
    }

    private static void watch(End end, End other) {
        if (end.key != null) {
            end.key.interestOps((end.hasWork ? SelectionKey.OP_WRITE : 0) | (other.hasWork ? 0 : SelectionKey.OP_READ));
        }
    }

    private void closeIfIdle() {
        long remaining = lastActiveNanos + idleNanos - loop.nanoTime();
        if (remaining <= 0) {
            close();
        } else {
            timer = loop.schedule(remaining, this::closeIfIdle);
        }
    }

    private void fail(Exception failure) {
        LOG.debug("a connection to a manager has failed", failure);
        close();
    }

    private void close() {
        if (!isClosed) {
            isClosed = true;
            if (timer != null) {
                timer.cancel();
            }
            first.stream.close();
            second.stream.close();
            onClose.run();
        }
    }
}
