package io.dunlin.links.routing;

import static io.dunlin.links.envelope.LinkMessage.DATA_PATH;
import static io.dunlin.links.envelope.LinkMessage.GOSSIP_TCP;
import static io.dunlin.links.envelope.LinkMessage.GOSSIP_UDP;

import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.transport.internal.Transport.CallResult;
import io.dunlin.links.envelope.LinkMessage.CheckReport;
import io.dunlin.links.envelope.LinkMessage.CheckRequest;
import io.dunlin.links.envelope.LinkMessage.Referral;
import io.dunlin.links.envelope.PortFrame;
import io.dunlin.links.forwarding.ForwardingContext;
import io.dunlin.links.forwarding.PeerLink;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs the dial-back check for other members. A request causes at most one token of 16 bytes for each port. A port that
 * this member cannot dial for reasons of its own is reported as untestable, so its load never counts against the other.
 *
 * <p>In a cluster without a key anyone can send such requests, just as anyone can request an indirect ping. They cannot
 * direct a token at this host's loopback interface, or at a link-local address other than their own.
 */
final class DialBackResponder {
    /** Connections to a node behind NAT last until they time out, so they get only a part of the transport's calls. */
    private static final int MAX_CONNECTIONS = 32;

    private static final long CONNECT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The delay before another connection is attempted, since TCP itself repeats a lost SYN only after a second. */
    private static final long RECONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private final ForwardingContext context;
    private final Routing.Host host;
    private final InetAddress bound;
    private final Predicate<InetAddress> isLocal;

    /** The latest connection attempt of each link, while it is pending. */
    private final Map<PeerLink, Attempt> latest = new HashMap<>();

    private int connections;

    private static final class Attempt {
        final long startNanos;
        boolean hasFailed;

        Attempt(long startNanos) {
            this.startNanos = startNanos;
        }
    }

    DialBackResponder(ForwardingContext context, Routing.Host host, InetAddress bound, Predicate<InetAddress> isLocal) {
        this.context = context;
        this.host = host;
        this.bound = bound;
        this.isLocal = isLocal;
    }

    void handle(PeerLink link, CheckRequest request) {
        if (context.directory().isOutboundOnly()) {
            var _ = link.send(referral());
        } else {
            dial(link, request);
        }
    }

    private Referral referral() {
        return new Referral(context.links().homes().stream()
                .map(home -> context.directory().withId(home.id()))
                .filter(Objects::nonNull)
                .flatMap(home -> home.linkAddresses().stream())
                .limit(Referral.MAX_ADDRESSES)
                .toList());
    }

    private void dial(PeerLink link, CheckRequest request) {
        InetSocketAddress gossip = request.gossip();
        InetSocketAddress dataPath = request.dataPath();
        int undialable = isDialable(link, gossip) && hasOwnIpVersion(gossip) ? 0 : GOSSIP_TCP | GOSSIP_UDP;
        int wanted = request.ports() & ~undialable;
        int ports = isPermitted(link, gossip) ? wanted : wanted & DATA_PATH;
        byte[] token = context.frames().encode(new PortFrame.DialBack(request.token()));
        if ((ports & GOSSIP_UDP) != 0) {
            context.sockets().send(gossip, token);
        }
        Attempt attempt = (ports & GOSSIP_TCP) == 0 ? null : connect(link, gossip, token);
        boolean isDataPathDialed = (ports & DATA_PATH) != 0
                && dataPath != null
                && isDialable(link, dataPath)
                && isPermitted(link, dataPath)
                && host.sendDialBack(dataPath, request.token().array());
        // An attempt that has failed by the next task never left this host, which may be out of calls or descriptors.
        context.clock().execute(() -> {
            int dialed = (ports & GOSSIP_UDP)
                    | (attempt == null || attempt.hasFailed ? 0 : GOSSIP_TCP)
                    | (isDataPathDialed ? DATA_PATH : 0);
            var _ = link.send(new CheckReport(
                    link.link().remoteAddress(), dialed, undialable, wanted & ~dialed, withoutSupport(link)));
        });
    }

    /** Returns the attempt that is to deliver the token over TCP, or null if there are too many. */
    private @Nullable Attempt connect(PeerLink link, InetSocketAddress address, byte[] token) {
        long now = context.clock().nanoTime();
        Attempt pending = latest.get(link);
        // Repeated attempts leave half of the connections to the first attempts of other checks.
        if (pending == null
                ? connections >= MAX_CONNECTIONS
                : connections >= MAX_CONNECTIONS / 2 || now - pending.startNanos < RECONNECT_NANOS) {
            return pending;
        }
        var attempt = new Attempt(now);
        latest.put(link, attempt);
        connections++;
        context.sockets().call(address, token, false, CONNECT_TIMEOUT_NANOS, result -> {
            attempt.hasFailed = result instanceof CallResult.Failed;
            latest.remove(link, attempt);
            connections--;
        });
        return attempt;
    }

    /** The table may still list the requester as it was before an upgrade, so the requester is left out. */
    private List<String> withoutSupport(PeerLink requester) {
        return context.directory()
                .withoutSupport()
                .filter(name -> !name.equals(requester.link().peer()))
                .limit(CheckReport.MAX_NAMES)
                .toList();
    }

    /** A loopback address can be the requester's only if the requester runs on this host. */
    private boolean isDialable(PeerLink link, InetSocketAddress address) {
        return isUnicast(address)
                && (!address.getAddress().isLoopbackAddress()
                        || isLocal.test(link.link().remoteAddress().getAddress()));
    }

    private static boolean isPermitted(PeerLink link, InetSocketAddress address) {
        return link.link().isAuthenticated()
                || !address.getAddress().isLinkLocalAddress()
                || address.getAddress().equals(link.link().remoteAddress().getAddress());
    }

    private static boolean isUnicast(InetSocketAddress address) {
        InetAddress ip = address.getAddress();
        return address.getPort() != 0
                && !ip.isAnyLocalAddress()
                && !ip.isMulticastAddress()
                && !NodeIds.isStandIn(address);
    }

    private boolean hasOwnIpVersion(InetSocketAddress address) {
        return bound.isAnyLocalAddress()
                || bound instanceof Inet4Address == address.getAddress() instanceof Inet4Address;
    }
}
