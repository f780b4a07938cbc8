package io.dunlin.gossip.routing;

import static io.dunlin.gossip.envelope.LinkMessage.DATA_PATH;
import static io.dunlin.gossip.envelope.LinkMessage.GOSSIP_TCP;
import static io.dunlin.gossip.envelope.LinkMessage.GOSSIP_UDP;

import io.dunlin.gossip.envelope.LinkMessage.CheckReport;
import io.dunlin.gossip.envelope.LinkMessage.CheckRequest;
import io.dunlin.gossip.envelope.LinkMessage.Referral;
import io.dunlin.gossip.envelope.NodeIds;
import io.dunlin.gossip.envelope.PortFrame;
import io.dunlin.gossip.forwarding.ForwardingContext;
import io.dunlin.gossip.forwarding.PeerLink;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Runs the dial-back check for other members. A request causes at most one token of 16 bytes for each port. In a cluster
 * without a key anyone can send such requests, just as anyone can request an indirect ping to any address.
 */
final class DialBackResponder {
    /** Connections to a node behind NAT last until they time out, so they get only a part of the transport's calls. */
    private static final int MAX_CONNECTIONS = 32;

    private static final long CONNECT_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ForwardingContext context;
    private final Routing.Host host;
    private final InetAddress bound;

    /** The links for which a TCP connection is being attempted. */
    private final Set<PeerLink> connecting = new HashSet<>();

    DialBackResponder(ForwardingContext context, Routing.Host host, InetAddress bound) {
        this.context = context;
        this.host = host;
        this.bound = bound;
    }

    void handle(PeerLink link, CheckRequest request) {
        var _ = link.send(context.directory().isOutboundOnly() ? referral() : dial(link, request));
    }

    private Referral referral() {
        return new Referral(context.links().homes().stream()
                .map(home -> context.directory().withId(home.id()))
                .filter(Objects::nonNull)
                .flatMap(home -> home.linkAddresses().stream())
                .limit(Referral.MAX_ADDRESSES)
                .toList());
    }

    private CheckReport dial(PeerLink link, CheckRequest request) {
        int ports = request.ports();
        InetSocketAddress gossip = request.gossip();
        InetSocketAddress dataPath = request.dataPath();
        int undialable = isUnicast(gossip) && hasOwnIpVersion(gossip) ? 0 : GOSSIP_TCP | GOSSIP_UDP;
        int dialed = 0;
        int untestable = 0;
        byte[] token = context.frames().encode(new PortFrame.DialBack(request.token()));
        if ((ports & ~undialable & GOSSIP_UDP) != 0) {
            context.sockets().send(gossip, token);
            dialed |= GOSSIP_UDP;
        }
        if ((ports & ~undialable & GOSSIP_TCP) != 0 && connecting.size() < MAX_CONNECTIONS && connecting.add(link)) {
            context.sockets().call(gossip, token, false, CONNECT_TIMEOUT_NANOS, _ -> connecting.remove(link));
            dialed |= GOSSIP_TCP;
        }
        if ((ports & DATA_PATH) != 0) {
            if (dataPath != null
                    && isUnicast(dataPath)
                    && host.sendDialBack(dataPath, request.token().array())) {
                dialed |= DATA_PATH;
            } else {
                untestable = DATA_PATH;
            }
        }
        // The table may still list the requester as it was before an upgrade.
        List<String> withoutSupport = context.directory()
                .withoutSupport()
                .filter(name -> !name.equals(link.link().peer()))
                .limit(CheckReport.MAX_NAMES)
                .toList();
        return new CheckReport(link.link().remoteAddress(), dialed, undialable, untestable, withoutSupport);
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
