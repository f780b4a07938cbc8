package io.dunlin.links.routing;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.Link;
import io.dunlin.links.LinkCounter;
import io.dunlin.links.LinkListener;
import io.dunlin.links.LinkServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The source of a member's links: real connections, or those of a simulation. */
public interface LinkNetwork {
    /** Starts accepting links. Called before the gossip port is bound. */
    void start(LinkListener listener) throws IOException;

    /** Listens on whatever depends on the gossip port, and returns the further addresses to announce for links. */
    List<InetSocketAddress> listen(InetSocketAddress bound, InetSocketAddress advertised);

    /**
     * Dials one member. The future completes after {@link LinkListener#opened}, or fails with a
     * {@link io.dunlin.links.LinkException}.
     *
     * @param name the name that the member must have, or null for any
     */
    CompletableFuture<Link> dial(List<HostPort> addresses, @Nullable String name, Duration timeout);

    /** Returns whether an address is assigned to this host. */
    boolean isLocal(InetAddress address);

    LinkServer server();

    Map<LinkCounter, Long> counters();

    void close();
}
