package io.dunlin.links.streams;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.loop.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A TCP port that accepts connections until its event loop ends. */
public final class ListeningPort {
    private static final PrintableLog LOG = PrintableLog.of(ListeningPort.class);
    private static final int BACKLOG = 128;

    /** The delay after a failed accept, which would fail again at once if file descriptors are exhausted. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final EventLoop loop;
    private final ServerSocketChannel channel;
    private final Consumer<SocketChannel> accepted;
    private final Runnable failed;

    private ListeningPort(
            EventLoop loop, ServerSocketChannel channel, Consumer<SocketChannel> accepted, Runnable failed) {
        this.loop = loop;
        this.channel = channel;
        this.accepted = accepted;
        this.failed = failed;
    }

    /**
     * Binds a port, and returns its address. Both callbacks run on the event loop.
     *
     * @param accepted takes ownership of each connection
     * @param failed called when a connection could not be accepted
     */
    public static InetSocketAddress open(
            EventLoop loop, InetSocketAddress address, Consumer<SocketChannel> accepted, Runnable failed)
            throws IOException {
        if (address.isUnresolved()) {
            throw new UnknownHostException("unknown host");
        }
        ServerSocketChannel channel = loop.provider().openServerSocketChannel();
        try {
            channel.bind(address, BACKLOG);
            int port = ((InetSocketAddress) channel.getLocalAddress()).getPort();
            if (!loop.offer(new ListeningPort(loop, channel, accepted, failed)::register)) {
                throw new ClosedChannelException();
            }
            return new InetSocketAddress(address.getAddress(), port);
        } catch (IOException | IllegalArgumentException e) { // The latter means that the JVM has IPv6 turned off.
            channel.close();
            throw e instanceof IOException failure ? failure : new IOException("unsupported IP version", e);
        }
    }

    /**
     * Returns an address of the other IP version on the interface that has {@code address}. Loopback and link-local
     * addresses do not count, because other hosts cannot use them.
     */
    public static Optional<InetAddress> otherIpVersion(InetAddress address) throws IOException {
        NetworkInterface device = NetworkInterface.getByInetAddress(address);
        List<InetAddress> candidates = device == null
                ? List.of()
                : device.inetAddresses()
                        .filter(other -> other.getAddress().length != address.getAddress().length)
                        .filter(other -> !other.isLoopbackAddress() && !other.isLinkLocalAddress())
                        .toList();
        // The copy has no scope ID, which would mean nothing to other hosts.
        return candidates.isEmpty()
                ? Optional.empty()
                : Optional.of(InetAddress.getByAddress(candidates.getFirst().getAddress()));
    }

    private void register() {
        try {
            loop.register(channel, SelectionKey.OP_ACCEPT, this::ready);
        } catch (IOException e) {
            LOG.warn("cannot accept links on {}", channel, e);
            SocketStream.close(channel);
        }
    }

    private void ready(SelectionKey key) {
        try {
            SocketChannel connection = channel.accept();
            if (connection != null) {
                accepted.accept(connection);
            }
        } catch (IOException e) {
            LOG.debug("could not accept a link", e);
            failed.run();
            // The timer comes first, because the pause would never end if there were no memory for it.
            loop.schedule(PAUSE_NANOS, () -> key.interestOps(SelectionKey.OP_ACCEPT));
            key.interestOps(0);
        }
    }
}
