package io.dunlin.links.routing;

import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.GossipListener;
import io.dunlin.links.Links;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/** Starts members whose transport is a {@link Router}, so that they also work with members that cannot be dialed. */
public final class RoutedGossip {
    private RoutedGossip() {}

    /** Starts a member, and passes its routing to {@link Routing.Host#started}. */
    public static Gossip start(GossipConfig config, GossipListener listener, RoutingOptions wanted) throws IOException {
        RoutingOptions options = wanted.forMeta(config.meta());
        var identity = new Links.Identity(config.name(), config.label(), config.keyRing());
        long maxHeap = Runtime.getRuntime().maxMemory();
        var created = new AtomicReference<Router>();
        Gossip gossip = Gossip.startWith(config, listener, (sockets, port, clock, random, entropy) -> {
            var links = new SocketLinks(identity, options.links(), clock::nanoTime, entropy, maxHeap, port::accept);
            var router = new Router(identity, options, clock, random, sockets, links, maxHeap);
            created.set(router);
            return router;
        });
        options.host().started(Objects.requireNonNull(created.get()));
        return gossip;
    }
}
