package io.dunlin.overlay.seeds;

import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.GossipListener;
import io.dunlin.gossip.TableLimits;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.routing.RoutedGossip;
import io.dunlin.links.routing.RoutingOptions;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.state.records.NodeRecord;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.overlay.settings.Wording;
import java.io.IOException;
import java.net.BindException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * The cluster's data-path port, which a guest must learn before its node can start. To discover it, the process briefly
 * joins the cluster as a gossip-only member. The node then reuses that member's name and address.
 *
 * @param gossip the gossip configuration, with a port that is free on this host
 * @param dataPathPort the UDP port that all nodes in the cluster use for the data path
 */
public record DataPathDiscovery(GossipConfig gossip, int dataPathPort) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The maximum time to wait for gossip to deliver a {@link NodeRecord} after a member has responded. The first
     * record normally arrives within a fraction of a second.
     */
    private static final Duration NODE_RECORD_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Asks a cluster that a {@link SeedSearch} has found.
     *
     * @param gossip the gossip configuration of the new node, including its seeds
     * @throws BadInput if no member of the cluster has a data path
     */
    public static DataPathDiscovery find(GossipConfig gossip, LinkOptions links, Wording wording, Progress progress)
            throws IOException, InterruptedException {
        try (Gossip member = listen(gossip.seeds(List.of()).tables(TableLimits.DEFAULT), links)) {
            boolean isFound = false;
            try {
                Gossip.Joined joined = call(member, gossip.seeds());
                while (joined.answered() == 0) {
                    progress.retryAfter(wording.unreachable(String.join(", ", joined.errors())));
                    joined = call(member, gossip.seeds());
                }
                progress.advance();
                int port = awaitNode(member, gossip.seeds()).port();
                String host = gossip.listen().host();
                isFound = true;
                int own = member.boundAddress().getPort();
                return new DataPathDiscovery(gossip.listen(new HostPort(host, own).toString()), port);
            } finally {
                if (!isFound) {
                    leave(member);
                }
            }
        }
    }

    /**
     * Starts the gossip listener. If another node on this host is using the configured port, falls back to an ephemeral
     * port. The bound port is advertised to the other members.
     */
    private static Gossip listen(GossipConfig config, LinkOptions links) throws IOException {
        try {
            return start(config, links);
        } catch (BindException e) {
            return start(config.listen(new HostPort(config.listen().host(), 0).toString()), links);
        }
    }

    /** The member uses links like the node itself, because behind NAT no other member could send it the tables. */
    private static Gossip start(GossipConfig config, LinkOptions links) throws IOException {
        return RoutedGossip.start(
                config, GossipListener.NONE, RoutingOptions.withoutDataPath(SeedProbe.dialSettings(links)));
    }

    private static Gossip.Joined call(Gossip member, List<HostPort> seeds) throws InterruptedException {
        try {
            return member.join(seeds).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private static NodeRecord awaitNode(Gossip member, List<HostPort> seeds) throws InterruptedException {
        long begin = System.nanoTime();
        while (true) {
            Optional<NodeRecord> node = member.tables().table(NodeRecord.TABLE).rows().stream()
                    .flatMap(row -> NodeRecord.decode(row.value()).stream())
                    .findFirst();
            if (node.isPresent()) {
                return node.get();
            }
            if (System.nanoTime() - begin >= NODE_RECORD_TIMEOUT.toNanos()) {
                throw new BadInput(
                        "the cluster at " + seeds
                                + " has no node with a data path: start one with \"overlay-node run\" (\"overlay-node gossip\" has none)");
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private static void leave(Gossip member) {
        boolean isInterrupted = Thread.interrupted(); // announce the departure even if this thread was interrupted
        try {
            member.leave(LEAVE_TIMEOUT).get();
        } catch (InterruptedException _) {
            isInterrupted = true;
        } catch (ExecutionException _) {
            // The leave message is best effort: without it, the other members' failure detectors still notice the
            // departure.
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
