package io.dunlin.gossip;

import io.dunlin.gossip.hooks.RoutingAnnouncement;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.RotatingKeys;
import org.jspecify.annotations.Nullable;

/** Composes and announces the local member's metadata: the application's part, routing's, and the key IDs. */
final class LocalMeta {
    private final Roster roster;
    private final @Nullable RotatingKeys keys;
    private final String clusterName;
    private Bytes application;
    private @Nullable RoutingAnnouncement routing;

    LocalMeta(Roster roster, @Nullable RotatingKeys keys, Bytes application, String clusterName) {
        this.clusterName = clusterName;
        this.roster = roster;
        this.keys = keys;
        this.application = application;
    }

    void setApplication(Bytes meta) {
        application = meta;
        announce();
    }

    void setRouting(RoutingAnnouncement announcement) {
        routing = announcement;
        announce();
    }

    void announce() {
        Bytes meta = routing == null ? application : routing.appendTo(application, clusterName);
        roster.updateMeta(keys == null ? meta : keys.announce(meta));
    }
}
