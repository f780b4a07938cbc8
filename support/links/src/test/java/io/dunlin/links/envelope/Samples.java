package io.dunlin.links.envelope;

import io.dunlin.gossip.hooks.RoutingAnnouncement;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import java.net.InetSocketAddress;
import java.util.List;

/** One value of each format. */
final class Samples {
    static final InetSocketAddress V4 = new HostPort("10.0.0.1", 7946).address();
    static final InetSocketAddress V6 = new HostPort("fd00::1", 443).address();
    static final Bytes TOKEN = Bytes.utf8("0123456789abcdef");
    static final Envelope ENVELOPE =
            new Envelope(Envelope.Type.CALL, 1, true, -2, Envelope.Target.STAND_IN, 3, 2, 3, Bytes.utf8("hi"));
    static final RoutingAnnouncement ANNOUNCEMENT = new RoutingAnnouncement(true, List.of(5L), List.of(V4));
    static final List<LinkMessage> CONTROL_MESSAGES = List.of(
            new LinkMessage.Open(true),
            new LinkMessage.Opened(false),
            new LinkMessage.CheckRequest(TOKEN, 7, V4, V6),
            new LinkMessage.CheckRequest(TOKEN, 3, V6, null),
            new LinkMessage.CheckReport(V4, 1, 2, 4, List.of("old", "\u00e4lter")),
            new LinkMessage.Referral(List.of(V4, V6)));

    private Samples() {}
}
