package io.dunlin.gossip;

import io.dunlin.gossip.hooks.ProtocolHooks;
import io.dunlin.gossip.hooks.RoutingAnnouncement;
import io.dunlin.gossip.hooks.RoutingDrop;
import io.dunlin.gossip.wire.internal.Refused;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Gives routing access to the membership protocol. */
record RoutedMembership(
        MemberTable table,
        Roster roster,
        LocalMeta meta,
        JoinGuard guard,
        Gossiper gossiper,
        Layer layer,
        DropCounters drops)
        implements ProtocolHooks.Membership {
    @Override
    public boolean isKnown(String member) {
        return table.get(member) != null;
    }

    @Override
    public void announce(RoutingAnnouncement announcement) {
        meta.setRouting(announcement);
    }

    @Override
    public void moveTo(InetSocketAddress address) {
        roster.moveTo(address);
    }

    @Override
    public void exchangeWith(String peer) {
        guard.joinLinkPeer(peer, exchange -> {
            if (exchange.error() == null) {
                // No packet flows until the other nodes know this one, so the regular rounds are not awaited.
                gossiper.gossip();
                layer.compareWith(peer);
            }
        });
    }

    @Override
    public void count(RoutingDrop reason) {
        drops.count(reason);
    }

    @Override
    public void count(Refused reason, @Nullable InetSocketAddress from) {
        drops.count(reason, from);
    }
}
