package io.dunlin.nio.differential;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One end of a connection, and what the scenario has done to it. */
final class End {
    /** The timeout for events that must happen. It only keeps a failing test from hanging. */
    static final int LONG_MILLIS = 30_000;

    final String name;

    /** Null until the connection is accepted. */
    @Nullable
    SocketChannel channel;

    @Nullable
    End peer;

    int unread;
    boolean hasTriedToConnect;
    boolean isInputShutdown;
    boolean isOutputShutdown;
    boolean isClosed;
    boolean hasFailedToWrite;

    End(String name) {
        this.name = name;
    }

    SocketChannel channel() {
        return Objects.requireNonNull(channel);
    }

    boolean isConnected() {
        return channel != null && channel.isConnected();
    }

    /** Returns whether a read returns something other than 0, once everything in transit has arrived. */
    boolean becomesReadable() {
        return unread > 0 || isInputShutdown || (peer != null && (peer.isClosed || peer.isOutputShutdown));
    }

    /** Waits until a non-blocking channel is ready, in a selector of its own so that no other selector changes. */
    static void awaitReady(SelectableChannel channel, int operation) {
        if (channel.isBlocking()) {
            return;
        }
        try (Selector selector = channel.provider().openSelector()) {
            channel.register(selector, operation);
            if (selector.select(LONG_MILLIS) != 1) {
                throw new AssertionError(channel + " does not become ready for operation " + operation);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
