package io.dunlin.daemon.forward;

import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.PeerPath;
import io.dunlin.node.PeerStatus;
import io.dunlin.node.PoolsStatus;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A short-lived cluster node with one in-memory endpoint. {@link #close} releases its address and leaves the cluster.
 * Thread-safe.
 */
public final class TemporaryNode implements LeadingNode {
    private static final long LOOK_SECONDS = 1;
    private static final int LOOK_FOR_NETWORKS_MILLIS = 50;
    private static final int LOOKS_FOR_NETWORKS = 60;

    private final OverlayNode node;
    private final CountDownLatch closed = new CountDownLatch(1);

    // guarded by this
    private @Nullable Endpoint endpoint;
    private @Nullable Forwarding begun;

    private TemporaryNode(OverlayNode node) {
        this.node = node;
    }

    /** Waits until a node has discovered its peers and established keys with them. */
    @FunctionalInterface
    public interface Readiness {
        void await(OverlayNode node) throws InterruptedException;
    }

    /**
     * Joins a cluster and attaches an endpoint with the same name as the node.
     *
     * @param gossip the node's name, seeds and local listen address, which the data path also uses
     * @param network the network to attach to, or null if the cluster has only one
     * @param steps receives a progress message for each slow step
     * @throws BadInput if the cluster rejects the node, or the network does not exist or has no free address
     * @throws IOException if no node that can allocate an address responds
     */
    public static TemporaryNode join(
            GossipConfig gossip, @Nullable String network, Readiness readiness, Consumer<String> steps)
            throws IOException, InterruptedException {
        FirstContact contact = FirstContact.find(gossip, steps);
        var started = new TemporaryNode(OverlayNode.start(NodeConfig.named(gossip.name())
                .dataPath(gossip.listen().host())
                .port(contact.dataPathPort())
                .workers(1)
                .gossip(contact.gossip())));
        try {
            readiness.await(started.node);
            started.attach(network, started.networks());
            readiness.await(started.node); // wait for keys if the network is encrypted
            return started;
        } catch (IOException | RuntimeException | InterruptedException e) {
            started.close();
            throw e;
        }
    }

    /**
     * Returns the networks of the cluster. It waits briefly, because a node may learn of its peers before it learns of
     * their networks.
     */
    private List<PoolsStatus.Network> networks() throws InterruptedException {
        List<PoolsStatus.Network> known = node.pools().networks();
        for (int i = 0; known.isEmpty() && i < LOOKS_FOR_NETWORKS; i++) {
            if (closed.await(LOOK_FOR_NETWORKS_MILLIS, TimeUnit.MILLISECONDS)) {
                break;
            }
            known = node.pools().networks();
        }
        return known;
    }

    private synchronized void attach(@Nullable String asked, List<PoolsStatus.Network> there) throws IOException {
        PoolsStatus.Network known = choose(asked, there);
        if (known.isEncrypted() && node.keys().isEmpty()) {
            throw new BadInput("network " + known.name()
                    + " is encrypted with static keys: omit --join and run the command on one of its nodes");
        }
        try {
            OverlayNetwork network = node.network(NetworkSpec.named(known.name()));
            endpoint = network.attach(EndpointSpec.named(node.name()).sockets());
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new BadInput(OneLine.of(e), e);
        }
    }

    private static PoolsStatus.Network choose(@Nullable String asked, List<PoolsStatus.Network> known) {
        String names = known.stream().map(PoolsStatus.Network::name).collect(Collectors.joining(", "));
        if (known.isEmpty()) {
            throw new BadInput("the cluster has no network yet: create one with \"overlay-node network create\"");
        }
        if (asked == null) {
            if (known.size() > 1) {
                throw new BadInput("the cluster has several networks, choose one with --network: " + names);
            }
            return known.getFirst();
        }
        return known.stream()
                .filter(each -> each.name().equals(asked))
                .findFirst()
                .orElseThrow(
                        () -> new BadInput("the cluster has no network \"" + asked + "\": expected one of " + names));
    }

    /** Returns a human-readable message with the node's name and addresses. */
    public synchronized String welcome() {
        Endpoint here = Optional.ofNullable(endpoint).orElseThrow();
        return "joined the cluster as node " + node.name() + ", with "
                + here.spec().addresses().stream().map(IpAddress::toString).collect(Collectors.joining(" and "));
    }

    @Override
    public void forward(
            @Nullable String listen,
            @Nullable String target,
            boolean isUdp,
            BiConsumer<String, String> onStart,
            Consumer<String> troubles)
            throws IOException {
        var wanted = ForwardingSpec.parse(listen, target, isUdp);
        synchronized (this) {
            if (endpoint == null) {
                return; // already closed
            }
            begun = wanted.open(endpoint, troubles);
            onStart.accept(begun.text(), node.networks().getFirst().spec().name());
        }
        try {
            watchPaths(troubles);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Reports each unreachable peer once. Otherwise, a firewall or router that drops the packets would show only as
     * connection timeouts.
     */
    private void watchPaths(Consumer<String> troubles) throws InterruptedException {
        var said = new HashSet<String>();
        while (!closed.await(LOOK_SECONDS, TimeUnit.SECONDS)) {
            for (PeerStatus peer : node.peers().all()) {
                if (peer.path().state() == PeerPath.State.BLOCKED && said.add(peer.name())) {
                    troubles.accept("no packets pass between this host and node " + peer.name() + " at "
                            + peer.path().vtep() + ": allow UDP port "
                            + node.config().port() + " in both directions");
                }
            }
        }
    }

    /**
     * Stops forwarding, releases the address and leaves the cluster. Idempotent; a concurrent call blocks until the
     * first has finished.
     */
    @Override
    public synchronized void close() throws IOException {
        closed.countDown();
        try (node) {
            if (begun != null) {
                begun.close();
                begun = null;
            }
            if (endpoint != null) {
                endpoint.close();
                endpoint = null;
            }
        }
    }
}
