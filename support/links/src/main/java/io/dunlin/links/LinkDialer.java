package io.dunlin.links;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.LinkException.Reason;
import io.dunlin.links.protocol.Preamble;
import io.dunlin.links.protocol.RefusedException;
import io.dunlin.links.streams.TlsEngines;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a member by plain TCP, by TLS or through a proxy, whichever works. Routes that have worked recently are
 * tried first, then direct connections, then the proxy. TLS is tried before plain TCP on port 443, and after it on other
 * ports. No source address is bound, so a new connection follows the host to another network.
 *
 * <p>Thread-safe. A dialer holds no threads or sockets between calls.
 */
public final class LinkDialer {
    private static final int HTTPS_PORT = 443;
    private static final int MAX_REMEMBERED_ROUTES = 256;

    private final @Nullable HttpProxy proxy;
    private final LongSupplier nanoTime;
    private final SecureRandom random;
    private final SelectorProvider provider;

    /** The route that last worked for each target, newest first. */
    private final AtomicReference<List<Route>> remembered = new AtomicReference<>(List.of());

    /** Created on first use, because most nodes never dial a TLS port. */
    private volatile @Nullable TlsEngines tls;

    /** Creates a dialer for a node that has not joined yet. A member has one in {@link Links#dialer}. */
    public LinkDialer(LinkSettings settings, LongSupplier nanoTime, SecureRandom random) {
        this(settings, nanoTime, random, SelectorProvider.provider());
    }

    LinkDialer(LinkSettings settings, LongSupplier nanoTime, SecureRandom random, SelectorProvider provider) {
        this.proxy = settings.proxy();
        this.nanoTime = nanoTime;
        this.random = random;
        this.provider = provider;
    }

    /**
     * Connects to a manager of a swarm through any one of the given members. Nothing has been authenticated when this
     * method returns, so the caller must run TLS on the socket.
     *
     * @param members the gossip ports, TLS ports or manager ports of members, in order of preference
     * @throws LinkException if no member passes the connection on in time
     */
    public Socket dialManager(List<HostPort> members, Duration timeout) throws IOException {
        return connect(members, Preamble.Service.MANAGER, timeout).stream().asSocket();
    }

    DialRace.Winner connect(List<HostPort> targets, Preamble.Service service, Duration timeout) throws IOException {
        try {
            DialRace.Winner winner = new DialRace(this, routesTo(targets), service).run(timeout);
            remember(winner.route());
            return winner;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while dialing " + targets);
        }
    }

    List<Route> routesTo(List<HostPort> targets) {
        List<Route> routes = new ArrayList<>();
        for (HostPort target : targets.stream().distinct().toList()) {
            routes.add(new Route(target, null, target.port() == HTTPS_PORT));
            if (proxy != null && proxy.serves(target)) {
                routes.add(new Route(target, proxy, target.port() == HTTPS_PORT));
            }
        }
        routes.sort(Comparator.comparing(route -> route.proxy() != null));
        for (Route known : Objects.requireNonNull(remembered.get()).reversed()) {
            if (routes.remove(known) || routes.remove(known.withOtherProtocol())) {
                routes.addFirst(known);
            }
        }
        return routes;
    }

    private void remember(Route route) {
        remembered.updateAndGet(before -> Stream.concat(
                        Stream.of(route),
                        before.stream().filter(other -> !other.target().equals(route.target())))
                .limit(MAX_REMEMBERED_ROUTES)
                .toList());
    }

    /** Stops preferring a route that led to the wrong member, or on which the handshake failed. */
    void forget(Route route) {
        remembered.updateAndGet(
                before -> before.stream().filter(other -> !other.equals(route)).toList());
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    SocketChannel openChannel() throws IOException {
        return provider.openSocketChannel();
    }

    SSLEngine tlsEngine(HostPort target) throws IOException {
        TlsEngines engines = tls;
        if (engines == null) {
            engines = TlsEngines.forClient(random);
            tls = engines;
        }
        return engines.client(target);
    }

    static LinkException refusal(RefusedException refused, String prefix) {
        Reason reason = switch (refused.status()) {
            case BUSY -> Reason.BUSY;
            case NO_MANAGER -> Reason.NO_MANAGER;
            case WRONG_KEY -> Reason.WRONG_KEY;
            case OK, UNSUPPORTED -> Reason.UNSUPPORTED;
        };
        return new LinkException(reason, prefix + refused.getMessage(), refused);
    }
}
