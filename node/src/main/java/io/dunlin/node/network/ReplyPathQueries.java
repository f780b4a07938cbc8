package io.dunlin.node.network;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.lb.Backend;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.state.NodeMembership;
import io.dunlin.node.state.queries.PeerQueries;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.RecordReader;
import io.dunlin.node.state.records.RecordWriter;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;

/**
 * Asks nodes for the {@link ReplyPath} of a backend, and answers for this node's backends. Thread-safe. A query is:
 * <pre>
 * VNI (3) │ count (1), the backend's address and a client's, each: 4 or 6 (1), address (4 or 16)
 * </pre>
 */
public record ReplyPathQueries(
        NodeEnvironment env, NodeMembership membership, NodeNetworks networks, PeerQueries queries)
        implements PeerQueries.Handler {
    private static final PrintableLog LOG = PrintableLog.of(ReplyPathQueries.class);
    private static final int VNI_BYTES = 3;
    private static final int DISCARD_PORT = 9;

    /** Returns the source of reports for one network. It uses another thread, because a query must be signed. */
    ReplyPaths.Source in(int vni) {
        return (backend, client, onReport) -> env.supervisor()
                .spawn(
                        "dunlin-reply-path-" + env.name(),
                        () -> ask(vni, backend, client).ifPresent(onReport));
    }

    private Optional<ReplyPath> ask(int vni, Backend backend, IpAddress client) {
        Bytes query = new RecordWriter()
                .number(vni, VNI_BYTES)
                .addresses(List.of(backend.addresses().getFirst(), client))
                .bytes();
        try {
            return ReplyPath.decode(
                    queries.ask(backend.node(), PeerQueries.Topic.REPLY_PATH, query, ReplyPaths.LIFETIME)
                            .join());
        } catch (CompletionException e) {
            LOG.debug("node {}: no report on the replies of {}: {}", env.name(), backend.name(), e.toString());
            return e.getCause() instanceof PeerQueries.RefusedException
                    ? Optional.of(ReplyPath.UNREPORTED)
                    : Optional.empty();
        }
    }

    /** Only a node that publishes a port in the network learns a backend's addresses. */
    @Override
    public Bytes answer(String from, Bytes query) throws IOException {
        var in = new RecordReader(query);
        int vni = (int) in.number(VNI_BYTES);
        List<IpAddress> addresses = in.addresses(2, 2);
        if (in.isMalformed()) {
            throw new IOException("the query is malformed");
        }
        String ingress = EndpointRecord.ingressName(from);
        Optional<Attachment> backend = networks.find(vni).stream()
                .filter(network -> network.catalog().table().getAcquire().endpoint(vni, ingress) != null)
                .flatMap(network -> network.state().endpoints().stream())
                .filter(each -> each.spec().addresses().contains(addresses.getFirst()))
                .filter(each -> !(each.spec().place() instanceof EndpointSpec.Place.InMemory))
                .findFirst();
        return (backend.isPresent() ? inspect(backend.get(), addresses.getLast()) : ReplyPath.OPEN).encode();
    }

    private ReplyPath inspect(Attachment backend, IpAddress client) throws IOException {
        return env.platform().callInNamespace(backend.spec().place(), () -> {
            List<IpAddress> own = NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .map(IpAddress::of)
                    .toList();
            // The route to one of its own addresses says nothing about other clients.
            return new ReplyPath(backend.hasReplyRoutes() || own.contains(client) || isRouted(backend, client), own);
        });
    }

    /** Returns whether the namespace's ordinary route to a client leads through the backend's endpoint. Sends nothing. */
    private static boolean isRouted(Attachment backend, IpAddress client) throws IOException {
        var socket = new DatagramSocket();
        try (socket) {
            socket.connect(new InetSocketAddress(client.toInetAddress(), DISCARD_PORT));
            return backend.spec().addresses().contains(IpAddress.of(socket.getLocalAddress()));
        } catch (SocketException _) {
            return false; // The namespace has no route to the client.
        }
    }
}
