package io.dunlin.node.diagnosis.explain;

import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.OpenPort;
import io.dunlin.node.diagnosis.explain.BackendAnswer.Access;
import io.dunlin.node.diagnosis.explain.BackendAnswer.Listener;
import io.dunlin.node.packet.policy.RuleCheck;
import io.dunlin.node.packet.policy.Verdict;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.node.state.queries.PeerQueries;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.services.KernelSocket;
import io.dunlin.tcp.Loopback;
import io.dunlin.tcp.TcpStack;
import io.dunlin.tcp.UdpStack;
import io.dunlin.tcp.sockets.internal.SocketStack;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Answers the queries of other nodes, and of this one. A node learns only about its own traffic:
 * <ul>
 *   <li>The source must be an endpoint of the asking node, and the backend a local endpoint of the same network. All
 *       other queries get the same refusal, so they do not reveal what exists.
 *   <li>Listeners are revealed only on ports that the rules open to that source.
 *   <li>A published port is revealed only to a node that has an endpoint in its network, and never if it is bound
 *       to loopback.
 * </ul>
 *
 * @param mayConnect limits the rate of the connections that this node opens for others
 * @param sourceTimeout how long to wait for the announcement of a source, which its query may overtake
 */
public record Responder(NodeView node, BooleanSupplier mayConnect, Duration sourceTimeout)
        implements PeerQueries.Handler {
    /** It leaves the asking node enough time to find the cause of a failure. */
    private static final Duration PORT_ATTEMPT_TIMEOUT = Duration.ofMillis(1500);
    /** The start of Linux's ephemeral port range. A UDP socket from there on usually belongs to a client. */
    private static final int FIRST_EPHEMERAL_PORT = 32_768;

    private static final IpAddress ANY_IPV4 = IpAddress.ofIpv4(0);
    private static final IpAddress ANY = new IpAddress(0, 0);

    private record Bound(IpAddress address, int port) {
        boolean accepts(IpAddress to) {
            return address.equals(to) || address.equals(ANY) || (address.equals(ANY_IPV4) && to.isIpv4());
        }
    }

    @Override
    public Bytes answer(String from, Bytes query) throws IOException {
        return switch (Query.decode(query).orElseThrow(() -> new IOException("the query is invalid"))) {
            case Query.OfBackend flow -> describeBackend(from, flow).encode();
            case Query.OfPublishedPort port -> describePort(from, port.port()).encode();
        };
    }

    private BackendAnswer describeBackend(String from, Query.OfBackend flow) throws IOException {
        Identity source = sourceOf(from, flow).orElse(null);
        LocalEndpoint backend = node.identity(flow.vni(), flow.backend())
                .flatMap(identity -> node.endpoint(flow.vni(), identity.endpoint()))
                .filter(endpoint -> endpoint.spec().addresses().contains(flow.backend()))
                .orElse(null);
        if (source == null || backend == null) {
            throw new IOException("it does not know both endpoints");
        }
        EspCounts counts = backend.network().isEncrypted() ? node.espCounts(from) : EspCounts.NONE;
        RuleCheck check = checkRules(flow, flow.port().number());
        Access access = backend.isIsolated() && !source.isIngress() ? Access.ISOLATED : accessOf(check);
        if (access == Access.ISOLATED || access == Access.DENIED) {
            return new BackendAnswer(access, null, Listener.UNKNOWN, List.of(), counts);
        }
        Optional<List<Bound>> sockets = socketsOf(backend, flow.port());
        Listener listener = sockets.map(all -> listenerOf(all, flow)).orElse(Listener.UNKNOWN);
        List<Integer> others = listener == Listener.NONE ? otherPorts(sockets.orElseThrow(), flow) : List.of();
        return new BackendAnswer(access, check.rule(), listener, others, counts);
    }

    private Optional<Identity> sourceOf(String from, Query.OfBackend flow) throws IOException {
        try {
            // A static remote has an empty node name, and belongs to nobody.
            return from.isEmpty()
                    ? Optional.empty()
                    : node.awaitIdentity(flow.vni(), flow.source(), from, sourceTimeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("it is stopping", e);
        }
    }

    private RuleCheck checkRules(Query.OfBackend flow, int port) {
        return RuleCheck.of(
                node.guards(),
                flow.vni(),
                flow.source(),
                flow.backend(),
                flow.port().protocol(),
                port);
    }

    private static Access accessOf(RuleCheck check) {
        return switch (check.verdict()) {
            case UNCHECKED, REPLY -> Access.OPEN;
            case ALLOWED -> Access.ALLOWED;
            case AUDITED -> Access.AUDITED;
            case DENIED -> Access.DENIED;
        };
    }

    /** Returns a workload's listening sockets of the port's protocol, or empty if it handles raw packets. */
    private Optional<List<Bound>> socketsOf(LocalEndpoint endpoint, Port port) throws IOException {
        SocketStack stack = endpoint.sockets();
        if (stack != null) {
            List<InetSocketAddress> addresses =
                    port.isTcp() ? stack.withTcp(TcpStack::listeners) : stack.withUdp(UdpStack::listeners);
            return Optional.of(addresses.stream()
                    .map(each -> new Bound(IpAddress.of(each.getAddress()), each.getPort()))
                    .toList());
        }
        if (!endpoint.hasNamespace()) {
            return Optional.empty();
        }
        int state = port.isTcp() ? KernelSocket.LISTEN : KernelSocket.CLOSE;
        List<KernelSocket> sockets;
        try {
            sockets = node.callInNamespace(
                    endpoint.spec().place(),
                    () -> KernelSocket.read(port.protocolName(), socket -> socket.state() == state));
        } catch (IOException e) {
            // The original message has a path of this host, which is none of the asking node's business.
            throw new IOException("it cannot enter the backend's network namespace", e);
        }
        return Optional.of(sockets.stream()
                .map(socket -> new Bound(socket.address(), socket.port()))
                .toList());
    }

    private static Listener listenerOf(List<Bound> sockets, Query.OfBackend flow) {
        List<Bound> onPort = sockets.stream()
                .filter(socket -> socket.port() == flow.port().number())
                .toList();
        if (onPort.isEmpty()) {
            return Listener.NONE;
        }
        if (onPort.stream().anyMatch(socket -> socket.accepts(flow.backend()))) {
            return Listener.LISTENING;
        }
        return onPort.stream().allMatch(socket -> Loopback.is(socket.address()))
                ? Listener.LOOPBACK
                : Listener.OTHER_ADDRESS;
    }

    private List<Integer> otherPorts(List<Bound> sockets, Query.OfBackend flow) {
        return sockets.stream()
                .filter(socket -> socket.accepts(flow.backend()))
                .map(Bound::port)
                .filter(port -> flow.port().isTcp() || port < FIRST_EPHEMERAL_PORT)
                .filter(port -> checkRules(flow, port).verdict() != Verdict.DENIED)
                .distinct()
                .sorted()
                .limit(BackendAnswer.MAX_OTHER_PORTS)
                .toList();
    }

    private PortAnswer describePort(String from, Port port) {
        boolean isOwnQuery = from.equals(node.name());
        for (NetworkSpec network : node.networks()) {
            int vni = Objects.requireNonNull(network.vni()).value();
            OpenPort open = findPort(node, vni, port).orElse(null);
            if (open != null && (isOwnQuery || (hasEndpoint(from, vni) && !isPrivate(open)))) {
                return new PortAnswer(
                        vni,
                        open.service(),
                        open.port().target(),
                        open.port().isOnHost(),
                        open.numbers().contains(port.number()),
                        // When this node asks itself, its explanation makes the attempts.
                        isOwnQuery || !mayConnect.getAsBoolean() ? Attempt.Outcome.SKIPPED : attempt(vni, open));
            }
        }
        return PortAnswer.NONE;
    }

    static Optional<OpenPort> findPort(NodeView node, int vni, Port port) {
        return node.ports(vni).stream()
                .filter(open -> open.port().protocol() == port.protocol())
                .filter(open -> open.port().published() == port.number()
                        || open.numbers().contains(port.number()))
                .findFirst();
    }

    /** A loopback address is private unless it is the node's own, as in a cluster that runs on one host. */
    private boolean isPrivate(OpenPort open) {
        IpAddress bound = open.port().address();
        return bound != null
                && bound.toInetAddress().isLoopbackAddress()
                && node.addressOf(node.name()).filter(bound::equals).isEmpty();
    }

    private boolean hasEndpoint(String peer, int vni) {
        return node.remoteEndpoints(vni).stream().anyMatch(each -> each.node().equals(peer));
    }

    /** Connects as the routing mesh does for a client. Anyone who reaches the port can cause the same connection. */
    private Attempt.Outcome attempt(int vni, OpenPort open) {
        LocalEndpoint ingress =
                node.endpoint(vni, EndpointRecord.ingressName(node.name())).orElse(null);
        ServiceState service = ServiceState.named(node, vni, open.service()).orElse(null);
        if (ingress == null || service == null) {
            return Attempt.Outcome.SKIPPED;
        }
        var offered = new Port(open.port().protocol(), open.port().target());
        Port port = open.port().isOnHost() ? service.targetOf(offered).orElse(offered) : offered;
        Stream<IpAddress> targets = open.port().isOnHost()
                ? service.serving(port).stream()
                        .filter(backend -> backend.node().equals(node.name()))
                        .flatMap(backend -> backend.addresses().stream())
                : service.service().vips().stream();
        Duration timeout = port.isTcp() ? PORT_ATTEMPT_TIMEOUT : Attempt.UDP_TIMEOUT;
        return targets.findFirst()
                .map(to -> Attempt.from(node, ingress, to, port, timeout).outcome())
                .orElse(Attempt.Outcome.SKIPPED);
    }
}
