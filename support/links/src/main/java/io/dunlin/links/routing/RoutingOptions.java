package io.dunlin.links.routing;

import io.dunlin.gossip.hooks.ClusterScope;
import io.dunlin.gossip.hooks.RoutingAnnouncement;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.links.LinkSettings;
import java.util.List;
import java.util.function.Supplier;

/**
 * The settings of a member that supports routing.
 *
 * @param host the node that the member belongs to
 * @param extraSeeds further addresses that accept links, such as the managers' port. They are dialed while the seeds do
 *     not respond, and while home nodes are missing. Called on the gossip thread, so it must not block
 * @param pinned whether the member stays ordinary even if it cannot be dialed, as a manager must
 * @param relays whether the member announces that it relays data packets. Gossip is forwarded in either case
 * @param scope which other members belong to the cluster
 */
public record RoutingOptions(
        Routing.Host host,
        LinkSettings links,
        Supplier<List<HostPort>> extraSeeds,
        boolean pinned,
        boolean relays,
        ClusterScope scope) {
    /** Returns the options of a member that has no data path, and only looks at the cluster. */
    public static RoutingOptions withoutDataPath(LinkSettings links) {
        return new RoutingOptions(
                new Routing.Host() {},
                links,
                List::of,
                false,
                false,
                new ClusterScope("", ClusterScope.Trust.SOLE_SEED));
    }

    /** Returns these options, pinned if the member's metadata leaves no room to announce home nodes. */
    public RoutingOptions forMeta(Bytes meta) {
        return new RoutingOptions(
                host, links, extraSeeds, pinned || !RoutingAnnouncement.fitsAfter(meta), relays, scope);
    }
}
