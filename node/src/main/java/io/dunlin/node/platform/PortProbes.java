package io.dunlin.node.platform;

import io.dunlin.common.log.PrintableLog;
import java.io.Closeable;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Asks the kernels of other hosts about the processes behind their gossip ports. A probe connects and sends only a FIN.
 * A running process closes such a connection at once, so a successor at a reused address is not taken for a paused
 * process. A connection that stays open is kept instead of repeated: it takes one place in the backlog however long the
 * pause lasts, and the kernel resets it when the process dies. Not thread-safe.
 */
public final class PortProbes implements Closeable {
    private static final PrintableLog LOG = PrintableLog.of(PortProbes.class);

    /**
     * The JDK reports the kernel's connect timeout with the same exception as a refusal. That timeout is at least three
     * seconds on Linux, so a failure within this time is a refusal.
     */
    private static final Duration TIMEOUT = Duration.ofMillis(2500);

    /** What a probe has shown. */
    public enum Answer {
        /** The host is up, and nothing listens. */
        REFUSED,
        /** The kernel has accepted the connection, but the process does not handle it. */
        PAUSED
    }

    private final Map<InetSocketAddress, SocketChannel> open = new HashMap<>();
    private final LongSupplier nanoClock;

    // The state of the current call.
    private final Set<InetSocketAddress> refused = new HashSet<>();
    private long deadline;

    public PortProbes(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /**
     * Probes all ports at once, and closes the connections to any others. Blocks for up to {@link #TIMEOUT}.
     *
     * @return the answers, without the ports that are silent, unreachable or served by a running process
     */
    public Map<InetSocketAddress, Answer> probe(Set<InetSocketAddress> ports) throws IOException {
        deadline = nanoClock.getAsLong() + TIMEOUT.toNanos();
        refused.clear();
        for (InetSocketAddress port : List.copyOf(open.keySet())) {
            if (ports.contains(port)) {
                advance(port);
            } else {
                end(port);
            }
        }
        var dialed = new HashSet<>(ports);
        dialed.removeAll(open.keySet());
        if (!dialed.isEmpty()) {
            dial(dialed);
        }
        var answers = new HashMap<InetSocketAddress, Answer>();
        refused.forEach(port -> answers.put(port, Answer.REFUSED));
        open.keySet().forEach(port -> answers.put(port, Answer.PAUSED));
        return answers;
    }

    private void dial(Set<InetSocketAddress> ports) throws IOException {
        try (Selector selector = Selector.open()) {
            for (InetSocketAddress port : ports) {
                SocketChannel channel = selector.provider().openSocketChannel();
                open.put(port, channel);
                channel.configureBlocking(false);
            }
            while (advanceAll(ports, selector) && !Thread.currentThread().isInterrupted()) {
                selector.select(_ -> {}, Math.max(1, millisLeft()));
            }
        } finally {
            for (InetSocketAddress port : ports) {
                SocketChannel channel = open.get(port);
                if (channel != null && !channel.isConnected()) {
                    LOG.debug("{} neither accepts nor refuses a connection", port);
                    end(port);
                }
            }
        }
    }

    /** Returns whether there is an answer to wait for. */
    private boolean advanceAll(Set<InetSocketAddress> ports, Selector selector) throws IOException {
        boolean hasTime = millisLeft() > 0;
        boolean isPending = false;
        for (InetSocketAddress port : ports) {
            advance(port);
            SocketChannel channel = open.get(port);
            if (channel != null) {
                channel.register(selector, channel.isConnected() ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT);
                isPending = true;
            }
        }
        return isPending && hasTime;
    }

    private void advance(InetSocketAddress port) throws IOException {
        SocketChannel channel = open.get(port);
        try {
            if (channel == null || staysOpen(channel, port)) {
                return;
            }
        } catch (IOException | UnsupportedAddressTypeException e) {
            if (e instanceof ConnectException && millisLeft() > 0) {
                refused.add(port);
            } else {
                LOG.debug("{} neither accepts nor refuses a connection: {}", port, e.toString());
            }
        }
        end(port);
    }

    private static boolean staysOpen(SocketChannel channel, InetSocketAddress port) throws IOException {
        if (channel.isConnected()) {
            return channel.read(ByteBuffer.allocate(1)) == 0;
        }
        if (channel.isConnectionPending() ? channel.finishConnect() : channel.connect(port)) {
            LOG.debug("{} accepts a connection", port);
            channel.shutdownOutput();
        }
        return true;
    }

    private void end(InetSocketAddress port) throws IOException {
        SocketChannel channel = open.remove(port);
        if (channel != null) {
            channel.close();
        }
    }

    private long millisLeft() {
        return Duration.ofNanos(deadline - nanoClock.getAsLong()).toMillis();
    }

    @Override
    public void close() throws IOException {
        var _ = probe(Set.of());
    }
}
