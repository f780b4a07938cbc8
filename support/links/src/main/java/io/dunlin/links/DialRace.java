package io.dunlin.links;

import io.dunlin.gossip.sockets.HostLookup;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.LinkException.Reason;
import io.dunlin.links.protocol.Preamble;
import io.dunlin.links.protocol.RefusedException;
import io.dunlin.links.streams.ConnectTunnel;
import io.dunlin.links.streams.SocketStream;
import io.dunlin.links.streams.TcpStream;
import io.dunlin.links.streams.TlsStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tries several routes with staggered starts, as in Happy Eyeballs (RFC 8305), and keeps the first one on which the
 * preamble is answered.
 *
 * <ol>
 *   <li>The next attempt starts when one fails, or after 250 ms. If an attempt has connected, it gets 2 s instead, so
 *       that a member that is merely busy is not reached by a worse route.
 *   <li>An attempt that resolves a host name adds attempts for the name's other addresses.
 *   <li>An attempt that connects adds one with the other protocol, TLS or plain. That is how the dialer finds out what
 *       a port speaks.
 *   <li>If a port has rejected both protocols, it probably belongs to a member without links. The proxy then gets only 3 s to
 *       open its tunnel, so that one that hangs does not delay an ordinary join.
 * </ol>
 *
 * <p>Each attempt blocks on its own platform thread, and reports to the thread that calls {@link #run}, which owns all
 * other state. An instance is used once.
 */
final class DialRace {
    private static final long STAGGER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long CONNECTED_STAGGER_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long TUNNEL_GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final int MAX_ADDRESSES_PER_NAME = 4;

    private final LinkDialer dialer;
    private final Preamble.Service service;
    private final Deque<Attempt> waiting = new ArrayDeque<>();
    private final List<Attempt> running = new ArrayList<>();
    private final BlockingQueue<Runnable> reports = new LinkedTransferQueue<>();
    private final Map<String, LinkException> failures = new LinkedHashMap<>();
    private long nextStartNanos;
    private boolean hasRejectedBoth;
    private long rejectedNanos;
    private @Nullable Winner winner;

    /** A blocking connection on which the service has been granted. */
    record Winner(Route route, SocketStream stream) {}

    DialRace(LinkDialer dialer, List<Route> routes, Preamble.Service service) {
        this.dialer = dialer;
        this.service = service;
        routes.forEach(route -> waiting.add(new Attempt(route, null, true)));
    }

    Winner run(Duration timeout) throws LinkException, InterruptedException {
        long now = dialer.nanoTime();
        long start = now;
        nextStartNanos = now;
        try {
            while (winner == null) {
                long allowed = awaitsOnlyTunnels()
                        ? Math.min(timeout.toNanos(), rejectedNanos - start + TUNNEL_GRACE_NANOS)
                        : timeout.toNanos();
                long deadline = start + allowed;
                if (now - deadline >= 0 || (running.isEmpty() && waiting.isEmpty())) {
                    throw failure(Duration.ofNanos(allowed));
                }
                if (!waiting.isEmpty() && now - nextStartNanos >= 0) {
                    nextStartNanos = now + STAGGER_NANOS;
                    waiting.remove().start();
                }
                long wait = waiting.isEmpty() ? deadline - now : Math.min(deadline - now, nextStartNanos - now);
                Runnable report = reports.poll(running.isEmpty() ? 0 : wait, TimeUnit.NANOSECONDS);
                if (report != null) {
                    report.run();
                }
                now = dialer.nanoTime();
            }
            return winner;
        } finally {
            running.forEach(Attempt::cancel);
        }
    }

    private boolean awaitsOnlyTunnels() {
        return hasRejectedBoth
                && Stream.concat(running.stream(), waiting.stream())
                        .allMatch(attempt ->
                                attempt.route.proxy() != null && attempt.isFirstProtocol && !attempt.isConnected);
    }

    private LinkException failure(Duration timeout) {
        for (Attempt attempt : running) {
            // A port that rejected one protocol and is slow with the other must not be reported as unsupported.
            failures.put(
                    attempt.route.destination(),
                    new LinkException(Reason.UNREACHABLE, "no answer within " + timeout.toMillis() + " ms", null));
        }
        String message = failures.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + entry.getValue().getMessage())
                .collect(Collectors.joining("; "));
        return failures.values().stream()
                .max(Comparator.comparing(LinkException::reason))
                .map(best -> new LinkException(best.reason(), message, best.getCause()))
                .orElseGet(() -> new LinkException(Reason.UNREACHABLE, "no address was tried", null));
    }

    private final class Attempt {
        private final Route route;
        private final @Nullable InetAddress address;
        private final boolean isFirstProtocol;
        private @Nullable Attempt alternative;
        private boolean isConnected;
        private volatile @Nullable SocketChannel channel;
        private volatile boolean isCanceled;

        /** Creates an attempt. {@code address} is that of the proxy or the target, or null to resolve the host. */
        Attempt(Route route, @Nullable InetAddress address, boolean isFirstProtocol) {
            this.route = route;
            this.address = address;
            this.isFirstProtocol = isFirstProtocol;
        }

        void start() {
            running.add(this);
            Thread.ofPlatform().daemon().name("dunlin-link-dial").start(() -> {
                try {
                    SocketStream stream = connect();
                    reports.add(() -> {
                        running.remove(this);
                        winner = new Winner(route, stream);
                    });
                } catch (IOException | RuntimeException e) {
                    cancel();
                    reports.add(() -> failed(e));
                }
            });
        }

        void cancel() {
            isCanceled = true;
            SocketChannel current = channel;
            if (current != null) {
                SocketStream.close(current);
            }
        }

        /** Runs on the attempt's thread. */
        private SocketStream connect() throws IOException {
            HttpProxy proxy = route.proxy();
            HostPort firstHop = proxy == null ? route.target() : proxy.address();
            InetAddress resolved = address == null ? resolve(firstHop.host()) : address;
            SocketChannel opened = dialer.openChannel();
            channel = opened;
            if (isCanceled) {
                opened.close();
            }
            opened.setOption(StandardSocketOptions.TCP_NODELAY, true);
            opened.connect(new InetSocketAddress(resolved, firstHop.port()));
            SocketStream stream = new TcpStream(opened);
            if (proxy != null) {
                ConnectTunnel.open(stream, route.target(), proxy.authorization());
            }
            reports.add(() -> connected(resolved));
            if (route.usesTls()) {
                stream = TlsStream.open(opened, dialer.tlsEngine(route.target()));
            }
            Preamble.request(stream, service);
            return stream;
        }

        /** Runs on the attempt's thread. */
        private InetAddress resolve(String host) throws UnknownHostException {
            List<InetAddress> all = HostLookup.addresses(host, dialer.nanoTime());
            InetAddress first = all.getFirst();
            // Addresses of the other IP version come next, because the host may have no route for the first one's.
            List<InetAddress> others = all.stream()
                    .skip(1)
                    .sorted(Comparator.comparing(other -> other.getAddress().length == first.getAddress().length))
                    .limit(MAX_ADDRESSES_PER_NAME - 1)
                    .toList();
            reports.add(() -> others.reversed().forEach(other -> waiting.addFirst(new Attempt(route, other, true))));
            return first;
        }

        private void connected(InetAddress resolved) {
            isConnected = true;
            nextStartNanos = dialer.nanoTime() + CONNECTED_STAGGER_NANOS;
            if (isFirstProtocol) {
                alternative = new Attempt(route.withOtherProtocol(), resolved, false);
                waiting.addFirst(alternative);
            }
        }

        private void failed(Exception cause) {
            running.remove(this);
            if (running.stream().noneMatch(other -> other.isConnected)) {
                nextStartNanos = dialer.nanoTime();
            }
            LinkException failure;
            if (cause instanceof RefusedException refused) {
                waiting.remove(alternative);
                failure = LinkDialer.refusal(refused, "");
            } else if (isConnected) {
                if (route.proxy() == null) {
                    hasRejectedBoth |= !isFirstProtocol;
                    rejectedNanos = dialer.nanoTime();
                }
                failure = new LinkException(
                        Reason.UNSUPPORTED,
                        "the port is open but does not accept links: it belongs to another program, or to a node that"
                                + " needs an upgrade",
                        cause);
            } else {
                String text = cause instanceof UnknownHostException
                        ? "unknown host"
                        : Objects.requireNonNullElse(cause.getMessage(), cause.toString());
                failure = new LinkException(Reason.UNREACHABLE, text, cause);
            }
            failures.merge(
                    route.destination(),
                    failure,
                    (earlier, later) -> later.reason().compareTo(earlier.reason()) > 0 ? later : earlier);
        }
    }
}
