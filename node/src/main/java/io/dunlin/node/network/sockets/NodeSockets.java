package io.dunlin.node.network.sockets;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.network.endpoints.NetworkState;
import io.dunlin.node.network.endpoints.QueuedStreams;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.state.peers.LostPeers;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpState;
import io.dunlin.tcp.sockets.internal.Drain;
import io.dunlin.tcp.sockets.internal.DrainLimit;
import io.dunlin.tcp.sockets.internal.PendingStreams;
import io.dunlin.tcp.sockets.internal.SocketHosts;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Drains, probes and resets the connections of a node's endpoints. Thread-safe.
 *
 * <p>Draining connections depends only on the data-path workers, which never acquire the node's lock, so draining under
 * that lock cannot deadlock. Callers still avoid holding the lock, so that the node stays responsive while connections
 * drain.
 */
public final class NodeSockets {
    private static final PrintableLog LOG = PrintableLog.of(NodeSockets.class);

    /** Bounds the wait for what outside clients have sent to published ports, so that a node can restart in time. */
    private static final Duration INGRESS_TIMEOUT = Duration.ofSeconds(20);

    private final String node;
    private final SocketHosts hosts;
    private final Supplier<ForwardingTable> routes;
    private final BooleanSupplier isOutForGood;
    private final OpenSockets open;
    private final DrainLimit limit;
    private final Duration kernelTimeout;

    public NodeSockets(
            String node,
            SocketHosts hosts,
            Supplier<ForwardingTable> routes,
            BooleanSupplier isOutForGood,
            NodeOptions options) {
        this.node = node;
        this.hosts = hosts;
        this.routes = routes;
        this.isOutForGood = isOutForGood;
        this.open = new OpenSockets(node);
        this.limit = options.settings().has(NodeSettings.DRAIN_TIMEOUT)
                ? DrainLimit.NONE.atMost(options.drainTimeout())
                : DrainLimit.DEFAULT;
        this.kernelTimeout =
                options.settings().has(NodeSettings.DRAIN_TIMEOUT) ? limit.total() : PendingStreams.TIMEOUT;
    }

    public SocketHosts hosts() {
        return hosts;
    }

    public OpenSockets open() {
        return open;
    }

    /** Returns whether the data path has a route to an address. Does not block. */
    boolean isRouted(Vni vni, IpAddress address) {
        return routes.get().route(vni.value(), address.high(), address.low()) != null;
    }

    /** Returns whether a swarm has removed this node for good, so that no peer accepts its packets again. Does not block. */
    boolean isOutForGood() {
        return isOutForGood.getAsBoolean();
    }

    /** Waits for the endpoints' closed connections to deliver their pending data. No connection is affected. */
    public void drain(List<Attachment> endpoints) {
        awaitClosed(drainOfPrograms(endpoints), drainOfIngress(endpoints));
    }

    /**
     * Waits for the endpoints' closed connections to deliver their remaining data, and resets all other connections.
     * Must be called before the endpoints are detached, because detaching removes their routes.
     *
     * @throws IOException if a program's data is discarded although its peer may be alive. The sockets are shut down anyway
     */
    public void shutDown(List<Attachment> endpoints) throws IOException {
        Drain programs = drainOfPrograms(endpoints);
        Drain ingress = drainOfIngress(endpoints);
        awaitClosed(programs, ingress);
        programs.awaitLast();
        Optional<Drain.Undelivered> lost = programs.undelivered();
        programs.undeliverable()
                .ifPresent(data ->
                        LOG.warn("node {}: discarded {}, because the peer is gone or is being closed too", node, data));
        ingress.undelivered()
                .ifPresent(data -> LOG.warn(
                        "node {}: discarded {}, which a published port's backend has not read in time", node, data));
        hosts.shutDown(hostsOf(endpoints));
        if (lost.isPresent()) {
            throw new IOException(describe(programs, lost.get()));
        }
    }

    /** Waits for the closed streams that the kernels of the endpoints' workloads still queue, which would be lost with their links. */
    public void awaitQueuedStreams(List<Attachment> endpoints) throws IOException {
        List<QueuedStreams> queued = endpoints.stream()
                .flatMap(each -> each.queuedStreams().stream())
                .toList();
        int lost = PendingStreams.await(queued, TimeUnit.NANOSECONDS.convert(kernelTimeout), hosts.nanoClock());
        if (lost > 0) {
            LOG.warn(
                    "node {}: gave up {} stream(s) of detached workloads that their readers had not taken in time",
                    node,
                    lost);
        }
    }

    /** Resets the connections of all programs without delivering their data, because all of their peers end too. */
    public void discardAll() {
        hosts.shutDown(open.stacks());
    }

    /**
     * Waits for everything that programs have written so far, because the JVM is exiting. It ends no connection, because
     * other shutdown hooks may be using them, and does not need the node's lock, which the exiting thread may hold.
     */
    public void deliverBeforeExit() {
        Drain drain = newDrain(open.stacks(), limit);
        drain.awaitWritten();
        drain.awaitClosed();
        drain.awaitFins();
        drain.undelivered().ifPresent(data -> LOG.warn("{}", describe(drain, data)));
    }

