package io.dunlin.daemon.forward;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.TableLimits;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.records.NodeRecord;
import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/**
 * What a node has to know of a cluster before it can start there. A member without a data path finds it out; the node takes its name and its place.
 *
 * @param gossip with a port that is free here
 * @param dataPathPort the one that all nodes of the cluster have
 */
record FirstContact(GossipConfig gossip, int dataPathPort) {
    private static final Duration RETRY = Duration.ofMillis(500);
    private static final Duration LOOK = Duration.ofMillis(20);
    private static final Duration FAREWELL = Duration.ofSeconds(1);

    /** From the first answer of a member until the nodes' own rows are there, which takes a fraction of a second. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private static final int CONNECT_MILLIS = 1000;

    /**
     * Finds the cluster, however long that takes.
     *
     * @param gossip of the node that is to start, with its seeds
     * @param steps gets a line if nobody answers yet
     * @throws BadInput if the cluster does not take this node, or its data path has no place here
     */
    static FirstContact find(GossipConfig gossip, Consumer<String> steps) throws IOException, InterruptedException {
        try (Gossip member = listen(gossip.seeds(List.of()).tables(TableLimits.DEFAULT))) {
            boolean isFound = false;
            try {
                join(member, gossip.seeds(), steps);
                int port = dataPathPort(member, gossip.seeds());
                String host = gossip.listen().host();
                requireFree(host, port);
                isFound = true;
                int own = member.local().address().getPort();
                return new FirstContact(gossip.listen(new HostPort(host, own).toString()), port);
            } finally {
                if (!isFound) {
                    leave(member);
                }
            }
        }
    }

    /** Another node of this host may have gossip's usual port. Others are told which one it is. */
    private static Gossip listen(GossipConfig config) throws IOException {
        try {
            return Gossip.start(config);
        } catch (IOException e) {
            if (!(e.getCause() instanceof BindException)) {
                throw e;
            }
            return Gossip.start(config.listen(new HostPort(config.listen().host(), 0).toString()));
        }
    }

    private static void join(Gossip member, List<HostPort> seeds, Consumer<String> steps) throws InterruptedException {
        boolean isSaid = false;
        while (true) {
            Gossip.Joined joined = call(member, seeds);
            if (joined.answered() > 0) {
                return;
            }
            Optional<HostPort> refuses =
                    seeds.stream().filter(FirstContact::isListening).findFirst();
            if (refuses.isPresent()) {
                throw new BadInput(
                        "the member at " + refuses.get()
                                + " does not take this node: give the cluster's keys with --key-file and its name with --label, if it has them (a swarm takes no nodes by --join: have the node that runs here join it, with \"overlay-node swarm join\")");
            }
            if (!isSaid) {
                steps.accept("waits for a member to answer: " + String.join(", ", joined.errors()));
                isSaid = true;
            }
            Thread.sleep(RETRY);
        }
    }

    private static Gossip.Joined call(Gossip member, List<HostPort> seeds) throws InterruptedException {
        try {
            return member.join(seeds).get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean isListening(HostPort seed) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(seed.host(), seed.port()), CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static int dataPathPort(Gossip member, List<HostPort> seeds) throws InterruptedException {
        long begin = System.nanoTime();
        while (System.nanoTime() - begin < PATIENCE.toNanos()) {
            Optional<NodeRecord> node = member.tables().table(NodeRecord.TABLE).rows().stream()
                    .flatMap(row -> NodeRecord.decode(row.value()).stream())
                    .findFirst();
            if (node.isPresent()) {
                return node.get().port();
            }
            Thread.sleep(LOOK);
        }
        throw new BadInput(
                "the cluster of " + seeds
                        + " has no node with a data path: \"overlay-node run\" starts one, and \"overlay-node gossip\" does not");
    }

    private static void requireFree(String host, int port) throws IOException {
        try (var _ = new DatagramSocket(new InetSocketAddress(host, port))) {
            // the node opens it in a moment
        } catch (SocketException e) {
            throw new BadInput(
                    "the cluster's data path needs UDP port " + port + " of " + host + ", which is not free ("
                            + e.getMessage()
                            + "): ask the node that runs here, without --join, or give another address of this host with --data-path-addr",
                    e);
        }
    }

    private static void leave(Gossip member) {
        boolean isInterrupted = Thread.interrupted(); // the others are to hear of it all the same
        try {
            member.leave(FAREWELL).get();
        } catch (ExecutionException | InterruptedException e) {
            // they find out by themselves
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
