package io.dunlin.gossip.sockets;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.TransportCounter;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Accepts a transport's TCP connections. Confined to the event loop. */
final class Acceptor {
    /** Keeps a flood of connections from delaying the handling of UDP packets. */
    private static final int MAX_ACCEPTS_PER_ITERATION = 16;

    /**
     * The delay after a failed accept, for example when file descriptors are exhausted. Retrying immediately would only
     * waste CPU time.
     */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final EventLoop loop;
    private final ServerSocketChannel channel;
    private final TransportCounters counters;
    private final Consumer<SocketChannel> accepted;

    /**
     * Creates an acceptor, which runs from {@link #start} until the channel is closed.
     *
     * @param accepted takes ownership of each connection
     */
    Acceptor(
            EventLoop loop, ServerSocketChannel channel, TransportCounters counters, Consumer<SocketChannel> accepted) {
        this.loop = loop;
        this.channel = channel;
        this.counters = counters;
        this.accepted = accepted;
    }

    void start() throws IOException {
        loop.register(channel, SelectionKey.OP_ACCEPT, this::ready);
    }

    private void ready(SelectionKey key) {
        try {
            for (int i = 0; i < MAX_ACCEPTS_PER_ITERATION; i++) {
                SocketChannel connection = channel.accept();
                if (connection == null) {
                    return;
                }
                accepted.accept(connection);
            }
        } catch (IOException | Error e) {
            // The port stays ready during a shortage, so it must pause, or the loop would spin.
            counters.increment(TransportCounter.STREAMS_NOT_ACCEPTED);
            // The timer comes first, because the pause would never end if there were no memory for it.
            loop.schedule(PAUSE_NANOS, () -> {
                if (key.isValid()) {
                    key.interestOps(SelectionKey.OP_ACCEPT);
                }
            });
            key.interestOps(0);
            if (e instanceof Error error && !Supervisor.isOutOfMemory(error)) {
                throw error;
            }
        }
    }
}