    private String describe(Drain drain, Drain.Undelivered data) {
        return "node " + node + ": gave up delivering " + data + ", because "
                + drain.reason(": make the peer read, or set a longer NodeOptions.drainTimeout");
    }

    private static void awaitClosed(Drain programs, Drain ingress) {
        programs.awaitClosed();
        ingress.awaitClosed();
        programs.awaitFins();
        ingress.awaitFins();
    }

    private Drain drainOfPrograms(List<Attachment> endpoints) {
        return newDrain(
                hostsOf(endpoints.stream().filter(each -> !isIngress(each)).toList()), limit);
    }

    private Drain drainOfIngress(List<Attachment> endpoints) {
        return newDrain(hostsOf(endpoints.stream().filter(this::isIngress).toList()), limit.atMost(INGRESS_TIMEOUT));
    }

    private Drain newDrain(List<SocketStack> stacks, DrainLimit drainLimit) {
        return new Drain(stacks, drainLimit, stall -> LOG.warn("node {} is {}", node, stall));
    }

    private boolean isIngress(Attachment endpoint) {
        return endpoint.name().equals(EndpointRecord.ingressName(node));
    }

    /** Returns the addresses to which the endpoints are connected or connecting, each with its silence in nanoseconds. */
    public Map<IpAddress, Long> peers(List<Attachment> endpoints) {
        var peers = new HashMap<IpAddress, Long>();
        forEachConnection(endpoints, each -> peers.merge(each.remoteAddress(), each.peerSilenceNanos(), Math::min));
        return peers;
    }

    /** Resets the endpoints' connections to peers that no longer exist, and returns their number. */
    public int reset(List<Attachment> endpoints, Set<IpAddress> peers) {
        var count = new AtomicInteger();
        forEachConnection(endpoints, connection -> {
            // An attempt to connect may still reach the peer's successor.
            if (connection.isConnected() && peers.contains(connection.remoteAddress())) {
                connection.onPeerGone();
                count.incrementAndGet();
            }
        });
        return count.get();
    }

    /**
     * Ends the connections to an endpoint that this node has detached, as {@link LostPeers} does for other nodes' endpoints. Its
     * kernel can no longer do that. An endpoint that is attached again at once keeps its connections.
     */
    public void onDetached(NetworkState network, Attachment endpoint, Supervisor supervisor) {
        List<IpAddress> addresses = endpoint.spec().addresses();
        for (Attachment other : network.endpoints()) {
            if (other.startedSockets().isPresent()
                    && !Collections.disjoint(peers(List.of(other)).keySet(), addresses)) {
                supervisor.complete(
                        "dunlin-detached-" + endpoint.name(), () -> endLater(other, network.vni(), addresses));
            }
        }
    }

    private void endLater(Attachment endpoint, Vni vni, List<IpAddress> peers) {
        try {
            if (!endpoint.staysAttachedFor(LostPeers.REATTACH_TIME)) {
                return;
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return;
        }
        for (IpAddress peer : peers) {
            if (isRouted(vni, peer)) {
                probe(List.of(endpoint), Set.of(peer));
            } else {
                reset(List.of(endpoint), Set.of(peer));
            }
        }
    }

    /** Moves an endpoint's sockets from its current addresses to new ones, of which there is one for each IP version. */
    public void renumber(Attachment endpoint, List<IpAddress> addresses) {
        for (IpAddress from : endpoint.spec().addresses()) {
            for (IpAddress to : addresses) {
                if (from.isIpv4() == to.isIpv4() && !from.equals(to)) {
                    endpoint.startedSockets().ifPresent(host -> hosts.renumber(host, from, to));
                }
            }
        }
    }

    /** Ends the endpoints' connections to the previous holders of addresses. */
    public void onReassigned(List<Attachment> endpoints, Set<IpAddress> addresses) {
        hostsOf(endpoints).forEach(host -> hosts.onReassigned(host, addresses));
    }

    /** Makes the peers reset those of the endpoints' connections that they do not know. */
    public void probe(List<Attachment> endpoints, Set<IpAddress> peers) {
        forEachConnection(endpoints, connection -> {
            if (peers.contains(connection.remoteAddress())) {
                connection.probePeer();
            }
        });
    }

    /** Skips connections that have ended. */
    private static void forEachConnection(List<Attachment> endpoints, Consumer<TcpConnection> action) {
        for (SocketStack host : hostsOf(endpoints)) {
            var _ = host.withTcp(tcp -> {
                tcp.connections().stream()
                        .filter(each -> each.isConnected()
                                ? each.state() != TcpState.TIME_WAIT
                                : each.state() == TcpState.SYN_SENT)
                        .forEach(action);
                return true;
            });
        }
    }

    private static List<SocketStack> hostsOf(List<Attachment> endpoints) {
        return endpoints.stream()
                .flatMap(endpoint -> endpoint.startedSockets().stream())
                .toList();
    }
}
