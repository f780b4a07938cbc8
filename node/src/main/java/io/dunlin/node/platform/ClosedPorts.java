package io.dunlin.node.platform;

import io.dunlin.gossip.log.PrintableLog;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/** Finds the TCP ports on which nothing listens although their host is up, by connecting to all of them at once. */
final class ClosedPorts {
    private static final PrintableLog LOG = PrintableLog.of(ClosedPorts.class);

    /**
     * The JDK reports the kernel's connect timeout with the same exception as a refusal. That timeout is at least three
     * seconds on Linux, so a failure within this time is a refusal.
     */
    private static final Duration TIMEOUT = Duration.ofMillis(2500);

    private final Set<InetSocketAddress> closed = new HashSet<>();
    private final LongSupplier nanoClock;
    private final long deadline;
    private int pending;

    private ClosedPorts(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.deadline = nanoClock.getAsLong() + TIMEOUT.toNanos();
    }

    /** Returns the ports that refuse a connection. A port that accepts it, is silent or is unreachable is left out. */
    static Set<InetSocketAddress> among(Set<InetSocketAddress> ports, LongSupplier nanoClock) throws IOException {
        return new ClosedPorts(nanoClock).find(ports);
    }

    private Set<InetSocketAddress> find(Set<InetSocketAddress> ports) throws IOException {
        try (Selector selector = Selector.open()) {
            try {
                for (InetSocketAddress port : ports) {
                    SocketChannel channel = selector.provider().openSocketChannel();
                    pending++;
                    advance(channel.configureBlocking(false).register(selector, SelectionKey.OP_CONNECT, port));
                }
                while (pending > 0
                        && millisLeft() > 0
                        && !Thread.currentThread().isInterrupted()) {
                    selector.select(this::advance, Math.max(1, millisLeft()));
                }
            } finally {
                for (SelectionKey key : List.copyOf(selector.keys())) {
                    if (((SocketChannel) key.channel()).isConnectionPending()) {
                        LOG.debug("{} neither accepts nor refuses a connection", key.attachment());
                    }
                    key.channel().close();
                }
            }
        }
        return closed;
    }

    private void advance(SelectionKey key) {
        var channel = (SocketChannel) key.channel();
        var port = (InetSocketAddress) key.attachment();
        try {
            if (!(channel.isConnectionPending() ? channel.finishConnect() : channel.connect(port))) {
                return;
            }
            LOG.debug("{} accepts a connection", port);
            channel.close();
        } catch (IOException | UnsupportedAddressTypeException e) {
            if (e instanceof ConnectException && millisLeft() > 0) {
                closed.add(port);
            } else {
                LOG.debug("{} neither accepts nor refuses a connection: {}", port, e.toString());
            }
        }
        pending--;
    }

    private long millisLeft() {
        return Duration.ofNanos(deadline - nanoClock.getAsLong()).toMillis();
    }
}
