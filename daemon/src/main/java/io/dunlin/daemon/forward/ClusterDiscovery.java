package io.dunlin.daemon.forward;

import io.dunlin.daemon.swarm.SeedProbe;
import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.GossipListener;
import io.dunlin.gossip.TableLimits;
import io.dunlin.gossip.routing.RoutingOptions;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.records.NodeRecord;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The cluster settings that a temporary node needs before it can start. To discover them, the process briefly joins the
 * cluster as a gossip-only member. The temporary node then reuses that member's name and address.
 *
 * @param gossip the gossip configuration, with a port that is free on this host
 * @param dataPathPort the UDP port that all nodes in the cluster use for the data path
 */
record ClusterDiscovery(GossipConfig gossip, int dataPathPort) {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The maximum time to wait for gossip to deliver a {@link NodeRecord} after a member has responded. The first
     * record normally arrives within a fraction of a second.
     */
    private static final Duration NODE_RECORD_TIMEOUT = Duration.ofSeconds(10);

    /** The time to wait for further records if the first ones are all from nodes that cannot reach a free port. */
    private static final Duration MORE_RECORDS_TIMEOUT = Duration.ofSeconds(2);

    private static final int CONNECT_MILLIS = 1000;

    /**
     * Contacts the cluster, retrying until a member responds.
     *
     * @param gossip the gossip configuration of the new node, including its seeds
     * @param progress receives a progress message if no member responds at first
     * @throws BadInput if the cluster rejects this node, or needs a data-path port that is not available on this host
     */
    static ClusterDiscovery find(GossipConfig gossip, LinkOptions links, Consumer<String> progress)
            throws IOException, InterruptedException {
        try (Gossip member = listen(gossip.seeds(List.of()).tables(TableLimits.DEFAULT), links)) {
            boolean isFound = false;
            try {
                join(member, gossip.seeds(), new SeedProbe(links), progress);
                List<NodeRecord> nodes = awaitNodes(member, gossip.seeds());
                int port = nodes.getFirst().port();
                String host = gossip.listen().host();
                if (nodes.stream().noneMatch(NodeRecord::reachesFreePorts)) {
                    requireFree(host, port);
                }
                isFound = true;
                int own = member.routing().orElseThrow().boundAddress().getPort();
                return new ClusterDiscovery(gossip.listen(new HostPort(host, own).toString()), port);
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
        return Gossip.startRouted(
                config, GossipListener.NONE, RoutingOptions.withoutDataPath(SeedProbe.dialSettings(links)));
    }

    private static void join(Gossip member, List<HostPort> seeds, SeedProbe probe, Consumer<String> progress)
            throws IOException, InterruptedException {
        boolean isReported = false;
        while (true) {
            Gossip.Joined joined = call(member, seeds);
            if (joined.answered() > 0) {
                return;
            }
            for (HostPort seed : seeds) {
                Optional<String> rejection = explainRejection(seed, probe);
                if (rejection.isPresent()) {
                    // The seed may have started after the attempt, so only another failure proves the rejection.
                    if (call(member, seeds).answered() > 0) {
                        return;
                    }
                    throw new BadInput(rejection.get());
                }
            }
            if (!isReported) {
                progress.accept("waiting for a member to respond: " + String.join(", ", joined.errors()));
                isReported = true;
            }
            Thread.sleep(RETRY_INTERVAL);
        }
    }

    /** Explains why a seed has not let this node join. Returns empty if nothing responds at its address. */
    private static Optional<String> explainRejection(HostPort seed, SeedProbe probe) throws IOException {
        String keys = "the member at " + seed
                + " rejected this node: pass the cluster's keys with --key-file and its label with --label, if it has them";
        return switch (probe.identify(seed)) {
            case SWARM_MEMBER ->
                Optional.of(
                        "the member at " + seed + " belongs to a swarm, which needs a join token: save the output of"
                                + " \"overlay-node swarm join-token -q worker\" on a manager in a file, and add --token-file FILE");
            case MEMBER -> Optional.of(keys);
            case OTHER, NOTHING ->
                isListening(seed) ? Optional.of(keys + " (a swarm needs --token-file instead)") : Optional.empty();
        };
    }

    private static Gossip.Joined call(Gossip member, List<HostPort> seeds) throws InterruptedException {
        try {
            return member.join(seeds).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean isListening(HostPort seed) {
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(seed.host(), seed.port()), CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns at least one node record, and enough of them to tell whether any node can reach a free port. */
    private static List<NodeRecord> awaitNodes(Gossip member, List<HostPort> seeds) throws InterruptedException {
        if (!awaitRecords(member, NODE_RECORD_TIMEOUT, nodes -> !nodes.isEmpty())
                .isEmpty()) {
            // A member without a data path has no record, so the wait for all members may time out.
            List<NodeRecord> found = awaitRecords(
                    member,
                    MORE_RECORDS_TIMEOUT,
                    nodes -> nodes.size() >= member.members().size() - 1
                            || nodes.stream().anyMatch(NodeRecord::reachesFreePorts));
            if (!found.isEmpty()) {
                return found;
            }
        }
        throw new BadInput(
                "the cluster at " + seeds
                        + " has no node with a data path: start one with \"overlay-node run\" (\"overlay-node gossip\" has none)");
    }

    /** Returns the node records once they are sufficient, or when the timeout has elapsed. */
    private static List<NodeRecord> awaitRecords(
            Gossip member, Duration timeout, Predicate<List<NodeRecord>> isSufficient) throws InterruptedException {
        long begin = System.nanoTime();
        while (true) {
            List<NodeRecord> nodes = member.tables().table(NodeRecord.TABLE).rows().stream()
                    .flatMap(row -> NodeRecord.decode(row.value()).stream())
                    .toList();
            if (isSufficient.test(nodes) || System.nanoTime() - begin >= timeout.toNanos()) {
                return nodes;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private static void requireFree(String host, int port) {
        try (var _ = new DatagramSocket(new InetSocketAddress(host, port))) {
            // This only tests the port. The node binds it when it starts.
        } catch (SocketException e) {
            throw new BadInput(
                    "the cluster's data path needs UDP port " + port + " on " + host + ", which is not available ("
                            + e.getMessage()
                            + "): omit --join to use the node that runs on this host, or pass another local address with --data-path-addr",
                    e);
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
