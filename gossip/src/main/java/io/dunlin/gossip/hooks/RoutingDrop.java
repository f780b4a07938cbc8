package io.dunlin.gossip.hooks;

import io.dunlin.gossip.wire.internal.Refused;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** The reason why routing dropped a message. Each is expected now and then, while members come and go. */
public enum RoutingDrop {
    /** No link, home node or detour leads to the destination, or the hop limit was reached. */
    NO_ROUTE,
    /** An envelope to be forwarded involves a non-member, or its sender may not speak for its source. */
    NOT_BETWEEN_MEMBERS,
    /** A message was for an address that this member does not advertise. */
    FORMER_ADDRESS,
    /** A link without authentication carried something other than a dial-back check. */
    UNAUTHENTICATED_LINK,
    /** A queue of links or forwarded streams was full. */
    ROUTING_OVERLOADED;

    /** Counts the messages that routing drops. */
    public interface Counter {
        void count(RoutingDrop reason);

        void count(Refused reason, @Nullable InetSocketAddress from);
    }
}
