package io.dunlin.links.routing;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.Link;
import io.dunlin.links.LinkCounter;
import io.dunlin.links.LinkListener;
import io.dunlin.links.LinkServer;
import io.dunlin.links.LinkSettings;
import io.dunlin.links.Links;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Links over the host's sockets. */
public final class SocketLinks implements LinkNetwork {
    private static final PrintableLog LOG = PrintableLog.of(SocketLinks.class);

    private final Links.Identity identity;
    private final LinkSettings settings;
    private final LongSupplier nanoTime;
    private final SecureRandom entropy;
    private final long maxHeap;
    private final Consumer<LinkServer> gossipPort;
    private volatile @Nullable Links links;

    /**
     * Creates a network that is not yet listening.
     *
     * @param gossipPort makes the gossip port hand its link connections to the given server
     */
    public SocketLinks(
            Links.Identity identity,
            LinkSettings settings,
            LongSupplier nanoTime,
            SecureRandom entropy,
            long maxHeap,
            Consumer<LinkServer> gossipPort) {
        this.identity = identity;
        this.settings = settings;
        this.nanoTime = nanoTime;
        this.entropy = entropy;
        this.maxHeap = maxHeap;
        this.gossipPort = gossipPort;
    }

    @Override
    public void start(LinkListener listener) throws IOException {
        try {
            links = Links.start(identity, settings, listener, nanoTime, entropy, maxHeap);
        } catch (BindException e) {
            // The caller would take a BindException for the gossip port's, and try other gossip ports.
            throw new IOException(e.getMessage(), e);
        }
        gossipPort.accept(server());
    }

    private Links links() {
        return Objects.requireNonNull(links, "the links have not been started");
    }

    @Override
    public List<InetSocketAddress> listen(InetSocketAddress bound, InetSocketAddress advertised) {
        var addresses = new ArrayList<InetSocketAddress>();
        server().tlsAddress().ifPresent(tls -> {
            // Whatever translates the gossip address is assumed to translate the TLS port's as well.
            boolean isGossipHost =
                    tls.getAddress().isAnyLocalAddress() || tls.getAddress().equals(bound.getAddress());
            addresses.add(isGossipHost ? new InetSocketAddress(advertised.getAddress(), tls.getPort()) : tls);
        });
        if (identity.keys() != null) { // Without a key, a link from the other IP version could carry nothing.
            server().listenOnOtherIpVersion(bound).ifPresent(addresses::add);
        }
        return addresses;
    }

    @Override
    public CompletableFuture<Link> dial(List<HostPort> addresses, @Nullable String name, Duration timeout) {
        return links().dial(addresses, name, timeout);
    }

    @Override
    public boolean isLocal(InetAddress address) {
        try {
            return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            LOG.debug("gossip {}: cannot list the host's addresses: {}", identity.name(), e.getMessage());
            return true; // This only makes the dial-back check wait longer.
        }
    }

    @Override
    public LinkServer server() {
        return links().server();
    }

    @Override
    public Map<LinkCounter, Long> counters() {
        return links().counters();
    }

    @Override
    public void close() {
        if (links != null) {
            links().close();
        }
    }
}
