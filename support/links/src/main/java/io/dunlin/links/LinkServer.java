package io.dunlin.links;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.gossip.hooks.PortGuest;
import io.dunlin.gossip.loop.EventLoop;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.protocol.Handshake;
import io.dunlin.links.protocol.Preamble;
import io.dunlin.links.protocol.RefusedException;
import io.dunlin.links.protocol.Status;
import io.dunlin.links.streams.ListeningPort;
import io.dunlin.links.streams.SocketStream;
import io.dunlin.links.streams.Splice;
import io.dunlin.links.streams.TcpStream;
import io.dunlin.links.streams.TlsEngines;
import io.dunlin.links.streams.TlsStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the connections that other nodes open to this member. They come from the gossip port, from a manager's port,
 * and from the ports that this class listens on.
 *
 * <ol>
 *   <li>{@link UnprovenConnections} admits the connection, and closes it if the following steps take too long.
 *   <li>A short-lived platform thread performs the TLS handshake, if the port has one, and reads the preamble.
 *   <li>For a link, that thread performs the link handshake. For a manager, it connects to one of the swarm's managers.
 *       The client cannot name an address, and needs no key, because the manager authenticates it. It may not start with
 *       another preamble, which the manager's port would serve: one connection could then nest splices without limit.
 *   <li>The connection moves to the event loop.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class LinkServer implements PortGuest {
    private static final PrintableLog LOG = PrintableLog.of(LinkServer.class);
    private static final int MANAGER_CONNECT_MILLIS = 1500;

    private final EventLoop loop;
    private final OpenLinks links;
    private final Handshake handshake;
    private final LinkLimits limits;
    private final UnprovenConnections unproven;
    private final SpliceBudget splices;
    private volatile Supplier<List<InetSocketAddress>> managers = List::of;
    private volatile @Nullable InetSocketAddress lastUnreachable;
    private volatile @Nullable InetSocketAddress tlsAddress;

    LinkServer(OpenLinks links, Handshake handshake, LinkLimits limits) {
        this.loop = links.loop;
        this.links = links;
        this.handshake = handshake;
        this.limits = limits;
        this.unproven = new UnprovenConnections(loop, limits, links.counters);
        this.splices = new SpliceBudget(limits.links());
    }

    /** Returns whether a connection that starts with the given byte, signed or unsigned, is for {@link #accept}. */
    public static boolean isPreamble(int firstByte) {
        return (firstByte & 0xff) == Preamble.FIRST_BYTE;
    }

    @Override
    public boolean claims(int firstByte) {
        return isPreamble(firstByte);
    }

    @Override
    public void accept(SocketChannel channel, byte[] alreadyRead) {
        byte[] copy = alreadyRead.clone();
        // A thread inherits the network namespace of the thread that starts it, so the event loop starts all of them.
        if (!loop.offer(() -> admit(channel, copy, null))) {
            SocketStream.close(channel);
        }
    }

    /**
     * Passes on connections for a manager from now on.
     *
     * @param addresses supplies the addresses of the swarm's managers, in order of preference, on any thread
     */
    public void serveManagers(Supplier<List<InetSocketAddress>> addresses) {
        managers = addresses;
    }

    /** Returns the bound address of the TLS port, which may be a wildcard address, if there is such a port. */
    public Optional<InetSocketAddress> tlsAddress() {
        return Optional.ofNullable(tlsAddress);
    }

    /**
     * Also accepts links on the gossip port at the same interface's address of the other IP version, so that nodes that
     * have only that version can join. The socket is bound on the calling thread.
     *
     * @return the new address, or empty if the interface has no suitable address or the port cannot be bound
     */
    public Optional<InetSocketAddress> listenOnOtherIpVersion(InetSocketAddress gossip) {
        try {
            Optional<InetAddress> other = ListeningPort.otherIpVersion(gossip.getAddress());
            return other.isEmpty()
                    ? Optional.empty()
                    : Optional.of(listen(new InetSocketAddress(other.get(), gossip.getPort()), null));
        } catch (IOException e) {
            LOG.info("links are accepted only over the IP version of {}: {}", HostPort.text(gossip), e.getMessage());
            return Optional.empty();
        }
    }

    void listenWithTls(HostPort where, SecureRandom random) throws IOException {
        TlsEngines engines = TlsEngines.forServer(random);
        try {
            tlsAddress = listen(new InetSocketAddress(where.host(), where.port()), engines);
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen for TLS links on " + where + ": " + e.getMessage()
                            + ": the address must belong to this host, the port must be free, and a port below 1024"
                            + " needs root or CAP_NET_BIND_SERVICE",
                    e);
        }
    }

    private InetSocketAddress listen(InetSocketAddress address, @Nullable TlsEngines tls) throws IOException {
        return ListeningPort.open(
                loop,
                address,
                channel -> admit(channel, new byte[0], tls),
                () -> links.counters.increment(LinkCounter.NOT_ACCEPTED));
    }

    private void admit(SocketChannel channel, byte[] alreadyRead, @Nullable TlsEngines tls) {
        try {
            var source = (InetSocketAddress) channel.getRemoteAddress();
            if (unproven.add(channel, Client.of(source.getAddress()))) {
                Thread.ofPlatform()
                        .daemon()
                        .name("dunlin-link-accept")
                        .start(() -> serve(channel, source, alreadyRead, tls));
            } else {
                // Without an answer, the client would conclude that this member does not support links.
                channel.configureBlocking(false);
                var _ = new TcpStream(channel).write(Preamble.refusal(Status.BUSY));
                SocketStream.close(channel);
            }
        } catch (IOException | Error e) {
            // No thread serves the connection, so it must give up its place among the unproven ones.
            unproven.refuse(channel, LinkCounter.NOT_ACCEPTED);
            if (e instanceof Error error && !Supervisor.isOutOfMemory(error)) {
                throw error;
            }
            LOG.debug("could not accept a link", e);
        }
    }

    private void serve(SocketChannel channel, InetSocketAddress source, byte[] alreadyRead, @Nullable TlsEngines tls) {
        try {
            channel.configureBlocking(true);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.socket().setSoTimeout(0);
            SocketStream stream = tls == null ? new TcpStream(channel) : TlsStream.open(channel, tls.server());
            switch (Preamble.read(stream, alreadyRead)) {
                case LINK -> serveLink(stream);
                case MANAGER -> serveManager(stream, Client.of(source.getAddress()));
            }
        } catch (IOException | RuntimeException e) {
            unproven.refuse(channel, counterFor(e));
            LOG.debug("refused a link from {}", HostPort.text(source), e);
        } catch (OutOfMemoryError e) {
            SocketStream.close(channel); // The client would otherwise wait for its timeout before it tries again.
            unproven.refuse(channel, LinkCounter.NOT_ACCEPTED);
            LOG.debug("could not accept a link", e);
        }
    }

    private static LinkCounter counterFor(Exception failure) {
        if (!(failure instanceof RefusedException refused)) {
            return LinkCounter.REFUSED_BROKEN;
        }
        return switch (refused.status()) {
            case BUSY -> LinkCounter.REFUSED_TOO_MANY;
            case NO_MANAGER -> LinkCounter.REFUSED_NO_MANAGER;
            case WRONG_KEY -> LinkCounter.REFUSED_WRONG_KEY;
            case OK, UNSUPPORTED -> LinkCounter.REFUSED_BROKEN;
        };
    }

    private void serveLink(SocketStream stream) throws IOException {
        Preamble.answer(stream);
        Handshake.Session session = handshake.accept(stream, this::admitsProvenPeer);
        if (unproven.remove(stream.channel())) {
            links.add(stream, session, null, _ -> {});
        }
    }

    private boolean admitsProvenPeer() {
        boolean hasRoom = links.size() < limits.links();
        if (!hasRoom) {
            links.listener.linkRefused(limits.links());
        }
        return hasRoom;
    }

    private void serveManager(SocketStream client, Client source) throws IOException {
        if (!splices.tryAcquire(source)) {
            throw Preamble.refuse(client, Status.BUSY);
        }
        SocketStream manager = null;
        boolean isSpliced = false;
        try {
            manager = connectToManager(client);
            Preamble.answer(client);
            var splice = new Splice(
                    loop,
                    client,
                    manager,
                    LinkServer::isPreamble,
                    limits.spliceIdleTimeout().toNanos(),
                    () -> splices.release(source));
            isSpliced = unproven.remove(client.channel())
                    && loop.offer(() -> {
                        links.counters.increment(LinkCounter.SPLICED);
                        splice.start();
                    });
        } finally {
            if (!isSpliced) {
                splices.release(source);
                if (manager != null) {
                    manager.close();
                    client.close();
                }
            }
        }
    }

    private SocketStream connectToManager(SocketStream client) throws IOException {
        for (InetSocketAddress address : managersInOrder()) {
            if (!client.channel().isOpen()) {
                break;
            }
            SocketChannel channel = loop.provider().openSocketChannel();
            try {
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                channel.socket().connect(resolve(address), MANAGER_CONNECT_MILLIS);
                return new TcpStream(channel);
            } catch (IOException e) {
                SocketStream.close(channel);
                lastUnreachable = address;
                LOG.debug("manager {} is unreachable", HostPort.text(address), e);
            }
        }
        throw Preamble.refuse(client, Status.NO_MANAGER);
    }

    /** Puts the manager that failed most recently last, so that each client does not wait for it again. */
    private List<InetSocketAddress> managersInOrder() {
        InetSocketAddress failed = lastUnreachable;
        return managers.get().stream()
                .sorted(Comparator.comparing(address -> address.equals(failed)))
                .toList();
    }

    private static InetSocketAddress resolve(InetSocketAddress address) {
        return address.isUnresolved() ? new InetSocketAddress(address.getHostString(), address.getPort()) : address;
    }

    /** Closes the connections that are in their handshake. The event loop closes everything else when it ends. */
    void close() {
        unproven.closeAll();
    }
}
