package io.dunlin.node.network.sockets;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.tcp.TcpConnection;
import io.dunlin.tcp.TcpState;
import io.dunlin.tcp.sockets.internal.SocketHosts;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Drains, probes and resets the connections of a node's endpoints. Thread-safe.
 *
 * <p>Draining connections depends only on the data-path workers, which never acquire the node's lock, so draining under
 * that lock cannot deadlock. Callers still avoid holding the lock, so that the node stays responsive while connections
 * drain.
 */
public record NodeSockets(String node, SocketHosts hosts, OpenSockets open, Duration drainTimeout) {
    private static final PrintableLog LOG = PrintableLog.of(NodeSockets.class);

    /**
     * Waits up to the drain timeout for the endpoints' closed connections to deliver their pending data. Open sockets
     * are not affected.
     */
    public void drain(List<Attachment> endpoints) {
        hosts.drain(hostsOf(endpoints), drainTimeout);
    }

    /**
     * Waits for the endpoints' closed connections to deliver their remaining data, and resets all other connections.
     * Must be called before the endpoints are detached, because detaching removes their routes.
     */
    public void shutDown(List<Attachment> endpoints) {
        int truncated = hosts.shutDown(hostsOf(endpoints), drainTimeout);
        if (truncated > 0) {
            LOG.warn(
                    "node {}: reset {} closed connection(s) with data that the peer had not acknowledged within the drain timeout of {} ms",
                    node,
                    truncated,
                    drainTimeout.toMillis());
        }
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
